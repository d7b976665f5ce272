package httpapi

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/cluster/access"
)

// This file decides which web pages may call the API from a browser (CORS). "Page" always means such a web page, and
// its origin is the site that it came from. The routes for a waiting room's visitors are open to all pages. A buyer
// token works from the origins that its API key lists, and a desk token (for the organiser's dashboard) from the nodes'
// own pages. Writes from all other foreign pages are refused. A "preflight" is the OPTIONS request with which a browser
// asks first.

// visitorsPart follows a room's route in the routes that a visitor's browser may call from any page, as in
// /v1/events/{event}/room/visitors.
const visitorsPart = "/visitors"

// visitorsPaths matches these routes, and the path of the room itself, which returns its figures.
var visitorsPaths = regexp.MustCompile(`^/v1/events/[^/]*/(room|rooms/[^/]+)(/visitors.*)?$`)

func isForVisitors(route string) bool {
	return strings.HasPrefix(route, generalRoomRoute+visitorsPart) || strings.HasPrefix(route, namedRoomRoute+visitorsPart)
}

// allowPages lets pages of other nodes and of shops use a room's routes, which do not rely on cookies.
func allowPages(c *gin.Context) {
	c.Writer.Header().Set("Access-Control-Allow-Origin", "*")
	c.Writer.Header().Set("Access-Control-Expose-Headers", "Retry-After, Idempotent-Replayed")
}

// refusePages refuses cross-origin browser requests that could change something. Otherwise any page within reach of a
// node could buy and cancel. Routes for a waiting room's visitors are exempt.
func (a *api) refusePages(c *gin.Context) {
	if a.admitDeskPage(c) || !a.fromOtherOrigin(c) || isForVisitors(c.FullPath()) {
		return
	}
	if hasDeskToken(c.Request) {
		const advice = "A desk token works only for pages of this node, and of the addresses in its --public-urls."
		refuseUnread(c, &problem{code: codeCrossOrigin, detail: advice})
		return
	}
	if strings.HasPrefix(credentialOf(c.Request), access.BuyerPrefix) {
		return // admitPage checks the origin later, against the token's key
	}

	a.countRefusedRequest(&request{Context: c, problem: &problem{code: codeCrossOrigin}})
	refuseUnread(c, &problem{code: codeCrossOrigin, detail: problemKinds[codeCrossOrigin].detail +
		" Pages send a buyer token, from an origin that the token's key lists."})
}

// unlistedOrigin returns the detail of the refusal of a page's origin. issuer is the API key that made the page's token
// and does not list the origin, or nil if no key is known.
func unlistedOrigin(c *gin.Context, issuer *access.Grant) string {
	origin := c.GetHeader("Origin")
	// The refusal repeats the client's header, so it is cut to a limit. The cut may split a character, which is then
	// dropped.
	origin = strings.ToValidUTF8(origin[:min(len(origin), maxKeyText)], "")
	if issuer == nil {
		return "No key allows pages of " + origin + ". List it in the key that makes the buyer tokens: " +
			"parterre key make NAME --role seller --origins " + origin
	}
	return "The token's key " + issuer.Name + " does not allow pages of " + origin + ": add it with --origins."
}

// fromOtherOrigin reports whether a browser sends a write for a page that came from elsewhere.
func (a *api) fromOtherOrigin(c *gin.Context) bool { return a.pages.Check(c.Request) != nil }

// admitPage lets a page read the answer if the key that made the buyer token lists the page's origin. Pages of other
// origins cannot change anything.
func (a *api) admitPage(c *gin.Context, issuer *access.Grant) *denial {
	origin := c.GetHeader("Origin")
	if issuer != nil && issuer.AllowsOrigin(origin) {
		allowOrigin(c, origin)
		return nil
	}
	if a.fromOtherOrigin(c) {
		return &denial{code: codeCrossOrigin, detail: unlistedOrigin(c, issuer)}
	}
	return nil
}

func allowOrigin(c *gin.Context, origin string) {
	if c.Writer.Written() { // an open stream's token is being checked again, and its header was sent long ago
		return
	}
	h := c.Writer.Header()
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", strings.Join([]string{
		"ETag", headerKey, headerReplayed, headerRevision, "Retry-After", headerRequestID, "RateLimit",
		"RateLimit-Policy",
	}, ", "))
	h.Add("Vary", "Origin")
}

// buyersPaths matches the routes that accept a buyer token.
var buyersPaths = regexp.MustCompile(
	`^/v1/(charts/[^/]+/layout|events/[^/]+(/availability|/live|/seats(/[^/]+)?|/holds(/[^/]+(/extend)?)?)?)$`)

// buyersHeaders are the headers that pages may send with a buyer token.
const buyersHeaders = "Authorization, Content-Type, If-None-Match, " + headerKey + ", " + headerPass + ", " + headerRequestID

// preflightForBuyers answers a CORS preflight for buyer tokens. It returns false for other requests. A preflight has no
// token, so it is enough that any key lists the origin. The page cannot read a refusal: browsers show it only in their
// tools for developers.
func (a *api) preflightForBuyers(c *gin.Context) bool {
	r, origin := c.Request, c.GetHeader("Origin")
	switch {
	case r.Method != http.MethodOptions || origin == "":
		return false
	case !buyersPaths.MatchString(r.URL.EscapedPath()):
		refuse(c, &problem{code: codeCrossOrigin, detail: "Only the shop's server can use this route."})
		return true
	case !a.node.Access().AllowsOrigin(origin):
		refuse(c, &problem{code: codeCrossOrigin, detail: unlistedOrigin(c, nil)})
		return true
	}
	allowOrigin(c, origin)
	allowRequests(c, "GET, POST, PATCH, DELETE", buyersHeaders)
	return true
}

// allowRequests completes the answer to a CORS preflight.
func allowRequests(c *gin.Context, methods, headers string) {
	h := c.Writer.Header()
	h.Set("Access-Control-Allow-Methods", methods)
	h.Set("Access-Control-Allow-Headers", headers+", Last-Event-ID") // pages that read event streams with fetch send it
	h.Set("Access-Control-Max-Age", "86400")
	sendNothing(c)
}

// preflightForVisitors answers a CORS preflight for a room's route. It returns false for other requests.
func preflightForVisitors(c *gin.Context) bool {
	r := c.Request
	if r.Method != http.MethodOptions || !visitorsPaths.MatchString(r.URL.Path) {
		return false
	}
	allowPages(c)
	allowRequests(c, "GET, POST", "Content-Type, Idempotency-Key, "+headerVisitor+", Authorization")
	return true
}
