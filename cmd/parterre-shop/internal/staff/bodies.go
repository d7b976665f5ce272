package staff

import (
	"net/http"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
)

// fieldBytes are the rest of a form whose file has a limit of its own.
const fieldBytes = 4096

// The sizes of forms without files that are larger than form.Small.
const (
	longBytes = 1 << 20  // with a long text, a table, or the places of an order
	listBytes = 10 << 20 // with all seats of a hall, all members, or all answers of a large order
)

// The limits of fields that are more than a short line. Where a handler has a limit, it is lower: the handler's refusal
// comes back with the form.
var (
	paragraph = form.Text(form.URLBytes) // also what a scanner types, a token, or an address
	longText  = form.Text(longBytes)
	longList  = form.List(listBytes, 2*seatmap.MaxSeats) // a line break may have two characters
)

// The bodies that routes take.
var (
	smallForm  = form.Small
	signInForm = form.Small.With(paragraph, "*") // a provider chooses its fields
	notedForm  = form.Small.With(paragraph, "why", "note")
	scanForm   = form.Small.With(paragraph, "code", "wanted", "text")

	pricesForm    = form.Fields(longBytes)
	datesForm     = form.Fields(longBytes).With(longText, "days")
	questionsForm = form.Fields(longBytes).With(longText, "label_*", "choices_*")
	letterForm    = form.Fields(longBytes).With(longText, "body")
	ticketsForm   = form.Fields(longBytes).With(longText, "places").With(paragraph, "why")
	placesForm    = form.Fields(listBytes).With(longList, "seats", "tables", "rows")
	membersForm   = form.Fields(listBytes).With(longList, "addresses")
	answersForm   = form.Fields(listBytes).With(longText, "*") // named after events and tickets

	drawingForm = form.Upload(maxUpload).With(form.Text(maxUpload), keptField).With(longText, notesField)
	paperForm   = form.Upload(maxPictureBytes).With(longText, "terms", "sponsor")
	showForm    = form.Upload(maxPicturesBytes).With(longText, "*") // texts in each language
	bankForm    = form.Upload(bank.MaxFile + fieldBytes)
	scansJSON   = form.Raw(maxScanBytes)
	chartJSON   = form.Raw(chart.MaxDocumentBytes)
)

// keepForm reads a form that will not be carried out, so that it comes back as it was typed. Its sender is unchecked,
// so a long list or a large file is not read.
func (v *Visit) keepForm() {
	if body := v.route.Body; !body.IsRaw {
		body.Bytes = min(body.Bytes, longBytes)
		_ = form.Read(v.W, v.R, body) // the request fails either way
	}
}

// refuseBody explains why a body was refused: to a script in plain text, and otherwise on a page. The form's own page
// cannot show what was typed, but the browser still has it.
func (v *Visit) refuseBody(e *form.Error) {
	text := v.T("The form did not arrive in full, and nothing was done. Go back and send it again.")
	if e.IsTooLarge() && e.Bytes < 1<<20 {
		text = v.T("The form is too large, and nothing was done. It may have at most %d KiB.", e.Bytes>>10)
	} else if e.IsTooLarge() {
		text = v.T("The form is too large, and nothing was done. With its files it may have at most %d MiB.", e.Bytes>>20)
	} else if e.Status == http.StatusServiceUnavailable {
		text = v.T("The shop is busy with other large files, and nothing was done. Go back and send it again in a minute.")
	}
	if e.Field != "" {
		text = v.T("error_422", e.Field)
	}
	if v.route != nil && v.route.Body.IsRaw {
		http.Error(v.W, text, e.Status)
		return
	}
	v.show(e.Status, "error", &view{Title: v.T("That did not work"), Data: text})
}
