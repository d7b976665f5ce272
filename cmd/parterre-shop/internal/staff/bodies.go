package staff

import (
	"net/http"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
)

// specialBody is the body of a route that takes no ordinary form.
type specialBody struct {
	form.Body
	// check refuses more senders than the route's role does, before the body is read; nil = the role is enough.
	check func(*Visit) error
}

// fieldBytes are the rest of a form whose file has a limit of its own.
const fieldBytes = 4096

// specialBodies lists them by route.
var specialBodies = map[string]specialBody{
	"POST /staff/new-event":           {Body: form.Upload(maxUpload).With(form.Text(1<<20), "*")},
	"POST /staff/paper":               {Body: form.Upload(maxPictureBytes).With(form.Text(1<<20), "*")},
	"POST /staff/events/{event}/page": {Body: form.Upload(maxPicturesBytes).With(form.Text(1<<20), "*")},
	"POST " + bankPath:                {Body: form.Upload(bank.MaxFile + fieldBytes), check: (*Visit).checkMoney},
	"POST /staff/gate/{event}/scans":  {Body: form.Raw(maxScanBytes)},

	"/staff/events/{event}/hall/editor/{file...}": {Body: form.Raw(chart.MaxDocumentBytes)},
	"/staff/halls/{chart}/editor/{file...}":       {Body: form.Raw(chart.MaxDocumentBytes)},
	"/staff/new-hall/{file...}":                   {Body: form.Raw(chart.MaxDocumentBytes)},
}

// readBody reads the body of a user who may use the route.
func (v *Visit) readBody(route string) error {
	body, isSpecial := specialBodies[route]
	if !isSpecial {
		body.Body = form.Ordinary
	}
	if body.check != nil {
		if err := body.check(v); err != nil {
			return err
		}
	}
	if refused := form.Read(v.W, v.R, body.Body); refused != nil {
		return refused
	}
	return nil
}

// keepForm reads an ordinary form that will not be carried out, so that it comes back as it was typed.
func (v *Visit) keepForm(route string) {
	if _, isSpecial := specialBodies[route]; !isSpecial {
		_ = form.Read(v.W, v.R, form.Public) // the sender is unchecked, and the request fails either way
	}
}

// refuseBody explains why a body was refused: to a script in plain text, and otherwise on a page. The form's own page
// cannot show what was typed, but the browser still has it.
func (v *Visit) refuseBody(e *form.Error) {
	text := v.T("The form did not arrive in full, and nothing was done. Go back and send it again.")
	if e.IsTooLarge() {
		text = v.T("The form is too large, and nothing was done. With its files it may have at most %d MiB.", e.Bytes>>20)
	}
	if e.Field != "" {
		text = v.T("error_422", e.Field)
	}
	if specialBodies[v.R.Pattern].IsRaw {
		http.Error(v.W, text, e.Status)
		return
	}
	v.show(e.Status, "error", &view{Title: v.T("That did not work"), Data: text})
}
