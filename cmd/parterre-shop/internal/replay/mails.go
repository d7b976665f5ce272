package replay

import (
	"context"
	"regexp"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/post/mailbox"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// orderLink matches what the path of an order's page has in common with the short link in its mail.
var orderLink = regexp.MustCompile(`/o/\w{8}`)

// AwaitMails measures how much later than the tickets each buyer had the mail with them. It waits for the last ones as
// long as the budget allows, and returns how many did not come.
func (r *Result) AwaitMails(ctx context.Context, box *mailbox.Mailbox, budgets Budgets) (missing int) {
	end := time.Now().Add(budgets[mail])
	for {
		came := firstMails(box)
		missing = 0
		for order := range r.bought {
			if came[orderLink.FindString(order)].IsZero() {
				missing++
			}
		}
		if missing == 0 || time.Now().After(end) || ctx.Err() != nil {
			r.recordMails(came)
			return missing
		}
		_ = work.Sleep(ctx, time.Second)
	}
}

// RepeatedMails returns how many mails buyers got about their orders after the first one.
func (r *Result) RepeatedMails(box *mailbox.Mailbox) (repeated int) {
	mails := map[string]int{}
	for _, m := range box.Mails() {
		mails[orderLink.FindString(m.Text)]++
	}
	for order := range r.bought {
		repeated += max(0, mails[orderLink.FindString(order)]-1)
	}
	return repeated
}

// firstMails returns when the first mail about each order came.
func firstMails(box *mailbox.Mailbox) map[string]time.Time {
	came := map[string]time.Time{}
	for _, m := range box.Mails() {
		order := orderLink.FindString(m.Text)
		if _, known := came[order]; !known {
			came[order] = m.At
		}
	}
	return came
}

func (r *Result) recordMails(came map[string]time.Time) {
	for order, at := range r.bought {
		if first := came[orderLink.FindString(order)]; !first.IsZero() {
			r.record(mail, max(0, first.Sub(at)))
		}
	}
}
