package sale

// Ways says where money goes back to.
type Ways struct {
	ByProvider, ToGiftCards int64
	AtTill, ByBank          int64 // by the hands of staff
	// TooOld was paid by a method that takes no refunds any more. Staff transfer it to an account that the buyer names.
	TooOld int64
	// Blocked was paid with gift cards that are blocked for fraud, and goes to nobody. Undecided was paid with cards that
	// are blocked without a reason, and staff decide about it. Neither counts in the total.
	Blocked, Undecided int64
}

// Total returns the sum of all ways.
func (w Ways) Total() int64 { return w.ByProvider + w.ToGiftCards + w.AtTill + w.ByBank + w.TooOld }

// add adds what goes back for a purchase beyond an earlier surplus.
func (w *Ways) add(before, after surplus, p *Purchase) {
	if p.IsTooOldToRefund() {
		w.TooOld += after.refund - before.refund
	} else {
		w.ByProvider += after.refund - before.refund
	}
	w.ToGiftCards += after.toGiftCard - before.toGiftCard
	undecided := after.undecided - before.undecided
	w.Blocked, w.Undecided = w.Blocked+after.blocked-before.blocked, w.Undecided+undecided
	byHand := after.giveBack - before.giveBack - undecided
	byBank := min(byHand, max(0, p.Payments.By(Bank)))
	w.ByBank, w.AtTill = w.ByBank+byBank, w.AtTill+byHand-byBank
}
