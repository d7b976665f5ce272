//go:build peers

package salesdb

import (
	"database/sql"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// repricedOrder returns an order whose ticket o-1 had the prices 1, 2 and 3, and has the price 4.
func repricedOrder() *client.Order {
	o := &client.Order{Event: "e", Order: "o", State: "confirmed", CreatedAt: time.Unix(1, 0).UTC()}
	o.Places = []client.Place{{Ticket: "o-1", Seat: "A", Price: 4}}
	for price := range int64(3) {
		former := client.Place{Ticket: "o-1", Seat: "A", Price: price + 1}
		o.Repriced = append(o.Repriced, client.RepricedPlace{Place: former, At: time.Unix(10+price, 0).UTC()})
	}
	return o
}

// truncate takes the oldest record out of an order.
func truncate(o *client.Order) *client.Order {
	o.Repriced, o.Truncated = o.Repriced[1:], true
	return o
}

// copierWithEvent returns a copier whose database has the event e.
func copierWithEvent(t *testing.T) *Copier {
	c := &Copier{DB: openTables(t)}
	err := c.store(t.Context(), func(r *rows) error { return storeStep(r, "e", "created:0") })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestARejoinMendsNothingOfATruncatedOrder(t *testing.T) {
	c, ctx := copierWithEvent(t), t.Context()
	err := c.storeListed(ctx, "e", []*client.Order{repricedOrder()})
	if err != nil {
		t.Fatal(err)
	}
	copied, err := readOrders(ctx, c.DB, "e")
	if err != nil {
		t.Fatal(err)
	}

	var found comparison
	found.compareOrder(copied["o"], truncate(repricedOrder()))
	want := []Difference{{What: orderNotCompared, Event: "e", Order: "o"}}
	if len(found.mends) > 0 || !slices.Equal(found.differences, want) {
		t.Errorf("%d mends for %+v", len(found.mends), found.differences)
	}
}

func TestARejoinTakesNoMoveOfATruncatedOrderBack(t *testing.T) {
	c, ctx := copierWithEvent(t), t.Context()
	const move = `{"event":"e", "order":"o", "replaced":[{"ticket":"o-2", "replaced_by":"o-1"}]}`
	_, err := c.DB.ExecContext(ctx, `update changes set moves_admissions = 1, body = $1`, move)
	if err != nil {
		t.Fatal(err)
	}

	for _, o := range []*client.Order{truncate(repricedOrder()), repricedOrder()} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(map[string]any{"orders": []*client.Order{o}})
		}))
		t.Cleanup(node.Close)
		c.API, err = client.New(client.Options{Endpoints: []string{node.URL}})
		if err != nil {
			t.Fatal(err)
		}

		isLost := false
		err = c.mendLostMoves(ctx, "e", func(*rows, lostMoves) error {
			isLost = true
			return nil
		})
		if err != nil || isLost == o.Truncated {
			t.Errorf("truncated: %t; the move counts as lost: %t; error: %v", o.Truncated, isLost, err)
		}
	}
}

func TestOnlyTheLastSalesOfATruncatedOrderAreWritten(t *testing.T) {
	for writer, write := range map[string]func(*testing.T, *Copier, *client.Order) error{
		"relay": func(t *testing.T, c *Copier, o *client.Order) error {
			return c.storeListed(t.Context(), "e", []*client.Order{o})
		},
		"shop": func(t *testing.T, c *Copier, o *client.Order) error {
			return WriteTo(c.DB)(t.Context(), func(tx *sql.Tx) error { return WriteOrder(t.Context(), tx, o) })
		},
	} {
		t.Run(writer, func(t *testing.T) {
			c, o := copierWithEvent(t), truncate(repricedOrder())
			for price := range int64(2) {
				gone := client.Place{Ticket: "o-2", Seat: "B", Price: 8 + price}
				at := time.Unix(20+price, 0).UTC()
				o.Removed = append(o.Removed, client.RemovedPlace{Place: gone, At: at, Why: "cancelled"})
			}

			failed := write(t, c, o)
			got, err := texts(t.Context(), c.DB,
				`select ticket || ' ' || price || ' ' || cancelled_why from tickets order by 1`)
			if failed != nil || err != nil || !slices.Equal(got, []string{"o-1 4 ", "o-2 9 cancelled"}) {
				t.Errorf("the tickets are %q: %v", got, errors.Join(failed, err))
			}
		})
	}
}
