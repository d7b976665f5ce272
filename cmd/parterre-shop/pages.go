package main

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// newOffice gives the staff's pages their services.
func (all *editions) newOffice(s *services, ch *choices) *desk.Server {
	c, db := all.config, all.db
	return &desk.Server{
		Shop: ch.name, Log: c.log, Frames: c.frames, AddressHeader: c.addressHeader, RefundAfter: c.noticeDelay,
		Cluster: c.core, Nodes: all.nodes, LastSaves: &all.lastSaves, Bodies: all.staffBodies,
		Catalog: s.Catalog, Settings: shows.Tables{Store: db},
		Sale: s.Sale, Tickets: s.Tickets, Gates: s.Gates, Codes: codes.List{Store: db},
		Books: reports.Books{Store: db, Zone: ch.zone}, Bank: bankimport.Import{Sale: s.Sale}, Payouts: s.Payouts,
		Notify: s.Notify, Ballots: s.Ballots, Letters: s.Letters, Members: s.Members, HelpDesk: all.desk,
		House: s.House, Planner: s.Planner, Sessions: s.Sessions, People: s.People,
	}
}

// newStorefront gives the customers' pages their services. It passes the staff's requests on to office.
func (all *editions) newStorefront(s *services, ch *choices, office *desk.Server) *site.Server {
	c := all.config
	return &site.Server{
		Name: ch.name, Look: ch.look, EmbedIn: ch.embedIn, Log: c.log, AddressHeader: c.addressHeader,
		Keys: all.db.Keys, Nodes: all.nodes, Guesses: &all.guesses, Bodies: all.customerBodies,
		Catalog: s.Catalog.Public(), Also: all.also, Sale: s.Sale, Tickets: s.Tickets, Wallets: c.wallets,
		Post: s.Post, Notify: s.Notify, Ballots: s.Ballots, Memberships: s.Members, Members: all.membersSignIn,
		House: s.House, Sessions: s.Sessions, Staff: staff.Handler(office),
	}
}
