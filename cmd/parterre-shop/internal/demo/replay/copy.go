package replay

import (
	"context"
	"encoding/json"
	"io"
	"slices"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/venue"
	"github.com/parterre/parterre/httpapi/client"
)

// Copy is an event of a cluster, with all that it needs to take place elsewhere.
type Copy struct {
	Event *client.Event
	room  *client.Room // nil = there is none
	chart client.Drawing
	seats *client.SeatMap
}

// ReadCopy reads an event. It changes nothing.
func ReadCopy(ctx context.Context, core *client.Client, event string) (c *Copy, err error) {
	c = &Copy{}
	if c.Event, err = core.Event(ctx, event); err != nil {
		return nil, err
	}
	if c.chart, err = core.Chart(ctx, c.Event.Chart); err != nil {
		return nil, err
	}
	if c.seats, err = core.SeatMap(ctx, event); err != nil {
		return nil, err
	}
	if c.room, err = core.Room(ctx, event); client.CodeOf(err) == client.CodeUnknownRoom {
		c.room, err = nil, nil
	}
	return c, err
}

// Charts returns the event's hall.
func (c *Copy) Charts() []trace.Chart { return []trace.Chart{{Name: c.Event.Chart, Document: c.chart}} }

// Events returns the copied event.
func (c *Copy) Events() []trace.Event {
	settings, _ := json.Marshal(c.Event) // a plain struct, whose fields are called as those of the settings
	return []trace.Event{{Name: c.Event.Event, Settings: settings, HoldTTLSeconds: int64(c.Event.HoldTTLSeconds)}}
}

// Crowd says who comes to an on-sale.
type Crowd struct {
	PerPlace float64 // visitors for each place
	Minutes  float64 // of the on-sale that are played; 0 = all
}

// Trace writes what a crowd does at the event.
func (c *Copy) Trace(ctx context.Context, out io.Writer, crowd Crowd) error {
	hall, err := venue.Read(c.chart)
	if err != nil {
		return err
	}
	p := trace.DefaultParameters()
	p.Event, p.UsersPerTicket, p.WriteSeconds = c.Event.Event, crowd.PerPlace, crowd.Minutes*60
	p.HoldTTLSeconds, p.MostPlaces = c.Event.HoldTTLSeconds, c.Event.MaxPlacesPerHold
	p.Parties = p.Parties[:min(len(p.Parties), p.MostPlaces)]
	_, err = trace.Generate(ctx, out, p, c.Event.Chart, hall)
	return err
}

// Block takes off sale what the public cannot buy at the event itself: places that are sold, blocked, or kept for some.
func (c *Copy) Block(ctx context.Context, core *client.Client, e *Event) error {
	const maxPerCall = 1000
	for all := range slices.Chunk(c.takenSeats(e), maxPerCall) {
		if _, err := core.Block(ctx, e.Name, client.Selection{Seats: all}); err != nil {
			return err
		}
	}
	for _, t := range c.seats.Tables {
		if t.State == "free" {
			continue
		}
		if _, err := core.Block(ctx, e.Name, client.Selection{Tables: []client.Table{{Table: t.Table}}}); err != nil {
			return err
		}
	}
	for _, a := range c.seats.Areas {
		for left := int(a.Capacity - a.Free); left > 0; left -= maxPerCall {
			part := client.AreaQuantity{Area: a.Area, Quantity: min(left, maxPerCall)}
			if _, err := core.Block(ctx, e.Name, client.Selection{Areas: []client.AreaQuantity{part}}); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Copy) takenSeats(e *Event) (labels []string) {
	const free = 'f'
	for i, label := range e.Labels {
		if i < len(c.seats.States) && c.seats.States[i] != free {
			labels = append(labels, label)
		}
	}
	return labels
}
