package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file serves the move of an event to another chart, as after a change of venue. Sold places get places in the new
// chart. A dry run only reports what would happen.

// postMove handles POST /v1/events/{event}/move: the event takes place in another chart.
func (a *api) postMove(r *request) {
	event := r.event()
	move := &seatmap.MoveRequest{}
	r.decode(func(d *decoder) { d.readMove(move) })
	// The body names the chart, so the API key's right to that chart can be checked only now. refuse does nothing if
	// authorize returns nil.
	r.refuse(a.authorize(&r.who, need{route: r.FullPath(), role: ops.Planner, event: event, chart: move.Chart}))
	a.checkChartUse(r, move.Chart)

	c := &command.Command{Kind: command.KindEvent, Event: event}
	c.Request.Op = seatmap.OpMove
	c.Request.BoxOffice = &seatmap.BoxOfficeRequest{Move: move}
	key := r.key() // the idempotency key
	c.Request.Key = key.digest
	c.Request.CallerKey = key.fromCaller
	c.Request.Fingerprint = command.Fingerprint(c)
	a.nameCaller(&r.who, givenRequestID(r.Request), c)
	if r.problem == nil && a.node.FeatureLevel().Level < feature.KeptCategories {
		move.AcceptAllotmentLoss = false // older nodes cannot read the field, and refuse no such loss
		a.checkCategoryLoss(r, event, move)
	}

	result := a.decide(r, key, func(ctx context.Context) (*command.Result, error) {
		return a.submitMove(ctx, &r.who, c, move)
	})
	if result == nil {
		return
	}

	r.setRevision(result.Answer.Revision)
	r.answer(http.StatusOK, func(w *writer) { encodeMoved(w, event, &result.Answer) })
}

// submitMove submits the command of a move. The log remembers a dry run's idempotency key, but not its report, so a
// retry gets no report. A dry run changes nothing, and is then run again with a new key.
func (a *api) submitMove(
	ctx context.Context, who *identity, c *command.Command, move *seatmap.MoveRequest,
) (*command.Result, error) {
	result, err := a.node.MoveEvent(ctx, c)
	if err != nil {
		return result, err
	}
	lacksReport := move.DryRun && result.Answer.Code == seatmap.CodeOK && result.Answer.Moved == nil
	if !lacksReport {
		return result, nil
	}

	c.Request.Key = who.digest(generateKey())
	c.Request.CallerKey = false
	return a.node.MoveEvent(ctx, c)
}

// checkCategoryLoss is needed only below the feature level KeptCategories. There, a move to another chart resets all
// seats that were given other categories, and the log does not warn of it. So such a move is refused here, unless the
// caller accepts the loss. The fingerprint must be made before this call, so that a retry is the same at every level.
func (a *api) checkCategoryLoss(r *request, event string, move *seatmap.MoveRequest) {
	if move.AcceptCategoryLoss {
		move.AcceptCategoryLoss = false // older nodes cannot read the field
		return
	}

	e, view, p := a.waitForView(r.Request.Context(), event, freshness{strong: true})
	if p != nil {
		r.refuse(p)
		return
	}
	// MovedRuns is not about moves to another chart: it lists the seats that were given another category.
	if e.Chart() != move.Chart && view.Plan().MovedRuns() != nil {
		r.refuse(invalid("accept_category_loss", "must be true, since all seats would lose the categories that they "+
			"were moved to: a move keeps them only from feature level 8"))
	}
}

// readMove reads the body of a move. The last argument of Record names the field that is required.
func (d *decoder) readMove(move *seatmap.MoveRequest) {
	d.Record(map[string]func(){
		"chart":   func() { move.Chart = d.chartName() },
		"prices":  func() { move.Prices = d.prices() },
		"places":  func() { move.Places = d.placeMapping() },
		"rest":    func() { move.BestAvailable = d.optionalChoice("refuse", "best_available") == 1 }, // the second word
		"dry_run": func() { move.DryRun = d.Boolean() },

		"accept_category_loss":  func() { move.AcceptCategoryLoss = d.Boolean() },
		"accept_allotment_loss": func() { move.AcceptAllotmentLoss = d.Boolean() },
	}, "chart")
}

// placeMapping reads {"<place>": "<place in the other chart>", …} and sorts it, so that equal bodies make equal
// commands.
func (d *decoder) placeMapping() (places []seatmap.Swap) {
	d.Entries(func(name string) {
		places = append(places, seatmap.Swap{From: name, To: d.Words(seatmap.MaxLabelChars, notEmpty)})
	})
	if len(places) > seatmap.MaxMovedPlaces {
		d.Reject("must have at most 20000 entries")
	}

	slices.SortFunc(places, func(x, y seatmap.Swap) int { return strings.Compare(x.From, y.From) })
	return places
}

func encodeMoved(w *writer, event string, ans *seatmap.Answer) {
	// The report is kept for a day, but the move's idempotency key may be kept longer. A later retry gets an empty
	// report.
	report := cmp.Or(ans.Moved, &seatmap.MoveAnswer{})

	w.BeginObject()
	w.Text("event", event)
	w.Integer("moved", int64(report.Orders))

	w.BeginArray("reseated")
	for i := range report.Reseated {
		place := &report.Reseated[i]
		w.BeginObject()
		w.ID("order", place.Order)
		w.Text("from", place.From)
		w.Text("to", place.To)
		w.EndObject()
	}
	w.EndArray()

	encodeTruncation(w, ans)
	w.Revision(ans.Revision)
	if ans.Warnings != 0 {
		w.Texts("warnings", warningWords(ans.Warnings))
	}
	w.EndObject()
}
