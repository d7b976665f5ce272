//go:build peers

package parterre

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/peertest"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestThreeNodesKeepThePromises(t *testing.T) {
	binary := testbuild.Program(t, "parterre")
	t.Run("default", func(t *testing.T) { peertest.Promises(t, Peer{Binary: binary}) })
	t.Run("TLS", func(t *testing.T) { peertest.Promises(t, Peer{Binary: binary, TLS: peers.FullTLS}) })
	t.Run("ordinary", func(t *testing.T) {
		peertest.Promises(t, Peer{Binary: binary, Ordinary: true, CachedWrites: true, TLS: peers.ClientsTLS})
	})
}
