package planner

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// Drafts returns the keys of the dates that can be put on sale.
func Drafts(dates []*catalog.Event) (keys []string) {
	for _, e := range dates {
		if e.IsDraft() && len(e.Prices) > 0 && !e.IsOver() {
			keys = append(keys, e.Key())
		}
	}
	return keys
}

// NewDate is a date that a user asks for.
type NewDate struct {
	Begins time.Time
	There  *catalog.Event // a date of the show, or an event of its name, at that time; nil = there is none
	Clash  *catalog.Event // another event in the hall at that time; nil = there is none
	Key    string         // once it is made
	Err    error          // why it is not ready
}

// IsToMake reports whether a date is missing. A draft counts as missing if it lacks its allotments, or if its show is
// on sale: the form that made it may have been cut short.
func (d *NewDate) IsToMake(model *catalog.Event) bool {
	return d.There == nil ||
		d.There.IsDraft() && d.There.Key() != model.Key() && (model.State == "on_sale" || d.There.AllotmentLog == "")
}

// Plan finds the events that exist at the times of new dates.
func Plan(model *catalog.Event, days []time.Time, all []*catalog.Event) (dates []*NewDate) {
	for _, day := range days {
		d := &NewDate{Begins: day}
		for _, e := range all {
			isSameHall := hallOf(e.Event.Chart) == hallOf(model.Event.Chart)
			switch {
			case e.StartsAt == nil:
			case SameTime(e.StartsAt, &day) && (e.ShowScope() == model.ShowScope() ||
				e.DateOf == "" && isSameHall && e.Title() == model.Title()):
				d.There = e
			case isSameHall && !e.IsCancelled() && !model.Kind.IsNoEvent() && overlaps(e, day, model.Lasts):
				d.Clash = e
			}
		}
		dates = append(dates, d)
	}
	return dates
}

// versionInKey matches what PutChart appends to the key of a hall that was changed.
var versionInKey = regexp.MustCompile(`(-[0-9a-f]{8})+$`)

// hallOf returns the key that all versions of a chart have in common.
func hallOf(chart string) string { return versionInKey.ReplaceAllString(chart, "") }

// overlaps reports whether an event goes on during some time after a beginning.
func overlaps(e *catalog.Event, begins time.Time, lasts time.Duration) bool {
	ends := cmp.Or(e.EndsAt(), new(e.StartsAt.Add(time.Minute)))
	return e.StartsAt.Before(shows.AddByClock(begins, max(lasts, time.Minute))) && begins.Before(*ends)
}

// dateInKey matches the day and the time at the end of an event's key.
var dateInKey = regexp.MustCompile(`-\d{4}-\d\d-\d\d(-\d{4})?$`)

// MakeDates copies an event to the dates that Plan has returned, and sets their keys and errors. If the model is on
// sale and no date has an error, it puts them on sale, and reports that.
func (p *Planner) MakeDates(ctx context.Context, model *catalog.Event, dates []*NewDate) (isOnSale bool, err error) {
	showKey := dateInKey.ReplaceAllString(model.Key(), "")
	if model.DateOf, err = shows.MakeShow(p.Store, model.Key(), showKey); err != nil {
		return false, err
	}
	allotments, err := p.allotmentsToCopy(ctx, model)
	if err != nil {
		return false, err
	}
	errs := Each(p.Log, dates, func(d *NewDate) error { return p.makeDate(ctx, model, allotments, d) })
	var made []string
	for i, d := range dates {
		d.Err = errs[i]
		if d.Key != "" {
			made = append(made, d.Key)
		}
	}
	if model.State != "on_sale" || cmp.Or(errs...) != nil {
		return false, nil
	}
	return true, p.PutOnSale(ctx, made)
}

// PutOnSale puts events on sale, and returns the first error.
func (p *Planner) PutOnSale(ctx context.Context, events []string) error {
	return cmp.Or(Each(p.Log, events, func(event string) error {
		_, err := p.core.PatchEvent(ctx, event, client.Settings{State: "on_sale"})
		return err
	})...)
}

// makeDate makes a draft. An event of the same name that is there already becomes a date of the show.
func (p *Planner) makeDate(
	ctx context.Context, model *catalog.Event, allotments []client.Allotment, d *NewDate,
) (err error) {
	switch {
	case d.There == nil:
		settings := p.settingsLike(model, &d.Begins)
		d.Key, err = p.PutEvent(ctx, shows.ShowKey(model.DateOf), cmp.Or(model.Zone, p.Zone), &settings)
		if err != nil {
			return err
		}
	case d.IsToMake(model):
		d.Key = d.There.Key()
		if d.There.AllotmentLog != "" && d.There.DateOf != "" { // it was made whole
			return p.checkAllotments(ctx, allotments, d.Key)
		}
	case p.events.Has(d.There.Key()):
		if d.There.DateOf == "" {
			if err := model.Save(p.Store, d.There.Key(), shows.DateOfColumn); err != nil {
				return err
			}
		}
		return p.Notify.LookAt(d.There.Key()) // it has the show's waiting list, since now or since a failed attempt
	default:
		return nil
	}
	if d.There == nil || d.There.DateOf == "" {
		if err := shows.CopyDate(p.Store, model.Key(), d.Key); err != nil {
			return err
		}
	}
	return p.copyAllotments(ctx, model, allotments, d.Key, &d.Begins)
}

// settingsLike returns the settings of a draft that is like a model; begins is nil for one without a date.
func (p *Planner) settingsLike(model *catalog.Event, begins *time.Time) (s client.Settings) {
	if begins != nil {
		s = p.TimesLike(model, begins)
	}
	s.DoorsOpenAt, s.SaleOpensAt = unlessZero(s.DoorsOpenAt), unlessZero(s.SaleOpensAt)
	s.SaleClosesAt, s.StartsAt, s.State = unlessZero(s.SaleClosesAt), begins, "draft"
	s.Chart, s.Name, s.Currency, s.Prices = model.Event.Chart, new(model.Title()), model.Currency, model.Prices
	s.TicketTypes, s.Fees, s.Orphans = typesOf(model, false), model.Fees, model.Orphans
	s.HoldTTLSeconds, s.HoldExtensions = &model.HoldTTLSeconds, &model.HoldExtensions
	s.MaxPlacesPerHold, s.MaxPlacesPerBuyer = &model.MaxPlacesPerHold, &model.MaxPlacesPerBuyer
	if model.Zone != nil {
		s.TimeZone = new(model.ZoneName())
	}
	if model.BuyerRequired != (model.MaxPlacesPerBuyer > 0) {
		s.BuyerRequired = &model.BuyerRequired
	}
	return s
}

// CopyShow makes a draft of another show, with all that an event has but its titles and its note. Its key begins with
// plainName, in the model's group. If only its allotments are not whole, CopyShow returns both its key and the error.
func (p *Planner) CopyShow(
	ctx context.Context, model *catalog.Event, name, plainName string, begins *time.Time,
) (key string, err error) {
	allotments, err := p.allotmentsToCopy(ctx, model)
	if err != nil {
		return "", err
	}
	settings := p.settingsLike(model, begins)
	if group, _, inGroup := strings.Cut(model.Key(), ":"); inGroup {
		plainName = group + ":" + plainName
	}
	settings.Name = &name
	if key, err = p.PutEvent(ctx, p.NewKey(plainName), cmp.Or(model.Zone, p.Zone), &settings); err != nil {
		return "", err
	}
	made, err := shows.Tables{Store: p.Store}.ReadShow(ctx, key)
	if err != nil {
		return "", err
	}
	if key == model.Key() || made.DateOf != "" {
		return "", errEventExists
	}
	if err := p.copyTexts(model, key); err != nil {
		return "", err
	}
	return key, p.copyAllotments(ctx, model, allotments, key, begins)
}

func (p *Planner) copyTexts(model *catalog.Event, to string) error {
	if err := shows.CopyShow(p.Store, model.ShowScope(), to); err != nil {
		return err
	}
	about := model.Show
	_, about.Texts = model.Texts.Split()
	for lang := range about.Texts {
		about.Texts.Set(lang, shows.Title, "")
	}
	return about.Save(p.Store, to,
		shows.TextsColumn, shows.KindColumn, shows.ZoneColumn, shows.LastsColumn, shows.PlaceColumn)
}

// CopyPrices gives a date the prices, ticket types and fees of a model, and the limits that some settings have.
func (p *Planner) CopyPrices(ctx context.Context, model *catalog.Event, event string, limits *client.Settings) error {
	return catalog.RetryIfChanged(func() error { return p.copyPrices(ctx, model, event, limits) })
}

func (p *Planner) copyPrices(ctx context.Context, model *catalog.Event, event string, limits *client.Settings) error {
	date, err := p.Catalog.Event(ctx, event, client.Strong())
	switch {
	case err != nil:
		return err
	case date.Event.Chart != model.Event.Chart:
		return i18n.NewText(otherHall).At("")
	case date.Currency != model.Currency:
		return i18n.NewText(otherCurrency).At("")
	}
	types := typesOf(model, false)
	if seasons := typesOf(date, true); len(seasons) > 0 {
		if len(types) == 0 {
			types = append(types, client.TicketType{Key: "adult"})
		}
		types = append(types, seasons...)
	}
	if err := date.CheckPrices(&client.Settings{Prices: model.Prices, TicketTypes: types, Fees: model.Fees}); err != nil {
		return err
	}
	_, err = p.core.PatchEvent(ctx, event, client.Settings{
		Prices: model.Prices, TicketTypes: types, Fees: append([]client.Fee{}, model.Fees...),
		MaxPlacesPerHold: limits.MaxPlacesPerHold, MaxPlacesPerBuyer: limits.MaxPlacesPerBuyer,
		IfVersion: date.Version, // a subscription may be adding its type
	})
	return err
}

// typesOf returns an event's ticket types for seasons, or its other types. A season has exactly the dates that have its
// type, so that type is never copied.
func typesOf(e *catalog.Event, ofSeasons bool) []client.TicketType {
	return slices.DeleteFunc(append([]client.TicketType{}, e.TicketTypes...), func(t client.TicketType) bool {
		return catalog.IsSeason(t.Key) != ofSeasons
	})
}

// ShowHasBallot reports whether a ballot sells a coming date of an event's show, even one that the user may not see.
func (p *Planner) ShowHasBallot(ctx context.Context, e *catalog.Event) (bool, error) {
	if e.HasBallot || e.DateOf == "" {
		return e.HasBallot, nil
	}

	all, err := p.Catalog.NotPast(ctx, p.Cluster)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(catalog.DatesOf(e, all), func(d *catalog.Event) bool {
		return d.HasBallot && !d.IsOver() && !d.IsCancelled()
	}), nil
}
