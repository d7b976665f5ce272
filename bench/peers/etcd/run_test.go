//go:build peers

package etcd

import (
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/peertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestThreeNodesKeepThePromises(t *testing.T) { peertest.Promises(t, Peer{}) }

func TestAHoldExpires(t *testing.T) { peertest.Expire(t, Peer{}) }

func TestTheNodesReachEachOtherOverTLS(t *testing.T) {
	ctx, started := peertest.Start(t, Peer{TLS: peers.FullTLS}, peers.HoldTTL)
	list, err := started.(*server).control.MemberList(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range list.Members {
		if !strings.HasPrefix(m.PeerURLs[0], "https://") {
			t.Errorf("%s is reached at %s", m.Name, m.PeerURLs)
		}
	}
}
