//go:build peers

package pgtest

import (
	"bytes"
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// Network is the way from a program to a server. A machine that vanishes closes no connection: its clients send again
// for 13 to 30 minutes (tcp(7), tcp_retries2), and the server notices after 2 hours (PostgreSQL's manual,
// tcp_keepalives_idle). Network is worse, as proxies are: it acknowledges what it swallows, for ever.
type Network struct {
	t   *testing.T
	dsn string

	mu      sync.Mutex
	to      *pgconn.Config
	age     int    // a connection passes bytes on while this is what it was at its beginning
	gone    bool   // new connections are silent, too
	fatal   []byte // the machine vanishes when a client is about to send this; nil = never
	closers []net.Conn
}

// Before returns a network that leads to a server, on loopback.
func Before(t *testing.T, dsn string) *Network {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	n := &Network{t: t, dsn: fmt.Sprintf("%s host=127.0.0.1 port=%d", dsn, l.Addr().(*net.TCPAddr).Port)}
	n.LeadTo(dsn)
	t.Cleanup(func() {
		_ = l.Close()
		n.Reset()
	})
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			n.connect(client)
		}
	}()
	return n
}

// DSN returns what a program connects to.
func (n *Network) DSN() string { return n.dsn }

// LeadTo directs new connections to a server, as a name in the DNS does after a failover. Open connections stay.
func (n *Network) LeadTo(dsn string) {
	to := &settingsOf(n.t, dsn).Config
	n.change(func() { n.to, n.gone = to, false })
}

// Silence makes the open connections fall silent. New connections are served.
func (n *Network) Silence() { n.change(func() { n.age++ }) }

// Vanish makes all connections fall silent, also new connections until LeadTo is called.
func (n *Network) Vanish() { n.change(func() { n.age, n.gone = n.age+1, true }) }

// VanishBefore works like Vanish, at the moment at which a client sends a text, which does not arrive.
func (n *Network) VanishBefore(text string) { n.change(func() { n.fatal = []byte(text) }) }

// IsGone reports whether new connections are silent.
func (n *Network) IsGone() (gone bool) {
	n.change(func() { gone = n.gone })
	return gone
}

// Reset closes all connections.
func (n *Network) Reset() {
	n.change(func() {
		for _, c := range n.closers {
			_ = c.Close()
		}
	})
}

func (n *Network) change(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do()
}

func (n *Network) connect(client net.Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.closers = append(n.closers, client)
	if n.gone {
		return
	}
	network, address := pgconn.NetworkAddress(n.to.Host, n.to.Port) // go vet panics if Dial gets both from one call
	server, err := net.Dial(network, address)
	if err != nil {
		_ = client.Close()
		return
	}
	n.closers = append(n.closers, server)
	go n.pass(client, server, n.age)
	go n.pass(server, client, n.age)
}

func (n *Network) pass(from, to net.Conn, age int) {
	buffer := make([]byte, 32<<10)
	for {
		// Partial result: the last bytes may come together with the error.
		length, err := from.Read(buffer)
		passes := false
		n.change(func() {
			if n.fatal != nil && bytes.Contains(buffer[:length], n.fatal) {
				n.age, n.gone, n.fatal = n.age+1, true, nil
			}
			passes = n.age == age
		})
		if passes {
			_, _ = to.Write(buffer[:length]) // the other direction notices a failure
		}
		if err != nil {
			if passes {
				_ = to.Close()
			}
			return
		}
	}
}
