//go:build peers

package main

import (
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
	"github.com/parterre/parterre/httpapi/client"
)

const resoldTickets = `select count(*) from tickets where resold = 1 and cancelled_why = 'cancelled'`

// startExchange starts a site whose only event takes offers.
func startExchange(t *testing.T) (s *site, event string) {
	s = startSite(t)
	return s, s.openExchange()
}

// openExchange makes an event that takes offers.
func (s *site) openExchange() (event string) {
	t := s.t
	await(t, "the cluster takes offers", func() bool {
		status, err := s.api.Cluster(t.Context())
		return err == nil && status.FeatureLevel >= int(feature.Offers)
	})
	makeEvents(t, s.api, 1)
	checked(s.api.PatchEvent(t.Context(), eventName(0), client.Settings{Offers: new(true)}))
	return eventName(0)
}

func (s *site) offer(o *client.Order) *client.Order {
	return checked(s.api.Offer(s.t.Context(), o.Event, o.Order, client.OfferRequest{}))
}

func (s *site) withdraw(o *client.Order) {
	checked(s.api.Withdraw(s.t.Context(), o.Event, o.Order, client.OfferRequest{}))
}

// trade offers eight tickets. Three are resold, one is cancelled, two are withdrawn, and two stay on offer.
func (s *site) trade(event, row string) {
	ctx := s.t.Context()
	s.offer(s.sell(event, "whole", row+"-1"))
	s.offer(s.sell(event, "half", row+"-2", row+"-3"))
	s.offer(s.sell(event, "first buyer", row+"-1", row+"-2")) // both tickets are offered again
	s.sell(event, "second buyer", row+"-1")

	cancelled := s.offer(s.sell(event, "cancelled", row+"-4"))
	checked(s.api.CancelOrder(ctx, event, cancelled.Order))
	s.withdraw(s.offer(s.sell(event, "withdrawn", row+"-5")))
	split := s.offer(s.sell(event, "split", row+"-6"))
	checked(s.api.SplitOrder(ctx, event, split.Order, client.OrderSplitRequest{Tickets: []string{split.Places[0].Ticket}}))
}

func TestOnlyAResaleEndsAnOfferedTicketInChangesAndLists(t *testing.T) {
	s, event := startExchange(t)
	s.trade(event, "A-1")
	late := s.offer(s.sell(event, "late", "A-3-1"))
	fromLists := startRelay(t, "postgres", "--database", s.dsn, "--endpoints", forgetful(t, s.url, s.api))
	wantSame(t, s.api, s.db, event)
	fromLists.Kill()
	s.agrees(event)
	wantCount(t, s.db, 3, resoldTickets)

	s.trade(event, "A-2") // a ticket is sold and resold within one page of changes
	s.sell(event, "late buyer", late.Places[0].Seat)
	s.copyAll()
	wantSame(t, s.api, s.db, event)
	s.agrees(event)
	wantCount(t, s.db, 7, resoldTickets)
	wantCount(t, s.db, 9, `select sum(tickets_returned) from sales`)
	wantCount(t, s.db, 2, `select count(*) from changes where type = 'offer.withdrawn' and body->'seller' is not null`)
}

func TestARejoinTakesALostResaleBack(t *testing.T) {
	s, event := startExchange(t)
	seller := s.offer(s.sell(event, "seller", "A-1-1"))
	s.backUp()
	s.sell(event, "buyer", "A-1-1")
	s.copyAll()

	s.restore()
	s.plans(map[string]int{
		event + " changes_lost": 1, event + " end_lost seller": 1, event + " order_lost buyer": 1, event + " sale_lost buyer": 1,
	})
	must(t, errorOf(s.run("Done", "rejoin", "--yes")))
	s.agrees(event)
	wantCount(t, s.db, 1, `select count(*) from tickets where cancelled_at is null and resold = 0`)

	s.withdraw(seller) // a restored event goes on sale only without its earlier offers
	s.resume(event)
	s.offer(seller)
	s.sell(event, "next buyer", "A-1-1")
	s.copyAll()
	s.agrees(event)
	wantCount(t, s.db, 1, resoldTickets+` and ticket not like '%/lost%'`)
}

func TestARejoinListsTheLostWithdrawals(t *testing.T) {
	s, event := startExchange(t)
	s.offer(s.sell(event, "still offered", "A-1-1"))
	withdrawn := s.offer(s.sell(event, "withdrawn", "A-1-2"))
	inside := s.offer(s.sell(event, "inside", "A-1-3"))
	undecided := s.offer(s.sell(event, "offered again", "A-1-4"))
	earlier := s.offer(s.sell(event, "offered after the restore", "A-1-5"))
	s.withdraw(earlier)
	s.backUp()

	s.withdraw(withdrawn)
	checked(s.api.CheckIn(t.Context(), event, inside.Places[0].Ticket, client.Scan{}))
	s.withdraw(undecided)
	s.offer(undecided)
	s.copyAll()

	s.restore()
	s.offer(earlier)
	s.plans(map[string]int{
		event + " changes_lost": 1, event + " withdrawal_lost withdrawn": 1, event + " withdrawal_lost inside": 1,
	})

	s.withdraw(withdrawn)
	s.plans(map[string]int{event + " changes_lost": 1, event + " withdrawal_lost inside": 1})
	must(t, errorOf(s.run("Done", "rejoin", "--yes")))
	s.agrees(event)
}

// While the endpoint refuses an offer, it gets nothing more of that order, but all of its partner's other orders.
func TestAPartnersWebhooksKeepAnOrdersOffersInSequence(t *testing.T) {
	s, event := startExchange(t)
	ctx := t.Context()
	boss := s.api.As(checked(s.api.PutKey(ctx, "boss", client.KeySettings{Roles: []string{"operator", "seller"}})).Secret)
	marked := client.KeySettings{Roles: []string{"seller"}, Partner: true, Account: "agency", Allotments: []string{"open"}}
	agency := &site{t: t, api: s.api.As(checked(boss.PutKey(ctx, "agency", marked)).Secret)}
	s.api = boss

	seller := agency.offer(agency.sell(event, "seller", "A-1-1"))
	agency.withdraw(seller)
	agency.offer(seller)
	s.offer(s.sell(event, "the organiser's buyer", "A-1-1"))
	other := agency.sell(event, "other", "A-1-2")

	var isMended atomic.Bool
	in := startInbox(t, func(c *client.Change) bool { return c.Type != client.ChangeOfferMade || isMended.Load() })
	execute(t, s.db, `insert into webhook_endpoints (endpoint) values ('shop')`) // so it gets all changes from the first on
	startSenderTo(t, s.db, webhook.Endpoint{
		URL: in.url, Account: "agency", Events: []string{event}, Concurrency: 8,
		Types: []string{"order.confirmed", "order.cancelled", "offer.made", "offer.withdrawn"},
	})
	copier := salesdb.Copier{API: boss, DB: s.db, Log: slog.New(slog.DiscardHandler), Count: func(int, int, int) {}}
	var copying sync.WaitGroup
	copying.Go(func() { _ = copier.Run(ctx) }) // it runs until the test ends
	t.Cleanup(copying.Wait)

	await(t, "the other order overtakes the offer", func() bool {
		return slices.ContainsFunc(in.accepted(), func(c client.Change) bool { return c.Order == other.Order })
	})
	isMended.Store(true)
	resume(t, s.db, time.Time{})
	await(t, "the resale arrives", func() bool {
		return slices.ContainsFunc(in.accepted(), func(c client.Change) bool { return c.Resold })
	})

	var got []string
	for _, c := range in.accepted() {
		if c.By != "" || c.Account != "agency" || c.Resold != (c.Type == client.ChangeOrderCancelled) {
			t.Errorf("the partner gets %+v", c)
		}
		if c.Order == seller.Order || c.Seller != nil && c.Seller.Order == seller.Order {
			got = append(got, c.Type)
		}
	}
	want := []string{"order.confirmed", "offer.made", "offer.withdrawn", "offer.made", "order.cancelled"}
	if !slices.Equal(slices.Compact(got), want) {
		t.Errorf("the seller's messages are %v, want %v", got, want)
	}
}
