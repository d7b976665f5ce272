package e2e

import (
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// IsField reports whether an element is a field of a form.
var IsField = IsA("input", "select", "textarea")

// Within returns the matching elements below a node.
func Within(n *html.Node, fits func(*html.Node) bool) (found []*html.Node) {
	for d := range n.Descendants() {
		if d.Type == html.ElementNode && fits(d) {
			found = append(found, d)
		}
	}
	return found
}

// IsA returns a function that matches elements by their names.
func IsA(names ...string) func(*html.Node) bool {
	return func(n *html.Node) bool { return slices.Contains(names, n.Data) }
}

// Attribute returns an attribute of an element.
func Attribute(n *html.Node, name string) (value string, has bool) {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val, true
		}
	}
	return "", false
}

// SetAttribute gives an element's attribute a value.
func SetAttribute(n *html.Node, name, value string) {
	n.Attr = slices.DeleteFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	n.Attr = append(n.Attr, html.Attribute{Key: name, Val: value})
}

// TextOf returns the visible text of a node, without the values of fields.
func TextOf(n *html.Node) string {
	var text strings.Builder
	var read func(*html.Node)
	read = func(n *html.Node) {
		if n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
		for c := range n.ChildNodes() {
			if !IsField(c) {
				read(c)
			}
		}
	}
	read(n)
	return strings.Join(strings.Fields(text.String()), " ")
}

// ValuesOf returns what a browser sends of a form.
func ValuesOf(form *html.Node) url.Values {
	values := url.Values{}
	for _, field := range Within(form, IsField) {
		name, named := Attribute(field, "name")
		kind, _ := Attribute(field, "type")
		value, hasValue := Attribute(field, "value")
		_, isChecked := Attribute(field, "checked")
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
	options := Within(list, IsA("option"))
	i := max(0, slices.IndexFunc(options, func(o *html.Node) bool {
		_, is := Attribute(o, "selected")
		return is
	}))
	if value, has := Attribute(options[i], "value"); has {
		return value
	}
	return TextOf(options[i])
}
