package notices

import (
	"context"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// explain adds the details to a mail about a new date or a cancellation: both dates, the house's own words, and how
// to return the tickets.
func (n *Notify) explain(ctx context.Context, m *mailer.Mail, x *notice) error {
	if x.template == newsCancelled {
		return n.Post.SayReason(ctx, m, x.of, true)
	}
	if x.template != newsDate && x.template != newsPostponed {
		return nil
	}
	previous, err := n.PostponedFrom(ctx, x.of)
	if err != nil {
		return err
	}
	w, was, is := x.words, "", ""
	if previous != nil {
		was = w.T("news_was", w.Date(new(x.of.InZone(previous.UnixMilli()))))
	}
	if x.of.StartsAt != nil {
		is = w.T("news_is", w.Date(x.of.StartsAt))
	}
	m.Say(ticket.Join("\n", was, is))
	err = n.Post.SayReason(ctx, m, x.of, false)
	switch own := ticket.OwnDeadline(x.of); {
	case x.tickets[0].CanReturn():
		m.Note(w.T("news_return", w.InSentence(x.tickets[0].ReturnUntil)), w.T("return_title"),
			x.order.Link+"?return#return")
		if t := &x.tickets[0]; x.order.LineOf(t.Name).IsSeason() && !t.IsOpened() {
			m.Say(w.T("season_return"))
		}
	case own != nil && time.Now().Before(*own) && x.order.Payer == "":
		m.Say(w.T("news_return_till", w.InSentence(own)))
	}
	return err
}
