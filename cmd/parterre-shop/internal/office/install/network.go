package install

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/internal/httpserver"
)

// reachLimit is how long a request to one of the name's addresses may take.
const reachLimit = 5 * time.Second

// Network is the way from the internet to a server.
type Network struct {
	Lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	Own    []netip.Addr // the addresses that are known to lead here
	Listen string       // the host at which the shop will listen; "" = all addresses
	Ports  []uint16     // the port for HTTPS comes first
}

// thisNetwork returns the network of this server. A router passes the addresses in public on to it.
func thisNetwork(public []net.IP) (*Network, error) {
	own, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("reading this server's addresses: %w", err)
	}
	for _, address := range own {
		if network, is := address.(*net.IPNet); is {
			public = append(public, network.IP)
		}
	}
	n := &Network{Lookup: net.DefaultResolver.LookupNetIP, Ports: []uint16{443, 80}}
	for _, ip := range public {
		address, _ := netip.AddrFromSlice(ip)
		n.Own = append(n.Own, address.Unmap())
	}
	return n, nil
}

// Check returns a host's addresses, or an error unless the ports are free and each address leads to this server. For an
// address that the server does not have, as behind NAT, it sends a request there and sees whether it arrives.
func (n *Network) Check(ctx context.Context, host string) ([]netip.Addr, error) {
	token := rand.Text()
	answer := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, token) })
	var wrong []error
	for _, port := range n.Ports {
		l, err := net.Listen("tcp", net.JoinHostPort(n.Listen, strconv.Itoa(int(port))))
		if err != nil {
			wrong = append(wrong, fmt.Errorf("port %d is not free (%w): stop the program that `ss -ltnp` shows there. "+
				"To keep it as a proxy, %s", port, err, byHand))
			continue
		}
		defer httpserver.Start(l, httpserver.New(answer), httpserver.Options{Name: "setup"}).Close()
	}
	addresses, err := n.Lookup(ctx, "ip", host)
	if err != nil {
		wrong = append(wrong, fmt.Errorf("%s has no address (%w): point an A or AAAA record at this server, and wait "+
			"until it is known", host, err))
	}
	if len(wrong) > 0 {
		return nil, errors.Join(wrong...)
	}
	for i := range addresses {
		addresses[i] = addresses[i].Unmap()
		if a := addresses[i]; !slices.Contains(n.Own, a) && !answers(ctx, netip.AddrPortFrom(a, n.Ports[0]), token) {
			wrong = append(wrong, pointsElsewhere(host, a))
		}
	}
	return addresses, errors.Join(wrong...)
}

func pointsElsewhere(host string, address netip.Addr) error {
	record := "A"
	if address.Is6() {
		record = "AAAA"
	}
	return fmt.Errorf("%s points to %s, which does not lead to this server: correct or delete that %s record. If a router "+
		"passes its ports 80 and 443 on to this server, add --public-address %[2]s", host, address, record)
}

// answers reports whether an address answers with a token.
func answers(ctx context.Context, address netip.AddrPort, token string) bool {
	ctx, cancel := context.WithTimeout(ctx, reachLimit)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address.String(), nil)
	if err != nil {
		return false
	}
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(io.LimitReader(answer.Body, int64(len(token))))
	return string(text) == token
}
