package peerport

import "testing"

func TestSilentConnectionsKeepNoPeerOut(t *testing.T) {
	a, _ := testPort(t, func(o *Options) { o.HeaderTimeout = patience })
	b, metrics := testPort(t, func(o *Options) { o.MaxConns, o.HeaderTimeout = 4, patience }, echo)
	before := dial(t, a, b, KindLink, 0)
	oldest := rawDial(t, b)
	for range 8 {
		_, _ = rawDial(t, b).Write(magic[:2])
	}
	wantEcho(t, dial(t, a, b, KindLink, 0))
	wantEcho(t, before)
	wantCut(t, oldest)
	wantRefusals(t, metrics, "too_many", 7)
}
