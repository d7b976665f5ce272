package peerport

import (
	"context"
	"net"
	"testing"
)

func TestAPanicEndsItsConnectionAlone(t *testing.T) {
	to, _ := testPort(t, nil, echo, func(p *Port) {
		p.Handle(KindFill, func(context.Context, net.Conn) { panic("oh") })
	})
	from, _ := testPort(t, nil)
	wantCut(t, dial(t, from, to, KindFill, 0))
	wantEcho(t, dial(t, from, to, KindLink, 0))
}
