package form

import (
	"maps"
	"mime/multipart"
	"net/http"
	"slices"
	"strings"
)

// Offers names the fields that pages offer, by the pattern of the route that gets them. Blanks separate the names:
//
//	name      a field of the body
//	?name     a field of the body or the query
//	price:*   all fields that begin with "price:"
//
// A form without an action sends its page's query along, which the author of a link chooses. So the query counts only
// where it is named, or in a program's request that has no form: a browser names a form's type even if it is empty.
type Offers map[string]string

// Restrict returns a route's Body, which then takes only the offered fields and the common ones. A form without a line
// takes only the common fields. A GET without a line, and a raw body, keep their whole query.
func (o Offers) Restrict(pattern string, b Body, common ...string) Body {
	line, hasLine := o[pattern]
	if !hasLine && (b.IsRaw || strings.HasPrefix(pattern, "GET ")) {
		return b
	}
	b.isRestricted = true
	b.offered = append(strings.Fields(line), common...)
	return b
}

// Offered returns the names that Restrict has given to a Body.
func (b Body) Offered() []string { return b.offered }

// takes reports whether a field of the body, or of the query, is offered.
func (b Body) takes(field string, isInQuery bool) bool {
	return slices.ContainsFunc(b.offered, func(name string) bool {
		name, mayBeInQuery := strings.CutPrefix(name, "?")
		if isInQuery && !mayBeInQuery {
			return false
		}
		if start, isPrefix := strings.CutSuffix(name, "*"); isPrefix {
			return strings.HasPrefix(field, start)
		}
		return field == name
	})
}

// dropOthers removes the fields and files that are not offered from a request's form. The URL stays as it is, since a
// refused form is found by it.
func (b Body) dropOthers(r *http.Request) {
	if !b.isRestricted {
		return
	}
	maps.DeleteFunc(r.PostForm, func(field string, _ []string) bool { return !b.takes(field, false) })
	if parts := r.MultipartForm; parts != nil { // its values are the same map as PostForm
		maps.DeleteFunc(parts.File, func(field string, _ []*multipart.FileHeader) bool { return !b.takes(field, false) })
	}
	r.Form = maps.Clone(r.PostForm)
	isQueryTheForm := r.Method == http.MethodPost && r.Header.Get("Content-Type") == ""
	for field, values := range r.URL.Query() {
		if b.takes(field, !isQueryTheForm) {
			r.Form[field] = slices.Concat(r.Form[field], values)
		}
	}
}
