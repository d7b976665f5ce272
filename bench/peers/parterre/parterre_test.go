package parterre

import (
	"slices"
	"testing"

	"github.com/parterre/parterre/bench/peers"
)

func TestALabelIsItsSeat(t *testing.T) {
	h := peers.Hall{Sections: 3, RowsPerSection: 4, SeatsPerRow: 5}
	l := newLabels(h)
	if len(l.of) != h.Seats() || len(l.seats) != h.Seats() || l.of[5] != "2-1-1" || l.seats["2-1-1"] != 5 {
		t.Errorf("%d labels of %d seats, the sixth is %s", len(l.seats), len(l.of), l.of[5])
	}
}

func TestBodiesSayWhatThePartyWants(t *testing.T) {
	h := newLabels(peers.Hall{Sections: 2, RowsPerSection: 2, SeatsPerRow: 5})
	p := &peers.Party{Quantity: 2, Seats: []int32{15, 16}, Token: []byte("ID")}
	if got, want := string(appendHold(nil, h, p)), `{"seats":["2-2-1","2-2-2"]}`; got != want {
		t.Errorf("chosen: %s, want %s", got, want)
	}
	if got, want := string(appendConfirm(nil, p)), `{"hold":"ID","reference":"bench"}`; got != want {
		t.Errorf("confirm: %s, want %s", got, want)
	}
	p.Seats = nil
	if got, want := string(appendHold(nil, h, p)), `{"best_available":{"quantity":2}}`; got != want {
		t.Errorf("best: %s, want %s", got, want)
	}
	answer := `{"hold":"01J","event":"e","places":[{"seat":"1-2-4","category":"x"},{"seat":"1-2-5","category":"x"}]}`
	if err := readHold(h, p, []byte(answer)); err != nil || string(p.Token) != "01J" || len(p.Seats) != 2 ||
		p.Seats[1] != 14 {
		t.Errorf("got token %q, seats %v, %v", p.Token, p.Seats, err)
	}
	p.Seats, p.Quantity = nil, 3
	if err := readHold(h, p, []byte(answer)); err == nil {
		t.Error("two seats passed for three")
	}
}

func TestProcessorsThatTheUserHasSetAlsoBindOrdinaryNodes(t *testing.T) {
	for limit, want := range map[string]bool{"": true, "1": false} {
		t.Setenv("GOMAXPROCS", limit)
		if got := slices.Contains(Peer{Ordinary: true}.Facts().Settings, "each node takes all cores"); got != want {
			t.Errorf("with GOMAXPROCS=%s, all cores is %t", limit, got)
		}
	}
}
