package httpapi

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
)

// The desk is the web page on which an organiser watches and steers a sale. Its link carries a desk token, which allows
// only what the page's controls do. This file checks the token, the route, the body's fields, and then their values.

// deskRoutes lists the only routes that accept a desk token, each with the only fields that its body may have.
var deskRoutes = map[string]string{
	"GET " + deskTokensRoute + "/me": "",
	"GET /v1/charts/:chart/layout":   "",
	"GET /v1/events/:event":          "",
	"GET /v1/events/:event/seats":    "",
	"GET /v1/events/:event/pulse":    "",
	"GET " + groupRoute + "/pulse":   "",
	"GET " + liveRoute:               "",

	"PATCH /v1/events/:event":                     "state prices if_version",
	"PUT /v1/events/:event/allotments/:allotment": "opens_at releases_at if_version",
	"PATCH " + generalRoomRoute:                   "notice",
	"PATCH " + namedRoomRoute:                     "notice",
	"POST " + generalRoomRoute + "/rate":          "admit_per_minute",
	"POST " + namedRoomRoute + "/rate":            "admit_per_minute",
}

const newDeskLink = " Get a new link with: parterre event desk EVENT"

// identifyDesk checks the desk token in text, and fills in who. If the token is refused, who.rejection says why. A
// token that was made without a key works only where no key is needed.
func (a *api) identifyDesk(who *identity, c *gin.Context, table *access.Table, text string) {
	needsKey := who.mode == access.On && !who.unrestricted

	// The token's limits are enforced even where a request without a token would be allowed everything.
	who.mode = access.On
	who.unrestricted = false

	token, grant, err := table.CheckDesk(text, a.millis())
	switch {
	case errors.Is(err, access.ErrNotKnown):
		who.rejection = denialOf(err)
	case errors.Is(err, access.ErrExpired):
		who.rejection = &denial{code: codeKeyExpired, detail: "The desk token has expired." + newDeskLink}
	case errors.Is(err, access.ErrOtherCluster):
		who.rejection = &denial{code: codeKeyUnknown, detail: otherClusterDetail("desk token") + newDeskLink}
	case err != nil:
		const detail = "The desk token is incomplete, or its key was revoked or has lost these events."
		who.rejection = &denial{code: codeKeyUnknown, detail: detail + newDeskLink}
	case grant.Name == "" && needsKey: // the token has no key behind it
		const detail = "The desk token was made without an API key, and this request needs one."
		who.rejection = &denial{code: codeKeyUnknown, detail: detail + newDeskLink}
	default:
		who.desk = &token
		who.key = grant
		who.rejection = a.admitDesk(who, c)
	}
}

// admitDesk returns why a valid desk token is not for a request's route, or nil.
func (a *api) admitDesk(who *identity, c *gin.Context) *denial {
	_, isListed := deskRoutes[c.Request.Method+" "+c.FullPath()]
	event := eventsInPath(c)
	chart := c.Param("chart")

	switch {
	case !who.key.AllowsAddress(addressOf(c)):
		return notAllowed("address", "The token's key %s is not for use from this address.", who.key.Name)
	case !isListed:
		return notAllowed("role", "A desk token is only for the figures and controls of the desk. Send an API key.")
	case c.Request.Method != http.MethodGet && !who.desk.Steers: // only a token that "steers" may change anything
		return notAllowed("role", "This desk token only watches.%s --steer", newDeskLink)
	case event != "" && !who.key.AllowsEvent(event):
		return notAllowed("event", "This desk token is only for %s.", who.desk.Events)
	case chart != "" && !a.usesChart(who.desk.Events, chart):
		return notAllowed("chart", "This desk token is only for the charts of %s.", who.desk.Events)
	}
	return nil
}

// usesChart reports whether an event, or any event of a whole group, has the chart.
func (a *api) usesChart(events, chart string) bool {
	hasChart := func(e *actors.Event) bool { return e.Chart() == chart }
	group, isGroup := strings.CutSuffix(events, wholeGroup)
	if !isGroup {
		e, p := a.findEvent(events)
		return p == nil && hasChart(e)
	}

	const pageSize = 256
	page := a.eventsOf(group, "" /* after */, pageSize)
	for len(page) > 0 && !slices.ContainsFunc(page, hasChart) {
		page = a.eventsOf(group, page[len(page)-1].Key(), pageSize)
	}
	return len(page) > 0 // the loop has stopped at a page that has the chart, or at the empty page after the last
}

// checkDeskFields refuses a body with a field that no control of the desk sends, whatever its value is.
func (a *api) checkDeskFields(r *request) {
	allowed := deskRoutes[r.Request.Method+" "+r.FullPath()]
	hasOthers := false
	r.decodeOptional(func(d *decoder) {
		d.Object(func(name string) bool {
			hasOthers = hasOthers || !isListed(allowed, name)
			d.Skip()
			return true
		})
	})

	if hasOthers {
		a.refuseDesk(r, "A desk token may send only these fields here: "+strings.ReplaceAll(allowed, " ", ", ")+".")
	}
}

// checkDeskValues refuses a command whose fields are allowed, but which does more than a control of the desk does.
func (a *api) checkDeskValues(r *request, c *command.Command) {
	_, view, p := a.waitForView(r.Request.Context(), c.Event, freshness{strong: true})
	switch {
	case p != nil:
		r.refuse(p)
	case c.Request.Op == seatmap.OpConfigure:
		a.checkDeskSettings(r, view, &c.Request)
	default: // the only other command that a desk can send changes an allotment
		a.checkDeskRelease(r, view, c.Request.BoxOffice.Allotment)
	}
}

// checkDeskSettings lets a desk token only pause or resume a running sale, and change prices.
func (a *api) checkDeskSettings(r *request, view *actors.View, req *seatmap.Request) {
	patch := req.Patch
	setsState := patch.Set&seatmap.FieldState != 0
	switch {
	case setsState && (!patch.Config.State.IsRunning() || !view.Config().State.IsRunning()):
		a.refuseDesk(r, "A desk token only pauses and resumes a sale. Open, close or cancel it with an API key.")
	case patch.Set&seatmap.FieldPrices != 0 && len(patch.Config.Prices) == 0:
		a.refuseDesk(r, "A desk token cannot remove all prices. Name a category and its new price.")
	case setsState:
		req.WithBoxOffice().IfRunning = true // the sale may be closed before the command is decided
	}
}

// deskClockAheadMillis is how far a browser's time for "now" may be ahead of the cluster's time.
const deskClockAheadMillis = 60_000

// checkDeskRelease lets a desk token only release an existing allotment, with immediate effect. A release puts the
// allotment's places on general sale.
func (a *api) checkDeskRelease(r *request, view *actors.View, patch *seatmap.AllotmentPatch) {
	releasesEarlier := func(p seatmap.AllotmentPlaces) bool {
		return p.Name == patch.Name && p.ReleasesMillis != 0 && p.ReleasesMillis < patch.ReleasesMillis
	}
	releasesNow := patch.ReleasesMillis != 0 && patch.ReleasesMillis <= a.millis()+deskClockAheadMillis

	switch {
	case patch.OpensMillis != 0 || !releasesNow:
		a.refuseDesk(r, "A desk token only releases an allotment now: send the present time as releases_at, "+
			"and null as opens_at.")
	case !view.HasAllotment(patch.Name):
		a.refuseDesk(r, "The event has no such allotment, and a desk token cannot create one.")
	case patch.ReleasesMillis > a.millis() && slices.ContainsFunc(view.Allotments(), releasesEarlier):
		a.refuseDesk(r, "The allotment has an earlier time of release, and a desk token cannot delay or undo that.")
	}
}

func (a *api) refuseDesk(r *request, detail string) {
	r.refuse(a.deny(&r.who, r.FullPath(), notAllowed("role", "%s", detail), inEveryMode))
}
