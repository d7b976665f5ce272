package settings

import (
	"errors"
	"mime/multipart"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Limits of the form for a show's page.
const (
	maxText          = 20_000 // characters
	maxLine          = 500
	maxTitle         = 200
	maxAge           = 99
	maxPicturesBytes = 64 << 20 // bytes of all new ones
)

// textLimits are the texts of a show with their lengths. The longest may have several lines.
var textLimits = []struct {
	shows.Field
	maxLength int
}{
	{shows.Title, maxTitle},
	{shows.Line, maxLine},
	{shows.Text, maxText},
	{shows.Cast, maxText},
	{shows.Spoken, maxTitle},
	{shows.Note, maxTitle},
}

// textsPage has what buyers read and see of a show.
type textsPage struct {
	*catalog.Event
	Languages []languageTexts // the user's first
	Minutes   int
	IsAway    bool // this date has a place of its own
	NoAddress bool // search engines get no address
}

type languageTexts struct {
	Lang, Name string
	Of         map[string]string // by field
}

func showTexts(v *frame.Visit, e *catalog.Event) error {
	own, err := v.Settings.ReadShow(v.R.Context(), e.Key())
	if err != nil {
		return err
	}
	p := &textsPage{
		Event: e, Minutes: int(e.Lasts / time.Minute), IsAway: e.DateOf != "" && own.Place != shows.Place{},
		NoAddress: !e.IsGoods() && !listing.HasAddress(e, v.Words),
	}
	for _, lang := range i18n.Languages {
		texts := languageTexts{lang, i18n.LanguageOf(lang).Name(), map[string]string{}}
		for field, text := range e.Texts[lang] {
			texts.Of[string(field)] = text
		}
		at := len(p.Languages)
		if lang == v.Lang {
			at = 0
		}
		p.Languages = slices.Insert(p.Languages, at, texts)
	}
	return v.Show("show-page", "Description", p)
}

// setTexts stores the page of a show. Nothing is stored if a field or a picture is refused.
func setTexts(v *frame.Visit, e *catalog.Event) error {
	sent, err := readAbout(v)
	if err != nil {
		return err
	}
	if v.R.FormValue(frame.VersionField) == "" && sent.Checksum() != e.Checksum() { // the form replaces all texts
		return frame.ErrChanged
	}
	if err := changePictures(v, e); err != nil {
		return err
	}
	if err := saveAbout(v, e, sent); err != nil {
		return err
	}
	return v.Done(v.EventPath("/page"), "The page is saved. Customers see it within seconds.")
}

// saveAbout stores the note at the date, the place where the form says, and all else at the show.
func saveAbout(v *frame.Visit, e *catalog.Event, sent *shows.Show) error {
	show, date := *sent, shows.Show{}
	forShow, forDate := []shows.Column{shows.AgeColumn}, []shows.Column{shows.PlaceColumn}
	if v.R.FormValue("away") != "" && e.DateOf != "" {
		date.Place = sent.Place
	} else if own, err := v.Settings.ReadShow(v.R.Context(), e.Key()); err != nil {
		return err
	} else if e.DateOf == "" || own.Place != sent.Place || own.Place == (shows.Place{}) { // else the date comes home
		forShow = append(forShow, shows.PlaceColumn)
	}
	if sent.Lasts != e.Lasts {
		forShow, forDate = append(forShow, shows.LastsColumn), append(forDate, shows.LastsColumn)
	}
	if e.DateOf != "" {
		date.Texts, show.Texts = sent.Texts.Split()
		err := v.Settings.SaveShow(date, e.Key(), shows.TextsColumn, append(forDate, shows.AgeColumn)...)
		if err != nil {
			return err
		}
	}
	return v.Settings.SaveShow(show, e.ShowScope(), shows.TextsColumn, forShow...)
}

func readAbout(v *frame.Visit) (sh *shows.Show, err error) {
	sh = &shows.Show{Texts: shows.Texts{}}
	read := func(field string, limit int) string {
		text := plainText(v.R.FormValue(field), limit == maxText)
		if length := utf8.RuneCountInString(text); err == nil && length > limit {
			err = frame.InvalidAt(field, "This text has %s characters, and may have %s.", length, limit)
		}
		return text
	}

	for _, lang := range i18n.Languages {
		for _, f := range textLimits {
			sh.Texts.Set(lang, f.Field, read(string(f.Field)+":"+lang, f.maxLength))
		}
	}
	sh.Place = shows.Place{
		Name: read("place", maxTitle), Street: read("street", maxTitle), Postcode: read("postcode", maxTitle),
		Town: read("town", maxTitle), Country: read("country", maxTitle),
	}
	if err != nil {
		return nil, err
	}

	if sh.Age, err = v.WholeField("age", "The age"); err != nil {
		return nil, err
	}
	if sh.Age > maxAge {
		return nil, frame.InvalidAt("age", "The age must be at most %s.", maxAge)
	}

	minutes, err := v.WholeField("minutes", "The length")
	if err != nil {
		return nil, err
	}
	if minutes > int(shows.MaxDuration/time.Minute) {
		return nil, frame.InvalidAt("minutes", "An event can last at most 60 days.")
	}
	sh.Lasts = time.Duration(minutes) * time.Minute
	return sh, nil
}

var (
	lineEnds   = regexp.MustCompile(`(?m)[\t\p{Zs}]+$`)
	headings   = regexp.MustCompile(`(?m)^#+\p{Zs}.*$`)
	emptyLines = regexp.MustCompile(`\n{3,}`)
)

// plainText returns a pasted text as it is stored. Each heading is a paragraph of its own.
func plainText(text string, hasLines bool) string {
	text = lineEnds.ReplaceAllString(frame.PlainLines(text), "")
	if !hasLines {
		return typed.Trim(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\t' }), " "))
	}
	return typed.Trim(emptyLines.ReplaceAllString(headings.ReplaceAllString(text, "\n$0\n"), "\n\n"))
}

// changePictures adds, removes and orders the pictures of an event's show as the form says.
func changePictures(v *frame.Visit, e *catalog.Event) error {
	var files []*multipart.FileHeader
	if v.R.MultipartForm != nil {
		files = v.R.MultipartForm.File["pictures"]
	}
	tooMany := frame.InvalidAt("pictures", "An event can have at most %s pictures.", shows.MaxPictures)
	if len(files) > shows.MaxPictures {
		return tooMany
	}
	var added []*shows.Upload
	for _, file := range files {
		content, err := frame.ReadFile(file)
		if err != nil {
			return err
		}
		picture, err := shows.ReadUpload(content)
		if err != nil {
			return frame.InvalidAt("pictures", "%s cannot be used: %s.", file.Filename, err)
		}
		added = append(added, picture)
	}
	scope := e.ShowScope()
	if own, err := v.Settings.ReadShow(v.R.Context(), e.Key()); err != nil {
		return err
	} else if len(own.Pictures) > 0 { // it had them before it joined the show
		scope = e.Key()
	}
	err := v.Settings.ChangePictures(scope, v.R.PostForm["remove"], v.R.FormValue("first"), added...)
	if errors.Is(err, shows.ErrTooManyPictures) {
		return tooMany
	}
	return err
}
