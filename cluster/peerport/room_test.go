package peerport

import (
	"context"
	"io"
	"net"
	"testing"
)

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

func TestStalledJoinsKeepNoPeerOut(t *testing.T) {
	a, _ := testPort(t, func(o *Options) { o.HeaderTimeout = patience })
	b, _ := testPort(t, func(o *Options) { o.MaxConns, o.HeaderTimeout = 2, patience }, echo, func(p *Port) {
		p.Handle(KindJoin, func(_ context.Context, c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	})
	oldest := dial(t, a, b, KindJoin, 0)
	dial(t, a, b, KindJoin, 0)
	wantEcho(t, dial(t, a, b, KindLink, 0))
	wantCut(t, oldest)
}

func TestTheLimitOnStrangersCountsNoMember(t *testing.T) {
	a, _ := testPort(t, func(o *Options) { o.HeaderTimeout = patience })
	b, _ := testPort(t, func(o *Options) { o.MaxStrangers, o.HeaderTimeout = 2, 2*patience }, echo)
	silent := rawDial(t, b)
	rawDial(t, b)
	for range 4 {
		wantEcho(t, dial(t, a, b, KindLink, 0))
	}
	wantCut(t, silent)
}
