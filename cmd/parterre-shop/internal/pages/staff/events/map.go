package events

import (
	"bytes"
	"cmp"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/chart/svg"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
)

// answerMap forwards the requests of the map's script to a node, in the user's name: only the script's own paths, for
// the event in the address. The allotment is in the path, since the script does not know of it.
func answerMap(v *frame.Visit, e *catalog.Event) error {
	path, event, hall := v.R.PathValue("path"), "events/"+e.Key(), "charts/"+e.Event.Chart
	if !slices.Contains([]string{event, event + "/seats", event + "/live", hall + "/layout"}, path) {
		return frame.Refuse(http.StatusNotFound, "Check the address.")
	}
	v.Nodes.Proxy(func(r *httputil.ProxyRequest) {
		r.Out.URL.Path, r.Out.URL.RawPath = "/v1/"+path, ""
		if strings.HasSuffix(path, "/seats") || strings.HasSuffix(path, "/live") {
			query := r.In.URL.Query()
			query.Set("allotments", v.R.PathValue("allotment"))
			r.Out.URL.RawQuery = query.Encode()
		}
		r.Out.Header.Set("Authorization", "Bearer "+v.Credential)
	}, nil).ServeHTTP(v.W, v.R)
	return nil
}

// drawMap draws the map for browsers without script.
func drawMap(v *frame.Visit, e *catalog.Event) error {
	ctx := v.R.Context()
	drawing, err := catalog.ReadDrawing(ctx, v.Core, e.Event.Chart)
	if err != nil {
		return err
	}
	seats, err := v.Core.SeatMap(ctx, e.Key(), client.TakingFrom(cmp.Or(v.R.FormValue("show"), frame.OpenAllotment)))
	if err != nil {
		return err
	}
	var image bytes.Buffer
	if err := svg.Draw(&image, drawing, svg.Options{State: stateOf(seats)}); err != nil {
		return err
	}
	v.W.Header().Set("Content-Type", "image/svg+xml")
	v.W.Header().Set("Content-Security-Policy", "default-src 'none'; img-src data:; style-src 'unsafe-inline'")
	_, _ = image.WriteTo(v.W) // the browser has gone
	return nil
}

func stateOf(seats *client.SeatMap) *svg.State {
	s := &svg.State{
		Event: seats.Event, Revision: seats.Revision, Seats: seats.States, Tables: map[string]byte{}, Areas: map[string]svg.Counts{},
	}
	for _, t := range seats.Tables {
		s.Tables[t.Table] = t.State[0]
	}
	for i := range seats.Areas {
		a := &seats.Areas[i]
		s.Areas[a.Area] = svg.Counts{Free: a.Free, Held: a.Held, Sold: a.Sold, Blocked: a.Blocked}
	}
	return s
}
