package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/cluster/access"
)

// The desk is the web page on which an organiser watches and steers a sale. The page comes from one node, and asks the
// other nodes if that node fails. For the browser these are cross-origin requests (CORS), which this file allows.

// originsOf returns the Origin headers that browsers send for pages at the addresses.
func originsOf(addresses []string) (origins []string) {
	defaultPorts := map[string]string{"http": ":80", "https": ":443"}
	for _, address := range addresses {
		if u, err := url.Parse(strings.ToLower(address)); err == nil {
			origins = append(origins, u.Scheme+"://"+strings.TrimSuffix(u.Host, defaultPorts[u.Scheme]))
		}
	}
	return origins
}

func hasDeskToken(r *http.Request) bool { return strings.HasPrefix(credentialOf(r), access.DeskPrefix) }

// admitDeskPage reports whether a request has a desk token and comes from a page of one of the nodes. If so, it sets
// the headers that let the page read the answer, even a refusal.
func (a *api) admitDeskPage(c *gin.Context) bool {
	origin := firstHeader(c.Request.Header, "Origin")
	if !slices.Contains(a.publicOrigins, origin) || !hasDeskToken(c.Request) {
		return false
	}
	allowOrigin(c, origin)
	return true
}

// preflightForDesks answers a CORS preflight of a node's page for a path of the desk. It returns false for other
// requests. Buyers and visitors use some of these paths, so their headers are allowed too.
func (a *api) preflightForDesks(c *gin.Context) bool {
	r := c.Request
	origin := c.GetHeader("Origin")
	if r.Method != http.MethodOptions || !slices.Contains(a.publicOrigins, origin) || !isDeskPath(r.URL.EscapedPath()) {
		return false
	}

	allowOrigin(c, origin)
	allowRequests(c, "GET, POST, PUT, PATCH", buyersHeaders+", "+headerVisitor)
	return true
}

// isDeskPath reports whether a path belongs to one of the deskRoutes.
func isDeskPath(path string) bool {
	parts := strings.Split(path, "/")
	// A part of a route's pattern such as :event fits any text.
	fits := func(wanted, given string) bool { return wanted == given || strings.HasPrefix(wanted, ":") }
	for route := range deskRoutes {
		_, pattern, _ := strings.Cut(route, " ") // a route is a method, a space and a pattern
		if slices.EqualFunc(strings.Split(pattern, "/"), parts, fits) {
			return true
		}
	}
	return false
}
