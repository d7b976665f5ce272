package staff

import (
	"crypto/rand"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	gates "github.com/parterre/parterre/cmd/parterre-shop/internal/gate"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
)

// sendGateWorker sends the script that answers phones without a connection. Browsers use it for the pages under the
// same path.
func (v *Visit) sendGateWorker() error {
	http.ServeFileFS(v.W, v.R, staticFiles, "static/gate/worker.js")
	return nil
}

func (v *Visit) listGateEvents() error {
	events, err := v.Catalog.Coming(v.R.Context())
	if err != nil {
		return err
	}
	isHidden := func(e *catalog.Event) bool {
		return !v.isFor(e.Key()) || e.Kind == setting.Donation || e.Kind == setting.GiftCard
	}
	return v.Show("gates", "Gate", slices.DeleteFunc(slices.Clone(events), isHidden))
}

// gateEvent reads the event that the path names. The page leads to all that can be done with it.
func (v *Visit) gateEvent() (*catalog.Event, error) {
	return v.about(v.Catalog.Event(v.R.Context(), v.R.PathValue("event")))
}

// gatePage has the scanner, and how many have come in.
type gatePage struct {
	*catalog.Event
	Scan   string // names the next scan, so that a form that is sent twice counts once
	Gate   string
	Answer *scanAnswer // to the last one; nil = there was none
	gates.Attendance
}

func (v *Visit) openGate(e *catalog.Event) error { return v.showGate(e, nil) }

func (v *Visit) showGate(e *catalog.Event, last *scanAnswer) (err error) {
	p := &gatePage{Event: e, Scan: rand.Text(), Gate: v.R.FormValue("gate"), Answer: last}
	if p.Attendance, err = v.Gates.Attendance(v.R.Context(), e.Key()); err != nil {
		return err
	}
	return v.Show("gate", "Scan tickets", p)
}

// letIn takes a code from the page's form, where there is no script.
func (v *Visit) letIn(e *catalog.Event) error {
	form := v.R.FormValue
	one := gates.Scan{ID: form("id"), Code: form("code"), Gate: form("gate"), Out: form("out") != ""}
	answers, err := v.decideScans(e, []gates.Scan{one})
	if err != nil {
		return err
	}
	return v.showGate(e, &answers[0])
}
