package clustertest

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/google/uuid"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// Category is the only category of a hall.
const Category = "1"

// Hall returns the chart of a room with one row of seats, S-1 and so on.
func (c *Cluster) Hall(name string, seats int) *command.Chart {
	c.t.Helper()
	plan, err := planOf(seats)
	if err != nil {
		c.t.Fatalf("clustertest: the hall is invalid: %v", err)
	}
	document := fmt.Appendf(nil, `{"name":%q,"rows":[{"key":"S","seats":{"count":%d}}]}`, name, seats)
	return &command.Chart{
		Name: name, Document: packed(document), Content: sha256.Sum256(document),
		Plan: plan.hash, PlanCode: plan.code, Key: Key(),
	}
}

// packedPlan is a hall's plan, as its chart has it.
type packedPlan struct {
	hash seatmap.PlanHash
	code []byte
}

// plans caches the plans by number of seats, since a large plan is slow to build under the race detector.
var plans sync.Map

func planOf(seats int) (*packedPlan, error) {
	if made, ok := plans.Load(seats); ok {
		return made.(*packedPlan), nil
	}
	row := seatmap.RowSpec{Section: -1, Key: "S"}
	for i := range seats {
		row.Seats = append(row.Seats, seatmap.SeatSpec{Label: Seat(i), Rank: uint32(i)})
	}
	plan, err := seatmap.NewPlan(&seatmap.PlanSpec{
		Categories: []seatmap.CategorySpec{{Key: Category, Name: "Stalls"}},
		Rows:       []seatmap.RowSpec{row},
	})
	if err != nil {
		return nil, err
	}
	made := &packedPlan{plan.Hash(), packed(plan.AppendBinary(nil))}
	plans.Store(seats, made)
	return made, nil
}

// Seat returns the label of the i-th seat of a hall, counted from 0.
func Seat(i int) string { return fmt.Sprintf("S-%d", i+1) }

// MakeEvent puts a hall of that many seats on sale, through any node that runs.
func (c *Cluster) MakeEvent(event string, seats int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	n := c.Nodes()[0]
	hall := fmt.Sprintf("hall-%d", seats)
	r, err := n.PutChart(ctx, c.Hall(hall, seats))
	if err != nil {
		c.t.Fatalf("clustertest: chart %s: %v", hall, err)
	}
	if r.Answer.Code != seatmap.CodeOK {
		c.t.Fatalf("clustertest: chart %s: %+v", hall, r)
	}

	create := command.Create{Chart: hall, Config: EventConfig(), Key: Key()}
	r, err = n.CreateEvent(ctx, event, create)
	if err != nil {
		c.t.Fatalf("clustertest: event %s: %v", event, err)
	}
	if r.Answer.Code != seatmap.CodeOK {
		c.t.Fatalf("clustertest: event %s: %+v", event, r)
	}
}

// EventConfig returns the usual settings of an event on sale.
func EventConfig() seatmap.Config {
	return seatmap.Config{
		Currency: "CHF", Prices: []seatmap.CategoryPrice{{Category: Category, Price: 6_500}}, State: seatmap.SaleOn,
		HoldTTLSeconds: seatmap.DefaultHoldTTL, HoldExtensions: seatmap.DefaultExtensions,
		PlacesPerHold: seatmap.DefaultPlacesInHold, Orphans: seatmap.OrphansAllow,
	}
}

// Hold returns a command that holds seats under a fresh key, as a node creates it for a caller without a key.
func Hold(event string, seats ...string) *command.Command {
	c := &command.Command{Kind: command.KindEvent, Event: event, Request: seatmap.Request{
		Op: seatmap.OpHold, Key: Key(), ID: seatmap.ID(uuid.Must(uuid.NewV7())), Buyer: "b-1",
		Add: seatmap.Selection{Seats: seats},
	}}
	c.Request.Fingerprint = command.Fingerprint(c)
	return c
}

// Sale returns a command that sells seats under a fresh key.
func Sale(event string, seats ...string) *command.Command {
	c := Hold(event, seats...)
	c.Request.Op, c.Request.Reference = seatmap.OpSale, "psp-1"
	c.Request.Fingerprint = command.Fingerprint(c)
	return c
}

// GetHold returns a command that reads a hold through the log.
func GetHold(event string, id seatmap.ID) *command.Command {
	return &command.Command{Kind: command.KindEvent, Event: event, Request: seatmap.Request{Op: seatmap.OpGetHold, ID: id}}
}

// Key returns a random key.
func Key() (k seatmap.Key) {
	_, _ = rand.Read(k[:]) // never fails (crypto/rand)
	return k
}

func packed(b []byte) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(b) // a bytes.Buffer takes everything
	_ = z.Close()
	return out.Bytes()
}
