package settings

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
)

// housePage is a page with settings of the whole shop.
type housePage struct {
	saved  *shopsettings.Saved
	given  shopsettings.Sources
	Seller remittance.Account
}

// Value returns the value of a setting that is no secret.
func (p *housePage) Value(name string) string { return p.saved.Values[name] }

// Source returns the flag, variable or file that locks a field; "" = there is none.
func (p *housePage) Source(name string) string { return p.given.Of(name) }

func (p *housePage) isFree(name string) bool { return p.Source(name) == "" }

func readHouse(v *frame.Visit) (*housePage, error) {
	if v.R.Method == http.MethodPost && v.Field(frame.VersionField) == "" {
		return nil, frame.ErrIncomplete
	}
	saved, err := v.House.Read(v.R.Context())
	if err != nil {
		return nil, err
	}
	return &housePage{saved, v.House.Given, saved.Seller}, nil
}

type houseHandler = func(*frame.Visit, *housePage) error

// houseRoutes returns the routes of a page and its form, whose version is that of some settings.
func houseRoutes(role, path string, body form.Body, show, save houseHandler, names ...string) []frame.Route {
	version := frame.VersionWith(readHouse, func(_ *frame.Visit, p *housePage) (string, error) {
		if path == organisationPath {
			return frame.Digest(p.saved.VersionOf(names...), p.Seller), nil
		}
		return frame.Digest(p.saved.VersionOf(names...)), nil
	})
	return []frame.Route{
		frame.Get(role, frame.OfShop, path, frame.With(readHouse, show)).Of(version),
		frame.Submit(role, frame.OfShop, path, body, frame.With(readHouse, save)).Of(version),
	}
}

// done ends a form unless saving has failed. A closed shop goes back to its checklist.
func done(v *frame.Visit, err error) error {
	if v.House.IsClosed {
		return doneAt(v, "/staff/", err)
	}
	return doneAt(v, v.R.URL.Path, err)
}

func doneAt(v *frame.Visit, path string, err error) error {
	if err != nil {
		return err
	}
	v.Log.Info("settings were saved", "by", v.Me.Key, "page", v.R.URL.Path)
	return v.Done(path, "Saved.")
}

// readTexts reads pasted texts of at most so many bytes into values.
func (p *housePage) readTexts(v *frame.Visit, values shopsettings.Values, limit int, names ...string) error {
	for _, name := range names {
		if !p.isFree(name) || !v.R.Form.Has(name) {
			continue
		}
		values[name] = i18n.Tidy(frame.PlainLines(v.Field(name)))
		if len(values[name]) > limit {
			return frame.InvalidAt(name, "The text may have at most %s kB.", limit/1000)
		}
	}
	return nil
}
