package httpapi

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/cluster/access"
)

// These tests read state that another node, or another request, changes meanwhile.

// revoking is a node that loses its last key each time that its keys are read, once revoked is above 0.
type revoking struct {
	Cluster
	revoked *atomic.Int32
}

func (r revoking) Access() *access.Table {
	whole := r.Cluster.Access()
	if r.revoked.Load() == 0 {
		return whole
	}

	state := *whole.State()
	state.Keys = state.Keys[:max(1, len(state.Keys)-int(r.revoked.Add(1)))]
	table, err := access.NewTable(&state)
	if err != nil {
		panic(err)
	}
	table.Known = true
	return table
}

func TestKeysAreListedWhileSomeAreRevoked(t *testing.T) {
	var revoked atomic.Int32
	h := newHarness(t, 1, func(o *Options) { o.Node = revoking{o.Node, &revoked} })
	operator := h.with(h.key(access.Key{Name: "admin", Roles: []string{"operator"}}))
	for i := range 12 {
		h.key(access.Key{Name: fmt.Sprint("shop-", i), Roles: []string{"seller"}})
	}

	revoked.Store(1)
	keys, err := operator.Keys(h.ctx())
	h.ok(err)
	if len(keys) < 2 {
		t.Errorf("only %+v are listed", keys)
	}
}

func TestAVisitorOfALaneThatThisNodeLacksYetGetsAnEstimate(t *testing.T) {
	room := &waitroom.Figures{Config: waitroom.Config{PublicShare: 1}}
	room.Waiting[waitroom.PublicLane] = 100
	if ahead := calledBefore(room, 1, 10); ahead != 20 {
		t.Errorf("%d visitors are called before, want 10 of each lane", ahead)
	}
}
