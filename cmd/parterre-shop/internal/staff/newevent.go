package staff

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/currency"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// newEventPage is prefilled from the hall with the most events, since most events are alike.
type newEventPage struct {
	Charts          []catalog.Part
	Chart, Currency string
}

func (v *Visit) showNewEvent() error {
	charts, err := v.hallChoices()
	if err != nil {
		return err
	}
	p := &newEventPage{Charts: charts, Currency: "EUR"}
	events, err := v.events()
	if err != nil {
		return err
	}
	uses := map[string]int{}
	for _, e := range byDate(events) {
		if e.StartsAt == nil || e.Kind.IsNoEvent() {
			continue
		}
		if uses[e.Event.Chart]++; uses[e.Event.Chart] >= uses[p.Chart] {
			p.Chart, p.Currency = e.Event.Chart, e.Currency
		}
	}
	p.Chart = cmp.Or(v.text("chart"), p.Chart) // the editor has saved it
	return v.Show("new-event", "New event", p)
}

// makeEvent makes an event, and its hall if that is new. A form that is sent twice makes one event.
func (v *Visit) makeEvent() error {
	times, err := v.readZoneAndEnd(&catalog.Event{})
	if err != nil {
		return err
	}
	settings, price, err := v.newSettings()
	if err != nil {
		return err
	}
	sent, err := v.readDrawing()
	if err != nil {
		return err
	}
	if sent.needsStage {
		return v.askForStage(sent.drawing, sent.notes)
	}
	kind, err := v.readKind(settings, &sent)
	if err != nil {
		return err
	}
	if settings.Chart, err = v.hall(*settings.Name, sent.drawing); err != nil {
		return err
	}
	if settings.Prices, err = v.priceForAll(settings.Chart, price); err != nil {
		return err
	}
	if times.Zone != nil {
		settings.TimeZone = new(times.ZoneName())
	}
	about := setting.Show{Kind: kind, Times: times}
	if about.Place, err = v.placeOf(settings.Chart); err != nil {
		return err
	}
	key, err := v.putEvent(settings, v.text("group"))
	if err != nil {
		return err
	}
	err = v.Settings.SaveShow(about, key,
		setting.KindColumn, setting.ZoneColumn, setting.LastsColumn, setting.PlaceColumn)
	if err != nil {
		return err
	}
	clash, err := v.clashOf(key)
	if err != nil {
		return err
	}
	return v.Done("/staff/events/"+key, "%s%s", phrase("The event is made."), clash+sent.lost())
}

// clashOf returns a sentence about another event in the hall at the time of a new event, or "".
func (v *Visit) clashOf(key string) (string, error) {
	all, err := v.events()
	at := slices.IndexFunc(all, func(e *catalog.Event) bool { return e.Key() == key })
	if err != nil || at < 0 || all[at].StartsAt == nil {
		return "", err
	}
	e := all[at]
	other := hall.Plan(e, []time.Time{*e.StartsAt}, all)[0].Clash
	if other == nil {
		return "", nil
	}
	return " " + v.T("%s: the hall has “%s” at that time.", v.Date(e.StartsAt), other.Title()), nil
}

// readKind reads what a form makes. An extra gets a hall of its own, in which each place is one thing.
func (v *Visit) readKind(settings *client.Settings, sent *upload) (setting.Kind, error) {
	const unlimited = 1_000_000
	kind := setting.Kind(v.R.FormValue("kind"))
	if !slices.Contains([]setting.Kind{"", setting.Event, setting.Extra, setting.Donation, setting.GiftCard}, kind) {
		return "", errIncomplete
	}
	if !kind.IsNoEvent() || sent.drawing != nil {
		return kind, nil
	}
	stock, err := v.whole("stock", "“How many there are”")
	if err == nil && stock > unlimited {
		err = invalidAt("stock", "There can be at most a million.")
	}
	name := chart.Tidy(*settings.Name)
	sent.drawing = &chart.Document{
		Name: name, Categories: []chart.Category{{Key: "item", Name: name}},
		Areas: []chart.Area{{Key: "item", Name: name, Category: "item", Capacity: int64(cmp.Or(stock, unlimited))}},
	}
	return kind, err
}

// placeOf returns the place of the last event in a hall, so that its address is typed once.
func (v *Visit) placeOf(hall string) (place setting.Place, err error) {
	events, err := v.events()
	for _, e := range byDate(events) {
		if e.Event.Chart == hall {
			place = cmp.Or(e.Place, place)
		}
	}
	return place, err
}

func (v *Visit) newSettings() (settings *client.Settings, price int64, err error) {
	name := v.text("name")
	if name == "" {
		return nil, 0, invalidAt("name", "The event needs a name.")
	}
	settings = &client.Settings{
		Name: &name, Currency: strings.ToUpper(v.text("currency")), State: v.R.FormValue("state"),
	}
	if !currency.Known(settings.Currency) {
		return nil, 0, invalidAt("currency", "The currency must be its three letters, as EUR or CHF.")
	}
	if settings.StartsAt, err = v.readBeginning(); err != nil {
		return nil, 0, err
	}
	if price, err = words.ReadAmount(v.R.FormValue("price"), settings.Currency); err != nil {
		return nil, 0, invalidAt("price", "The price %s. Enter 0 for free tickets.", err)
	}
	return settings, price, nil
}

// readBeginning reads when a new event begins; nil = that is not known.
func (v *Visit) readBeginning() (*time.Time, error) {
	begins, err := v.moment("starts_at", "“Begins”")
	switch {
	case err != nil || begins.IsZero():
		return nil, err
	case begins.Before(time.Now()):
		return nil, invalidAt("starts_at", "“Begins” is in the past. Tickets cannot be sold for an event that has begun.")
	}
	return begins, nil
}

// priceForAll returns the same price in all categories of a chart.
func (v *Visit) priceForAll(chart string, price int64) (map[string]int64, error) {
	drawing, err := v.Core.Chart(v.R.Context(), chart)
	if err != nil {
		return nil, err
	}
	parts := &catalog.Chart{}
	if err := json.Unmarshal(drawing, parts); err != nil {
		return nil, err
	}
	prices := map[string]int64{}
	for _, c := range parts.Categories {
		prices[c.Key] = price
	}
	return prices, nil
}

// putEvent makes an event under a key that tells what and when it is. A second show of the day has its time, too.
func (v *Visit) putEvent(settings *client.Settings, group string) (string, error) {
	name := keyOf(*settings.Name)
	if group != "" {
		name = keyOf(group) + ":" + name
	}
	return v.planner().PutEvent(v.R.Context(), v.planner().NewKey(name), v.Zone(), settings)
}

// keyOf makes a name into one that a path can have: "Così fan tutte" is cosi-fan-tutte.
func keyOf(name string) string {
	plain := strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Mn, r): // an accent
			return -1
		case r >= 'a' && r <= 'z', r >= '0' && r <= '9':
			return r
		}
		return ' '
	}, norm.NFD.String(strings.ToLower(name)))
	const most = 60
	key := strings.Join(strings.Fields(plain), "-")
	key = strings.Trim(key[:min(len(key), most)], "-")
	return cmp.Or(key, "event-"+shortHash([]byte(name))) // it may be in another script
}

// shortHash returns a short hash that tells names and drawings apart.
func shortHash(text []byte) string {
	hash := sha256.Sum256(text)
	return hex.EncodeToString(hash[:4])
}
