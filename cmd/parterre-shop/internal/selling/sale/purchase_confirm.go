package sale

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the step Confirm, which turns a purchase's holds into orders, and the step Undo, which gives its places
// back. A purchase is sold whole or not at all, so one line that the core refuses leads from Confirm to Undo. The only
// exception comes after a recovery: see keepsWhatIsLeft.

// ReasonLateOverLimit says that a payment came after its hold had expired, and that its places exceed a limit of the
// event or its waiting room by now.
const ReasonLateOverLimit = "late_over_limit"

// confirm sells all lines or none, the line with the earliest deadline first. Where a hold has expired meanwhile, its
// places are taken again if they are still free, and the core allows that.
func (s *Sale) confirm(ctx context.Context, p *Purchase) (jobs.Next, error) {
	refusal, err := s.prepareSale(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if refusal != "" {
		return p.undo(refusal), nil
	}

	for _, l := range p.Lines {
		resale, err := s.findUnpaidResale(ctx, p, l)
		if err != nil {
			return jobs.Next{}, err
		}
		if resale != nil {
			return p.undoWith(*resale), nil
		}
	}

	lines := slices.Clone(p.Lines)
	slices.SortStableFunc(lines, func(a, b *Line) int { return cmp.Compare(a.Until, b.Until) })

	rec, err := s.recordOf(ctx, p, nil) // it has no invoices yet
	if err != nil {
		return jobs.Next{}, err
	}

	next := jobs.Next{Step: Settle}
	for _, l := range lines {
		err := s.confirmLine(ctx, p, l, rec)
		if err == nil {
			continue
		}

		// An unknown event counts as a refusal: it had the hold, so it was deleted. After any other error the line may
		// be sold or not, and the next try finds that out with the same idempotency keys.
		code := client.CodeOf(err)
		if !client.Refused(err) && code != client.CodeUnknownEvent {
			return jobs.Next{}, err
		}
		undo := p.undoRefusedLine(l, code)

		// After a recovery the buyer may have paid, and have the other lines' tickets. Then only the reason is written.
		keepsOtherLines, err := s.keepsWhatIsLeft(ctx, p)
		if err != nil {
			return jobs.Next{}, err
		}
		if !keepsOtherLines {
			return undo, nil
		}
		next.Write = undo.Write
	}

	// A place that the buyer has removed from a subscription's cart stayed held, and was just sold with the others. It
	// must be cancelled before the step Settle takes the money.
	for _, l := range lines {
		if err := s.cancelDropped(ctx, l); err != nil {
			return jobs.Next{}, err
		}
	}
	return next, nil
}

// prepareSale does what must come before the first line is sold. It returns why the purchase must not be sold, or "".
func (s *Sale) prepareSale(ctx context.Context, p *Purchase) (refusal string, _ error) {
	// An exchange ends if the old purchase's mail address was corrected since it began: a stranger who got the old link
	// may have begun it.
	isLost, err := s.HasLostExchange(ctx, p)
	if err != nil {
		return "", err
	}
	if isLost {
		return client.CodeHoldExpired, nil
	}

	if p.Request.Entry != "" { // a ballot's entry buys only one purchase
		isOnly, err := s.Audience.ClaimEntry(p.Request.Entry, p.ID)
		if err != nil {
			return "", err
		}
		if !isOnly {
			return client.CodeBuyerLimit, nil
		}
	}

	for _, part := range p.Parts() {
		if err := s.Audience.BeforeSale(ctx, part.Event); err != nil {
			return "", err
		}
	}
	return "", nil
}

// confirmLine sells one line. Its orders get the purchase's record in the same call, so that a recovery can write a
// lost row again. A record that the cluster cannot keep stops no sale.
func (s *Sale) confirmLine(ctx context.Context, p *Purchase, l *Line, rec *record.Record) error {
	rec.Own = slices.Index(p.Lines, l) // tells which line this order is
	isSent, err := s.sendRecord(rec, func(m client.Metadata) error { return l.confirm(ctx, s.Core, p, m) })
	if err != nil {
		return err
	}
	if isSent {
		return nil
	}
	return l.confirm(ctx, s.Core, p, nil)
}

// undoRefusedLine returns the step Undo for a purchase of which the core has refused to sell a line, with that code.
func (p *Purchase) undoRefusedLine(l *Line, code string) jobs.Next {
	switch {
	case p.IsOffer() && time.Since(time.UnixMilli(p.PayUntil)) > OutageAfter: // its waiting list has moved on
		return p.undo(ReasonOfferEnded)
	case code == client.CodeBuyerLimit: // the core checks limits here only when it retakes an expired hold
		return p.undoFor(l, ReasonLateOverLimit)
	}
	return p.undoFor(l, code)
}

// undoFor returns the step that gives all places back because of one line.
func (p *Purchase) undoFor(l *Line, why string) jobs.Next { return p.undoWith(l.refusal(why)) }

func (p *Purchase) undoWith(r Refusal) jobs.Next {
	return jobs.Next{Step: Undo, Write: p.set(`reason = $2, refused = $3`, r.Reason, asJSON{[]Refusal{r}})}
}

// undo returns the step that gives the places back, with a reason.
func (p *Purchase) undo(reason string) jobs.Next {
	return jobs.Next{Step: Undo, Write: p.set(`reason = $2`, reason)}
}

// undo is the step Undo. It releases the purchase's holds, and cancels those that have become orders. A confirmation
// that is still on its way to the core can then sell nothing.
func (s *Sale) undo(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// Settle finds out what the buyer has, and gives money back. Without a payment it is needed only after a sale.
	next := jobs.Next{Step: Settle}
	if p.Payment == "" && p.PaidInOldSystem() == 0 {
		next.Step = jobs.Failed
	}

	// After a recovery, a missing hold must not cancel other tickets that the buyer has paid for.
	if p.Reason == client.CodeHoldExpired {
		keeps, err := s.keepsWhatIsLeft(ctx, p)
		if err != nil {
			return next, err
		}
		if keeps {
			return next, nil
		}
	}

	for _, l := range p.Lines {
		wasSold, err := l.giveBack(ctx, s.Core)
		if err != nil {
			return jobs.Next{}, err
		}
		if wasSold {
			next.Step = Settle
		}
	}
	return next, nil
}
