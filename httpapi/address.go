package httpapi

import (
	"net/netip"
	"slices"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/internal/clientaddr"
	"github.com/parterre/parterre/internal/httpserver"
)

// This file finds a client's IP address, which limits, logs and API keys use. Behind a trusted proxy the address comes
// from a header that the proxy has set.

// Network returns the address that limits count by. For IPv6 that is the /64, since one client owns all of it.
func Network(address netip.Addr) netip.Addr { return httpserver.Network(address) }

// clientOf returns the address that a client's limits count by.
func clientOf(c *gin.Context) string { return Network(addressOf(c)).String() }

// addressOf returns the client's address, or the zero address if there is none, as on a Unix socket. It leaves the
// choice of the trusted proxies and headers to gin, since a program that embeds a Handler may change those settings.
func addressOf(c *gin.Context) netip.Addr {
	clientaddr.Simplify(c.Request.Header)       // gin reads only bare addresses in these headers
	address, _ := netip.ParseAddr(c.ClientIP()) // an error gives the zero address
	return address.Unmap()
}

// distrustRealIP returns a middleware that removes X-Real-IP from a request whose X-Forwarded-For cannot be read. Gin
// would fall back to X-Real-IP, though the client may have forged it. The middleware does nothing if the embedding
// program has told gin to use other headers.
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

		// Gin does not say which header it has used, so it is asked twice: with X-Real-IP and without it.
		claimed := header[realIP]
		believed := addressOf(c)
		delete(header, realIP)
		if addressOf(c) == believed { // gin has not used it, so it is put back for the embedding program's handlers
			header[realIP] = claimed
		}
	}
}

// addressText formats an address for logs, and returns "" for the zero address.
func addressText(address netip.Addr) string {
	if !address.IsValid() {
		return ""
	}
	return address.String()
}

const headerForwarded = "X-Forwarded-For"

// behindUnnamedProxy reports whether a request came through a proxy that hides the client's address: one that
// --trusted-proxies does not name, or one that sends no X-Forwarded-For. All buyers then seem to have the same address,
// so limits by address must not apply. It also logs a warning, once a minute.
func (a *api) behindUnnamedProxy(c *gin.Context) bool {
	if !cameThroughProxy(c.Request) {
		return false
	}

	address := addressOf(c)
	// A trusted proxy is "silent" if it has named no client, so that its own address was taken. Otherwise a public
	// address counts as the client's, and any other address as that of a proxy.
	isSilentProxy := a.proxies.Has(address) && address == clientaddr.Peer(c.Request)
	if clientaddr.IsPublic(address) && !isSilentProxy {
		return false
	}

	// No route has the header's name, so it serves as the key of this one warning.
	if a.warnings.shouldLog(warningKey{route: headerForwarded}, a.now()) {
		a.logger.Warn("buyers are not limited by address: their requests come through a proxy that --trusted-proxies "+
			"does not name, or that sends no X-Forwarded-For (a shop: set its --trusted-proxies)",
			"proxy", addressText(address))
	}
	return true
}
