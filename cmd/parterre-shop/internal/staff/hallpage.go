package staff

import (
	"cmp"
	"maps"
	"net/url"
	"strings"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// hallPage offers what can be changed in a hall.
type hallPage struct {
	*catalog.Event
	Map      *eventMap
	Counts   []client.AreaCounts
	Halls    []catalog.Part
	Chosen   string // the hall that the editor has just saved
	HasLater bool   // the show has later dates
	HasSeats bool
}

func (v *Visit) showHall(e *catalog.Event) error {
	change, err := v.Planner.ChangeOf(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	if change != nil {
		return v.showHallChange(change)
	}
	p := &hallPage{Event: e, Chosen: v.text("chart"), HasSeats: len(e.Sections)+len(e.Tables) > 0}
	if p.Map, err = v.readMap(e); err != nil {
		return err
	}
	places, err := v.Core.Availability(v.R.Context(), e.Key(), client.Strong())
	if err != nil {
		return err
	}
	if p.Halls, err = v.hallChoices(); err != nil {
		return err
	}
	later, err := v.laterDates(e)
	if err != nil {
		return err
	}
	p.Counts, p.HasLater = places.Areas, len(later) > 0
	return v.Show("hall", "Hall", p)
}

// hallReview says what a change of the hall will do, before anything is done.
type hallReview struct {
	Fields     url.Values
	Name       string // of the new hall, if buyers know it by another name than the old one
	Dates      []*hall.Forecast
	Refusals   []string         // of the dates, in words
	Categories []chart.Category // that need a price
	Currency   string
	OnlyBlock  bool
	Gone       int
}

// beginHallChange shows what a form of the page Hall will do, and begins it when the user is sure.
func (v *Visit) beginHallChange(e *catalog.Event) error {
	version, err := v.version()
	if err != nil {
		return err
	}
	if version != e.Version {
		return errChanged
	}
	wish, err := v.readWish(e)
	if err != nil {
		return err
	}
	review, err := v.reviewHall(e, wish)
	if err != nil {
		return err
	}
	show := func() error { return v.Show("hall-review", "Effects of the change", review) }
	if !v.isSure() {
		return show()
	}
	prices := map[string]int64{}
	for _, c := range review.Categories {
		if prices[c.Key], err = words.ReadAmount(v.text("price:"+c.Key), e.Currency); err != nil {
			v.Again = show
			return invalidAt("price:"+c.Key, "The price of %s %s. Enter 0 for free tickets.", cmp.Or(c.Name, c.Key), err)
		}
	}
	change, err := v.planner().Begin(v.R.Context(), wish.Wish, review.Dates, prices)
	if err != nil {
		return err
	}
	return v.goOnWith(change, &hall.Decision{})
}

func (v *Visit) reviewHall(e *catalog.Event, wish *hallWish) (*hallReview, error) {
	r := &hallReview{Fields: v.askedFields(), Currency: e.Currency, OnlyBlock: true, Gone: len(wish.Gone)}
	maps.DeleteFunc(r.Fields, func(name string, _ []string) bool { return strings.HasPrefix(name, "price:") })
	if len(e.Prices) > 0 {
		r.Categories = wish.NewCategories()
	}
	if name := cmp.Or(wish.To.Name, wish.Chart); name != cmp.Or(wish.From.Name, e.Event.Chart) {
		r.Name = name
	}
	dates := []*catalog.Event{e}
	if v.isForLater() {
		later, err := v.laterDates(e)
		if err != nil {
			return nil, err
		}
		dates = append(dates, later...)
	}
	for _, date := range dates {
		f, err := v.planner().Forecast(v.R.Context(), wish.Wish, e, date)
		if err != nil {
			return nil, err
		}
		if f.Refusal.Reason != "" && len(dates) == 1 {
			return nil, invalidAt(wish.field, "%s", v.refusalText(&f.Refusal))
		}
		r.Dates, r.Refusals = append(r.Dates, f), append(r.Refusals, v.refusalText(&f.Refusal))
		r.OnlyBlock = r.OnlyBlock && (f.OnlyBlock || f.Refusal.Reason != "")
	}
	r.OnlyBlock = r.OnlyBlock && len(wish.Gone) > 0
	return r, nil
}
