package mailer

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// SayReason adds the house's own words about an event's new date or its cancellation, if staff have written any.
func (p *Post) SayReason(ctx context.Context, m *Mail, e *catalog.Event, isCancelled bool) error {
	own, err := shows.Tables{Store: p.Store}.ReadShow(ctx, e.Key()) // the cached event may be older than the words
	if err != nil {
		return err
	}
	m.Say(own.Reason.For(m.Words.Lang, e.StartsAt, isCancelled))
	return nil
}
