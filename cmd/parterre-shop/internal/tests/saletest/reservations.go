package saletest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// StaffCart begins a cart from staff with some lines.
func (w *World) StaffCart(t *testing.T, id string, lines ...*sale.Line) *Counter {
	t.Helper()
	return w.CartOf(t, id, func(p *sale.Purchase) { p.Request.ByStaff = true }, lines...)
}

// Reserved reserves some lines for Ann, until the usual deadline.
func (w *World) Reserved(t *testing.T, id string, lines ...*sale.Line) *Counter {
	t.Helper()
	c := w.StaffCart(t, id, lines...)
	c.Must(c.Reserve(t.Context(), c.Now(), Ann, 0, ByOlga))
	return c
}

// FirstTicks ticks the first places of a cart.
func FirstTicks(p *sale.Purchase, count int) (ticks []sale.CartPlace) {
	for _, l := range p.Lines {
		for i, place := range l.Places {
			ticks = append(ticks, slices.Repeat([]sale.CartPlace{{Line: l.ID, Index: i}}, max(1, place.Quantity))...)
		}
	}
	return ticks[:count]
}

// SplitsOff makes the first places of a reservation a reservation of their own.
func (c *Counter) SplitsOff(count int) *Counter {
	c.T.Helper()
	id, err := c.SplitOff(c.T.Context(), c.ID, c.Now().Version(), FirstTicks(c.Now(), count), "form", "olga")
	c.Must(err)
	return &Counter{c.World, c.Sale, c.T, id}
}

// PaysCash sells a cart at the till.
func (c *Counter) PaysCash() *Counter {
	c.T.Helper()
	c.Must(c.CheckoutFor(c.T.Context(), c.Now(), Ann, Cash(c.Now()), ByOlga))
	if p := c.Finish(c.T, c.ID); p.SoldAt == 0 || p.Outstanding != 0 {
		c.T.Fatalf("%s is %s %q, and owes %d", c.ID, p.Step, p.Reason, p.Outstanding)
	}
	c.CheckJournal(c.T, c.ID)
	return c
}

// LosesHolds releases the holds of a cart behind the shop's back.
func (c *Counter) LosesHolds() {
	c.T.Helper()
	for _, l := range c.Now().Lines {
		if l.Season.Hold != "" {
			c.Must(c.Core.ReleaseGroup(c.T.Context(), l.Choice.Season.Group, l.Season.Hold))
			continue
		}
		for _, part := range l.Parts() {
			c.Must(c.Core.Release(c.T.Context(), part.Event, part.Hold))
		}
	}
}

// Kept checks that a reservation waits, that its holds outlast that wait, and that nothing else is held in its name. It
// returns each held place with its price.
func (c *Counter) Kept() (places []string) {
	c.T.Helper()
	p, found := c.Now(), 0
	if !p.IsReserved() || p.Step != sale.Cart || p.Busy || p.PayUntil != p.ReservedUntil {
		c.T.Fatalf("%s is %s %q without %+v", c.ID, p.Step, p.Reason, p.Refused)
	}
	for _, event := range p.Events() {
		for _, buyer := range []string{c.ID, c.ID + "/season"} {
			for h, err := range c.Core.AllHolds(c.T.Context(), event, client.ListQuery{Buyer: buyer}, client.Strong()) {
				c.Must(err)
				if !slices.Contains(p.Parts(), sale.Part{Event: event, Hold: h.Hold}) || time.Until(*h.ExpiresAt) < c.Wait() {
					c.T.Fatalf("%s waits %s with %v, and the core has %+v", c.ID, c.Wait(), p.Parts(), h)
				}
				found++
				for _, place := range h.Places {
					text := fmt.Sprint(event, " ", place.Seat, place.Area, " ", place.Price)
					places = append(places, slices.Repeat([]string{text}, max(1, place.Quantity))...)
				}
			}
		}
	}
	if found != len(p.Parts()) {
		c.T.Fatalf("%s has %v, and the core holds %q", c.ID, p.Parts(), places)
	}
	slices.Sort(places)
	return places
}
