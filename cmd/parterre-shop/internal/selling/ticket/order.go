package ticket

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/qrcode"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Maker makes tickets for buyers.
type Maker struct {
	Sale    *sale.Sale
	Catalog *catalog.Catalog
	URL     string // the shop's, as buyers reach it
	Shop    string // its name
	Colour  string // its accent, as #14532d; "" = the program's own
	Logo    *Logo  // nil = paper has none
	Zone    *time.Location
	Texts   i18n.Texts
	Fonts   *pdf.Fonts    // for paper; nil = the built-in one only
	Returns time.Duration // until how long before an event buyers can return tickets; 0 = never
	// Issued invoices must not follow the settings' pages. These are for invoices without a logo or a zone of their own.
	InvoiceLogo *Logo
	InvoiceZone *time.Location // nil = Zone
	// LineTakes returns how many returned places of a category a waiting list takes, up to a number; nil = none.
	LineTakes func(ctx context.Context, e *catalog.Event, category string, limit int) (int, error)

	cuts  catalog.Recent[[]byte]
	lines catalog.Recent[int]
}

// Words returns the shop's words in a language.
func (m *Maker) Words(lang string) *i18n.Words { return m.Texts.In(lang, m.Zone) }

// Order is a purchase with all that its buyer sees of it. It is for one goroutine.
type Order struct {
	*sale.Purchase
	*i18n.Words
	Event     *catalog.Event // what was bought; of several dates, the earliest
	Tickets   []Ticket
	Link      string // its page, with the shop's address
	Path      string // the same within the shop
	events    map[string]*catalog.Event
	greetings map[string]string       // by their keys
	encoded   map[string]*qrcode.Code // by their texts

	// Donations were paid with the tickets. They let nobody in, and only staff can give them back.
	Donations []Ticket
	// Past are the tickets of deleted events. They have no codes, and nobody can change them.
	Past []Ticket
	// Earlier are the add-ons of earlier orders that follow a plan: see [Maker.ReadEarlier].
	Earlier []Ticket

	Forms  []*Form // with its events' questions
	Pastes []*Paste
	// Understood says, for each pasted list, that its names are in the fields and are not saved yet.
	Understood []string
	IsAsked    bool // its buyer can answer them
}

// Ticket is a ticket with its code.
type Ticket struct {
	sale.Ticket
	Of   *catalog.Event
	Code string
	Gift *codes.Code // nil = it is no gift card
	// Greeting is what the buyer of a gift card has written for its sheet.
	Greeting string
	Named    catalog.Place
	// PlaceName is what the place is called, or the thing that is handed out. Title also says which event's it is, where
	// there are several.
	PlaceName, Title string
	Holder           string // the name on the ticket; "" = it has none
	IsUnanswered     bool   // a required answer is missing, so Code is ""
	IsEarly          bool   // it is bound and its event is far, so Code is ""
	keptCode         string
	InOrder          string // the number of the earlier order that has this add-on, or ""

	ReturnUntil *time.Time // the deadline for its buyer; nil = only staff can take it back
	isForLine   bool       // that deadline holds only while people wait
	// ExchangeUntil is the deadline for an exchange by its buyer; nil = only staff can exchange it.
	ExchangeUntil *time.Time
}

// Only returns the tickets that have one of some names.
func Only(tickets []Ticket, names []string) []Ticket {
	return slices.DeleteFunc(slices.Clone(tickets), func(t Ticket) bool { return !slices.Contains(names, t.Name) })
}

// HasAll reports whether each name belongs to one of the tickets.
func HasAll(tickets []Ticket, names []string) bool {
	valid := Names(tickets)
	return !slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(valid, name) })
}

// Names returns the names of tickets.
func Names(tickets []Ticket) (names []string) {
	for i := range tickets {
		names = append(names, tickets[i].Name)
	}
	return names
}

// Path returns the first path of a purchase's page. It ends when the mail address is corrected.
func (m *Maker) Path(cart string) string { return m.PathOf(&sale.Purchase{ID: cart}) }

// PathOf returns the path of a purchase's page. Anybody who has the path can show and return the tickets.
func (m *Maker) PathOf(p *sale.Purchase) string { return "/o/" + m.Sale.Link(p.ID, p.Edition) }

// URLAfterPayment returns the address to which the provider's page sends the buyer of a purchase back.
func (m *Maker) URLAfterPayment(p *sale.Purchase) string { return m.URL + m.PathOf(p) + "/paid" }

// Order reads a purchase. Its texts are in lang; "" = the language in which it was bought.
func (m *Maker) Order(ctx context.Context, purchase, lang string) (*Order, error) {
	p, err := m.Sale.Find(ctx, purchase)
	if err != nil {
		return nil, err
	}
	return m.OrderOf(ctx, p, cmp.Or(lang, p.Language))
}

// OrderOf works like Order, for a purchase that is already read.
func (m *Maker) OrderOf(ctx context.Context, p *sale.Purchase, lang string) (*Order, error) {
	o := &Order{Purchase: p, Words: m.Words(lang), Path: m.PathOf(p)}
	o.Link = m.URL + o.Path
	if err := m.readEvents(ctx, o); err != nil {
		return nil, err
	}

	tickets, err := m.Sale.Tickets(ctx, p)
	if err != nil {
		return nil, err
	}
	for _, t := range tickets {
		full := Ticket{Ticket: t, Of: o.events[t.Event], Code: Code(m.Sale.Store.TicketSigner, t.Event, t.Name)}
		full.ReturnUntil = m.deadline(o, p.LineOf(t.Name), full.Of)
		full.ExchangeUntil = m.exchangeDeadline(o, t)
		o.name(&full)
		if p.HidesCodes() || full.Of.IsForgotten() {
			full.Code = ""
		}

		switch isDonation := full.Of.Kind == shows.Donation && t.Event != o.Event.Key(); {
		case isDonation && full.Of.IsForgotten(): // the bill has it
		case isDonation:
			o.Donations = append(o.Donations, full)
		case full.Of.IsForgotten():
			o.Past = append(o.Past, full)
		default:
			o.Tickets = append(o.Tickets, full)
		}
	}
	o.Tickets = o.sort(o.Tickets)
	o.Past = o.sort(o.Past)

	if err := m.addGiftCards(ctx, o); err != nil {
		return nil, err
	}
	if err := m.addGreetings(ctx, o); err != nil {
		return nil, err
	}
	if err := m.ask(ctx, o); err != nil {
		return nil, err
	}
	if err := m.bind(o); err != nil {
		return nil, err
	}
	return o, nil
}

// WithPast returns the tickets of an order, also those of deleted events.
func (o *Order) WithPast() []Ticket { return o.sort(slices.Concat(o.Tickets, o.Past)) }

// sort sorts tickets of several dates by when they are needed, and returns them.
func (o *Order) sort(tickets []Ticket) []Ticket {
	if len(tickets) > 1 && o.HasDates() {
		slices.SortStableFunc(tickets, func(a, b Ticket) int { return comesAt(&a).Compare(comesAt(&b)) })
	}
	return tickets
}

// readEvents reads all events that a purchase is about.
func (m *Maker) readEvents(ctx context.Context, o *Order) error {
	o.events = map[string]*catalog.Event{}
	for _, key := range o.Purchase.Events() {
		e, err := m.Catalog.EventOrDeleted(ctx, key)
		if client.CodeOf(err) == client.CodeUnknownEvent && (o.HasDates() || key != o.Purchase.Event) {
			e, err = catalog.Forgotten(key), nil // the tickets of the other events are still needed
		}
		if err != nil {
			return err
		}
		e.Chart, o.events[key] = e.NamedIn(o.Lang), e
	}
	o.Event = o.events[o.Purchase.Event]
	for _, l := range o.Chosen() {
		if ByDate(o.events[l.Event], o.Event) < 0 {
			o.Event = o.events[l.Event]
		}
	}
	return nil
}

// comesAt returns when a ticket is needed. Tickets for past events come last.
func comesAt(t *Ticket) time.Time {
	const over, last = 12 * time.Hour, 100 * 365 * 24 * time.Hour
	switch begins := t.Of.StartsAt; {
	case begins == nil:
		return time.Unix(0, 0).Add(2 * last)
	case time.Since(*begins) > max(over, t.Of.Lasts):
		return begins.Add(last)
	default:
		return *begins
	}
}

// PlaceName returns what a seat, a table or an area of an event is called.
func (o *Order) PlaceName(e *catalog.Event, place string, isArea bool) string {
	return e.PlaceName(o.Words, place, isArea).String()
}

func (o *Order) name(t *Ticket) {
	t.Named = t.Of.PlaceName(o.Words, t.Place, t.Kind == "area")
	if t.Of.IsGoods() && len(t.Named.Parts) == 1 {
		t.Named.Parts[0].Label = o.T("what")
	}
	t.PlaceName, t.Title = t.Named.Name, t.Named.String()
	if !o.IsAllAbout(t.Event) {
		t.Title = o.EventName(t.Of) + ": " + t.Title
	}
}

// HasCodes reports whether an order has a ticket whose code is not kept back.
func (o *Order) HasCodes() bool {
	return slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Code != "" })
}

// HasAllCodes reports whether an order has tickets, and none of their codes is kept back.
func (o *Order) HasAllCodes() bool {
	return len(o.Tickets) > 0 && !slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Code == "" })
}

// Details returns a ticket's category, type and price in a line.
func (o *Order) Details(t *Ticket) string {
	text := t.Of.CategoryName(t.Category)
	if t.Type != "" {
		text += " · " + o.Type(t.Type)
	}
	if o.Currency == "" { // a sample
		return text
	}
	return text + " · " + o.Money(t.Price, o.Currency)
}

// Hint returns a text that says where a ticket is to be shown; "" = its code is kept back.
func (o *Order) Hint(t *Ticket) string {
	if t.Gift != nil && t.Gift.IsBlocked() {
		return o.T("gift_blocked")
	}
	if t.Gift != nil {
		return o.T("gift_hint", t.Gift.Text)
	}
	if t.Code == "" {
		return ""
	}
	if t.Of.IsGoods() {
		return o.T("pick_up")
	}
	return o.T("show")
}
