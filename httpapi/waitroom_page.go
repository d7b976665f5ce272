package httpapi

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/parterre/parterre/httpapi/roompage"
)

// This file serves a waiting room's web page, which package roompage renders, and chooses its language.

var (
	htmlMedia = []string{"text/html; charset=utf-8"}
	// pageCache lets proxies cache the page briefly, so that its list of nodes stays current.
	pageCache = []string{"public, max-age=30"}
	varyLang  = []string{"Accept-Language"}
)

// getRoomPage handles GET /room/{event} and /rooms/{event}/{room}: the page on which shoppers see their place in the
// queue. All visitors of a room get the same page, except for its language.
func (a *api) getRoomPage(r *request) {
	at := r.roomName()
	view := a.roomOf(r, at)
	if view == nil {
		return
	}

	d := roompage.Data{
		Event: at.event, Room: at.room, Name: a.eventName(at.event), Lang: languageOf(r.Request), Nodes: a.publicURLs,
		Shop: view.Figures().Config.ShopURL,
	}
	var page bytes.Buffer
	if err := roompage.Write(&page, &d); err != nil {
		a.refuseWithError(r, err, timeoutNoLeader)
		return
	}

	h := r.Writer.Header()
	h["Cache-Control"] = pageCache
	h["Vary"] = varyLang
	h.Set("Content-Security-Policy", roompage.Policy(&d))
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	send(r.Context, http.StatusOK, htmlMedia, page.Bytes())
}

// eventName returns an event's name, or "" if this node does not have the event yet.
func (a *api) eventName(event string) string {
	if e, found := a.node.Event(event); found {
		return e.Latest().Config().Name
	}
	return ""
}

// languageOf returns the supported language that the client prefers, or else the first of roompage.Languages. The
// client gives each language a weight, its "quality", as in "de;q=0.8".
func languageOf(r *http.Request) string {
	header := strings.ToLower(strings.Join(r.Header["Accept-Language"], ","))

	best := roompage.Languages[0]
	bestQuality := 0.0
	for part := range strings.SplitSeq(header, ",") {
		name, parameters, _ := strings.Cut(part, ";")
		name, _, _ = strings.Cut(strings.TrimSpace(name), "-") // de-CH counts as de
		for _, language := range roompage.Languages {
			if q := quality(parameters); name == language && q > bestQuality {
				best = language
				bestQuality = q
			}
		}
	}
	return best
}
