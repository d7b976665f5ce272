package staff

import (
	"embed"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/audience"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/events"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/figures"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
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

var ownRoutes = frame.Area(files,
	frame.Public("GET /staff/sign-in", showSignIn),
	frame.Public("POST /staff/sign-in", signInWithKey),
	frame.Public("POST /staff/sign-in/mail", askForMail),
	frame.Public("POST /staff/sign-in/code", signInWithCode),
	frame.Public("GET /staff/sign-in/challenge", sendChallenge),
	frame.Public("POST /staff/sign-in/passkey", signInWithPasskey),
	frame.Public("GET /staff/sign-in/{way}", showSignIn), // a browser may come back to the address of a form
	frame.Public("GET "+staffaccounts.LinkPath+"{token}", frame.With(openLink, showLink)),
	frame.Public("POST "+staffaccounts.LinkPath+"{token}", frame.With(openLink, signInWithLink)),
	frame.Public("GET /staff/sign-in/provider", goToProvider),
	frame.Public("GET /staff/sign-in/back", comeFromProvider),
	frame.Public("POST /staff/sign-out", signOut),
	frame.Public("GET /staff/static/", sendStatic),
	frame.Get(frame.Gate, frame.Filtered, "/staff/gate/worker.js", sendGateWorker),
	frame.Handle(frame.Everybody, frame.NoEvents, frame.NoPage, form.Small, frame.ShowNoPage),
	frame.Handle(frame.HelpDesk, frame.NoEvents, "POST /staff/help-desk", form.Raw(maxWebhook), func(v *frame.Visit) error {
		answerHelpDesk(v.Server, v.W, v.R)
		return nil
	}),
)

// AllRoutes returns the lines of all routes below /staff/.
func AllRoutes() []frame.Route {
	all := slices.Concat(ownRoutes, events.Routes, settings.Routes, orders.Routes, till.Routes, gate.Routes,
		audience.Routes, figures.Routes, team.Routes, movein.Routes)
	for i, route := range all {
		all[i].Body = offers.Restrict(route.Pattern, route.Body, frame.QuestionFields...)
	}
	return all
}

// Handler returns the handler of all routes below /staff/.
func Handler(s *frame.Server) http.Handler { return allowFrames(s.Frames, s.Serve(AllRoutes())) }

func sendStatic(v *frame.Visit) error {
	http.StripPrefix("/staff/", http.FileServerFS(staticFiles)).ServeHTTP(v.W, v.R)
	return nil
}

// sendGateWorker sends the script that answers phones without a connection. Browsers use it for the pages under the
// same path.
func sendGateWorker(v *frame.Visit) error {
	http.ServeFileFS(v.W, v.R, staticFiles, "static/gate/worker.js")
	return nil
}
