package storefront

import (
	"cmp"
	"html/template"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Limits of a gift card. Its own amount is from a fifth of its price to ten times that price.
const (
	leastGiftDivisor, mostGiftFactor = 5, 10
	greetingChars, greetingLines     = 300, 8
)

// giftForm is what a gift card's page asks besides a quantity, as the request has filled it in.
type giftForm struct {
	Least, Most                int64 // 0 = the card has its price only
	Amount, Greeting, Quantity string
	Wrong                      map[string]string // by field

	price int64 // 0 = the event's own
}

// Ribbon returns the picture of a card that has none.
func (*giftForm) Ribbon() template.HTML { return ticket.Ribbon }

// GreetingChars returns how long a greeting may be.
func (*giftForm) GreetingChars() int { return greetingChars }

func (g *giftForm) isWrong() bool { return g != nil && len(g.Wrong) > 0 }

// giftRange returns the amounts that the buyer may name for a gift card; 0 = the card has its price only. A name with a
// digit probably says the amount already.
func (v *visit) giftRange(e *catalog.Event) (least, most int64, _ error) {
	if e.Kind != shows.GiftCard || e.HasSeats() || len(e.Areas) != 1 || len(e.TicketTypes) > 0 ||
		strings.ContainsFunc(e.Title()+e.Areas[0].Name, unicode.IsDigit) {
		return 0, 0, nil
	}
	if may, err := v.Catalog.MaySetPrices(v.r.Context()); !may {
		return 0, 0, err
	}
	usual := e.Price("", e.Areas[0].Category)
	return max(1, usual/leastGiftDivisor), usual * mostGiftFactor, nil
}

// IsForGiftCards reports whether a cart has gift cards and no tickets.
func (p *orderPage) IsForGiftCards() bool {
	return !slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool { return p.EventOf(l.Event).Kind != shows.GiftCard })
}

// readGift reads and checks the fields of a gift card's page; nil = the event is no gift card.
func (v *visit) readGift(e *catalog.Event) (*giftForm, error) {
	if e.Kind != shows.GiftCard {
		return nil, nil
	}
	g := &giftForm{
		Amount: typed.Trim(v.r.PostFormValue("amount")), Quantity: cmp.Or(v.r.PostFormValue("quantity"), "1"),
		Greeting: typed.Trim(strings.ReplaceAll(v.r.PostFormValue("greeting"), "\r\n", "\n")), Wrong: map[string]string{},
	}
	if utf8.RuneCountInString(g.Greeting) > greetingChars || strings.Count(g.Greeting, "\n") >= greetingLines {
		g.Wrong["greeting"] = v.T("gift_greeting_long", greetingChars, greetingLines)
	} else if missing := v.Tickets.Fonts.Missing(g.Greeting); len(missing) > 0 {
		g.Wrong["greeting"] = v.T("gift_greeting_letters", string(missing))
	}
	var err error
	if g.Least, g.Most, err = v.giftRange(e); g.Least == 0 {
		if g.Amount != "" { // the page was shown before the card was changed
			g.Wrong["amount"] = v.T("gift_amount_fixed")
		}
		return g, err
	}
	usual := e.Price("", e.Areas[0].Category)
	if !v.r.PostForm.Has("amount") {
		g.Amount = v.Amount(usual, e.Currency)
	} else if amount, err := i18n.ReadAmount(g.Amount, e.Currency); err != nil || amount < g.Least || amount > g.Most {
		g.Wrong["amount"] = v.T("gift_amount_wrong", v.Money(g.Least, e.Currency), v.Money(g.Most, e.Currency))
	} else if amount != usual {
		g.price = amount
	}
	return g, nil
}

// wrapAgain gives a choice the amount and the greeting of an earlier line, as far as its gift card still takes them.
func (v *visit) wrapAgain(old *sale.Line, e *catalog.Event, c *sale.Choice) error {
	least, most, err := v.giftRange(e)
	if c.Greeting = old.Greeting; old.Amount >= least && old.Amount <= most {
		c.Amount = old.Amount
	}
	return err
}

// wrap gives a choice of gift cards its amount and its greeting.
func (v *visit) wrap(g *giftForm, c *sale.Choice) (err error) {
	if g == nil {
		return nil
	}
	if c.Amount = g.price; g.Greeting != "" {
		c.Greeting, err = v.Tickets.KeepGreeting(v.r.FormValue("id"), g.Greeting)
	}
	return err
}
