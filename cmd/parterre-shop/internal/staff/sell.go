package staff

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// sellPage lets staff sell to buyers on the phone or at the till.
type sellPage struct {
	*catalog.Event
	Map   *eventMap
	NewID string
	// Instead is the order to refund once the new order is paid; nil = this is not an exchange.
	Instead *ticket.Order
	Lang    string // of the buyer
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

func (v *Visit) showSell(e *catalog.Event) (err error) {
	p, title := &sellPage{Event: e, NewID: rand.Text(), Lang: v.Lang}, "Sell"
	if instead := v.R.PathValue("purchase"); instead != "" {
		if p.Instead, err = v.order(instead); err != nil {
			return err
		}
		title, p.Lang = "Exchange", p.Instead.Language
	}
	if p.Map, err = v.readMap(e); err != nil {
		return err
	}
	return v.Show("sell", title, p)
}

// sell holds the places, and leads to their total. A form that says how they are paid sells them at once.
func (v *Visit) sell(e *catalog.Event) error {
	if len(e.Prices) == 0 {
		return errNoPrices
	}
	p, err := v.newSale(e)
	if err != nil {
		return err
	}
	way := v.R.FormValue("pay")
	if way != "" {
		if _, _, err := v.buyerOf(p); err != nil {
			return err
		}
	}
	request, err := v.wanted(e)
	if err != nil {
		return err
	}
	if p, err = v.holdFor(p, request); err != nil {
		return err
	}
	switch way {
	case "":
		http.Redirect(v.W, v.R, orderPath(p.ID)+"/pay", http.StatusSeeOther)
		return nil
	case sale.AtTill:
		way = sale.Cash
	}
	return v.checkOutAs(p, way)
}

// startPatience is how long a form waits for its duplicate that was sent a moment before.
const startPatience = 5 * time.Second

// newSale returns the purchase that a form begins.
func (v *Visit) newSale(e *catalog.Event) (*sale.Purchase, error) {
	p := &sale.Purchase{ID: v.R.FormValue("id"), Event: e.Key(), Language: v.R.FormValue("language")}
	p.Request.ByStaff = true // the seller has checked the membership or the code
	p.Request.Instead = v.R.PathValue("purchase")
	if p.ID == "" {
		return nil, errIncomplete
	}
	if p.Request.Instead == "" {
		return p, nil
	}
	had, err := v.order(p.Request.Instead)
	if err != nil {
		return nil, err
	}
	passedOn, err := v.Sale.PassedOn(v.R.Context(), had.Purchase)
	if err == nil && len(passedOn) > 0 {
		err = invalid("A ticket of this season was passed on. Sell the new places, then refund these.")
	}
	return p, err
}

// holdFor holds places in the user's name, so the rules for the shop's key do not apply, and returns their cart. A form
// that is sent twice holds them once. After going back it may come again with other places, which replace the cart's.
// The browser names the purchase: that may be the name of a buyer's cart, which is not to be sold here.
func (v *Visit) holdFor(p *sale.Purchase, request *client.HoldRequest) (*sale.Purchase, error) {
	ctx, shop := v.R.Context(), v.Sale
	wanted, err := json.Marshal([]any{p.Event, request, request.Tickets}) // the request's JSON omits Tickets
	if err != nil {
		return nil, err
	}
	p.Request.AtCounter = shortHash(wanted)
	before, err := shop.Find(ctx, p.ID)
	switch {
	case errors.Is(err, sale.ErrNotFound):
	case err != nil:
		return nil, err
	case before.Request.AtCounter == "" && before.Step == sale.Hold:
		return nil, sale.ErrBusy
	case before.Request.AtCounter == "" || before.Event != p.Event:
		return nil, errIncomplete
	case before.Request.AtCounter != p.Request.AtCounter || before.Step == work.Failed:
		if err := shop.LeaveCart(ctx, before.ID); err != nil {
			return nil, err
		}
		p.ID = successorOf(p.ID)
		return v.holdFor(p, request)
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

// wanted reads a form's request: either named places, or a number of the best seats or of an area's places.
func (v *Visit) wanted(e *catalog.Event) (*client.HoldRequest, error) {
	r := &client.HoldRequest{Override: true, Allotments: v.allotments()}
	kinds, usual := kindsOf(e), ""
	switch {
	case len(kinds) > 0:
		usual = kinds[0]
	case len(e.TicketTypes) > 0:
		return nil, errSeason
	}
	names, err := v.namesOf(e)
	if err != nil {
		return nil, err
	}
	isKnown := func(text string) bool { return names.readPlace(text).isKnown }
	for _, text := range names.places.Split(v.R.FormValue("places"), isKnown) {
		if err := addPlace(e, names, &r.Selection, text, usual); err != nil {
			return nil, err
		}
	}
	best, err := v.best(kinds)
	if err != nil {
		return nil, err
	}
	isNamed, isCounted := len(r.Tickets)+len(r.Tables)+len(r.Areas) > 0, best.Quantity+len(best.Types) > 0
	switch {
	case isNamed && isCounted:
		return nil, invalid("Name the places, or say how many the buyer wants, but not both.")
	case isNamed:
		return r, nil
	case !isCounted:
		return nil, invalid("Name the places, or say how many the buyer wants.")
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

// best reads how many best available places the buyer wants, by ticket type if the event has types.
func (v *Visit) best(kinds []string) (*client.BestAvailable, error) {
	if len(kinds) == 0 {
		n, err := v.count("quantity")
		return &client.BestAvailable{Quantity: n}, err
	}
	types := map[string]int{}
	for _, kind := range kinds {
		n, err := v.count("type:" + kind)
		if err != nil {
			return nil, err
		}
		if n > 0 {
			types[kind] = n
		}
	}
	return &client.BestAvailable{Types: types}, nil
}

var errSeason = invalid("Season tickets are sold for the whole season, on the buyers’ pages.")

// addPlace adds the place that a text names. kind is the ticket type to use if the text names no type.
func addPlace(e *catalog.Event, names *hallNames, chosen *client.Selection, text, kind string) error {
	p := names.readPlace(text)
	place, kind := names.places.Spell(p.label), cmp.Or(chart.NewNames(kindsOf(e)).Spell(p.kind), kind)
	quantity, err := strconv.Atoi(typed.Trim(p.quantity))
	switch {
	case catalog.IsSeason(kind):
		return errSeason
	case p.isArea && (err != nil || quantity < 1):
		return invalidAt("places", "“%s” must begin with a number.", text)
	case p.isArea:
		chosen.Areas = append(chosen.Areas, client.AreaQuantity{Area: place, Quantity: quantity, Type: kind})
	case slices.ContainsFunc(e.Tables, func(t catalog.Part) bool { return t.Key == place }):
		chosen.Tables = append(chosen.Tables, client.Table{Table: place, Type: kind})
	default:
		chosen.Tickets = append(chosen.Tickets, client.SeatTicket{Seat: place, Type: kind})
	}
	return nil
}
