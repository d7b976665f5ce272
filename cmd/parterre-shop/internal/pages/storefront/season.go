package storefront

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// season returns the season that a path names.
func (v *visit) season() (*season.Season, error) {
	return v.seasonAt(season.Path("", v.r.PathValue("group"), v.r.PathValue("type")))
}

func (v *visit) seasonAt(path string) (*season.Season, error) {
	events, err := v.Catalog.OnSale(v.r.Context())
	if found := season.At(season.Find(events), path); found != nil {
		return found, nil
	}
	return nil, cmp.Or(err, errNotFound)
}

func (v *visit) showSeason(found *season.Season) error {
	first, err := v.Catalog.Event(v.r.Context(), found.Events[0].Key())
	if err != nil {
		return err
	}
	event := found.AsEvent()
	if event.Chart = first.Chart; !v.isAdmitted(found.Events...) {
		event.State = "paused"
	}
	page := &eventPage{Event: event, Types: found.Types, Usual: found.Types[0], Season: found, OpensAt: event.OpensAt()}
	return v.showChoice(page, v.Type(found.Types[0]))
}

// changedSubscription returns where a buyer chooses anew if a request's stored subscription has ended, or has other
// dates by now; "" = it has not. Its old dates keep its ticket type, so the core would go on selling it.
func (v *visit) changedSubscription(was *sale.SeasonRequest) (path string, _ error) {
	if was == nil || was.ID == "" {
		return "", nil
	}
	switch now, err := v.seasonAt(was.Path()); {
	case errors.Is(err, errNotFound):
		return "/", nil
	case err != nil || slices.Equal(sale.RequestFor(now).Events, was.Events):
		return "", err
	}
	return was.Path(), nil
}

// newSeason returns the purchase of a season that a form begins.
func (v *visit) newSeason(of *season.Season) (*sale.Purchase, error) {
	p, err := v.newPurchase(beginPurpose, of.Events[0].Key())
	if err != nil {
		return nil, err
	}
	p.Request.Season = sale.RequestFor(of)
	return p, nil
}

// startSeason begins the purchase of a season, with chosen places or the best.
func (v *visit) startSeason(found *season.Season) error {
	if !v.isAdmitted(found.Events...) { // the page says so
		return v.goTo(found.Path())
	}
	p, err := v.newSeason(found)
	if err != nil {
		return err
	}
	if err := chooseSeason(v.r, found, &p.Request); err != nil {
		return err
	}
	return v.begin(p)
}

// choice is what the seat map has chosen.
type choice struct {
	Seats  []choiceOfSeat        `json:"seats"`
	Tables []client.Table        `json:"tables"`
	Areas  []client.AreaQuantity `json:"areas"`
}

// errChoice refuses a choice that no seat map has made. It would be stored with a purchase that cannot succeed.
var errChoice = &form.Error{Status: http.StatusUnprocessableEntity, Field: "choice"}

// hasLongLabel reports whether a choice names a place that no chart can have.
func (c *choice) hasLongLabel() bool {
	isLong := func(label string) bool { return utf8.RuneCountInString(label) > seatmap.MaxLabelChars }
	return slices.ContainsFunc(c.Seats, func(s choiceOfSeat) bool { return isLong(s.Seat) }) ||
		slices.ContainsFunc(c.Tables, func(t client.Table) bool { return isLong(t.Table) }) ||
		slices.ContainsFunc(c.Areas, func(a client.AreaQuantity) bool { return isLong(a.Area) })
}

// choiceOfSeat is a label, or a label with a ticket type.
type choiceOfSeat client.SeatTicket

// UnmarshalJSON implements json.Unmarshaler.
func (c *choiceOfSeat) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		return json.Unmarshal(text, &c.Seat)
	}
	return json.Unmarshal(text, (*client.SeatTicket)(c))
}

// chooseSeason reads what a form asks for: what was chosen on the map, or how many of the best.
func chooseSeason(r *http.Request, found *season.Season, request *sale.Request) error {
	text := r.FormValue("choice")
	if text == "" {
		choose(r, found.Types, &request.HoldRequest)
		return nil
	}
	const emptyLists = 2 // each counts as an item
	if form.Items([]byte(text)) > found.AsEvent().MaxPlacesPerHold+emptyLists {
		return errChoice
	}
	var chosen choice
	if err := json.Unmarshal([]byte(text), &chosen); err != nil {
		return errors.Join(errNotFound, err)
	}
	if chosen.hasLongLabel() {
		return errChoice
	}
	for _, c := range chosen.Seats {
		seat := client.SeatTicket{Seat: c.Seat, Type: typeIn(found, c.Type)}
		request.Season.Seats = append(request.Season.Seats, seat)
	}
	for _, t := range chosen.Tables {
		request.Tables = append(request.Tables, client.Table{Table: t.Table, Type: found.Types[0]})
	}
	for _, a := range chosen.Areas {
		request.Areas = append(request.Areas, client.AreaQuantity{Area: a.Area, Quantity: a.Quantity, Type: found.Types[0]})
	}
	return nil
}

// typeIn returns the given ticket type if the season has it, and else the season's first type.
func typeIn(found *season.Season, ticketType string) string {
	if slices.Contains(found.Types, ticketType) {
		return ticketType
	}
	return found.Types[0]
}

// The seat map treats a season as an event. These handlers answer its requests.

func (v *visit) sendSeason(found *season.Season) error {
	return v.sendJSON(&found.AsEvent().Event)
}

func (v *visit) sendJSON(data any) error {
	v.w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(v.w).Encode(data) // the browser has gone
	return nil
}

func (v *visit) findLayout() error {
	return v.goTo("/v1/charts/" + url.PathEscape(v.r.PathValue("chart")) + "/layout?" + v.r.URL.RawQuery)
}

func (v *visit) seasonMap(found *season.Season) (*client.SeatMap, error) {
	return v.seasons.Read(v.r.Context(), found.Path(), v.Catalog.Pauses().SeasonCache, func(ctx context.Context) (*client.SeatMap, error) {
		return season.Map(ctx, v.Sale.Core, found.Keys())
	})
}

func (v *visit) sendSeasonMap(found *season.Season) error {
	seats, err := v.seasonMap(found)
	if err != nil {
		return err
	}
	return v.sendJSON(seats)
}

// followSeason sends the seat map as soon as it differs from the browser's map. Then the browser asks again.
func (v *visit) followSeason(found *season.Season) error {
	v.w.Header().Set("Content-Type", "text/event-stream")
	_ = http.NewResponseController(v.w).Flush() // so that the browser knows that it is connected
	const patience = 25 * time.Second
	for end := time.Now().Add(patience); time.Now().Before(end); {
		seats, err := v.seasonMap(found)
		if err != nil {
			return nil // the browser asks again
		}
		if strconv.FormatUint(seats.Revision, 10) != v.r.FormValue("after") {
			_, _ = fmt.Fprint(v.w, "event: map\ndata: ") // the browser has gone
			_ = json.NewEncoder(v.w).Encode(seats)
			_, _ = fmt.Fprint(v.w, "\n")
			return nil
		}
		if jobs.Sleep(v.r.Context(), v.Catalog.Pauses().SeasonCache) != nil {
			return nil
		}
	}
	return nil
}

// Choice returns where the places of an order were chosen; of several lines, the first.
func (p *orderPage) Choice() string { return choicePath(p.Purchase.Event, p.Request.Season) }

// places returns the tickets that can be returned, grouped by place. A season's place is the same at all events.
func (p *orderPage) places() [][]ticket.Ticket {
	var places [][]ticket.Ticket
	number, count := map[string]int{}, map[string]int{}
	for _, t := range p.Tickets {
		l := p.LineOf(t.Name)
		if !t.CanReturn() || !t.IsOpened() && slices.Contains(p.PassedOn[l.ID], t.Place) {
			continue
		}
		name := t.Name
		if l.IsSeason() {
			at := l.ID + " " + t.Event + " " + t.Place
			count[at]++ // standing places have one name
			name = fmt.Sprint(l.ID, " ", t.Place, "/", count[at])
		}
		if _, known := number[name]; !known {
			number[name] = len(places)
			places = append(places, nil)
		}
		places[number[name]] = append(places[number[name]], t)
	}
	return places
}

// Returnable returns a ticket for each place that can be returned, and each ticket that can be returned alone.
func (p *orderPage) Returnable() (tickets []ticket.Ticket) {
	for _, of := range p.places() {
		first := slices.IndexFunc(of, needsWholePlace)
		for i := range of {
			if i == first || of[i].IsOpened() {
				tickets = append(tickets, of[i])
			}
		}
	}
	return tickets
}

// needsWholePlace reports whether a ticket can be returned only with the other tickets of its place.
func needsWholePlace(t ticket.Ticket) bool { return !t.IsOpened() }

// whole returns those of the given tickets that can be returned, and the tickets that must be returned with them.
func (p *orderPage) whole(tickets []string) (all []string) {
	for _, of := range p.places() {
		if ticked := ticket.Only(of, tickets); !slices.ContainsFunc(ticked, needsWholePlace) {
			of = ticked
		}
		all = append(all, ticket.Names(of)...)
	}
	return all
}

// renewal offers a season ticket holder the same seats in the next season.
type renewal struct {
	From  *catalog.Event // the first date of the season that the buyer has
	Next  *season.Season
	Until *time.Time
	Seats []client.SeatTicket
	Name  string // of the purchase that begins with it
	in    string // the allotment that has the seats
}

// renewalOf finds the season in which the seats of an order are kept for its buyer; nil = there is none.
func (v *visit) renewalOf(o *ticket.Order) (*renewal, error) {
	for _, l := range o.Lines {
		if l.IsSeason() {
			if offer, err := v.renewalOfLine(o, l); offer != nil || err != nil {
				return offer, err
			}
		}
	}
	return nil, nil
}

func (v *visit) renewalOfLine(o *ticket.Order, l *sale.Line) (*renewal, error) {
	offer := &renewal{From: o.EventOf(l.Event), Name: v.Keys.Link(beginPurpose, rand.Text())}
	tickets := o.WithPast()
	for i := range tickets {
		t := &tickets[i]
		isKnown := slices.ContainsFunc(offer.Seats, func(known client.SeatTicket) bool { return known.Seat == t.Place })
		if t.Kind == "seat" && !isKnown && o.LineOf(t.Name) == l {
			offer.Seats = append(offer.Seats, client.SeatTicket{Seat: t.Place, Type: t.Type})
		}
	}
	if len(offer.Seats) == 0 {
		return nil, nil
	}
	events, err := v.Catalog.OnSale(v.r.Context())
	if err != nil {
		return nil, err
	}
	names := []string{l.Event}
	if r := l.Choice.Season; r != nil && r.ID != "" {
		names = append(names, r.ID)
	}
	seasons := season.Find(events) // they may share dates: the longest one that has the seats throughout is meant
	slices.SortStableFunc(seasons, func(a, b *season.Season) int { return len(b.Events) - len(a.Events) })
	for _, offer.Next = range seasons {
		for _, name := range names {
			offer.in = offer.Next.KeptFor(name)
			kept, err := v.keptThroughout(offer.Next, offer.in)
			if err != nil {
				return nil, err
			}
			if kept != nil {
				offer.Until = kept.ReleasesAt
				offer.renameTypes(l.Choice.Season)
				return offer, nil
			}
		}
	}
	return nil, nil
}

// keptThroughout returns an allotment that has seats at all dates of a season and is not released, or nil.
func (v *visit) keptThroughout(s *season.Season, name string) (kept *client.Allotment, err error) {
	for _, e := range s.Events {
		kept, err = v.Catalog.Allotment(v.r.Context(), e, name)
		if err != nil || kept == nil || kept.Released || kept.Free+kept.Held+kept.Sold == 0 {
			return nil, err
		}
	}
	return kept, nil
}

// renameTypes gives the seats the types of the next season: season-spring-child becomes season-autumn-child.
func (r *renewal) renameTypes(was *sale.SeasonRequest) {
	for i := range r.Seats {
		seat := &r.Seats[i]
		if was != nil && !slices.Contains(r.Next.Types, seat.Type) {
			seat.Type = r.Next.Types[0] + strings.TrimPrefix(seat.Type, was.Type)
		}
		seat.Type = typeIn(r.Next, seat.Type)
	}
}

// renew begins the purchase of the next season with the seats that an order has in this one.
func (v *visit) renew(page *orderPage) error {
	if page.Renewal == nil {
		return errNotFound
	}
	p, err := v.newSeason(page.Renewal.Next)
	if err != nil {
		return err
	}
	p.Request.Allotments, p.Request.Season.Seats = []string{page.Renewal.in, "open"}, page.Renewal.Seats
	return v.begin(p)
}
