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

// eventKinds has the events that sell gift cards or take donations, by their keys.
type eventKinds map[string]shows.Kind

func readEventKinds(ctx context.Context, db store.Querier) (eventKinds, error) {
	all := eventKinds{}
	for scan := range store.RowsIn(ctx, db, `select scope, kind from shows where kind in ($1, $2)`,
		string(shows.GiftCard), string(shows.Donation)) {
		var event, kind string
		if err := scan(&event, &kind); err != nil {
			return nil, err
		}
		all[event] = shows.Kind(kind)
	}
	return all, nil
}

func (k eventKinds) isGiftCard(event string) bool { return k[event] == shows.GiftCard }

// account returns the account that a line of a bill is credited to. A line without a category is a fee, unless it is
// the spent part of a cancelled gift card.
func (k eventKinds) account(l *BillLine) string {
	isSpentPart := l.Kept && !l.IsFee
	switch {
	case k.isGiftCard(l.Event) && (l.Category != "" || isSpentPart):
		return journal.GiftCards
	case l.Category == "":
		return journal.Fees
	case k[l.Event] == shows.Donation:
		return journal.Donations
	}
	return journal.Tickets
}

// purchaseTotals is all that the books need to know of a purchase. Its sums cover the purchase's whole life. The money
// in outside gets no posting here, since the journal has those payments already. It only lowers what is due.
type purchaseTotals struct {
	purchase, currency                        string
	at                                        int64 // the time at which new postings count
	bill                                      Bill  // empty = nothing is sold
	captured, refunded, unfunded, chargedBack int64 // the provider's sums
	outside                                   int64 // paid without the provider: cash, terminal, bank, gift cards
	waived                                    int64 // the buyer owed it, and staff have closed the case without it
	unclaimed                                 int64 // staff were to give it back, and have closed the case unpaid
	outstanding                               int64 // still to pay when it was last settled; nothing is posted for it
}

// due returns what the buyer has yet to pay: the bill, less all that was paid and not refunded. It ignores charge-backs
// and what staff have waived. The result is negative if the buyer is to get money back.
func (t *purchaseTotals) due() int64 {
	due := t.refunded - t.captured - t.outside
	for i := range t.bill {
		due += t.bill[i].Quantity * t.bill[i].Price
	}
	return due
}

// post brings the purchase's postings up to date, at the end of settling. The ledger (settle_ledger.go) is not the
// journal: it is settling's comparison of what was paid with what the orders cost. If settling has written an invoice
// or a credit note (paper), the entry gets that paper's time, by which [journal.Lines] finds the paper.
func (l *ledger) post(tx *sql.Tx, paper *Invoice) error {
	sold := l.p.settling // the orders that settling has read, with their present bill
	now := purchaseTotals{
		purchase: l.p.ID, currency: l.p.Currency, at: jobs.Now(), bill: sold.bill,
		// Three sums go back with this settling, and are not among the Payments yet: to gift cards, to blocked gift
		// cards, and to the purchase whose credit has paid for an exchange.
		outside: l.p.Payments.Sum() - l.toGiftCard - l.blocked - l.toCredit,
		waived:  l.waived(CaseMissing), unclaimed: l.waived(CaseGiveBack),
	}
	now.takeProviderSums(l.money)
	if paper != nil {
		now.at = paper.At
	}

	return journal.Post(tx, now.purchase, now.at, now.rows(sold.kinds)...)
}

// takeProviderSums takes the provider's sums from a payment.
func (t *purchaseTotals) takeProviderSums(money *pay.Payment) {
	t.captured = money.Captured
	t.refunded = money.Refunded
	t.unfunded = unfunded(money)
	t.chargedBack = money.ChargedBack
}

// readPurchaseTotals returns the purchases that meet the SQL condition which, as they were last settled, with the time
// of their sale. A purchase that is not sold has an empty bill. So has a transfer, since its tickets are on the payer's
// bill.
func readPurchaseTotals(tx *sql.Tx, which string, args ...any) ([]purchaseTotals, error) {
	// sum begins a subquery that adds up amounts, and settled one for the purchase's settled cases of a kind. The three
	// subqueries in columns give outside, waived and unclaimed.
	const (
		sum     = `(select cast(coalesce(sum(amount), 0) as bigint) from `
		settled = sum + `money_cases c where c.purchase = p.purchase and settled_at > 0 and kind = `
		columns = `select purchase, currency, case sold_at when 0 then created else sold_at end,
			case when sold_at > 0 and payer = '' then bill else '' end, captured, refunded, unfunded, charged_back,
			` + sum + `payments m where m.purchase = p.purchase), ` + settled + `'` + CaseMissing + `'),
			` + settled + `'` + CaseGiveBack + `'), outstanding from purchases p where `
	)
	return store.All(store.RowsIn(context.Background(), tx, columns+which, args...), func(t *purchaseTotals) []any {
		return []any{
			&t.purchase, &t.currency, &t.at,
			asJSON{&t.bill},
			&t.captured, &t.refunded, &t.unfunded, &t.chargedBack,
			&t.outside, &t.waived, &t.unclaimed, &t.outstanding,
		}
	})
}

// rows returns what the purchase's postings must add up to: its sales, the money that has moved through the provider,
// and the sums that will never be paid.
func (t *purchaseTotals) rows(k eventKinds) []journal.Row {
	rows := t.sales(k)
	move := func(kind, debit, credit string, amount int64) {
		if amount > 0 {
			rows = append(rows, journal.Row{Kind: kind, Debit: debit, Credit: credit, Currency: t.currency, Amount: amount})
		}
	}

	move(journal.KindPayment, journal.Provider, journal.Buyers, t.captured)
	// An unfunded refund still waits for the seller's balance at the provider, so its money has not moved yet.
	move(journal.KindRefund, journal.Buyers, journal.Provider, t.refunded-t.unfunded)
	move(journal.KindChargeBack, journal.Buyers, journal.Provider, t.chargedBack)

	// A charge-back is money that the buyer's bank has taken back. It is a loss only as far as the buyer still owes
	// that money. Say 60 were paid and charged back. While the bill is 60, due is 0 and the loss is 60. If all tickets
	// are then cancelled without a refund, due is -60 and there is no loss.
	//
	// In the same way, a sum that staff have waived or left unclaimed counts only as far as it is still open.
	due := t.due()
	move(journal.KindLoss, journal.ChargeBacks, journal.Buyers, min(t.chargedBack, due+t.chargedBack))
	move(journal.KindWaiver, journal.WrittenOff, journal.Buyers, min(t.waived, due))
	move(journal.KindWaiver, journal.Buyers, journal.Unclaimed, min(t.unclaimed, -due-t.chargedBack))
	return rows
}

// sales returns the bill as rows of the journal, one for each account, event and VAT rate.
func (t *purchaseTotals) sales(k eventKinds) (rows []journal.Row) {
	// Add each line of the bill to its row. The rows are kept sorted, so the VAT below does not depend on the order of
	// the bill's lines.
	order := func(a, b journal.Row) int {
		return cmp.Or(cmp.Compare(a.Credit, b.Credit), cmp.Compare(a.Event, b.Event), a.Rate-b.Rate)
	}
	for i := range t.bill {
		l := &t.bill[i]
		row := journal.Row{
			Kind: journal.KindSale, Debit: journal.Buyers, Credit: k.account(l), Event: l.Event, Rate: l.VAT,
			Currency: t.currency,
		}
		at, found := slices.BinarySearchFunc(rows, row, order)
		if !found {
			rows = slices.Insert(rows, at, row)
		}
		rows[at].Amount += l.Quantity * l.Price
	}

	// The VAT of a rate is rounded once, as on the receipt. So each row gets the VAT of the rate's total up to and
	// including that row, less the VAT of the total before it. At 19%, 10.00 contain 1.60 and 20.00 contain 3.19. So
	// two rows of 10.00 get 1.60 and 1.59.
	sums := map[int]int64{} // by rate
	for i := range rows {
		r := &rows[i]
		r.VAT = shows.VATIn(sums[r.Rate]+r.Amount, r.Rate) - shows.VATIn(sums[r.Rate], r.Rate)
		sums[r.Rate] += r.Amount
	}
	return rows
}
