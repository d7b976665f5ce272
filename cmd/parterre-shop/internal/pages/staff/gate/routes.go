package gate

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

const gateRoute = "/staff/gate/{event}"

// Routes are the lines of this area's routes.
var Routes = frame.Area(files,
	frame.Get(frame.Gate, frame.Filtered, "/staff/gate/{$}", listGateEvents),
	frame.Get(frame.Gate, frame.OfEvent, gateRoute, withEvent(openGate)),
	frame.Submit(frame.Gate, frame.OfEvent, gateRoute, frame.ScanForm, withEvent(letIn)),
	frame.Submit(frame.Gate, frame.OfEvent, gateRoute+"/scans", form.Raw(maxScanBytes), withEvent(takeScans)),
	frame.Get(frame.Gate, frame.OfEvent, gateRoute+"/tickets", withEvent(listTickets)),
	// A form keeps names out of logs.
	frame.Submit(frame.Gate, frame.OfEvent, gateRoute+"/tickets", frame.ScanForm, withEvent(listTickets)),
	frame.Get(frame.Gate, frame.OfEvent, gateRoute+"/tickets.csv", withEvent(sendTicketsFile)),
	frame.Get(frame.Gate, frame.OfEvent, gateRoute+"/tickets.xlsx", withEvent(sendTicketsFile)),
	frame.Get(frame.Gate, frame.OfEvent, gateRoute+"/tickets.json", withEvent(sendTicketsJSON)),
	frame.Get(frame.Planner, frame.OfEvent, gateRoute+"/stewards", withEvent(showStewards)),
	frame.Submit(frame.Planner, frame.OfEvent, gateRoute+"/stewards", form.Small, withEvent(changeStewards)),
	frame.Public("GET "+joinPath+"{code}", join),
	frame.Public("POST "+joinPath+"{code}", join),
)

func withEvent(do func(*frame.Visit, *catalog.Event) error) frame.Handler {
	return frame.With(gateEvent, do)
}
