package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/internal/poll"
)

// navigator uses a page as a reader does: it finds links, buttons and fields by their texts.
type navigator interface {
	open(path string)
	fill(field, value string)
	press(name string)
}

// plainBrowser has no script.
type plainBrowser struct {
	*buyer
	shop        string
	read        string // the page that doc is
	doc         *html.Node
	refusedWith int // the status that the next form is to get; 0 = it is taken
}

func (s *street) newBrowser(t *testing.T) *plainBrowser {
	return &plainBrowser{buyer: newBuyer(t), shop: s.shop}
}

func (b *plainBrowser) open(path string) { b.get(b.shop + path) }

// all returns the matching elements of the page.
func (b *plainBrowser) all(fits func(*html.Node) bool) (found []*html.Node) {
	b.t.Helper()
	if b.read != b.page {
		doc, err := html.Parse(strings.NewReader(b.page))
		if err != nil {
			b.t.Fatal(err)
		}
		b.read, b.doc = b.page, doc
	}
	return within(b.doc, fits)
}

func within(n *html.Node, fits func(*html.Node) bool) (found []*html.Node) {
	for d := range n.Descendants() {
		if d.Type == html.ElementNode && fits(d) {
			found = append(found, d)
		}
	}
	return found
}

func isA(names ...string) func(*html.Node) bool {
	return func(n *html.Node) bool { return slices.Contains(names, n.Data) }
}

var isField = isA("input", "select", "textarea")

func attribute(n *html.Node, name string) (value string, has bool) {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val, true
		}
	}
	return "", false
}

func set(n *html.Node, name, value string) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	n.Attr = append(n.Attr, html.Attribute{Key: name, Val: value})
}

// textOf returns the visible text of a node, without the values of fields.
func textOf(n *html.Node) string {
	var text strings.Builder
	var read func(*html.Node)
	read = func(n *html.Node) {
		if n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
		for c := range n.ChildNodes() {
			if !isField(c) {
				read(c)
			}
		}
	}
	read(n)
	return strings.Join(strings.Fields(text.String()), " ")
}

func (b *plainBrowser) field(name string) *html.Node {
	b.t.Helper()
	fields := b.all(func(n *html.Node) bool {
		label, _ := attribute(n, "aria-label")
		return isField(n) && label == name
	})
	for _, label := range b.all(isA("label")) {
		if textOf(label) == name {
			fields = append(fields, within(label, isField)...)
		}
	}
	if len(fields) == 0 {
		b.t.Fatalf("%s has no field %q: %s", b.at, name, b.page)
	}
	return fields[0]
}

// fill types or chooses something. In a box to tick, any value ticks it.
func (b *plainBrowser) fill(name, value string) {
	b.t.Helper()
	field := b.field(name)
	kind, _ := attribute(field, "type")
	switch {
	case kind == "checkbox":
		set(field, "checked", "")
	case kind == "datetime-local":
		set(field, "value", typedTime(b.t, value))
	case kind == "date":
		set(field, "value", typedTime(b.t, value+", 00:00")[:len(time.DateOnly)])
	case field.Data == "select":
		for _, option := range within(field, isA("option")) {
			option.Attr = slices.DeleteFunc(option.Attr, func(a html.Attribute) bool { return a.Key == "selected" })
			if textOf(option) == value {
				set(option, "selected", "")
			}
		}
	default:
		set(field, "value", value)
	}
}

// typedTime returns a day and a time as browsers send them, or "" for an empty field.
func typedTime(t *testing.T, text string) string {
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

// press follows a link or presses a button, once it is there.
func (b *plainBrowser) press(name string) {
	b.t.Helper()
	var found []*html.Node
	poll.Until(b.t, func() error {
		found = b.all(func(n *html.Node) bool { return isA("a", "button", "summary")(n) && textOf(n) == name })
		if len(found) > 0 {
			return nil
		}
		b.get(b.at.String())
		return fmt.Errorf("%s has nothing that says %q: %s", b.at, name, b.page)
	})
	b.use(found[0])
}

func (b *plainBrowser) use(n *html.Node) {
	b.t.Helper()
	if n.Data == "summary" { // without script all is open
		return
	}
	if to, isLink := attribute(n, "href"); isLink {
		b.get(to)
		return
	}
	form := n
	for form.Data != "form" {
		form = form.Parent
	}
	values := valuesOf(form)
	if field, has := attribute(n, "name"); has {
		value, _ := attribute(n, "value")
		values.Add(field, value)
	}
	to, _ := attribute(form, "action")
	if method, _ := attribute(form, "method"); method != "post" {
		b.get(to + "?" + values.Encode())
		return
	}
	body, media := b.encode(form, values)
	request, err := http.NewRequest(http.MethodPost, b.resolve(to), body)
	if err != nil {
		b.t.Fatal(err)
	}
	request.Header.Set("Content-Type", media)
	request.Header.Set("Referer", b.at.String())
	answer, err := b.http.Do(request)
	if err == nil && b.refusedWith != 0 {
		if answer.StatusCode != b.refusedWith {
			b.t.Errorf("the form is answered with %d, not %d", answer.StatusCode, b.refusedWith)
		}
		answer.StatusCode = http.StatusOK
	}
	b.take(answer, err)
}

// pressRefused presses the button of a form that comes back with a status, and checks the sentence at the form.
func (b *plainBrowser) pressRefused(name string, status int, why string) {
	b.t.Helper()
	b.refusedWith = status
	b.press(name)
	b.refusedWith = 0
	said := b.all(func(n *html.Node) bool { id, _ := attribute(n, "id"); return id == "refused" })
	if len(said) != 1 || !strings.Contains(textOf(said[0]), why) {
		b.t.Fatalf("the form does not come back with %q: %s", why, b.page)
	}
}

// valuesOf returns what a browser sends of a form.
func valuesOf(form *html.Node) url.Values {
	values := url.Values{}
	for _, field := range within(form, isField) {
		name, named := attribute(field, "name")
		kind, _ := attribute(field, "type")
		value, hasValue := attribute(field, "value")
		_, isChecked := attribute(field, "checked")
		switch {
		case !named || kind == "file" || (kind == "checkbox" || kind == "radio") && !isChecked:
			continue
		case kind == "checkbox" && !hasValue:
			value = "on"
		case field.Data == "select":
			value = chosen(field)
		case field.Data == "textarea" && !hasValue && field.FirstChild != nil:
			value = field.FirstChild.Data
		}
		values.Add(name, value)
	}
	return values
}

func chosen(list *html.Node) string {
	options := within(list, isA("option"))
	i := max(0, slices.IndexFunc(options, func(o *html.Node) bool {
		_, is := attribute(o, "selected")
		return is
	}))
	if value, has := attribute(options[i], "value"); has {
		return value
	}
	return textOf(options[i])
}

var (
	numbered = regexp.MustCompile(`(?m)^\d+\. .*(?:\n {3}.*)*`)
	doing    = regexp.MustCompile("(?i)open `([^`]+)`|(?:`([^`]+)`|your (key)) in(?:to)? \\*\\*([^*]+)\\*\\*" +
		`|press \*\*([^*]+)\*\*|tick \*\*([^*]+)\*\*`)
)

// follow does what the numbered steps of a page say, and counts clicks and fields.
func follow(b navigator, page, key string) (count int) {
	for _, step := range numbered.FindAllString(page, -1) {
		step = strings.Join(strings.Fields(step), " ")
		for _, m := range doing.FindAllStringSubmatch(step, -1) {
			path, value, isKey, field, button, box := m[1], m[2], m[3], m[4], m[5], m[6]
			switch {
			case path != "":
				b.open(path)
				continue
			case isKey != "":
				b.fill(field, key)
			case field != "":
				b.fill(field, value)
			case box != "":
				b.fill(box, "")
			default:
				b.press(button)
			}
			count++
		}
	}
	return count
}
