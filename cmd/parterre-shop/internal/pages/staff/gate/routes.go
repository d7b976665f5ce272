package gate

import (
	"embed"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

//go:embed pages
var files embed.FS

const gateRoute = "/staff/gate/{event}"

// Routes are the lines of this area's routes.
var Routes = desk.Area(files,
	desk.Get(desk.Gate, desk.Filtered, "/staff/gate/{$}", listGateEvents),
	desk.Get(desk.Gate, desk.OfEvent, gateRoute, withEvent(openGate)),
	desk.Submit(desk.Gate, desk.OfEvent, gateRoute, desk.ScanForm, withEvent(letIn)),
	desk.Submit(desk.Gate, desk.OfEvent, gateRoute+"/scans", form.Raw(maxScanBytes), withEvent(takeScans)),
	desk.Get(desk.Gate, desk.OfEvent, gateRoute+"/tickets", withEvent(listTickets)),
	// A form keeps names out of logs.
	desk.Submit(desk.Gate, desk.OfEvent, gateRoute+"/tickets", desk.ScanForm, withEvent(listTickets)),
	desk.Get(desk.Gate, desk.OfEvent, gateRoute+"/tickets.csv", withEvent(sendTicketsFile)),
	desk.Get(desk.Gate, desk.OfEvent, gateRoute+"/tickets.xlsx", withEvent(sendTicketsFile)),
	desk.Get(desk.Gate, desk.OfEvent, gateRoute+"/tickets.json", withEvent(sendTicketsJSON)),
	desk.Get(desk.Planner, desk.OfEvent, gateRoute+"/stewards", withEvent(showStewards)),
	desk.Submit(desk.Planner, desk.OfEvent, gateRoute+"/stewards", form.Small, withEvent(changeStewards)),
	desk.Public("GET "+joinPath+"{code}", join),
	desk.Public("POST "+joinPath+"{code}", join),
)

func withEvent(do func(*desk.Visit, *catalog.Event) error) desk.Handler {
	return desk.With(gateEvent, do)
}
