package e2e

import (
	"bytes"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/internal/testing/poll"
)

// PlainBrowser has no script.
type PlainBrowser struct {
	*Buyer
	Shop        string
	read        string // the page that doc is
	doc         *html.Node
	RefusedWith int // the status that the next form is to get; 0 = it is taken
}

// TypedTime returns a day and a time as browsers send them, or "" for an empty field.
func TypedTime(t *testing.T, text string) string {
	t.Helper()
	if text == "" {
		return ""
	}
	at, err := time.Parse("2 January 2006, 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return at.Format("2006-01-02T15:04")
}

// Fills fills fields. They are names and values, one after the other.
func (b *PlainBrowser) Fills(fields ...string) {
	b.T.Helper()
	for pair := range slices.Chunk(fields, 2) {
		b.Fill(pair[0], pair[1])
	}
}

// OptionWith returns an option of a list that begins with a text.
func (b *PlainBrowser) OptionWith(text string) string {
	b.T.Helper()
	for _, option := range b.All(IsA("option")) {
		if strings.HasPrefix(TextOf(option), text) {
			return TextOf(option)
		}
	}
	b.T.Fatalf("no option begins with %q: %s", text, b.Page)
	return ""
}

// ReloadsUntil opens a page until it has a text.
func (b *PlainBrowser) ReloadsUntil(path, text string) {
	b.T.Helper()
	poll.For(b.T, text, func() bool { b.Open(path); return strings.Contains(b.Page, text) })
}

// TicksRadio chooses the radio button with a value.
func (b *PlainBrowser) TicksRadio(value string) {
	for _, n := range b.All(func(n *html.Node) bool { kind, _ := Attribute(n, "type"); return kind == "radio" }) {
		n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "checked" })
		if own, _ := Attribute(n, "value"); own == value {
			SetAttribute(n, "checked", "")
		}
	}
}

// Sets fills and saves a page.
func (b *PlainBrowser) Sets(page string, fields ...string) {
	b.T.Helper()
	b.Open(page)
	b.Fills(fields...)
	b.Press("Save")
	if strings.Contains(b.Page, "Change the time zone?") {
		b.Press("Change the time zone")
	}
}

// RefusesAt presses a button, and checks that the reason stands at a field.
func (b *PlainBrowser) RefusesAt(button, field, why string) {
	b.T.Helper()
	b.PressRefused(button, http.StatusUnprocessableEntity, why)
	if _, isMarked := Attribute(b.Field(field), "aria-invalid"); !isMarked {
		b.T.Errorf("%q is not at the field %q", why, field)
	}
}

// encode returns the body of a form and its type. The value of a field for files names files below the example's art.
func (b *PlainBrowser) encode(form *html.Node, values url.Values) (io.Reader, string) {
	b.T.Helper()
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for _, field := range Within(form, IsField) {
		name, _ := Attribute(field, "name")
		files, _ := Attribute(field, "value")
		if kind, _ := Attribute(field, "type"); kind != "file" || files == "" {
			continue
		}
		for file := range strings.SplitSeq(files, ", ") {
			content, err := os.ReadFile(filepath.Join(InRepository("cmd/parterre-shop/internal/demo/demodata/art"), file))
			Succeeds(b.T, err)
			part, _ := parts.CreateFormFile(name, file) // a buffer takes everything
			_, _ = part.Write(content)
		}
	}
	if body.Len() == 0 {
		return strings.NewReader(values.Encode()), "application/x-www-form-urlencoded"
	}

	for name, all := range values {
		for _, value := range all {
			Succeeds(b.T, parts.WriteField(name, value))
		}
	}
	Succeeds(b.T, parts.Close())
	return &body, parts.FormDataContentType()
}

// Has checks what a field of the page holds, and whether it is the one that was refused.
func (b *PlainBrowser) Has(name, value string, isRefused bool) {
	b.T.Helper()
	field := b.Field(name)
	got, _ := Attribute(field, "value")
	switch field.Data {
	case "select":
		got = chosen(field)
	case "textarea":
		got = TextOf(field)
	}
	if _, is := Attribute(field, "aria-invalid"); got != value || is != isRefused {
		b.T.Errorf("%q holds %q, refused: %v", name, got, is)
	}
}

// NewBrowser returns a browser that is not signed in.
func (s *Street) NewBrowser(t *testing.T) *PlainBrowser {
	return &PlainBrowser{Buyer: NewBuyer(t), Shop: s.Shop}
}

// Open loads a path of the shop.
func (b *PlainBrowser) Open(path string) { b.Get(b.Shop + path) }

// All returns the matching elements of the page.
func (b *PlainBrowser) All(fits func(*html.Node) bool) (found []*html.Node) {
	b.T.Helper()
	if b.read != b.Page {
		doc, err := html.Parse(strings.NewReader(b.Page))
		if err != nil {
			b.T.Fatal(err)
		}
		b.read, b.doc = b.Page, doc
	}
	return Within(b.doc, fits)
}

// Field returns the field with a label.
func (b *PlainBrowser) Field(name string) *html.Node {
	b.T.Helper()
	fields := b.All(func(n *html.Node) bool {
		label, _ := Attribute(n, "aria-label")
		return IsField(n) && label == name
	})
	for _, label := range b.All(IsA("label")) {
		if TextOf(label) == name {
			fields = append(fields, Within(label, IsField)...)
		}
	}
	if len(fields) == 0 {
		b.T.Fatalf("%s has no field %q: %s", b.At, name, b.Page)
	}
	return fields[0]
}

// Fill types or chooses something. In a box to tick, any value ticks it.
func (b *PlainBrowser) Fill(name, value string) {
	b.T.Helper()
	field := b.Field(name)
	kind, _ := Attribute(field, "type")
	switch {
	case kind == "checkbox":
		SetAttribute(field, "checked", "")
	case kind == "datetime-local":
		SetAttribute(field, "value", TypedTime(b.T, value))
	case kind == "date":
		SetAttribute(field, "value", TypedTime(b.T, value+", 00:00")[:len(time.DateOnly)])
	case field.Data == "select":
		for _, option := range Within(field, IsA("option")) {
			option.Attr = slices.DeleteFunc(option.Attr, func(a html.Attribute) bool { return a.Key == "selected" })
			if TextOf(option) == value {
				SetAttribute(option, "selected", "")
			}
		}
	default:
		SetAttribute(field, "value", value)
	}
}

// Press follows a link or presses a button, once it is there.
func (b *PlainBrowser) Press(name string) {
	b.T.Helper()
	var found []*html.Node
	poll.Until(b.T, func() error {
		found = b.All(func(n *html.Node) bool { return IsA("a", "button", "summary")(n) && TextOf(n) == name })
		if len(found) > 0 {
			return nil
		}
		b.Get(b.At.String())
		return fmt.Errorf("%s has nothing that says %q: %s", b.At, name, b.Page)
	})
	b.Use(found[0])
}

// Use follows a link, or sends the form of a button.
func (b *PlainBrowser) Use(n *html.Node) {
	b.T.Helper()
	if n.Data == "summary" { // without script all is open
		return
	}
	if to, isLink := Attribute(n, "href"); isLink {
		b.Get(to)
		return
	}
	form := b.formOf(n)
	values := ValuesOf(form)
	if field, has := Attribute(n, "name"); has {
		value, _ := Attribute(n, "value")
		values.Add(field, value)
	}
	to, _ := Attribute(form, "action")
	if method, _ := Attribute(form, "method"); method != "post" {
		b.Get(to + "?" + values.Encode())
		return
	}
	body, media := b.encode(form, values)
	request, err := http.NewRequest(http.MethodPost, b.Resolve(to), body)
	if err != nil {
		b.T.Fatal(err)
	}
	request.Header.Set("Content-Type", media)
	request.Header.Set("Referer", b.At.String())
	answer, err := b.HTTP.Do(request)
	if err == nil && b.RefusedWith != 0 {
		if answer.StatusCode != b.RefusedWith {
			b.T.Errorf("the form is answered with %d, not %d", answer.StatusCode, b.RefusedWith)
		}
		answer.StatusCode = http.StatusOK
	}
	b.Take(answer, err)
}

// formOf returns the form that a button names, or else the form around it.
func (b *PlainBrowser) formOf(button *html.Node) *html.Node {
	if named, has := Attribute(button, "form"); has {
		return b.All(func(n *html.Node) bool {
			id, _ := Attribute(n, "id")
			return id == named
		})[0]
	}
	form := button
	for form.Data != "form" {
		form = form.Parent
	}
	return form
}

// PressRefused presses the button of a form that comes back with a status, and checks the sentence at the form.
func (b *PlainBrowser) PressRefused(name string, status int, why string) {
	b.T.Helper()
	b.RefusedWith = status
	b.Press(name)
	b.RefusedWith = 0
	said := b.All(func(n *html.Node) bool { id, _ := Attribute(n, "id"); return id == "refused" })
	if len(said) != 1 || !strings.Contains(TextOf(said[0]), why) {
		b.T.Fatalf("the form does not come back with %q: %s", why, b.Page)
	}
}

// Named returns the element with a label that only screen readers read.
func (b *PlainBrowser) Named(label string) *html.Node {
	b.T.Helper()
	found := b.All(func(n *html.Node) bool { has, _ := Attribute(n, "aria-label"); return strings.HasPrefix(has, label) })
	if len(found) == 0 {
		b.T.Fatalf("%s has no %q: %s", b.At, label, b.Page)
	}
	return found[0]
}

// Reads checks the visible text of a page.
func (b *PlainBrowser) Reads(texts ...string) {
	b.T.Helper()
	page := TextOf(b.All(IsA("main"))[0])
	for _, text := range texts {
		if !strings.Contains(strings.ReplaceAll(page, " ", ""), strings.ReplaceAll(text, " ", "")) {
			b.T.Fatalf("%s does not say %q: %s", b.At, text, page)
		}
	}
}

// Tab opens a page in another tab of the same browser.
func (b *PlainBrowser) Tab(s *Street, path string) *PlainBrowser {
	tab := s.NewBrowser(b.T)
	tab.HTTP.Jar = b.HTTP.Jar
	tab.Open(path)
	return tab
}
