//go:build peers

package postgres

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/peertest"
)

func TestOneCopyKeepsThePromises(t *testing.T) { peertest.Promises(t, Peer{}) }

func TestSynchronousStandbysKeepThePromises(t *testing.T) { peertest.Promises(t, Peer{Standbys: 2}) }

func TestAHoldExpires(t *testing.T) { peertest.Expire(t, Peer{}) }

// A connection keeps the plans that it makes in a measurement's first moment.
func TestAFreshTableOfHoldsIsReadByItsIndex(t *testing.T) {
	ctx, started := peertest.Start(t, Peer{}, peers.HoldTTL)
	s := started.(*server)
	for _, mode := range []string{Usual, Function} {
		if err := s.Fresh(ctx, mode, 1, false); err != nil {
			t.Fatal(err)
		}
		var plan string
		err := s.control.QueryRow(ctx, "EXPLAIN SELECT until FROM holds WHERE id = 1").Scan(&plan)
		if err != nil || !strings.HasPrefix(plan, "Index Scan") {
			t.Errorf("%s: the plan is %q, %v", mode, plan, err)
		}
	}
}

func TestBothStandbysFollowOverMutualTLS(t *testing.T) {
	ctx, started := peertest.Start(t, Peer{Standbys: 2, TLS: peers.FullTLS}, peers.HoldTTL)
	const query = "SELECT count(client_dn) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl"
	var count int
	if err := started.(*server).control.QueryRow(ctx, query).Scan(&count); err != nil || count != 2 {
		t.Errorf("%d standbys have TLS, %v", count, err)
	}
}
