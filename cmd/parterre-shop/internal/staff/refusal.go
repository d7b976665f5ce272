package staff

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/httpapi/client"
)

// refusal is an error that the staff can do something about. Its text is English, or translated already.
type refusal struct {
	status int
	text   string
}

func (r *refusal) Error() string { return r.text }

// formError is a refusal with the values of its text, and with the field that it is about.
type formError struct {
	*refusal
	field  string
	values []any
}

func (e *formError) Unwrap() error { return e.refusal }

// invalid refuses a form, which comes back as it was typed, with the text on top. Values stand in place of %s.
func invalid(text string, values ...any) error { return invalidAt("", text, values...) }

// invalidAt works like invalid, and puts the text beside a field. Of several fields with one name, "price#2" is the
// third.
func invalidAt(field, text string, values ...any) error {
	return &formError{&refusal{http.StatusUnprocessableEntity, text}, field, values}
}

var (
	errIncomplete = invalid("The form is incomplete. Open the page again.")
	errNoPrices   = invalid("It has no prices yet. Enter 0 for free tickets.")
	// errChanged means that a form is for an older version.
	errChanged = &client.Problem{Status: http.StatusConflict, Code: client.CodeVersionChanged}
	// errBack means that the user has answered a question with no.
	errBack = errors.New("staff: the user went back")
)

// describe returns what the user reads about an error. The cluster's refusals bring their own explanation.
func (v *Visit) describe(err error) *returned {
	if wrong, is := errors.AsType[*formError](v.explainHall(err)); is {
		return &returned{status: wrong.status, text: v.T(wrong.text, wrong.values...), field: wrong.field}
	}
	if foreign, is := errors.AsType[*session.ForeignKeyError](err); is {
		text := v.T("The key %s is not for this shop alone.", foreign.Key)
		return &returned{status: http.StatusForbidden, text: text, field: "key"}
	}
	var refused *refusal
	var problem *client.Problem
	switch {
	case errors.Is(err, errBack):
		return &returned{status: http.StatusOK}
	case errors.Is(err, session.ErrNobody):
		return &returned{
			status: http.StatusUnauthorized,
			text:   v.T("You are not signed in any more. Sign in in another tab, and then reload this one."),
		}
	case errors.As(err, &refused):
		return &returned{status: refused.status, text: v.T(refused.text)}
	case errors.Is(err, sale.ErrCardUsed):
		return &returned{status: http.StatusConflict, text: v.T("A gift card that was used cannot be returned.")}
	case errors.Is(err, sale.ErrCardKept):
		return &returned{status: http.StatusConflict, text: v.T("A gift card is passed on by giving its code away.")}
	case errors.Is(err, sale.ErrUnpaid):
		return &returned{status: http.StatusConflict, text: v.T("note_unpaid")}
	case errors.Is(err, sale.ErrBusy):
		return &returned{status: http.StatusConflict, text: v.T("Something else is being done with this order. Try again.")}
	case client.CodeOf(err) == client.CodeVersionChanged:
		return &returned{
			status: http.StatusConflict, isStale: true,
			text: v.T("It was changed by others meanwhile, and nothing was done. Open the page again to see how it is " +
				"now. If you send this form again, it replaces their change."),
		}
	case errors.As(err, &problem) && problem.Status < http.StatusInternalServerError:
		r := &returned{status: problem.Status, text: v.problemText(problem)}
		if len(problem.Errors) > 0 {
			r.field = problem.Errors[0].Field
		}
		return r
	}
	v.Log.Warn("a request of the staff failed", "path", v.R.Pattern, "error", err)
	return &returned{status: http.StatusServiceUnavailable, text: v.T("This does not work at the moment. Try again.")}
}

// problemText returns a refusal of the cluster in words.
func (v *Visit) problemText(p *client.Problem) string {
	text, isKnown := problemTexts[p.Code]
	if !isKnown {
		return v.T("The cluster has refused it: %s", p.Error())
	}
	if text = v.T(text); len(p.Seats) > 0 {
		text += " (" + strings.Join(p.Seats, ", ") + ")"
	}
	return text
}

// problemTexts explain the refusals that staff meet in their daily work.
var problemTexts = map[string]string{
	client.CodeUnknownEvent:    "There is no such event.",
	client.CodeUnknownSeat:     "The hall has no such place.",
	client.CodeSeatUnavailable: "These places are not free.",
	client.CodeNotEnoughSeats:  "There are not enough free places.",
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
	r := v.describe(err)
	if first, isReturning := v.R.Context().Value(returnedKey{}).(*returned); isReturning {
		if first.text != "" { // its page does not work either
			r = first
		}
	} else if v.returnForm(r) {
		return
	}
	v.returned = nil
	v.show(r.status, "error", &view{Title: v.T("That did not work"), Data: r.text})
}

// returnForm shows the page of the request's form again, and reports whether there is one.
func (v *Visit) returnForm(r *returned) bool {
	r.to, r.method, r.values = v.R.URL, v.R.Method, v.R.PostForm
	page := v.formPage()
	switch {
	case r.status == http.StatusUnauthorized && v.R.URL.Path != signInPath, r.status == http.StatusForbidden:
		return false
	case r.method == http.MethodGet && r.status == http.StatusUnprocessableEntity && v.R.URL.RawQuery != "":
		r.values, page = v.R.URL.Query(), &url.URL{Path: v.R.URL.Path}
	case r.method != http.MethodPost || v.R.Header.Get("Content-Type") == "application/json":
		return false
	}
	if parts := v.R.MultipartForm; parts != nil && len(parts.File) > 0 {
		r.lostFile = v.T("Choose the file again, too: browsers do not keep it.")
	}
	if v.Again != nil {
		if v.returned = r; v.Again() == nil {
			return true
		}
	}
	again := v.R.Clone(context.WithValue(v.R.Context(), returnedKey{}, r))
	again.Method, again.URL, again.Body = http.MethodGet, page, http.NoBody
	again.Form, again.PostForm, again.MultipartForm = nil, nil, nil
	if route := v.routes.Pattern(again); route == "" || route == noPage {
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

// formPage returns the address of the page on which the request's form stood.
func (v *Visit) formPage() *url.URL {
	from, err := url.Parse(cmp.Or(v.R.PostForm.Get(pageField), v.R.Referer()))
	if err != nil || !ownPath.MatchString(from.Path) {
		from = v.R.URL
	}
	return &url.URL{Path: from.Path, RawQuery: from.RawQuery}
}

// isSure reports whether the user has answered the question of [Visit.ask] with yes.
func (v *Visit) isSure() bool { return v.R.PostFormValue(sureField) == "yes" }

// isGoingBack reports whether the user has answered a question with no.
func (v *Visit) isGoingBack() bool { return v.R.PostFormValue(sureField) == "back" }

// question is asked before a form does harm.
type question struct {
	Effects []string
	Yes     string
	Fields  url.Values
}

// ask says what the request's form will do, and sends it again if the user agrees. Otherwise the form comes back as it
// was typed. All texts are translated already.
func (v *Visit) ask(title, yes string, effects ...string) error {
	return v.showAs("question", title, &question{effects, yes, v.askedFields()})
}

// askedFields returns the request's form as a question sends it again.
func (v *Visit) askedFields() url.Values {
	page := v.formPage()
	fields := maps.Clone(v.R.PostForm)
	fields.Set(pageField, page.String())
	fields.Del(sureField)
	return fields
}
