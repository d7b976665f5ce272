package app

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/moving"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// newOffice gives the staff's pages their services.
func (all *Editions) newOffice(s *Services, ch *Choices) *frame.Server {
	c, db := all.Config, all.db
	records := &customers.Records{Store: s.Post.Store}
	return &frame.Server{
		Shop: ch.Name, Log: c.Log, Frames: c.Frames, Clients: c.Clients(), ClientWatch: all.clientWatch,
		Cluster: c.Core, Nodes: all.nodes, LastSaves: &all.lastSaves, Bodies: all.staffBodies, RefundAfter: c.NoticeDelay,
		Catalog: s.Catalog, Settings: shows.Tables{Store: db},
		Sale: s.Sale, Tickets: s.Tickets, Gates: s.Gates, Codes: codes.List{Store: db},
		Books: reports.Books{Store: db, Zone: ch.zone}, Bank: bankimport.Import{Sale: s.Sale}, Payouts: s.Payouts,
		Notify: s.Notify, Ballots: s.Ballots, Letters: s.Letters, Members: s.Members, HelpDesk: all.helpDesk,
		Customers: records, Mover: &moving.Mover{Sale: s.Sale, Catalog: s.Catalog, Customers: records, Words: s.Tickets.Words},
		House: s.House, Planner: s.Planner, Sessions: s.Sessions, People: s.People,
	}
}

// newStorefront gives the customers' pages their services. It passes the staff's requests on to office.
func (all *Editions) newStorefront(s *Services, ch *Choices, office *frame.Server) *site.Server {
	c := all.Config
	return &site.Server{
		Name: ch.Name, Look: ch.look, EmbedIn: ch.embedIn, Log: c.Log, Clients: c.Clients(), ClientWatch: all.clientWatch,
		Keys: all.db.Keys, Nodes: all.nodes, Guesses: &all.guesses, Bodies: all.customerBodies,
		Catalog: s.Catalog.Public(), Also: all.also, Sale: s.Sale, Tickets: s.Tickets, Wallets: c.Wallets,
		Post: s.Post, Notify: s.Notify, Ballots: s.Ballots, Memberships: s.Members, Members: all.membersSignIn,
		House: s.House, Sessions: s.Sessions, Staff: staff.Handler(office),
	}
}
