package storefront

import (
	"cmp"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Wallets are the wallets for which passes can be made; nil = not configured.
type Wallets struct {
	Apple  *wallet.Apple
	Google *wallet.Google
}

// pass returns the pass for the ticket that a path names.
func (v *visit) pass() (*wallet.Pass, error) {
	page, err := v.order()
	if err != nil {
		return nil, err
	}
	for i := range page.Tickets {
		t := &page.Tickets[i]
		if t.Name != v.r.PathValue("ticket") || t.Code == "" {
			continue
		}
		layout, err := v.Catalog.Layout(v.r.Context(), t.Of)
		if err != nil {
			return nil, err
		}
		if t.Of.StartsAt != nil && t.Of.Zone == nil { // Google shows a time with the offset that it is given
			t.Of.StartsAt = new(t.Of.StartsAt.In(v.Zone()))
		}
		f := ticket.FactsOf(page.Words, t.Of)
		return &wallet.Pass{
			Shop: v.Name, Language: page.Lang, Event: t.Event, Title: f.Title, StartsAt: t.Of.StartsAt,
			EndsAt: t.Of.EndsAt(), Date: f.When, Doors: f.Doors, Venue: f.Place.Name, Address: f.Place.Address(),
			Place: t.Named.String(), Holder: t.Holder, Ticket: t.Name, Code: t.Code,
			Colour: cmp.Or(layout.Colour, v.Tickets.Accent()), Terms: layout.Terms,
		}, nil
	}
	return nil, errNotFound
}

func (v *visit) sendApplePass(pass *wallet.Pass) error {
	if v.Wallets.Apple == nil {
		return errNotFound
	}
	file, err := v.Wallets.Apple.Make(pass)
	return v.sendFile("application/vnd.apple.pkpass", file, err)
}

func (v *visit) openGoogleWallet(pass *wallet.Pass) error {
	if v.Wallets.Google == nil {
		return errNotFound
	}
	link, err := v.Wallets.Google.Link(pass, time.Now())
	if err != nil {
		return err
	}
	return v.goTo(link)
}
