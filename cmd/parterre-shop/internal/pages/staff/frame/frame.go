package frame

import (
	"bytes"
	"net/http"
	"net/url"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// TieTo ties the page to an event: the page gets the event's name and pages, and shows and reads times in its zone.
func (v *Visit) TieTo(e *catalog.Event, err error) (*catalog.Event, error) {
	if err == nil {
		v.About, v.Words = e, v.At(e.Zone)
	}
	return e, err
}

// Here returns the address to which a change of the language leads back.
func (v *view) Here() string {
	if v.R.Method != http.MethodGet {
		return v.FormPage().String()
	}
	return v.R.URL.RequestURI()
}

// view is the dot of a template.
type view struct {
	*Visit
	Title string // of the page
	Data  any
}

// Show sends a page, and translates its title. The frame adds the name of the event that the page is about.
func (v *Visit) Show(name, title string, data any) error { return v.ShowTitled(name, v.T(title), data) }

// ShowTitled sends a page whose title is a name, or is translated already.
func (v *Visit) ShowTitled(name, title string, data any) error {
	v.Note = v.takeNote()
	return v.ShowWithStatus(http.StatusOK, name, title, data)
}

// ShowWithStatus works like ShowTitled, without the note of the last form. It answers its own failure, and returns nil.
func (v *Visit) ShowWithStatus(status int, name, title string, data any) error {
	var text bytes.Buffer
	err := v.route.templates[[2]string{v.Lang, name}]().Execute(&text, &view{v, title, data})
	page := text.Bytes()
	if err == nil && v.returned != nil {
		status = v.returned.Status
		page, err = v.returned.refill(page, v.R.URL)
	}
	if err != nil {
		v.Log.Error("a page cannot be made", "page", name, "error", err)
		http.Error(v.W, v.T("This page cannot be made."), http.StatusInternalServerError)
		return nil
	}
	v.W.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.W.WriteHeader(status)
	_, _ = v.W.Write(page) // the browser has gone
	return nil
}

// When formats a time that is stored in milliseconds.
func (v *Visit) When(milliseconds int64) string {
	at := time.UnixMilli(milliseconds)
	return v.Date(&at)
}

// Done ends what a form asked for: the browser goes to a page, which says what was done. The note is translated, with
// values in place of %s. The shop's log says who has sent the form, so that no change is without a name.
func (v *Visit) Done(path, note string, values ...any) error {
	if v.route.needsSession() { // other addresses may have a secret
		v.Log.Info("a form was carried out", "by", v.Me.Key, "path", v.R.URL.Path)
	}

	v.SetCookie(cookies.Note, url.QueryEscape(v.T(note, values...)))
	return v.GoTo(path)
}

// GoTo leads the browser to another address.
func (v *Visit) GoTo(address string) error {
	http.Redirect(v.W, v.R, address, http.StatusSeeOther)
	return nil
}

// takeNote returns the outcome of the last form. The note is shown once.
func (v *Visit) takeNote() string {
	cookie, err := v.R.Cookie(cookies.Note.Name)
	if err != nil {
		return ""
	}
	v.SetCookie(cookies.Note, "")
	note, _ := url.QueryUnescape(cookie.Value) // another program's cookie says nothing
	return note
}
