package orders

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// sellPage lets staff sell to buyers on the phone or at the till.
type sellPage struct {
	*catalog.Event
	Map   *desk.EventMap
	NewID string
	// Instead is the order to refund once the new order is paid; nil = this is not an exchange.
	Instead  *ticket.Order
	Progress string // of that order
	Lang     string // of the buyer
}

// Kinds returns the ticket types that can be sold here.
func (p *sellPage) Kinds() []string { return kindsOf(p.Event) }

// kindsOf returns the ticket types that are sold for a single event, including the types for staff.
func kindsOf(e *catalog.Event) (keys []string) {
	for i := range e.TicketTypes {
		if key := e.TicketTypes[i].Key; !catalog.IsSeason(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

func showSell(v *desk.Visit, e *catalog.Event) (err error) {
	p, title := &sellPage{Event: e, NewID: rand.Text(), Lang: v.Lang}, "Till"
	if v.R.PathValue("purchase") != "" {
		if p.Instead, err = readOrder(v); err != nil {
			return err
		}
		title, p.Lang, p.Progress = "Exchange", p.Instead.Language, progressOf(v, p.Instead)
	}
	if p.Map, err = desk.ReadMap(v, e); err != nil {
		return err
	}
	return v.Show("sell", title, p)
}

// sell holds the places, and leads to their total. A form that says how they are paid sells them at once.
func sell(v *desk.Visit, e *catalog.Event) error {
	if len(e.Prices) == 0 {
		return desk.ErrNoPrices
	}
	p, err := newSale(v, e)
	if err != nil {
		return err
	}
	way := v.R.FormValue("pay")
	if way != "" {
		if _, _, err := buyerOf(v, p); err != nil {
			return err
		}
	}
	request, err := readWanted(v, e)
	if err != nil {
		return err
	}
	if p, err = holdFor(v, p, request); err != nil {
		return err
	}
	switch way {
	case "":
		return v.GoTo(orderPath(p.ID) + "/pay")
	case sale.AtTill:
		way = sale.Cash
	}
	return checkOutAs(v, p, way)
}

// startPatience is how long a form waits for its duplicate that was sent a moment before.
const startPatience = 5 * time.Second

// newSale returns the purchase that a form begins.
func newSale(v *desk.Visit, e *catalog.Event) (*sale.Purchase, error) {
	p := &sale.Purchase{ID: v.R.FormValue("id"), Event: e.Key(), Language: v.R.FormValue("language")}
	p.Request.ByStaff = true // the seller has checked the membership or the code
	p.Request.Instead = v.R.PathValue("purchase")
	if p.ID == "" {
		return nil, desk.ErrIncomplete
	}
	if p.Request.Instead == "" {
		return p, nil
	}
	had, err := readOrder(v)
	if err != nil {
		return nil, err
	}
	p.Request.InsteadEdition = had.Edition
	passedOn, err := v.Sale.PassedOn(v.R.Context(), had.Purchase)
	if err == nil && len(passedOn) > 0 {
		err = desk.Invalid("A ticket of this subscription was transferred. Sell the new seats, then refund these.")
	}
	return p, err
}

// holdFor holds places in the user's name, so the rules for the shop's key do not apply, and returns their cart. A form
// that is sent twice holds them once. After going back it may come again with other places, which replace the cart's.
// The browser names the purchase: that may be the name of a buyer's cart, which is not to be sold here.
func holdFor(v *desk.Visit, p *sale.Purchase, request *client.HoldRequest) (*sale.Purchase, error) {
	ctx, shop := v.R.Context(), v.Sale
	wanted, err := json.Marshal([]any{p.Event, request, request.Tickets}) // the request's JSON omits Tickets
	if err != nil {
		return nil, err
	}
	p.Request.AtCounter = fmt.Sprintf("%.4x", sha256.Sum256(wanted))
	before, err := shop.Find(ctx, p.ID)
	switch {
	case errors.Is(err, sale.ErrNotFound):
	case err != nil:
		return nil, err
	case before.Request.AtCounter == "" && before.Step == sale.Hold:
		return nil, sale.ErrBusy
	case before.Request.AtCounter == "" || before.Event != p.Event:
		return nil, desk.ErrIncomplete
	case before.Request.AtCounter != p.Request.AtCounter || before.Step == work.Failed:
		if err := shop.LeaveCart(ctx, before.ID); err != nil {
			return nil, err
		}
		p.ID = successorOf(p.ID)
		return holdFor(v, p, request)
	}
	if before.Hold == "" {
		held := *request
		held.Buyer = p.ID
		hold, err := v.Core.Hold(ctx, p.Event, held, client.WithKey(p.ID+"/"+p.Request.AtCounter))
		if err != nil {
			return nil, err
		}
		p.Hold = hold.Hold
		if err := shop.Start(ctx, p); err != nil {
			return nil, err
		}
	}
	begun, err := shop.Await(ctx, p.ID, startPatience)
	if err == nil && begun.Step == sale.Hold { // no node has answered: nothing can be checked out yet
		err = sale.ErrBusy
	}
	return begun, err
}

// successorOf returns the name of the purchase that a form begins when it comes again with other places.
func successorOf(id string) string {
	const letters = 26 // as rand.Text has
	hash := sha256.Sum256([]byte(id))
	return base32.StdEncoding.EncodeToString(hash[:])[:letters]
}

// readWanted reads a form's request: either named places, or a number of the best seats or of an area's places.
func readWanted(v *desk.Visit, e *catalog.Event) (*client.HoldRequest, error) {
	r := &client.HoldRequest{Override: true, Allotments: shownAllotments(v)}
	kinds, usual := kindsOf(e), ""
	switch {
	case len(kinds) > 0:
		usual = kinds[0]
	case len(e.TicketTypes) > 0:
		return nil, errSeason
	}
	names, err := desk.ReadHallNames(v, e)
	if err != nil {
		return nil, err
	}
	isKnown := func(text string) bool { return readPlace(names, text).isKnown }
	for _, text := range names.Places.Split(v.R.FormValue("places"), isKnown) {
		if err := addPlace(e, names, &r.Selection, text, usual); err != nil {
			return nil, err
		}
	}
	best, err := readBest(v, kinds)
	if err != nil {
		return nil, err
	}
	isNamed, isCounted := len(r.Tickets)+len(r.Tables)+len(r.Areas) > 0, best.Quantity+len(best.Types) > 0
	switch {
	case isNamed && isCounted:
		return nil, desk.Invalid("Name the seats, or say how many the customer wants, but not both.")
	case isNamed:
		return r, nil
	case !isCounted:
		return nil, desk.Invalid("Name the seats, or say how many the customer wants.")
	}
	where := v.R.FormValue("category")
	if area, isArea := strings.CutPrefix(where, "area:"); isArea {
		r.Areas = inArea(area, best)
		return r, nil
	}
	if r.BestAvailable = best; where != "" {
		r.BestAvailable.Categories = []string{where}
	}
	return r, nil
}

// inArea returns the wanted numbers of places as places of an area, always in the same order.
func inArea(area string, wanted *client.BestAvailable) (places []client.AreaQuantity) {
	if wanted.Quantity > 0 {
		return []client.AreaQuantity{{Area: area, Quantity: wanted.Quantity}}
	}
	for _, kind := range slices.Sorted(maps.Keys(wanted.Types)) {
		places = append(places, client.AreaQuantity{Area: area, Quantity: wanted.Types[kind], Type: kind})
	}
	return places
}

// readBest reads how many best available places the buyer wants, by ticket type if the event has types.
func readBest(v *desk.Visit, kinds []string) (*client.BestAvailable, error) {
	if len(kinds) == 0 {
		n, err := v.CountField("quantity")
		return &client.BestAvailable{Quantity: n}, err
	}
	types := map[string]int{}
	for _, kind := range kinds {
		n, err := v.CountField("type:" + kind)
		if err != nil {
			return nil, err
		}
		if n > 0 {
			types[kind] = n
		}
	}
	return &client.BestAvailable{Types: types}, nil
}

var errSeason = desk.Invalid("Subscriptions are sold for the whole season, on the customers’ pages.")

// addPlace adds the place that a text names. kind is the ticket type to use if the text names no type.
func addPlace(e *catalog.Event, names *desk.HallNames, chosen *client.Selection, text, kind string) error {
	p := readPlace(names, text)
	place, kind := names.Places.Spell(p.label), cmp.Or(chart.NewNames(kindsOf(e)).Spell(p.kind), kind)
	quantity, err := strconv.Atoi(typed.Trim(p.quantity))
	switch {
	case catalog.IsSeason(kind):
		return errSeason
	case p.isArea && (err != nil || quantity < 1):
		return desk.InvalidAt("places", "“%s” must begin with a number.", text)
	case p.isArea:
		chosen.Areas = append(chosen.Areas, client.AreaQuantity{Area: place, Quantity: quantity, Type: kind})
	case slices.ContainsFunc(e.Tables, func(t catalog.Part) bool { return t.Key == place }):
		chosen.Tables = append(chosen.Tables, client.Table{Table: place, Type: kind})
	default:
		chosen.Tickets = append(chosen.Tickets, client.SeatTicket{Seat: place, Type: kind})
	}
	return nil
}

// namedPlace is a place as the map writes it: a seat, a table, or so many places in an area as in "2*Floor". Its ticket
// type may stand behind it, as in "A-1-5=child".
type namedPlace struct {
	label, kind, quantity string
	isArea, isKnown       bool
}

// readPlace reads such a text. The signs * and = are part of a label where the chart has that label.
func readPlace(n *desk.HallNames, text string) namedPlace {
	for end := len(text); end > 0; end = strings.LastIndex(text[:end], "=") {
		p := namedPlace{label: text[:end], kind: strings.TrimPrefix(text[end:], "="), isKnown: true}
		if !n.Places.Has(p.label) {
			p.quantity, p.label, p.isArea = strings.Cut(p.label, "*")
		}
		if n.Places.Has(p.label) {
			return p
		}
	}
	var p namedPlace
	p.label, p.kind, _ = strings.Cut(text, "=")
	if quantity, area, isArea := strings.Cut(p.label, "*"); isArea {
		p.quantity, p.label, p.isArea = quantity, area, true
	}
	return p
}
