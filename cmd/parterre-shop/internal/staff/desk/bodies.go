package desk

import (
	"net/http"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
)

// The sizes of forms without files that are larger than form.Small.
const (
	LongFormBytes = 1 << 20  // with a long text, a table, or the places of an order
	ListFormBytes = 10 << 20 // with all seats of a hall, all members, or all answers of a large order
)

// The limits of fields that are more than a short line. Where a handler has a limit, it is lower: the handler's refusal
// comes back with the form.
var (
	Paragraph = form.Text(form.URLBytes) // also what a scanner types, a token, or an address
	LongText  = form.Text(LongFormBytes)
	LongList  = form.List(ListFormBytes, 2*seatmap.MaxSeats) // a line break may have two characters
)

// The bodies of forms that several areas have.
var (
	signInForm  = form.Small.With(Paragraph, "*") // a provider chooses its fields
	ScanForm    = form.Small.With(Paragraph, "code", "wanted", "text")
	TicketsForm = form.Fields(LongFormBytes).With(LongText, "places").With(Paragraph, "why")
)

// keepForm reads a form that will not be carried out, so that it comes back as it was typed. Its sender is unchecked,
// so a long list or a large file is not read.
func (v *Visit) keepForm() {
	if body := v.route.Body; !body.IsRaw {
		body.Bytes = min(body.Bytes, LongFormBytes)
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
		text = v.Words.T("error_422", e.Field)
	}
	if v.route.Body.IsRaw {
		http.Error(v.W, text, e.Status)
		return
	}
	_ = v.ShowWithStatus(e.Status, "error", v.T("That did not work"), text)
}
