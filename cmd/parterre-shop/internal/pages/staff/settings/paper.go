package settings

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// paperPage shows the settings for an event, for a group, or for all events.
type paperPage struct {
	Scope  string
	Scopes []string
	Names  map[string]string // of the scopes
	Layout *shows.Layout
	VAT    []vatField
}

// vatField is the rate of a category.
type vatField struct{ Field, Name, Percent string }

func showPaper(v *frame.Visit) (err error) {
	scope := v.R.FormValue(frame.ChoiceField)
	page := &paperPage{Scope: scope}
	if page.Layout, err = v.Settings.ReadLayout(v.R.Context(), scope); err != nil {
		return err
	}
	frame.WarnOfCharacters(v, page.Layout.Terms, page.Layout.Sponsor, v.Seller())
	categories, err := findScopes(v, page)
	if err != nil {
		return err
	}
	if page.VAT, err = vatFields(v, scope, categories); err != nil {
		return err
	}
	return v.Show("paper", "Ticket layout and VAT", page)
}

// findScopes lists the scopes that the user may choose, and returns the categories of the chosen scope if it is an
// event.
func findScopes(v *frame.Visit, page *paperPage) (categories []catalog.Part, err error) {
	events, err := v.AllEvents()
	if err != nil {
		return nil, err
	}
	page.Names = map[string]string{}
	for _, e := range events {
		group := shows.Group(e.Key())
		page.Scopes = append(page.Scopes, group, e.ShowScope(), e.Key())
		page.Names[group] = cmp.Or(page.Names[group], v.T("The group “%s”", group))
		page.Names[e.ShowScope()] = v.T("%s, all performances", e.Title())
		page.Names[e.Key()] = v.EventName(e)
		if categories == nil && (e.Key() == page.Scope || e.ShowScope() == page.Scope) {
			described, err := v.Catalog.Describe(v.R.Context(), &e.Event)
			if err != nil {
				return nil, err
			}
			if err := frame.WarnOfEvent(v, described); err != nil {
				return nil, err
			}
			categories, v.About = described.Categories, described
		}
	}
	slices.Sort(page.Scopes)
	page.Scopes = slices.DeleteFunc(slices.Compact(page.Scopes), func(scope string) bool { return !v.Covers(scope) })
	return categories, nil
}

// vatFields returns a field for the default rate, and a field for each category of an event.
func vatFields(v *frame.Visit, scope string, categories []catalog.Part) ([]vatField, error) {
	rates, err := v.Settings.ReadRates(v.R.Context(), scope)
	if err != nil {
		return nil, err
	}
	categories = slices.Concat([]catalog.Part{{Name: v.T("VAT in prices and fees")}}, categories)
	for _, key := range slices.Sorted(maps.Keys(rates)) { // saving would delete a rate that has no field
		if !slices.ContainsFunc(categories, func(c catalog.Part) bool { return c.Key == key }) {
			categories = append(categories, catalog.Part{Key: key})
		}
	}
	var fields []vatField
	for _, c := range categories {
		f := vatField{Field: "vat:" + c.Key, Name: cmp.Or(c.Name, c.Key)}
		if rate, found := rates[c.Key]; found {
			f.Percent = shows.FormatRate(rate)
		}
		fields = append(fields, f)
	}
	return fields, nil
}

// maxPictureBytes bounds an uploaded picture.
const maxPictureBytes = 10 << 20

func savePaper(v *frame.Visit) error {
	scope := v.R.FormValue(frame.ChoiceField)
	rates, err := formRates(v, scope)
	if err != nil {
		return err
	}
	paper, isValid := shows.ParsePaper(v.Field("till_paper"))
	if !isValid {
		return frame.InvalidAt("till_paper", "Enter A4, or width and height in millimetres, from 50 x 80 to 300 x 300.")
	}
	layout := &shows.Layout{
		Colour: v.Field("colour"), Terms: v.R.FormValue("terms"), Sponsor: v.R.FormValue("sponsor"), TillPaper: paper,
	}
	if err := takePicture(v, layout, scope); err != nil {
		return err
	}
	if err := layout.Check(); err != nil {
		return frame.Invalid("%s", err)
	}
	if err := v.Settings.SaveLayout(layout, scope, rates); err != nil {
		return err
	}
	if v.House.IsClosed && v.Field("step") != "" { // of the checklist
		return v.Done("/staff/", "Saved.")
	}
	return v.Done("/staff/paper?for="+url.QueryEscape(scope), "Saved.")
}

// formRates reads the rates for which the page of a scope has fields.
func formRates(v *frame.Visit, scope string) (shows.Rates, error) {
	categories, err := findScopes(v, &paperPage{Scope: scope})
	if err != nil {
		return nil, err
	}
	fields, err := vatFields(v, scope, categories)
	if err != nil {
		return nil, err
	}
	rates := shows.Rates{}
	for _, f := range fields {
		text := v.Field(f.Field)
		if text == "" {
			continue
		}
		rate, err := shows.ParseRate(text)
		if err != nil {
			return nil, frame.InvalidAt(f.Field, "“%s” is not a percentage with at most two decimals, such as 8.1.", text)
		}
		rates[strings.TrimPrefix(f.Field, "vat:")] = rate
	}
	return rates, nil
}

// takePicture reads the uploaded picture. Without an upload the old picture stays, unless the form removes it.
func takePicture(v *frame.Visit, layout *shows.Layout, scope string) error {
	content, err := v.FileField("picture")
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
	if layout.Picture, err = shows.ReadPicture(content); err != nil {
		return frame.InvalidAt("picture", "The picture cannot be used: %s.", err)
	}
	return nil
}

// sendSample shows how a ticket looks.
func sendSample(v *frame.Visit) (err error) {
	scope := v.R.FormValue(frame.ChoiceField)
	var e *catalog.Event
	if scope != shows.All {
		e, err = v.Catalog.Event(v.R.Context(), scope)
	}
	if err != nil && client.CodeOf(err) != client.CodeUnknownEvent { // a group is no event
		return err
	}
	pdf, err := v.Tickets.Sample(v.R.Context(), v.Words, scope, e, strings.HasSuffix(v.R.URL.Path, "/till.pdf"))
	return frame.SendPDF(v, pdf, err)
}

func paperVersion(v *frame.Visit) (string, error) {
	layout, err := v.Settings.ReadLayout(v.R.Context(), v.R.FormValue(frame.ChoiceField))
	if err != nil {
		return "", err
	}
	rates, err := v.Settings.ReadRates(v.R.Context(), v.R.FormValue(frame.ChoiceField))
	if err != nil {
		return "", err
	}
	return frame.Digest(layout, rates), nil
}
