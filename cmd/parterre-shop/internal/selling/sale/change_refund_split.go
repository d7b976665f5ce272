package sale

// RefundSplit says where money goes back to.
type RefundSplit struct {
	ByProvider, ToGiftCards int64
	AtTill, ByBank          int64 // by the hands of staff
	// TooOld was paid by a method that takes no refunds any more. Staff transfer it to an account that the buyer names.
	TooOld int64
	// Blocked was paid with gift cards that are blocked for fraud, and goes to nobody. Undecided was paid with cards that
	// are blocked without a reason, and staff decide about it. Neither counts in the total.
	Blocked, Undecided int64
}

// Total returns all that goes back.
func (split RefundSplit) Total() int64 {
	return split.ByProvider + split.ToGiftCards + split.AtTill + split.ByBank + split.TooOld
}

// add adds what a change makes go back for a purchase: the difference between its surplus before and after the change.
func (split *RefundSplit) add(before, after surplus, p *Purchase) {
	if p.IsTooOldToRefund() {
		split.TooOld += after.refund - before.refund
	} else {
		split.ByProvider += after.refund - before.refund
	}
	split.ToGiftCards += after.toGiftCard - before.toGiftCard

	undecided := after.undecided - before.undecided
	split.Blocked += after.blocked - before.blocked
	split.Undecided += undecided

	// Staff transfer as much as came by bank, and hand out the rest at a till.
	byHand := after.giveBack - before.giveBack - undecided
	byBank := min(byHand, max(0, p.Payments.By(Bank)))
	split.ByBank += byBank
	split.AtTill += byHand - byBank
}
