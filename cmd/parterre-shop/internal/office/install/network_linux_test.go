package install

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"testing"
)

// Linux has all of 127.0.0.0/8 on loopback, so its addresses can stand for several machines.
func TestTheNameMustLeadHereAndThePortsBeFree(t *testing.T) {
	const server, router, stranger = "127.0.49.1", "127.0.49.2", "127.0.49.3"
	busy := listen(t, server+":0")
	port := netip.MustParseAddrPort(busy.Addr().String()).Port()
	for host, handler := range map[string]http.Handler{
		router:   httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: busy.Addr().String()}),
		stranger: http.NotFoundHandler(),
	} {
		l := listen(t, fmt.Sprintf("%s:%d", host, port))
		go func() { _ = http.Serve(l, handler) }()
	}
	n := &Network{Own: []netip.Addr{netip.MustParseAddr(server)}, Listen: server, Ports: []uint16{port}}
	pointingTo := func(records ...string) error {
		n.Lookup = func(context.Context, string, string) (found []netip.Addr, err error) {
			for _, record := range records {
				found = append(found, netip.MustParseAddr(record))
			}
			if found == nil {
				err = errors.New("no such host")
			}
			return found, err
		}
		_, err := n.Check(t.Context(), "tickets.example")
		return err
	}
	says(t, pointingTo(server), fmt.Sprintf("port %d is not free", port))
	succeeds(t, busy.Close())
	succeeds(t, pointingTo(server))
	succeeds(t, pointingTo("::ffff:"+server, router))
	says(t, pointingTo(), "tickets.example has no address")
	says(t, pointingTo(server, stranger), "points to "+stranger+", which does not lead to this server")
	n.Own = append(n.Own, netip.MustParseAddr(stranger)) // as --public-address does
	succeeds(t, pointingTo(stranger))
}
