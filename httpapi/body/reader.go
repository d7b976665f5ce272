package body

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxErrors is the number of invalid fields after which a Reader stops.
const MaxErrors = 16

// MaxDepth bounds the nesting of a body.
const MaxDepth = 16

// FieldError names a field by its path, and the rule that it breaks.
type FieldError = struct{ Field, Reason string }

// Reader reads one body strictly: every field must be known, named once, and of its type. It goes on after an invalid
// field, so that one answer lists all of them (up to MaxErrors), and stops where the body is malformed.
type Reader struct {
	source
	Errors []FieldError
	path   []step   // leads to the next value
	seen   []string // the names that the open objects have had so far
	Scope
}

// Scope is the state that Enter changes and that its caller restores.
type Scope struct {
	base  int // the index in path at which the names of fields begin
	depth int
}

// Reset starts a new body, and keeps the Reader's memory. The body must not change while its strings are in use.
func (d *Reader) Reset(body string, msgpack bool) {
	d.source, d.Scope = source{body: body, msgpack: msgpack}, Scope{}
	d.Errors, d.path, d.seen = d.Errors[:0], d.path[:0], d.seen[:0]
}

// Enter makes errors name fields as if the next value were a body of its own, until d.Scope is set back to outer.
func (d *Reader) Enter() (outer Scope) {
	outer, d.base = d.Scope, len(d.path)
	return outer
}

// Inside reports whether the next value lies within a field of that name.
func (d *Reader) Inside(name string) bool {
	return slices.ContainsFunc(d.path[d.base:], func(s step) bool { return s.name == name })
}

// step is one step into a body: to a field, or to an element where there is no name.
type step struct {
	name  string
	index int // of an element; -1 = a field
}

// Field returns the path of the next value, such as "areas[1].quantity".
func (d *Reader) Field() string {
	var path []byte
	for _, s := range d.path[d.base:] {
		switch {
		case s.index >= 0:
			path = append(strconv.AppendInt(append(path, '['), int64(s.index), 10), ']')
			continue
		case len(path) > 0:
			path = append(path, '.')
		}
		path = appendPathName(path, s.name)
	}
	return string(path)
}

// FieldIn returns the path of a field of the next value. The name "" stands for the value itself.
func (d *Reader) FieldIn(name string) string {
	if name == "" {
		return d.Field()
	}
	mark := len(d.path)
	d.path = append(d.path, step{name: name, index: -1})
	field := d.Field()
	d.path = d.path[:mark]
	return field
}

// Reject records that the value at the current path breaks a rule.
func (d *Reader) Reject(reason string) { d.RejectAt(d.Field(), reason) }

// RejectAt records that a field breaks a rule.
func (d *Reader) RejectAt(field, reason string) {
	if len(d.Errors) < MaxErrors {
		d.Errors = append(d.Errors, FieldError{Field: field, Reason: reason})
	}
}

// Stopped reports whether the body is malformed or has MaxErrors errors.
func (d *Reader) Stopped() bool { return d.Malformed() != "" || len(d.Errors) >= MaxErrors }

// Want reports whether the next value is a t; if not, it refuses and skips the value.
func (d *Reader) Want(t Token, reason string) bool {
	got := d.Peek()
	if got == t {
		return true
	}
	if got != TokenBad {
		d.Reject(reason)
		d.Skip()
	}
	return false
}

// Object calls each for every field of an object; each reads the value, or returns false for an unknown name. A name
// that comes twice is refused. If the value is no object, Object refuses it and returns false. [] counts as {},
// and so does a whole body that is null.
func (d *Reader) Object(each func(name string) bool) bool {
	if d.Peek() != TokenObject {
		return d.emptyObject()
	}
	if !d.descend() {
		return false
	}
	c, path, seen := d.open(), len(d.path), len(d.seen)
	d.path = append(d.path, step{index: -1})
	for !d.Stopped() && d.more(&c) {
		name := d.key()
		if d.Malformed() != "" {
			break
		}
		d.path[path].name = name
		if slices.Contains(d.seen[seen:], name) {
			d.Reject("is named twice")
			d.Skip()
			continue
		}
		d.seen = append(d.seen, name)
		if named := len(d.seen); !each(name) {
			d.Reject("is not a known field" + Hint(name, strings.Fields(strings.Join(d.seen[named:], " "))))
			d.seen = d.seen[:named]
			d.Skip()
		}
	}
	d.path, d.seen = d.path[:path], d.seen[:seen]
	d.depth--
	return true
}

// emptyObject reads a value that stands in place of an object, and refuses it unless it means an empty object. PHP
// writes an empty map as [], and many languages write a missing body as null.
func (d *Reader) emptyObject() bool {
	if t := d.Peek(); t == TokenArray && d.Blank() || t == TokenNull && d.depth == 0 {
		d.Skip()
		return true
	}
	return d.Want(TokenObject, "must be an object")
}

// Unknown returns false, for the function that Object calls. known has the object's fields with spaces between them, so
// that the refusal can name what was meant.
func (d *Reader) Unknown(known string) bool {
	d.seen = append(d.seen, known) // Object takes it back; a field for it would make every request's Reader larger
	return false
}

// Record reads an object with one function for each field, and refuses it if a required field is missing. A field
// that is null counts as left out.
func (d *Reader) Record(read map[string]func(), required ...string) {
	found := map[string]bool{}
	d.Object(func(name string) bool {
		field, known := read[name]
		if !known {
			return d.Unknown(strings.Join(slices.Sorted(maps.Keys(read)), " "))
		}
		if !d.Null() {
			found[name] = true
			field()
		}
		return true
	})
	for _, name := range required {
		d.Required(name, found[name])
	}
}

// Required refuses a body in which a field is missing. A field that was refused already is not refused again.
func (d *Reader) Required(name string, there bool) {
	if there || d.Stopped() {
		return
	}
	field := d.FieldIn(name)
	for i := range d.Errors {
		if d.Errors[i].Field == field {
			return
		}
	}
	d.RejectAt(field, "is required")
}

// Entries reads an object whose names are data, as Object does. The caller checks for duplicate names.
func (d *Reader) Entries(each func(name string)) bool {
	if d.Peek() != TokenObject {
		return d.emptyObject()
	}
	if !d.descend() {
		return false
	}
	mark := len(d.path)
	c := d.open()
	for !d.Stopped() && d.more(&c) {
		name := d.entryKey()
		if d.Malformed() != "" {
			break
		}
		d.path = append(d.path, step{name: name, index: -1})
		each(name)
		d.path = d.path[:mark]
	}
	d.depth--
	return true
}

// Array reads an array of at most limit elements.
func (d *Reader) Array(limit int, each func()) {
	if !d.Want(TokenArray, "must be an array") || !d.descend() {
		return
	}
	mark := len(d.path)
	c := d.open()
	for i := 0; !d.Stopped() && d.more(&c); i++ {
		if i == limit {
			d.Reject("must have at most " + strconv.Itoa(limit) + " elements")
		}
		if i >= limit {
			d.Skip()
			continue
		}
		d.path = append(d.path, step{index: i})
		each()
		d.path = d.path[:mark]
	}
	d.depth--
}

func (d *Reader) descend() bool {
	d.depth++
	if d.depth > MaxDepth {
		d.fail("it is nested too deeply")
		return false
	}
	return true
}

// Null reports whether the next value is null, and reads it.
func (d *Reader) Null() bool {
	if d.Peek() != TokenNull {
		return false
	}
	d.literal()
	return true
}

// HasOnlyBlanks reports whether the next value is an object whose fields are all Blank. It does not read the value.
func (d *Reader) HasOnlyBlanks() bool {
	if d.Peek() != TokenObject {
		return false
	}
	start, blank := d.source, true
	for c := d.open(); blank && d.Malformed() == "" && d.more(&c); {
		d.key()
		blank = d.Malformed() == "" && d.Blank()
		if blank {
			d.Skip()
		}
	}
	d.source = start
	return blank
}

// Skip skips the next value.
func (d *Reader) Skip() {
	switch t := d.Peek(); t {
	case TokenObject, TokenArray:
		if !d.descend() {
			return
		}
		c := d.open()
		for d.Malformed() == "" && d.more(&c) {
			if t == TokenObject {
				d.entryKey()
			}
			d.Skip()
		}
		d.depth--
	case TokenText:
		d.Text()
	case TokenNumber:
		d.Integer()
	case tokenTimestamp:
		d.head()
	case TokenBool, TokenNull:
		d.literal()
	}
}

// appendPathName appends a field's name to a path, and shortens a long name.
func appendPathName(path []byte, name string) []byte {
	const longest = 64
	if len(name) <= longest {
		return append(path, name...)
	}
	cut := longest
	for cut > 0 && !utf8.RuneStart(name[cut]) {
		cut--
	}
	return append(append(path, name[:cut]...), "…"...)
}
