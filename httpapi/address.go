package httpapi

import (
	"net/http"
	"net/netip"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/internal/httpserver"
)

// Network returns the address that limits count by. For IPv6 that is the /64, since one client owns all of it.
func Network(address netip.Addr) netip.Addr { return httpserver.Network(address) }

// clientOf returns the address that a client's limits count by.
func clientOf(c *gin.Context) string { return Network(addressOf(c)).String() }

// addressOf returns the client's address, or the zero address on a Unix socket.
func addressOf(c *gin.Context) netip.Addr {
	withoutPorts(c.Request.Header)
	address, _ := netip.ParseAddr(c.ClientIP())
	return address.Unmap()
}

// textOf formats an address for logs, and returns "" for the zero address.
func textOf(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	return address.String()
}

const headerForwarded = "X-Forwarded-For"

// withoutPorts strips the ports that some proxies (Azure Application Gateway) write into X-Forwarded-For. Gin cannot
// parse them, and would count all clients as one.
func withoutPorts(h http.Header) {
	for n, line := range h[headerForwarded] {
		if !strings.Contains(line, ":") {
			continue
		}
		hops := strings.Split(line, ",")
		for i, hop := range hops {
			if with, err := netip.ParseAddrPort(strings.TrimSpace(hop)); err == nil {
				hops[i] = with.Addr().String()
			}
		}
		h[headerForwarded][n] = strings.Join(hops, ",")
	}
}

// behindUnnamedProxy reports whether a request came through a local-network proxy that is not in TrustedProxies, or
// that does not forward its client's address. All buyers behind it share one address, so default limits must not apply.
func (a *api) behindUnnamedProxy(c *gin.Context) bool {
	if !cameThroughProxy(c.Request) || c.ClientIP() != c.RemoteIP() {
		return false
	}
	if address := addressOf(c); !address.IsPrivate() && !address.IsLoopback() {
		return false
	}
	if a.warnings.due(warned{route: headerForwarded}, a.now()) {
		a.logger.Warn("buyers are not limited by address: their requests come through a proxy that --trusted-proxies "+
			"does not name, or that sends no X-Forwarded-For (a shop: set --address-header)", "proxy", c.RemoteIP())
	}
	return true
}
