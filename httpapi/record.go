package httpapi

import (
	"fmt"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file has the hooks for recording a sale, so that the load tester can replay it: Recorder is told of each decided
// request, and Describe returns what is needed to set the same event up on another cluster.

// Recorder records shoppers' requests for a later replay. It is called in every request's path, so it must not block.
// It must copy what it keeps, since the arguments are reused. If it also has a method DecidedGroup(), that is called
// for each decided request about several events.
type Recorder interface {
	// Decided notes a request that the cluster decided, the decision, and the status that answers it. Operations of
	// batches and streams come one by one.
	Decided(event string, r *seatmap.Request, ans *seatmap.Answer, status int)
	// Looked notes a request for the seat map. again is true if the client already had one. connection is the client's
	// end of the connection.
	Looked(event, connection string, again bool)
}

// recordDecision passes a decision to the recorder. A 429 is not a decision, since the client will retry. It is only
// counted in the metric of overload refusals, which happens also without a recorder.
func (a *api) recordDecision(event string, r *seatmap.Request, result *command.Result) {
	ans := &result.Answer
	if ans.Code == seatmap.CodeOverloaded {
		a.classes[ops.Operations[r.Op].Class].refusedFull.Inc()
	}

	switch {
	case a.recorder == nil || ans.Code == seatmap.CodeOverloaded || ans.Code == seatmap.CodeUnknownEvent:
		// There is nothing to record.
	case ans.Code != seatmap.CodeOK:
		a.recorder.Decided(event, r, ans, problemKinds[problemOf(result).code].status)
	default:
		a.recorder.Decided(event, r, ans, successOf(&ops.Operations[r.Op], ans))
	}
}

// recordGroup tells the recorder of a decided request about several events.
func (a *api) recordGroup() {
	if recorder, ok := a.recorder.(interface{ DecidedGroup() }); ok {
		recorder.DecidedGroup()
	}
}

// recordLook passes a request for the seat map to the recorder.
func (a *api) recordLook(r *request) {
	if a.recorder != nil {
		hadSeatMap := r.Request.Header.Get("If-None-Match") != ""
		a.recorder.Looked(r.Param("event"), r.Request.RemoteAddr, hadSeatMap)
	}
}

// Description has the data to recreate an event elsewhere.
type Description struct {
	Chart    string // its name
	Document []byte // as PUT /v1/charts/{chart} takes it
	// Settings is the body of PUT /v1/events/{event}, without the chart and the sale window. The state is always on sale.
	Settings       []byte
	HoldTTLSeconds int32
	// These report what else the event has, which Settings cannot recreate.
	HasAllotments, HasBlockedPlaces, HasRooms bool
}

// Describe describes an event that the node has.
func Describe(node Cluster, event string) (*Description, error) {
	e, ok := node.Event(event)
	if !ok {
		return nil, fmt.Errorf("httpapi: describe: no event %q", event)
	}
	stored, ok := node.Chart(e.Chart())
	if !ok {
		return nil, fmt.Errorf("httpapi: describe: no chart %q", e.Chart())
	}
	document, err := chart.UnpackDocument(stored.Document)
	if err != nil {
		return nil, fmt.Errorf("httpapi: describe: chart %q: %w", e.Chart(), err)
	}

	config := e.Latest().Config()
	w := &writer{}
	w.BeginObject()
	w.Text("name", config.Name)
	w.Text("state", saleStateWords[seatmap.SaleOn-seatmap.SaleDraft]) // the list of words begins at SaleDraft
	encodePrices(w, config)
	encodeRules(w, config)
	w.EndObject()

	d := &Description{
		Chart: e.Chart(), Document: document, Settings: w.Bytes, HoldTTLSeconds: config.HoldTTLSeconds,
		HasRooms: len(e.Rooms().All()) > 0,
	}
	for _, allotment := range e.Latest().Allotments() {
		// Blocked places are stored as an allotment with a reserved name.
		if allotment.Name == seatmap.BlockedPlaces {
			d.HasBlockedPlaces = allotment.Free > 0
		} else {
			d.HasAllotments = true
		}
	}
	return d, nil
}
