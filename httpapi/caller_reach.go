package httpapi

import (
	"context"
	"net"
	"net/http"
	"slices"
	"strings"
)

// The node's owner needs no API key, and a request from the node's own machine may need none (see identify). This file
// finds out where a request comes from: who can reach its listener, and whether a proxy or browser has passed it on.

// reach says who can send requests to a listener.
type reach uint8

const (
	byOthers reach = iota
	byThisMachine
	byOwner // of the node's data directory
)

type reachKey struct{}

func reachOf(ctx context.Context) reach {
	from, _ := ctx.Value(reachKey{}).(reach)
	return from
}

// reachedThrough returns the base context of a listener's requests. The listening address counts, not the request's
// source, since a local proxy forwards remote requests.
func reachedThrough(l net.Listener) context.Context {
	from := byOthers
	if address, ok := l.Addr().(*net.TCPAddr); ok && address.IP.IsLoopback() {
		from = byThisMachine
	}
	return context.WithValue(context.Background(), reachKey{}, from)
}

// AsOwner treats all requests as coming from the owner of the data directory, who may do everything without a key. Use
// it only for listeners that nobody else can reach.
func AsOwner(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), reachKey{}, byOwner)))
	})
}

// proxyHeaders are the headers that proxies add, in net/http's spelling.
var proxyHeaders = [...]string{headerForwarded, "Forwarded", "Via", "X-Real-Ip"}

// mayComeFromElsewhere reports whether a local request may have a remote sender: a client of a local proxy, or a page
// that pointed its own name at this machine (DNS rebinding). Browsers treat such a page and this node as one origin.
func mayComeFromElsewhere(r *http.Request) bool { return cameThroughProxy(r) || !addressedLocally(r) }

// cameThroughProxy reports whether a request has one of the proxyHeaders.
func cameThroughProxy(r *http.Request) bool {
	for _, header := range proxyHeaders {
		if len(r.Header[header]) > 0 {
			return true
		}
	}
	return false
}

// cameThroughShop reports whether a shop has passed a request on from the internet. Such a request needs a key or a
// token in every mode. A forged header only takes rights away from its sender.
func cameThroughShop(r *http.Request) bool {
	return slices.ContainsFunc(r.Header["Via"], func(hops string) bool { return strings.Contains(hops, "parterre-shop") })
}

// addressedLocally reports whether Host is an IP address or localhost, which no page can rebind.
func addressedLocally(r *http.Request) bool {
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return host == "" || host == "localhost" || net.ParseIP(strings.Trim(host, "[]")) != nil
}
