//go:build peers

package postgres

import (
	"testing"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/peertest"
	"github.com/parterre/parterre/internal/testing/callstest"
)

func TestTheSixCalls(t *testing.T) {
	_, started := peertest.Start(t, Peer{}, peers.HoldTTL)
	callstest.Check(t, callstest.Serve(t, started.(*server).ServeCalls))
}
