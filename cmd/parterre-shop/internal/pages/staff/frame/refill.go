package frame

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// Returned is what the user reads about an error, with the form that goes back to the browser as it was typed.
type Returned struct {
	Status   int
	Text     string // why it was refused; "" = the user went back to it
	field    string // that the text is about; "" = the whole form
	to       *url.URL
	method   string
	values   url.Values
	lostFile string // says that files must be chosen again; "" = the form had none
	isStale  bool   // it was filled in for an older version, and the user is told so
}

// refill writes the typed values into their form on a page, and the refusal beside its field.
func (r *Returned) refill(page []byte, at *url.URL) ([]byte, error) {
	document, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return nil, err
	}
	var field *html.Node
	form := r.findForm(document, at)
	if form != nil {
		field = r.fill(form)
	}
	if r.Text != "" {
		r.explain(document, form, field)
	}
	if at.RequestURI() != r.to.RequestURI() {
		anchor(document, at)
	}
	var out bytes.Buffer
	err = html.Render(&out, document)
	return out.Bytes(), err
}

// anchor makes the forms and links of a page lead where they do at the page's own address, since the browser shows it
// at the address of the refused form.
func anchor(document *html.Node, at *url.URL) {
	for _, form := range elements(document, atom.Form) {
		setAttr(form, "action", cmp.Or(attr(form, "action"), at.String()))
		if attr(form, "method") == "post" {
			form.AppendChild(&html.Node{Type: html.ElementNode, DataAtom: atom.Input, Data: "input", Attr: []html.Attribute{
				{Key: "type", Val: "hidden"}, {Key: "name", Val: pageField}, {Key: "value", Val: at.String()},
			}})
		}
	}
	for _, link := range elements(document, atom.A) {
		if to := attr(link, "href"); strings.HasPrefix(to, "?") {
			setAttr(link, "href", at.EscapedPath()+to)
		}
	}
}

// findForm returns the form that was sent: of those that lead to the same address, the one with most of its fields.
func (r *Returned) findForm(document *html.Node, at *url.URL) (best *html.Node) {
	most := -1
	for _, form := range elements(document, atom.Form) {
		leadsThere, score := r.isTarget(at, attr(form, "action")), 0
		for _, c := range controls(form) {
			leadsThere = leadsThere || hasAttr(c, "formaction") && r.isTarget(at, attr(c, "formaction"))
			if typed, found := r.values[attr(c, "name")]; found {
				score++
				if slices.Contains(typed, attr(c, "value")) {
					score++
				}
			}
		}
		if leadsThere && strings.EqualFold(cmp.Or(attr(form, "method"), http.MethodGet), r.method) && score > most {
			best, most = form, score
		}
	}
	return best
}

func (r *Returned) isTarget(page *url.URL, action string) bool {
	to, err := page.Parse(action)
	return err == nil && to.Path == r.to.Path &&
		(!strings.Contains(action, "?") || to.Query().Encode() == r.to.Query().Encode())
}

// fill writes the values into a form, and returns the field that was refused; nil = the form has none such.
func (r *Returned) fill(form *html.Node) (refused *html.Node) {
	seen := map[string]int{}
	for _, c := range controls(form) {
		name, kind := attr(c, "name"), attr(c, "type")
		typed, n := r.values[name], seen[name]
		if name == "" || c.DataAtom == atom.Button {
			continue
		}
		seen[name]++
		if refused == nil && kind != "hidden" && (name == r.field || name+"#"+strconv.Itoa(n) == r.field) {
			refused = c
		}
		if r.write(c, typed, n) {
			unfold(c)
		}
	}
	return refused
}

// write gives a control its typed value, which is the nth of its name. It reports whether the user had changed it.
func (r *Returned) write(c *html.Node, typed []string, n int) (isChanged bool) {
	switch kind := attr(c, "type"); {
	case kind == "checkbox" || kind == "radio":
		return toggleAttr(c, "checked", slices.Contains(typed, cmp.Or(attr(c, "value"), "on")))
	case n >= len(typed) || kind == "password" || kind == "file":
	case kind == "hidden":
		// A form whose outcome is unknown keeps its names, so that it counts once. Otherwise they are new.
		keepsVersion := attr(c, "name") == VersionField && !r.isStale
		if r.Status >= http.StatusInternalServerError || !hasAttr(c, "value") || keepsVersion {
			setAttr(c, "value", typed[n])
		}
	case c.DataAtom == atom.Select:
		if !hasAttr(c, "multiple") {
			typed = typed[n : n+1]
		}
		for _, option := range elements(c, atom.Option) {
			value := attr(option, "value")
			if !hasAttr(option, "value") && option.FirstChild != nil {
				value = option.FirstChild.Data
			}
			toggleAttr(option, "selected", slices.Contains(typed, value))
		}
	case c.DataAtom == atom.Textarea:
		if c.FirstChild == nil {
			c.AppendChild(&html.Node{Type: html.TextNode})
		}
		isChanged, c.FirstChild.Data = c.FirstChild.Data != typed[n], typed[n]
	default:
		isChanged = attr(c, "value") != typed[n]
		setAttr(c, "value", typed[n])
	}
	return isChanged
}

// explain puts the refusal behind its field, or else on top of its form, or else on top of the page.
func (r *Returned) explain(document, form, field *html.Node) {
	note := &html.Node{Type: html.ElementNode, DataAtom: atom.P, Data: "p"}
	setAttr(note, "class", "error")
	setAttr(note, "id", "refused")
	setAttr(note, "role", "alert")
	note.AppendChild(&html.Node{Type: html.TextNode, Data: strings.TrimSpace(r.Text + " " + r.lostFile)})
	for _, c := range controls(document) {
		toggleAttr(c, "autofocus", false)
	}
	if field == nil {
		top := cmp.Or(form, elements(document, atom.Main)[0])
		top.InsertBefore(note, top.FirstChild)
		setAttr(note, "tabindex", "-1")
		setAttr(note, "autofocus", "")
		unfold(note)
		return
	}
	setAttr(field, "aria-invalid", "true")
	setAttr(field, "aria-describedby", "refused")
	setAttr(field, "autofocus", "")
	unfold(field)
	if field.Parent.DataAtom == atom.Label {
		field = field.Parent
	}
	field.Parent.InsertBefore(note, field.NextSibling)
}

// unfold opens the details around an element.
func unfold(n *html.Node) {
	for around := range n.Ancestors() {
		if around.DataAtom == atom.Details {
			toggleAttr(around, "open", true)
		}
	}
}

func controls(within *html.Node) []*html.Node {
	return elements(within, atom.Input, atom.Select, atom.Textarea, atom.Button)
}

func elements(within *html.Node, kinds ...atom.Atom) (found []*html.Node) {
	for n := range within.Descendants() {
		if n.Type == html.ElementNode && slices.Contains(kinds, n.DataAtom) {
			found = append(found, n)
		}
	}
	return found
}

func attrIndex(n *html.Node, name string) int {
	return slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func hasAttr(n *html.Node, name string) bool { return attrIndex(n, name) >= 0 }

func attr(n *html.Node, name string) string {
	if i := attrIndex(n, name); i >= 0 {
		return n.Attr[i].Val
	}
	return ""
}

func setAttr(n *html.Node, name, value string) {
	if i := attrIndex(n, name); i >= 0 {
		n.Attr[i].Val = value
		return
	}
	n.Attr = append(n.Attr, html.Attribute{Key: name, Val: value})
}

// toggleAttr adds or removes an attribute without a value, and reports whether that is a change.
func toggleAttr(n *html.Node, name string, isOn bool) bool {
	i := attrIndex(n, name)
	if isOn {
		setAttr(n, name, "")
	} else if i >= 0 {
		n.Attr = slices.Delete(n.Attr, i, i+1)
	}
	return isOn != (i >= 0)
}
