//go:build proxies

package buying

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/clientaddr"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Both configurations take the proxy's own address, and the next server's. Both append to X-Forwarded-For.
const (
	haproxyConfig = `listen shop
  mode http
  timeout connect 2m
  timeout client 2m
  timeout server 2m
  option forwardfor
  bind %s accept-proxy
  server next %s
`
	nginxConfig = `daemon off; master_process off; pid nginx.pid; error_log stderr error;
events {}
http {
  access_log off; client_body_temp_path b; proxy_temp_path p; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
  proxy_set_header Host $http_host;
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  server { listen %s; location / { proxy_pass http://%s; } }
}
`
)

// startProxy runs a proxy in front of a server, and returns its address. The file's path follows the arguments.
func startProxy(t *testing.T, config, next, program string, args ...string) string {
	address, err := process.FreeAddress()
	e2e.Succeeds(t, err)
	file := filepath.Join(t.TempDir(), "proxy.conf")
	e2e.Succeeds(t, os.WriteFile(file, fmt.Appendf(nil, config, address, next), 0o600))
	proxy, err := process.Launch(process.Command{
		Name: program, Path: program, Args: append(args, file), Log: func(_, line string) { t.Log(line) },
	})
	e2e.Succeeds(t, err)
	t.Cleanup(proxy.Kill)
	poll.Until(t, func() error {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return err
	})
	return address
}

// buyerAt returns a buyer who reaches a shop through HAProxy. The PROXY protocol gives the connection its address.
func buyerAt(t *testing.T, address, shop, haproxy string) *e2e.Buyer {
	b := e2e.NewBuyer(t)
	b.HTTP.Transport = &http.Transport{DialContext: func(_ context.Context, network, to string) (net.Conn, error) {
		if to != shop { // the payment page
			return net.Dial(network, to)
		}
		c, err := net.Dial(network, haproxy)
		if err == nil {
			_, err = fmt.Fprintf(c, "PROXY TCP4 %s 127.0.0.1 40000 80\r\n", address)
		}
		return c, err
	}}
	return b
}

func TestBuyersBehindHAProxyAndNginxHaveTheirOwnLimits(t *testing.T) {
	const buyers, limit, hoarder, warning = 200, 20, "203.0.113.9", "One network address causes most refusals"
	h := e2e.OpenHouse(t, func(c *app.Config) {
		c.PerAddress, c.TrustedProxies = limit, clientaddr.Proxies{netip.MustParsePrefix("127.0.0.1/32")}
	})
	h.PutEvent(t, "second", nil)
	shop := h.Listener.Addr().String()
	nginx := startProxy(t, nginxConfig, shop, "nginx", "-p", t.TempDir(), "-c")
	haproxy := startProxy(t, haproxyConfig, nginx, "haproxy", "-db", "-n", "100", "-f")
	for i := range buyers {
		b := buyerAt(t, fmt.Sprint("198.51.100.", i+1), shop, haproxy)
		h.Cart(b, "second", "adult", "1").Pay(fmt.Sprint("buyer", i))
		b.HTTP.CloseIdleConnections()
	}
	staff := h.SignIn(t, "/staff/", h.Key(t, "paul", "planner"))
	staff.Lacks(warning).Lacks("cannot see customers")

	for range limit {
		buyerAt(t, hoarder, shop, haproxy).Choose(h.Street, "1")
	}
	for range 5 {
		buyerAt(t, hoarder, shop, haproxy).Get(h.Shop+"/e/"+shoptest.Event).
			Send("quantity", url.Values{"quantity": {"1"}}).Sees("We cannot accept this order online")
	}
	buyerAt(t, "203.0.113.10", shop, haproxy).Buy(h.Street, "last", "1")
	staff.Get(h.Shop+"/staff/").Says(warning, hoarder)
}
