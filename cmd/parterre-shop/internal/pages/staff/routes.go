package staff

import (
	"embed"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/audience"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/events"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/figures"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/gate"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/movein"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/orders"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/settings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/team"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/till"
)

var (
	//go:embed pages
	files embed.FS
	//go:embed static
	staticFiles embed.FS
)

var ownRoutes = desk.Area(files,
	desk.Public("GET /staff/sign-in", showSignIn),
	desk.Public("POST /staff/sign-in", signInWithKey),
	desk.Public("POST /staff/sign-in/mail", askForMail),
	desk.Public("POST /staff/sign-in/code", signInWithCode),
	desk.Public("GET /staff/sign-in/challenge", sendChallenge),
	desk.Public("POST /staff/sign-in/passkey", signInWithPasskey),
	desk.Public("GET /staff/sign-in/{way}", showSignIn), // a browser may come back to the address of a form
	desk.Public("GET "+staffaccounts.LinkPath+"{token}", desk.With(openLink, showLink)),
	desk.Public("POST "+staffaccounts.LinkPath+"{token}", desk.With(openLink, signInWithLink)),
	desk.Public("GET /staff/sign-in/provider", goToProvider),
	desk.Public("GET /staff/sign-in/back", comeFromProvider),
	desk.Public("POST /staff/sign-out", signOut),
	desk.Public("GET /staff/static/", sendStatic),
	desk.Get(desk.Gate, desk.Filtered, "/staff/gate/worker.js", sendGateWorker),
	desk.Handle(desk.Everybody, desk.NoEvents, desk.NoPage, form.Small, desk.ShowNoPage),
	desk.Handle(desk.HelpDesk, desk.NoEvents, "POST /staff/help-desk", form.Raw(maxWebhook), func(v *desk.Visit) error {
		answerHelpDesk(v.Server, v.W, v.R)
		return nil
	}),
)

// AllRoutes returns the lines of all routes below /staff/.
func AllRoutes() []desk.Route {
	all := slices.Concat(ownRoutes, events.Routes, settings.Routes, orders.Routes, till.Routes, gate.Routes,
		audience.Routes, figures.Routes, team.Routes, movein.Routes)
	for i, route := range all {
		all[i].Body = offers.Restrict(route.Pattern, route.Body, desk.QuestionFields...)
	}
	return all
}

// Handler returns the handler of all routes below /staff/.
func Handler(s *desk.Server) http.Handler { return allowFrames(s.Frames, s.Serve(AllRoutes())) }

func sendStatic(v *desk.Visit) error {
	http.StripPrefix("/staff/", http.FileServerFS(staticFiles)).ServeHTTP(v.W, v.R)
	return nil
}

// sendGateWorker sends the script that answers phones without a connection. Browsers use it for the pages under the
// same path.
func sendGateWorker(v *desk.Visit) error {
	http.ServeFileFS(v.W, v.R, staticFiles, "static/gate/worker.js")
	return nil
}
