package httpapi

import (
	"net/netip"
	"slices"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/internal/clientaddr"
	"github.com/parterre/parterre/internal/httpserver"
)

// Network returns the address that limits count by. For IPv6 that is the /64, since one client owns all of it.
func Network(address netip.Addr) netip.Addr { return httpserver.Network(address) }

// clientOf returns the address that a client's limits count by.
func clientOf(c *gin.Context) string { return Network(addressOf(c)).String() }

// addressOf returns the client's address, or the zero address if a Unix socket names none. Gin decides whom to believe,
// since programs may change the proxy settings of a Handler's engine.
func addressOf(c *gin.Context) netip.Addr {
	clientaddr.Simplify(c.Request.Header)
	address, _ := netip.ParseAddr(c.ClientIP())
	return address.Unmap()
}

// distrustRealIP removes X-Real-IP from a request whose X-Forwarded-For cannot be read. Gin would fall back to it,
// though the client may have written it. A program that has chosen its engine's headers keeps them.
func distrustRealIP(e *gin.Engine) gin.HandlerFunc {
	const realIP = "X-Real-Ip"
	usual := slices.Clone(e.RemoteIPHeaders)

	return func(c *gin.Context) {
		header := c.Request.Header
		if header[realIP] == nil || header[headerForwarded] == nil {
			return
		}
		if e.TrustedPlatform != "" || !slices.Equal(e.RemoteIPHeaders, usual) {
			return
		}

		// Gin does not say which header it has used, so it is asked with X-Real-IP and without.
		claimed := header[realIP]
		believed := addressOf(c)
		delete(header, realIP)
		if addressOf(c) == believed { // it made no difference, and a program's own handlers may read it
			header[realIP] = claimed
		}
	}
}

// textOf formats an address for logs, and returns "" for the zero address.
func textOf(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	return address.String()
}

const headerForwarded = "X-Forwarded-For"

// behindUnnamedProxy reports whether a request came through a proxy, and its address is private or a proxy's own. All
// buyers may share that address, so default limits must not apply.
func (a *api) behindUnnamedProxy(c *gin.Context) bool {
	if !cameThroughProxy(c.Request) {
		return false
	}

	address := addressOf(c)
	isSilentProxy := a.proxies.Has(address) && address == clientaddr.Peer(c.Request)
	if clientaddr.IsPublic(address) && !isSilentProxy {
		return false
	}

	if a.warnings.due(warned{route: headerForwarded}, a.now()) {
		a.logger.Warn("buyers are not limited by address: their requests come through a proxy that --trusted-proxies "+
			"does not name, or that sends no X-Forwarded-For (a shop: set its --trusted-proxies)", "proxy", textOf(address))
	}
	return true
}
