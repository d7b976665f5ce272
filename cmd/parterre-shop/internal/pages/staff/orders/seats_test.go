package orders

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

// moveAt moves seats at a node that cannot hold the sold seats. It refuses the lost seats to an order, as if another
// buyer had been faster. Each change is one order's, as "A>B". It returns the seats that orders were to get.
func moveAt(t *testing.T, sold, lost string, changes ...string) (asked string, _ error) {
	added := make(chan string, 8)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			Seats []client.SeatTicket
			Add   struct{ Seats []client.SeatTicket }
		}
		_ = json.NewDecoder(r.Body).Decode(&body) // a release has no body
		isSold := func(t client.SeatTicket) bool { return strings.Contains(sold, t.Seat) }
		isRefused := slices.ContainsFunc(body.Seats, isSold)
		for _, t := range body.Add.Seats {
			added <- t.Seat
			isRefused = isRefused || strings.Contains(lost, t.Seat)
		}
		switch {
		case isRefused:
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusConflict)
			_, _ = io.WriteString(w, `{"status": 409, "code": "`+client.CodeSeatUnavailable+`"}`)
		case r.Method == http.MethodDelete:
			w.WriteHeader(http.StatusNoContent)
		default:
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, `{"hold": "trial"}`)
		}
	}))
	defer node.Close()
	core, err := client.New(client.Options{Endpoints: []string{node.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer core.Close()
	seat := func(label string) []client.SeatTicket { return []client.SeatTicket{{Seat: label, Type: "adult"}} }
	var all []*seatChange
	for _, c := range changes {
		all = append(all, &seatChange{"order" + c[:1], seat(c[:1]), seat(c[2:])})
	}
	err = moveSeats(t.Context(), core, "show", nil, all)
	for len(added) > 0 {
		asked += <-added
	}
	return asked, err
}

func TestSeatsThatAreLostAfterTheTrialMoveNobody(t *testing.T) {
	for lost, says := range map[string]string{"D": client.CodeSeatUnavailable, "D A": "Only some of the seats"} {
		if asked, err := moveAt(t, "A C", lost, "A>B", "C>D"); err == nil || !strings.Contains(err.Error(), says) ||
			asked != "BDA" {
			t.Errorf("without %s: %s, %v", lost, asked, err)
		}
	}
}

func TestAPartyMovesUpIntoItsOwnSeats(t *testing.T) {
	for _, c := range []struct {
		changes, lost, asked string
		isDone               bool
	}{
		{"C>D B>C A>B", "", "DCB", true},
		{"A>B B>C C>D", "", "", false}, // the orders are changed in turn
		{"A>B B>A", "", "", false},
		{"C>D A>C B>C", "", "", false},
		{"C>D B>C A>E", "E", "DCEBC", false},
	} {
		asked, err := moveAt(t, "A B C", c.lost, strings.Fields(c.changes)...)
		if asked != c.asked || c.isDone != (err == nil) {
			t.Errorf("%+v: %s, %v", c, asked, err)
		}
	}
}
