package httpapi

import (
	"strings"

	"github.com/parterre/parterre/httpapi/body"
)

// Many serializers write null or an empty value for a field that the program did not set. This file skips such a field
// before its reader sees it, so the command and its fingerprint are the same as without the field.

// form lists an object's fields, with spaces between the names. null means that a field is left out, unless the field
// is listed in nullable or doubtful.
type form struct {
	names    string // all fields
	nullable string // null has a meaning, which the field's reader knows
	doubtful string // null is refused, since it could also mean "none"
	blank    string // an empty text, list or object also means that the field is left out
}

// blanks records the null and empty fields of one operation's body.
type blanks struct {
	skipped bool   // a field was taken as left out
	erasing string // a field that erases something if the body is a change
}

const doubtfulNull = "must not be null, which could mean none or not set: send a value, or leave the field out"

func listed(names, name string) bool {
	for known := range strings.FieldsSeq(names) {
		if known == name {
			return true
		}
	}
	return false
}

// fields reads an object as Object does, but does not call read for a field that is not set.
func (d *decoder) fields(f *form, read func(name string) bool) bool {
	return d.Object(func(name string) bool {
		return d.Blank() && d.skipUnset(f, name) || read(name) || d.Unknown(f.names)
	})
}

// skipUnset skips a field's null or empty value, unless the value has a meaning. It reports whether it did so.
func (d *decoder) skipUnset(f *form, name string) bool {
	null := d.Peek() == body.TokenNull
	switch {
	case null && listed(f.doubtful, name):
		d.Reject(doubtfulNull)
	case null && listed(f.nullable, name), listed(f.doubtful, name):
		d.blanks.erasing = name
		return false
	case null && listed(f.names, name), listed(f.blank, name):
		d.blanks.skipped = true
	default:
		return false
	}
	d.Skip()
	return true
}

// checkErasing refuses a change that erases something, if its sender also writes fields that are not set. Such a sender
// would clear the start of a sale while it renames the event.
func (d *decoder) checkErasing() {
	if d.blanks.skipped && d.blanks.erasing != "" {
		d.RejectAt(d.blanks.erasing, "would be erased, but other null or empty fields of this body mean not set: "+
			"send only the fields that you want to change")
	}
}

// refuseBlankForAll refuses and skips null or [] where {} means everything. It reports whether it did so.
func (d *decoder) refuseBlankForAll(field, all string) bool {
	if d.Peek() == body.TokenObject || !d.Blank() {
		return false
	}
	d.RejectAt(field, "is empty, which could mean none or all: send {} for "+all)
	d.Skip()
	return true
}

// optionalChoice reads one of the words as Choice does. An empty value is the first word, which is the default.
func (d *decoder) optionalChoice(words ...string) int {
	if d.Blank() {
		d.Skip()
		return 0
	}
	return d.Choice(words...)
}
