package orders

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// inCash is what a form says about taking or giving an amount in cash.
type inCash struct {
	Cash    int64  // changes hands; below 0 = the buyer gets it
	Rounded string // the same for people, without a sign; "" = it is the exact amount
}

func readInCash(v *frame.Visit, purchase, currency string, amount int64) (c inCash, err error) {
	if c.Cash, err = v.Sale.InCash(v.R.Context(), purchase, currency, amount); err != nil {
		return c, err
	}
	if c.Cash != amount {
		c.Rounded = v.Money(max(c.Cash, -c.Cash), currency)
	}
	return c, nil
}

// readInvoicePayment sets the amount of a payment that staff have typed, and returns the sum that changes hands. All
// that is outstanding may be typed exactly or rounded. Any other cash has been counted, and so is never rounded.
func readInvoicePayment(v *frame.Visit, m *sale.Payment, outstanding int64) (handed int64, err error) {
	m.Amount, err = readPaid(v, m.Currency)
	if err != nil {
		return 0, err
	}
	if m.Means != sale.Cash {
		return m.Amount, nil
	}

	all, err := frame.HandedBy(v, m.Means, m.Purchase, m.Currency, outstanding)
	if err != nil {
		return 0, err
	}
	if m.Amount == outstanding || m.Amount == all {
		m.Amount = outstanding
		return all, nil
	}

	if handed, err = v.Sale.InCash(v.R.Context(), m.Purchase, m.Currency, m.Amount); err != nil {
		return 0, err
	}
	if handed != m.Amount {
		return 0, frame.InvalidAt("amount", "Cash is rounded to the smallest coin. Take %s, and type that amount.",
			v.Money(handed, m.Currency))
	}
	return handed, nil
}
