package web

import (
	"context"
	"crypto/tls"
	"os"
	"testing"

	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/wire"
)

// limited is a database that gives each hold its process's limit of processors as the token.
type limited struct{ stamping }

func init() {
	ServeIfAsked("limited", func(l *limited, _ context.Context) ([]peers.Client, error) { return []peers.Client{l}, nil })
}

func (*limited) Hold(_ context.Context, p *peers.Party) error {
	p.Outcome, p.Token = peers.Held, []byte(os.Getenv("GOMAXPROCS"))
	return nil
}

// holdAt starts a web server and makes a hold there. It returns the client and the hold's token.
func holdAt(t *testing.T, f *Front, mode string) (*client, string) {
	t.Helper()
	clients, err := f.StartWeb(t.Context(), mode, "limited", limited{}, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = clients[0].Close() })
	p := &peers.Party{Number: 1, Quantity: 1}
	if err := clients[0].Hold(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	return clients[0].(*client), string(p.Token)
}

func TestBothKindsOfClientsReachAServerWithTLS(t *testing.T) {
	f, err := NewFront(peers.Setup{Dir: t.TempDir()}, peers.ClientsTLS)
	if err != nil {
		t.Fatal(err)
	}
	for _, mode := range []string{Name, Ordinary} {
		c, _ := holdAt(t, &f, mode)
		if _, isLight := c.conn.(*wire.Conn); isLight != (mode == Name) {
			t.Errorf("the mode %s has a %T", mode, c.conn)
		}
		conn, err := tls.Dial("tcp", c.conn.Addr(), f.certificate.Client())
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
	}
}

func TestAServerHasAllProcessorsOrAShare(t *testing.T) {
	t.Setenv("GOMAXPROCS", "")
	var f Front
	for _, all := range []bool{true, false} {
		f.SetWebProcessors(all)
		if _, limit := holdAt(t, &f, Name); (limit == "") != all {
			t.Errorf("all processors is %t, and GOMAXPROCS is %q", all, limit)
		}
	}
}
