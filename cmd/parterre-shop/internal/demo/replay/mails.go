package replay

import (
	"context"
	"regexp"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
)

// orderLink matches what the path of an order's page has in common with the short link in its mail.
var orderLink = regexp.MustCompile(`/o/\w{8}`)

// AwaitMails measures how much later than the tickets each buyer had the mail with them. It waits for the last ones as
// long as the budget allows, and returns how many did not come.
func (r *Result) AwaitMails(ctx context.Context, box *fakesmtp.Mailbox, budgets Budgets) (missing int) {
	came := r.mailsIn(box)
	for end := time.Now().Add(budgets[mail]); len(came) < len(r.bought) && time.Now().Before(end) && ctx.Err() == nil; {
		_ = jobs.Sleep(ctx, time.Second)
		came = r.mailsIn(box)
	}
	for order, times := range came {
		r.record(mail, max(0, times[0].Sub(r.bought[order])))
	}
	return len(r.bought) - len(came)
}

// LastMail returns how long after the last buyer's tickets the last mail came.
func (r *Result) LastMail(box *fakesmtp.Mailbox) (after time.Duration) {
	var lastSale time.Time
	for _, at := range r.bought {
		if at.After(lastSale) {
			lastSale = at
		}
	}
	for _, times := range r.mailsIn(box) {
		after = max(after, times[0].Sub(lastSale))
	}
	return after
}

// RepeatedMails returns how many mails buyers got about their orders after the first one.
func (r *Result) RepeatedMails(box *fakesmtp.Mailbox) (repeated int) {
	for _, times := range r.mailsIn(box) {
		repeated += len(times) - 1
	}
	return repeated
}

// mailsIn returns when the mails about each bought order came, the first one first. Orders without any are left out.
func (r *Result) mailsIn(box *fakesmtp.Mailbox) map[string][]time.Time {
	byLink, came := map[string][]time.Time{}, map[string][]time.Time{}
	for _, m := range box.Mails() {
		link := orderLink.FindString(m.Text)
		byLink[link] = append(byLink[link], m.At)
	}
	for order := range r.bought {
		if times := byLink[orderLink.FindString(order)]; times != nil {
			came[order] = times
		}
	}
	return came
}
