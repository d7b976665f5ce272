package planner

import (
	"cmp"
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// MaxSubscriptionDates bounds the coming dates of a subscription. The payment provider keeps a list of them.
const MaxSubscriptionDates = 50

// MayJoinSubscription reports whether an event can be a date of a subscription.
func MayJoinSubscription(e *catalog.Event) bool {
	return e.StartsAt != nil && len(e.Prices) > 0 && !e.IsOver() && !e.IsCancelled() && !e.Kind.IsNoEvent()
}

// SaveSubscription puts a subscription on sale, and gives its coming dates its ticket type. It is off sale until all
// have the type, so a save that was cut short sells nothing, and can be repeated. No date ever loses the type: its
// tickets and carts need it. Dates that it had already keep their prices, unless isRepriced or the percentage is new.
func (p *Planner) SaveSubscription(
	ctx context.Context, s shows.Subscription, dates []*catalog.Event, isRepriced bool,
) error {
	if len(dates) < 2 || len(dates) > MaxSubscriptionDates {
		return i18n.NewText("Tick 2 to %d performances.", MaxSubscriptionDates).At("date")
	}
	for _, e := range dates {
		if !season.Fits(dates[0], e) {
			return i18n.NewText("%s has a different seating plan or currency from %s.", e.Title(), dates[0].Title()).At("date")
		}
	}
	tables := shows.Tables{Store: p.Store}
	all, err := tables.ReadSubscriptions(ctx)
	if err != nil {
		return err
	}
	was := cmp.Or(all.WithID(s.ID()), &shows.Subscription{Name: s.Name, Events: s.Events, Percent: shows.UnknownPercent})
	was.OnSale = false
	if isRepriced || was.Percent != s.Percent {
		was.Percent = shows.UnknownPercent
	}
	if err := tables.SaveSubscription(*was); err != nil {
		return err
	}
	err = cmp.Or(Each(p.Log, dates, func(e *catalog.Event) error {
		isRepriced := was.Percent != s.Percent || !slices.Contains(was.Events, e.Key())
		return catalog.RetryIfChanged(func() error { return p.addType(ctx, e.Key(), &s, isRepriced) })
	})...)
	if err != nil {
		return err
	}
	return tables.SaveSubscription(s)
}

// CheckNewSubscription refuses a subscription that would take the name or a ticket type of another season. A form that
// is sent again may finish its own subscription.
func (p *Planner) CheckNewSubscription(ctx context.Context, s *shows.Subscription) error {
	all, err := shows.Tables{Store: p.Store}.ReadSubscriptions(ctx)
	if err != nil {
		return err
	}
	coming, err := p.Catalog.NotPast(ctx, p.Cluster)
	if err != nil {
		return err
	}

	was := all.WithID(s.ID())
	isTaken := was != nil && (was.Name != s.Name || !slices.Equal(was.Events, s.Events) ||
		was.Percent != s.Percent && was.Percent != shows.UnknownPercent)
	all = append(all, s)
	for _, e := range coming {
		wouldOwn := func(t client.TicketType) bool { return all.Owner(t.Key) == s }
		isTaken = isTaken || p.Catalog.IsOwn(e.Key()) && slices.ContainsFunc(e.TicketTypes, wouldOwn)
	}
	if isTaken {
		return i18n.NewText("Another subscription or ticket type has this name. Choose another one.").At("name")
	}
	return nil
}

// reducedPrice returns what the percentage of a subscription makes of a date's price.
func reducedPrice(s *shows.Subscription, e *client.Event, category string) int64 {
	return (&codes.Code{Percent: s.Percent}).Reduce(e.Prices[category], e.Currency)
}

// HasOtherPrices reports whether a date is one of a subscription, and has other prices for it than the percentage gives.
func HasOtherPrices(s *shows.Subscription, e *catalog.Event) bool {
	for category := range e.Prices {
		if slices.Contains(s.Events, e.Key()) && e.Price(s.Type(), category) != reducedPrice(s, &e.Event, category) {
			return true
		}
	}
	return false
}

// addType gives a date the ticket type of a subscription. A date that has it keeps its prices, unless isRepriced.
func (p *Planner) addType(ctx context.Context, event string, s *shows.Subscription, isRepriced bool) error {
	e, err := p.core.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	added := client.TicketType{Key: s.Type(), Prices: map[string]int64{}}
	for category := range e.Prices {
		if s.Percent > 0 { // else the type follows the date's prices
			added.Prices[category] = reducedPrice(s, e, category)
		}
	}
	types := e.TicketTypes
	switch at := slices.IndexFunc(types, func(t client.TicketType) bool { return t.Key == added.Key }); {
	case len(types) == 0:
		types = []client.TicketType{{Key: "adult"}, added}
	case at < 0:
		types = append(types, added)
	case isRepriced:
		types[at] = added
	default:
		return nil
	}
	_, err = p.core.PatchEvent(ctx, event, client.Settings{TicketTypes: types, IfVersion: e.Version})
	if err == nil { // this read waits until the list of events has the change
		_, err = p.core.Event(ctx, event, client.Strong())
	}
	return err
}
