package events

import (
	"cmp"
	"html/template"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// The limits of a gift card's greeting.
const greetingChars, greetingLines = 300, 8

// giftForm is what a gift card's page asks besides a quantity, as the request has filled it in.
type giftForm struct {
	MinAmount, MaxAmount       int64 // 0 = the card has its price only
	Amount, Greeting, Quantity string
	Wrong                      map[string]string // by field

	price int64 // 0 = the event's own
}

// Ribbon returns the picture of a card that has none.
func (*giftForm) Ribbon() template.HTML { return ticket.Ribbon }

// GreetingChars returns how long a greeting may be.
func (*giftForm) GreetingChars() int { return greetingChars }

func (g *giftForm) isWrong() bool { return g != nil && len(g.Wrong) > 0 }

// readGift reads and checks the fields of a gift card's page; nil = the event is no gift card.
func readGift(v *site.Visit, e *catalog.Event) (*giftForm, error) {
	if e.Kind != shows.GiftCard {
		return nil, nil
	}

	g := &giftForm{
		Amount: typed.Trim(v.R.PostFormValue("amount")), Quantity: cmp.Or(v.R.PostFormValue("quantity"), "1"),
		Greeting: typed.Trim(strings.ReplaceAll(v.R.PostFormValue("greeting"), "\r\n", "\n")), Wrong: map[string]string{},
	}
	if utf8.RuneCountInString(g.Greeting) > greetingChars || strings.Count(g.Greeting, "\n") >= greetingLines {
		g.Wrong["greeting"] = v.T("gift_greeting_long", greetingChars, greetingLines)
	} else if missing := v.Tickets.Fonts.Missing(g.Greeting); len(missing) > 0 {
		g.Wrong["greeting"] = v.T("gift_greeting_letters", string(missing))
	}

	var err error
	if g.MinAmount, g.MaxAmount, err = site.GiftRange(v, e); err != nil {
		return nil, err
	}
	if g.MinAmount == 0 {
		if g.Amount != "" { // the page was shown before the card was changed
			g.Wrong["amount"] = v.T("gift_amount_fixed")
		}
		return g, nil
	}

	usual := e.Price("", e.Areas[0].Category)
	if !v.R.PostForm.Has("amount") {
		g.Amount = v.Amount(usual, e.Currency)
	} else if amount, err := i18n.ReadAmount(g.Amount, e.Currency); err != nil ||
		amount < g.MinAmount || amount > g.MaxAmount {
		g.Wrong["amount"] = v.T("gift_amount_wrong", v.Money(g.MinAmount, e.Currency), v.Money(g.MaxAmount, e.Currency))
	} else if amount != usual {
		g.price = amount
	}
	return g, nil
}

// wrap gives a choice of gift cards its amount and its greeting.
func wrap(v *site.Visit, g *giftForm, c *sale.Choice) (err error) {
	if g == nil {
		return nil
	}
	c.Amount = g.price
	if g.Greeting != "" {
		c.Greeting, err = v.Tickets.KeepGreeting(v.R.FormValue("id"), g.Greeting)
	}
	return err
}
