package app

import (
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/retire"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

const (
	// grace is how long after a hold's end a payment may still come. Its places are taken again if they are free.
	grace = 30 * time.Second
	// look is when a payment is first looked at if no webhook tells of it: providers limit how often one may ask.
	look = 15 * time.Second
)

// Selling has the services that sell places and make tickets.
type Selling struct {
	Catalog *catalog.Catalog
	Sale    *sale.Sale
	Tickets *ticket.Maker
}

// SellingAlone builds the services that sell, for a command that neither sends mails nor copies the sales. It has no
// waiting lists and no ballots.
func (c *Config) SellingAlone(db *store.Store, ch *Choices) Selling {
	return c.newSelling(c.catalog(db, ch.zone), ch, noAudience{}, NoCopier{})
}

func (c *Config) newSelling(events *catalog.Catalog, ch *Choices, audience sale.Audience, copier sale.Copier) Selling {
	tickets := new(ticket.Maker) // the two call each other, so its address comes first
	sales := &sale.Sale{
		Store: events.Store, Core: c.Core, Log: c.Log, Zone: ch.zone,
		Pay: ch.Provider, Former: ch.former, IsOffline: ch.IsOffline, Grace: grace, Look: look,
		Rules: sale.FraudRules{Window: 10 * time.Minute, AskBank: 3, Refuse: 20, RefuseAddress: c.PerAddress},

		Catalog: events, Ticketing: tickets, Audience: audience, Copier: copier,
	}
	sales.MustBeComplete()

	*tickets = ticket.Maker{
		Sale: sales, Catalog: events, Returns: ch.returns,
		URL: c.Address(""), Zone: ch.zone, InvoiceZone: ch.firstZone, InvoiceLogo: c.Look.Printed,
		Texts: ch.texts, Fonts: c.Fonts, Shop: ch.Name, Colour: ch.look.Colour, Logo: ch.look.Printed,
	}
	return Selling{Catalog: events, Sale: sales, Tickets: tickets}
}

func (c *Config) catalog(db *store.Store, zone *time.Location) *catalog.Catalog {
	return &catalog.Catalog{Core: c.Core, Store: db, Zone: zone, Owns: scope.Names(c.Events).Has}
}

// Payouts creates the part that books the providers' fees and payouts.
func (c *Config) Payouts(shop *sale.Sale) *payouts.Importer {
	i := &payouts.Importer{Store: shop.Store, Log: c.Log}
	if !c.NoProviderFees {
		i.Providers = shop.Providers()
	}
	return i
}

// Retirer creates the part that retires events.
func (c *Config) Retirer(parts Selling, now func() time.Time) *retire.Retirer {
	return &retire.Retirer{Catalog: parts.Catalog, Sale: parts.Sale, Days: c.RetireDays, Now: now}
}
