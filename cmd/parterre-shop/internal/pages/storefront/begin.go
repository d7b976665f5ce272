package storefront

import (
	"cmp"
	"crypto/rand"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// beginPurpose is what names of purchases are signed for. A purchase is named before it begins, so that a form that is
// sent twice begins it once. The signature is needed because other people know the bare id of a purchase, and the
// request that begins it learns its address.
const beginPurpose = "begin"

// newPurchase returns the purchase that a form begins, if its name was signed for a purpose.
func (v *visit) newPurchase(purpose, event string) (*sale.Purchase, error) {
	id, valid := v.Keys.ReadLink(purpose, v.r.FormValue("id"))
	if !valid {
		return nil, errNotFound
	}
	return &sale.Purchase{ID: id, Event: event, Language: v.Lang, Origin: v.origin()}, nil
}

// start begins a purchase, with places that the seat map holds, or with the best there are.
func (v *visit) start(event *catalog.Event) error {
	if !event.OnSale() { // the page says so
		return v.goTo(event.Path())
	}
	r, err := v.rightsAt(event)
	if err != nil {
		return err
	}
	if v.cannotPay(event, event.Types(r.IsMember), &r) {
		return v.goTo(event.Path())
	}
	var p *sale.Purchase
	for _, needed := range []rights{{}, {IsMember: r.IsMember}, {Code: r.Code}, r} {
		if p, err = v.newPurchase(needed.purpose(), event.Key()); err == nil {
			p.Request.HasCodeRights = needed.Code != nil
			break
		}
	}
	if err != nil {
		return err
	}
	p.Hold, p.Request.Pass, p.Request.IsMember = v.r.FormValue("hold"), v.r.FormValue("pass"), r.IsMember
	if r.Code != nil { // its last use may have gone since the page was shown: the step Hold finds that out
		p.Code, r.Opens = r.Code.ID, true
	}
	if p.Request.HasCodeRights {
		p.Request.MaxPlacesPerHold = r.ownLimit()
	}
	if p.Request.IsBeside, err = v.Catalog.IsExtra(v.r.Context(), event); err != nil {
		return err
	}
	if r.GiftCard != nil {
		p.GiftCard = r.GiftCard.ID
	}
	if p.Hold == "" {
		choose(v.r, event.Types(r.IsMember, r.opened()...), &p.Request.HoldRequest)
		r.Opens = p.Request.HasCodeRights
		reach, _, err := v.reach(event, &r)
		if err != nil {
			return err
		}
		p.Request.Allotments = reach.Allotments
		gift, err := v.readGift(event)
		if gift.isWrong() {
			return v.showEvent(event)
		}
		if err = cmp.Or(err, v.wrap(gift, &p.Request.Choice)); err != nil {
			return err
		}
	}
	return v.begin(p)
}

// begin begins a purchase, maybe in place of another one, or adds its choice to the browser's cart. It leads there.
func (v *visit) begin(p *sale.Purchase) (err error) {
	x, note, err := v.replace(p)
	if err != nil {
		return err
	} else if note != "" {
		return v.goTo(note)
	}
	v.keepPage()
	lines := linesOf(p)
	cart, err := v.openCart(p)
	if cart != nil {
		telemetry.Purchase(v.r.Context(), cart.ID)
		if err = v.join(cart, p, lines); !errors.Is(err, sale.ErrNoCart) && !errors.Is(err, sale.ErrNameTaken) {
			return err
		}
	} else if err != nil {
		return err
	}
	if len(p.Lines) > 0 {
		p.Lines[0].ID = sale.FirstLine
	}
	telemetry.Purchase(v.r.Context(), p.ID)
	if err := v.Sale.Start(v.r.Context(), p); err != nil {
		return err
	}
	if !p.IsNew {
		return v.beginAgain(p, lines)
	}
	if v.keepOpenCart(p); lines[0].Hold != "" && x != nil {
		err = v.keepTypes(p.ID, x)
	}
	return v.backTo(p, err)
}

// mostPlaces bounds the requested places of a kind. The core allows fewer, but the shop adds them up before it asks.
const mostPlaces = 1000

// choose reads the form: how many of each type, and where: in a category ("category:1"), standing ("area:Floor"), or
// around a wheelchair place ("wheelchair").
func choose(r *http.Request, ticketTypes []string, request *client.HoldRequest) {
	kind, key, _ := strings.Cut(r.FormValue("where"), ":")
	count := func(field string) int {
		n, _ := strconv.Atoi(r.FormValue(field)) // empty = 0
		return min(max(n, 0), mostPlaces)
	}
	types := map[string]int{}
	for _, name := range ticketTypes {
		if n := count("type:" + name); n > 0 {
			types[name] = n
		}
	}
	if len(ticketTypes) == 0 {
		types[""] = count("quantity")
	}
	if kind == "area" {
		for _, name := range slices.Sorted(maps.Keys(types)) { // a form that is sent twice asks for the same
			request.Areas = append(request.Areas, client.AreaQuantity{Area: key, Quantity: types[name], Type: name})
		}
		return
	}
	request.BestAvailable = &client.BestAvailable{Types: types}
	if len(ticketTypes) == 0 {
		request.BestAvailable = &client.BestAvailable{Quantity: types[""]}
	}
	switch kind {
	case "category":
		request.BestAvailable.Categories = []string{key}
	case "wheelchair":
		request.BestAvailable.Accessible = 1
	}
}

// cookies.Purchase has the names of a browser's purchases on one page, with nameSeparator between them: first the
// purchase that begins next, then the purchases that are under way.
const (
	nameSeparator = "~"
	maxCarts      = 16
)

// purchases are a browser's purchases on one page.
type purchases struct {
	name, id string   // of the purchase that begins next
	carts    []string // paths
	names    string   // all names, for the browser to keep
}

// purchasesOf finds out what has become of the purchases whose names a browser has kept. The name of the next one stays
// the same until it begins, since the seat map holds places for it.
func (v *visit) purchasesOf(names, purpose string) (*purchases, error) {
	next := &purchases{}
	var open []string
	for _, known := range strings.SplitN(names, nameSeparator, maxCarts+2) {
		id, valid := v.Keys.ReadLink(purpose, known)
		if !valid {
			continue
		}
		switch p, err := v.Sale.Find(v.r.Context(), id); {
		case errors.Is(err, sale.ErrNotFound):
			next.name, next.id = known, id
		case err != nil: // a new name would hide what is held for this one
			return nil, err
		case p.SoldAt == 0 && p.Step != jobs.Failed:
			open, next.carts = append(open, known), append(next.carts, v.Tickets.Path(id))
		}
	}
	if next.id == "" {
		next.id = rand.Text()
		next.name = v.Keys.Link(purpose, next.id)
	}
	next.names = strings.Join(append([]string{next.name}, open...), nameSeparator)
	return next, nil
}
