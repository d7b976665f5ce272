package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// This file keeps a purchase's postings in the books, which are a double-entry journal. A journal.Row moves an amount
// from its account Credit to its account Debit. The account Buyers has what buyers owe: a sale raises it, and a payment
// lowers it.
//
// The file does not book single events. At the end of each settling, post gathers the purchase's purchaseTotals, and
// rows turns them into what all its postings must add up to. journal.Post then books only the difference from the
// postings that exist. So settling can be repeated, and books nothing twice.
//
// Say two tickets at 30 are paid online. rows returns a sale of 60 and a payment of 60. After one ticket is refunded,
// it returns a sale of 30, a payment of 60 and a refund of 30. journal.Post adds a sale of -30 and the refund.

// purchaseTotals is all that the books need to know of a purchase. Its sums cover the purchase's whole life.
type purchaseTotals struct {
	purchase, currency string
	at                 int64 // the time at which new postings count
	bill               Bill  // empty = nothing is sold

	// The provider's sums.
	captured, refunded int64
	unfunded           int64 // the part of refunded that has not moved yet, since it waits for the seller's balance
	chargedBack        int64 // the buyer's bank has taken it back

	// outside was paid without the provider: cash, terminal, bank, gift cards. The journal has those payments already,
	// so this sum gets no posting here, and only lowers what is due.
	outside int64

	waived      int64 // the buyer owed it, and staff have closed the case without it
	unclaimed   int64 // staff were to give it back, and have closed the case unpaid
	outstanding int64 // still to pay when it was last settled; nothing is posted for it
}

// due returns what the buyer has yet to pay: the bill, less all that was paid and not refunded. It ignores charge-backs
// and what staff have waived. The result is negative if the buyer is to get money back.
func (t *purchaseTotals) due() int64 {
	return t.bill.total() - (t.captured + t.outside - t.refunded)
}

// post brings the purchase's postings up to date, at the end of settling. invoice is the invoice or credit note that
// settling has written, or nil. The entry gets its time, by which [journal.Lines] finds it.
func (l *ledger) post(tx *sql.Tx, invoice *Invoice) error {
	sold := l.p.justReadOrders // the orders that settling has read, with their present bill

	// This settling gives three sums back that are not among the Payments yet: to gift cards, to blocked gift cards,
	// and to the purchase whose credit has paid for an exchange.
	goingBack := l.toGiftCard + l.blocked + l.toCredit

	totals := purchaseTotals{
		purchase:  l.p.ID,
		currency:  l.p.Currency,
		at:        jobs.Now(),
		bill:      sold.bill,
		outside:   l.p.Payments.Sum() - goingBack,
		waived:    l.waived(CaseMissing),
		unclaimed: l.waived(CaseGiveBack),
	}
	totals.takeProviderSums(l.money)
	if invoice != nil {
		totals.at = invoice.At
	}

	return journal.Post(tx, totals.purchase, totals.at, totals.rows(sold.kinds)...)
}

// takeProviderSums takes the provider's sums from a payment.
func (t *purchaseTotals) takeProviderSums(money *pay.Payment) {
	t.captured = money.Captured
	t.refunded = money.Refunded
	t.unfunded = unfunded(money)
	t.chargedBack = money.ChargedBack
}

// rows returns what the purchase's postings must add up to: its sales, the money that has moved through the provider,
// and the sums that will never be paid.
func (t *purchaseTotals) rows(kinds eventKinds) []journal.Row {
	rows := t.sales(kinds)
	for _, row := range slices.Concat(t.providerRows(), t.writeOffRows()) {
		if row.Amount > 0 {
			row.Currency = t.currency
			rows = append(rows, row)
		}
	}
	return rows
}

// providerRows returns the money that has moved through the provider.
func (t *purchaseTotals) providerRows() []journal.Row {
	return []journal.Row{
		{Kind: journal.KindPayment, Debit: journal.Provider, Credit: journal.Buyers, Amount: t.captured},
		{Kind: journal.KindRefund, Debit: journal.Buyers, Credit: journal.Provider, Amount: t.refunded - t.unfunded},
		{Kind: journal.KindChargeBack, Debit: journal.Buyers, Credit: journal.Provider, Amount: t.chargedBack},
	}
}

// writeOffRows returns the sums that will never be paid, by the buyer or by the shop. Each counts only as far as it is
// still open; otherwise its amount is 0 or less.
//
// Say 60 were paid and charged back. While the bill is 60, the buyer owes 60, and these are lost. If all tickets are
// then cancelled without a refund, the buyer owes nothing, and there is no loss.
func (t *purchaseTotals) writeOffRows() []journal.Row {
	due := t.due()
	dueAfterChargeBacks := due + t.chargedBack

	lost := min(t.chargedBack, dueAfterChargeBacks)
	waived := min(t.waived, due)
	unclaimed := min(t.unclaimed, -dueAfterChargeBacks)
	return []journal.Row{
		{Kind: journal.KindLoss, Debit: journal.ChargeBacks, Credit: journal.Buyers, Amount: lost},
		{Kind: journal.KindWaiver, Debit: journal.WrittenOff, Credit: journal.Buyers, Amount: waived},
		{Kind: journal.KindWaiver, Debit: journal.Buyers, Credit: journal.Unclaimed, Amount: unclaimed},
	}
}

// sales returns the bill as rows of the journal, one for each account, event and VAT rate. The rows are sorted, so that
// their VAT does not depend on the order of the bill's lines.
func (t *purchaseTotals) sales(kinds eventKinds) (rows []journal.Row) {
	for i := range t.bill {
		l := &t.bill[i]
		row := journal.Row{
			Kind: journal.KindSale, Debit: journal.Buyers, Credit: kinds.account(l), Event: l.Event, Rate: l.VAT,
			Currency: t.currency,
		}
		at, found := slices.BinarySearchFunc(rows, row, compareSales)
		if !found {
			rows = slices.Insert(rows, at, row)
		}
		rows[at].Amount += l.Quantity * l.Price
	}

	spreadVAT(rows)
	return rows
}

func compareSales(a, b journal.Row) int {
	return cmp.Or(cmp.Compare(a.Credit, b.Credit), cmp.Compare(a.Event, b.Event), a.Rate-b.Rate)
}

// spreadVAT sets the VAT of each row. The VAT of a rate is rounded once, as on the receipt, so a row gets what it adds
// to the VAT of its rate's total. At 19%, 10.00 contain 1.60 and 20.00 contain 3.19. So two rows of 10.00 get 1.60 and
// 1.59.
func spreadVAT(rows []journal.Row) {
	totalByRate := map[int]int64{}
	for i := range rows {
		r := &rows[i]
		before := totalByRate[r.Rate]
		r.VAT = shows.VATIn(before+r.Amount, r.Rate) - shows.VATIn(before, r.Rate)
		totalByRate[r.Rate] += r.Amount
	}
}

// account returns the account that a line of a bill is credited to.
func (k eventKinds) account(l *BillLine) string {
	isForPlaces := l.Category != ""
	switch {
	case k.isGiftCard(l.Event) && isForPlaces, k.isSpentOfCard(l):
		return journal.GiftCards
	case !isForPlaces:
		return journal.Fees
	case k[l.Event] == shows.Donation:
		return journal.Donations
	}
	return journal.Tickets
}

// readPurchaseTotals returns the purchases that meet an SQL condition, as they were last settled, with the time of
// their sale. A purchase that is not sold has an empty bill. So has a transfer, since its tickets are on the payer's
// bill.
func readPurchaseTotals(tx *sql.Tx, condition string, args ...any) ([]purchaseTotals, error) {
	const (
		soldAt = `case sold_at when 0 then created else sold_at end`
		bill   = `case when sold_at > 0 and payer = '' then bill else '' end`

		sumFrom      = `select cast(coalesce(sum(amount), 0) as bigint) from `
		settledCases = `money_cases c where c.purchase = p.purchase and settled_at > 0`
		outside      = `(` + sumFrom + `payments m where m.purchase = p.purchase)`
		waived       = `(` + sumFrom + settledCases + ` and kind = '` + CaseMissing + `')`
		unclaimed    = `(` + sumFrom + settledCases + ` and kind = '` + CaseGiveBack + `')`
	)
	query := `select purchase, currency, ` + soldAt + `, ` + bill + `, captured, refunded, unfunded, charged_back,
		` + outside + `, ` + waived + `, ` + unclaimed + `, outstanding from purchases p where ` + condition

	return store.All(store.RowsIn(context.Background(), tx, query, args...), func(t *purchaseTotals) []any {
		return []any{
			&t.purchase, &t.currency, &t.at,
			asJSON{&t.bill},
			&t.captured, &t.refunded, &t.unfunded, &t.chargedBack,
			&t.outside, &t.waived, &t.unclaimed, &t.outstanding,
		}
	})
}
