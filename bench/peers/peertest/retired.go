package peertest

import (
	"testing"

	"github.com/parterre/parterre/bench/peers"
)

// Lapse calls Expire.
//
// Deprecated: use Expire.
func Lapse(t *testing.T, peer peers.Peer) { Expire(t, peer) }
