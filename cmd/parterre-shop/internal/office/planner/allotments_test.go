package planner

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

// A stadium has more season tickets than one request may name seats.
func TestAnAllotmentOfManySeats(t *testing.T) {
	var named []int
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Add client.Selection }
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			t.Error(err)
		}
		named = append(named, len(request.Add.Seats)+len(request.Add.Areas))
		_, _ = io.WriteString(w, "{}")
	}))
	defer node.Close()
	core, err := client.New(client.Options{Endpoints: []string{node.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer core.Close()
	p := &Planner{core: core}
	seats := client.Selection{Seats: make([]string, 45_000), Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	request := &client.AllotmentRequest{Add: &client.AllottedPlaces{Selection: seats}}
	err = p.PutAllotment(t.Context(), "match", "fans", request)
	if err != nil || !slices.Equal(named, []int{20_001, 20_000, 5000}) {
		t.Error(named, err)
	}
}
