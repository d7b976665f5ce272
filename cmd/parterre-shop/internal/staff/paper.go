package staff

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// paperPage shows the settings for an event, for a group, or for all events.
type paperPage struct {
	Scope  string
	Scopes []string
	Names  map[string]string // of the scopes
	Layout *setting.Layout
	VAT    []vatField
}

// vatField is the rate of a category.
type vatField struct{ Field, Name, Percent string }

func (v *Visit) showPaper() (err error) {
	scope := v.R.FormValue(choiceField)
	page := &paperPage{Scope: scope}
	if page.Layout, err = v.Settings.ReadLayout(v.R.Context(), scope); err != nil {
		return err
	}
	v.warnOfLetters(page.Layout.Terms, page.Layout.Sponsor, v.Seller())
	categories, err := v.findScopes(page)
	if err != nil {
		return err
	}
	if page.VAT, err = v.rates(scope, categories); err != nil {
		return err
	}
	return v.Show("paper", "Paper and VAT", page)
}

// findScopes lists the scopes that the user may choose, and returns the categories of the chosen scope if it is an
// event.
func (v *Visit) findScopes(page *paperPage) (categories []catalog.Part, err error) {
	events, err := v.events()
	if err != nil {
		return nil, err
	}
	page.Names = map[string]string{}
	for _, e := range events {
		group := setting.Group(e.Key())
		page.Scopes = append(page.Scopes, group, e.ShowScope(), e.Key())
		page.Names[group] = cmp.Or(page.Names[group], v.T("The group “%s”", group))
		page.Names[e.ShowScope()] = v.T("%s, all dates", e.Title())
		page.Names[e.Key()] = v.EventName(e)
		if categories == nil && (e.Key() == page.Scope || e.ShowScope() == page.Scope) {
			described, err := v.Catalog.Describe(v.R.Context(), &e.Event)
			if err != nil {
				return nil, err
			}
			if err := v.warnOfEvent(described); err != nil {
				return nil, err
			}
			categories, v.About = described.Categories, described
		}
	}
	slices.Sort(page.Scopes)
	page.Scopes = slices.DeleteFunc(slices.Compact(page.Scopes), func(scope string) bool { return !v.covers(scope) })
	return categories, nil
}

// rates returns a field for the default rate, and a field for each category of an event.
func (v *Visit) rates(scope string, categories []catalog.Part) ([]vatField, error) {
	rates, err := v.Settings.ReadRates(v.R.Context(), scope)
	if err != nil {
		return nil, err
	}
	categories = slices.Concat([]catalog.Part{{Name: v.T("VAT in prices and fees")}}, categories)
	var fields []vatField
	for _, c := range categories {
		f := vatField{Field: "vat:" + c.Key, Name: cmp.Or(c.Name, c.Key)}
		if rate, found := rates[c.Key]; found {
			f.Percent = setting.FormatRate(rate)
		}
		fields = append(fields, f)
	}
	return fields, nil
}

// maxPictureBytes bounds an uploaded picture.
const maxPictureBytes = 10 << 20

func (v *Visit) savePaper() error {
	scope := v.R.FormValue(choiceField)
	rates, err := v.formRates()
	if err != nil {
		return err
	}
	layout := &setting.Layout{
		Colour: v.text("colour"), Terms: v.R.FormValue("terms"), Sponsor: v.R.FormValue("sponsor"),
	}
	if err := v.takePicture(layout, scope); err != nil {
		return err
	}
	if err := layout.Check(); err != nil {
		return invalid("%s", err)
	}
	if err := v.Settings.SaveLayout(layout, scope, rates); err != nil {
		return err
	}
	return v.Done("/staff/paper?for="+url.QueryEscape(scope), "Saved.")
}

// formRates reads the rates of a form.
func (v *Visit) formRates() (setting.Rates, error) {
	rates := setting.Rates{}
	for field, text := range v.R.PostForm {
		category, isRate := strings.CutPrefix(field, "vat:")
		if !isRate || strings.TrimSpace(text[0]) == "" {
			continue
		}
		rate, err := setting.ParseRate(text[0])
		if err != nil {
			return nil, invalidAt(field, "“%s” is not a percentage with at most two decimals, such as 8.1.", text[0])
		}
		rates[category] = rate
	}
	return rates, nil
}

// takePicture reads the uploaded picture. Without an upload the old picture stays, unless the form removes it.
func (v *Visit) takePicture(layout *setting.Layout, scope string) error {
	content, err := v.file("picture")
	if err != nil {
		return err
	}
	if content == nil {
		before, err := v.Settings.ReadLayout(v.R.Context(), scope)
		if err == nil && v.R.FormValue("remove") == "" {
			layout.Picture = before.Picture
		}
		return err
	}
	if layout.Picture, err = setting.ReadPicture(content); err != nil {
		return invalidAt("picture", "%s", err)
	}
	return nil
}

// sendSample shows how a ticket looks.
func (v *Visit) sendSample() (err error) {
	scope := v.R.FormValue(choiceField)
	var e *catalog.Event
	if scope != setting.All {
		e, err = v.Catalog.Event(v.R.Context(), scope)
	}
	if err != nil && client.CodeOf(err) != client.CodeUnknownEvent { // a group is no event
		return err
	}
	return v.sendPaper(v.Tickets.Sample(v.R.Context(), v.Words, scope, e))
}

// printOrder sends an order's tickets in its buyer's language, also while answers to questions are missing.
func (v *Visit) printOrder(o *ticket.Order) error {
	o, err := v.Tickets.OrderOf(v.R.Context(), o.Purchase, o.Language)
	if err != nil {
		return err
	}
	o.ForStaff()
	return v.sendPaper(v.Tickets.PDF(v.R.Context(), o))
}

func (v *Visit) sendPaper(pdf []byte, err error) error {
	if err != nil {
		return err
	}
	if pdf == nil {
		return &refusal{http.StatusNotFound, "This order has no tickets to print."}
	}
	v.W.Header().Set("Content-Type", "application/pdf")
	_, _ = v.W.Write(pdf) // the browser has gone
	return nil
}
