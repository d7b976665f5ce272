package frame

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Refuse returns a refusal with a status. Values stand in place of %s.
func Refuse(status int, text string, values ...any) error {
	return &i18n.Refusal{Text: i18n.NewText(i18n.Label(text), values...), Status: status}
}

// Invalid refuses a form, which comes back as it was typed, with the text on top. Values stand in place of %s.
func Invalid(text string, values ...any) error { return InvalidAt("", text, values...) }

// InvalidAt works like Invalid, and puts the text beside a field. Of several fields with one name, "price#2" is the
// third.
func InvalidAt(field, text string, values ...any) error {
	return i18n.NewText(i18n.Label(text), values...).At(field)
}

// The refusals that several areas have.
var (
	ErrOtherEvents = Refuse(http.StatusForbidden, "Your key is for other events.")
	ErrNoOrder     = Refuse(http.StatusNotFound, "There is no such order in this shop.")
	ErrIncomplete  = Invalid("The form is incomplete. Open the page again.")
	ErrNoPrices    = Invalid("It has no prices yet. Enter 0 for free tickets.")
	// ErrChanged means that a form is for an older version.
	ErrChanged = &client.Problem{Status: http.StatusConflict, Code: client.CodeVersionChanged}
	// errBack means that the user has answered a question with no.
	errBack = errors.New("staff: the user went back")
)

// Describe returns what the user reads about an error. The cluster's refusals bring their own explanation.
func (v *Visit) Describe(err error) *Returned {
	if wrong, is := errors.AsType[*i18n.Refusal](err); is {
		return &Returned{Status: wrong.Status, Text: v.Translate(wrong.Text), field: wrong.Field}
	}
	var problem *client.Problem
	switch {
	case errors.Is(err, errBack):
		return &Returned{Status: http.StatusOK}
	case errors.Is(err, session.ErrNobody):
		return &Returned{
			Status: http.StatusUnauthorized,
			Text:   v.T("You are not signed in any more. Sign in in another tab, and then reload this one."),
		}
	case errors.Is(err, sale.ErrCardUsed):
		return &Returned{Status: http.StatusConflict, Text: v.T("A gift card that was used cannot be returned.")}
	case errors.Is(err, sale.ErrCardKept):
		return &Returned{Status: http.StatusConflict, Text: v.T("A gift card is transferred by giving its code away.")}
	case errors.Is(err, sale.ErrUnpaid):
		return &Returned{Status: http.StatusConflict, Text: v.Words.T("note_unpaid")}
	case errors.Is(err, sale.ErrBusy):
		return &Returned{Status: http.StatusConflict, Text: v.T("Something else is being done with this order. Try again.")}
	case client.CodeOf(err) == client.CodeVersionChanged && v.R.PostForm.Has("digest"): // a plan replaces no change
		return &Returned{
			Status: http.StatusConflict, isStale: true,
			Text: v.T("It was changed by others meanwhile, and nothing was done. Check how it is now."),
		}
	case client.CodeOf(err) == client.CodeVersionChanged:
		return &Returned{
			Status: http.StatusConflict, isStale: true,
			Text: v.T("It was changed by others meanwhile, and nothing was done. Open the page again to see how it is " +
				"now. Whatever you save next replaces their change."),
		}
	case errors.As(err, &problem) && problem.Status < http.StatusInternalServerError:
		r := &Returned{Status: problem.Status, Text: v.problemText(problem)}
		if len(problem.Errors) > 0 {
			r.field = problem.Errors[0].Field
		}
		return r
	}
	v.Log.Warn("a request of the staff failed", "path", v.R.Pattern, "error", err)
	return &Returned{Status: http.StatusServiceUnavailable, Text: v.T("This does not work at the moment. Try again.")}
}

// problemText returns a refusal of the cluster in words.
func (v *Visit) problemText(p *client.Problem) string {
	text, isKnown := problemTexts[p.Code]
	if !isKnown {
		return v.T("The cluster has refused it: %s", p.Error())
	}
	text = v.T(text)
	if len(p.Seats) > 0 {
		text += " (" + strings.Join(p.Seats, ", ") + ")"
	}
	return text
}

// problemTexts explain the refusals that staff meet in their daily work.
var problemTexts = map[string]string{
	client.CodeUnknownEvent:    "There is no such event.",
	client.CodeUnknownSeat:     "The seating plan has no such seat.",
	client.CodeSeatUnavailable: "These seats are not free.",
	client.CodeNotEnoughSeats:  "There are not enough free seats.",
	client.CodeAlreadyInside:   "A ticket holder is inside. Check them out first.",
}

// returnedKey is the key of a request's context under which a form returns to its page.
type returnedKey struct{}

// fail explains an error. A form comes back on its page as it was typed; other errors get a page of their own.
func (v *Visit) fail(err error) {
	if refused, is := errors.AsType[*form.Error](err); is {
		v.refuseBody(refused)
		return
	}
	r := v.Describe(err)
	if first, isReturning := v.R.Context().Value(returnedKey{}).(*Returned); isReturning {
		if first.Text != "" { // its page does not work either
			r = first
		}
	} else if v.returnForm(r) {
		return
	}
	v.returned = nil
	_ = v.ShowWithStatus(r.Status, "error", v.T("That did not work"), r.Text)
}

// returnForm shows the page of the request's form again, and reports whether there is one.
func (v *Visit) returnForm(r *Returned) bool {
	r.to, r.method, r.values = v.R.URL, v.R.Method, v.R.PostForm
	page := v.FormPage()
	switch {
	case r.Status == http.StatusUnauthorized && v.R.URL.Path != signInPath, r.Status == http.StatusForbidden:
		return false
	case r.method == http.MethodGet && r.Status == http.StatusUnprocessableEntity && v.R.URL.RawQuery != "":
		r.values, page = v.R.URL.Query(), &url.URL{Path: v.R.URL.Path}
	case r.method != http.MethodPost || v.R.Header.Get("Content-Type") == "application/json":
		return false
	}
	// A form's only file is not asked for again if that file is what was refused.
	if parts := v.R.MultipartForm; parts != nil && len(parts.File) > 0 &&
		(len(parts.File) > 1 || len(parts.File[r.field]) != 1) {
		r.lostFile = v.T("Choose the file again, too: browsers do not keep it.")
	}
	if v.Again != nil {
		v.returned = r
		if v.Again() == nil {
			return true
		}
	}
	again := v.R.Clone(context.WithValue(v.R.Context(), returnedKey{}, r))
	again.Method, again.URL, again.Body = http.MethodGet, page, http.NoBody
	again.Form, again.PostForm, again.MultipartForm = nil, nil, nil
	if route := v.routes.Pattern(again); route == "" || route == NoPage {
		return false
	}
	v.routes.ServeHTTP(v.W, again)
	return true
}

// These fields belong to a question: the page of the form that led to it, and the answer.
const (
	pageField = "asked_on"
	sureField = "sure"
)

// QuestionFields are the fields that a question adds to any form.
var QuestionFields = []string{pageField, sureField}

// FormPage returns the address of the page on which the request's form stood.
func (v *Visit) FormPage() *url.URL {
	from, err := url.Parse(cmp.Or(v.R.PostForm.Get(pageField), v.R.Referer()))
	if err != nil || !OwnPath.MatchString(from.Path) {
		from = v.R.URL
	}
	return &url.URL{Path: from.Path, RawQuery: from.RawQuery}
}

// IsSure reports whether the user has answered the question of [Visit.Ask] with yes.
func (v *Visit) IsSure() bool { return v.R.PostFormValue(sureField) == "yes" }

// question is asked before a form does harm.
type question struct {
	Effects []string
	Yes     string
	Fields  url.Values
}

// Ask says what the request's form will do, and sends it again if the user agrees. Otherwise the form comes back as it
// was typed. All texts are translated already.
func (v *Visit) Ask(title, yes string, effects ...string) error {
	return v.ShowTitled("question", title, &question{effects, yes, v.AskedFields()})
}

// AskedFields returns the request's form as a question sends it again.
func (v *Visit) AskedFields() url.Values {
	page := v.FormPage()
	fields := maps.Clone(v.R.PostForm)
	fields.Set(pageField, page.String())
	fields.Del(sureField)
	return fields
}

const signInPath = "/staff/sign-in"

// OwnPath matches the paths of the staff's pages.
var OwnPath = regexp.MustCompile(`^/staff/[^\\\x00-\x20]*$`)
