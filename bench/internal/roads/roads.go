package roads

//lint:file-ignore SA1019 this package serves the retired field

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/bench/peers"
)

// Complete returns copies of the modes, each with both Transport and Road.
func Complete(modes ...peers.Mode) []peers.Mode {
	modes = slices.Clone(modes)
	for i, m := range modes {
		transport := cmp.Or(m.Transport, string(m.Road))
		modes[i].Transport, modes[i].Road = transport, peers.Road(transport)
	}
	return modes
}
