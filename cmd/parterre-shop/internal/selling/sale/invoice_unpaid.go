package sale

import "context"

// Unpaid is an invoice of which something is outstanding.
type Unpaid struct {
	Invoice            // the one whose reference the buyer is to name in the transfer
	Outstanding int64  // what the whole purchase still has to pay now
	Due         int64  // the due day as it is now; 0 = the wait has ended, and staff have to decide
	Instead     string // the earlier purchase whose tickets were exchanged for this one's; "" = none
	IsTakenBack bool   // a bank statement shows that money for it has gone back: see [Purchase.ThroughBank]
}

// UnpaidInvoices returns the invoices that wait for money, the most urgent first.
func (s *Sale) UnpaidInvoices(ctx context.Context) (unpaid []Unpaid, err error) {
	const waiting = `from purchases where billing != '' and outstanding > 0`
	invoices, err := s.FindInvoices(ctx, `purchase in (select purchase `+waiting+`) order by number`)
	if err != nil {
		return nil, err
	}
	byPurchase := map[string]Invoices{}
	for i := range invoices {
		byPurchase[invoices[i].Purchase] = append(byPurchase[invoices[i].Purchase], invoices[i])
	}

	// The ID of a payment begins with bankFilePrefix if it was read from a bank statement.
	const columns = `select purchase, outstanding, pay_until, request, exists (select 1 from payments m
		where m.purchase = purchases.purchase and m.amount < 0 and m.payment like '` + bankFilePrefix + `%') `
	for scan := range s.Store.Rows(ctx, columns+waiting+` order by pay_until, created`) {
		var id string
		var request Request
		var u Unpaid
		if err := scan(&id, &u.Outstanding, &u.Due, asJSON{&request}, &u.IsTakenBack); err != nil {
			return nil, err
		}
		if all := byPurchase[id]; all != nil { // else its invoice is hidden until the cluster has its number
			u.Invoice = *all.Payable(all.Last().Number)
			u.Instead = request.Instead
			unpaid = append(unpaid, u)
		}
	}
	return unpaid, nil
}
