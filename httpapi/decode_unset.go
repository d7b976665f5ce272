package httpapi

import (
	"strings"

	"github.com/parterre/parterre/httpapi/body"
)

// Many serializers write null or an empty value for a field that the program did not set. This file skips such a field
// before its reader sees it. So the command is the same as without the field, and so is its fingerprint, by which a
// retry is compared with the first request.

// form lists an object's fields, with spaces between the names. null means that a field is left out, unless the field
// is listed in nullable or doubtful.
type form struct {
	names    string // all fields
	nullable string // null has a meaning, which the field's reader knows
	doubtful string // null is refused, since it could also mean "none"
	blank    string // an empty text, list or object also means that the field is left out
}

const (
	doubtfulNull  = "must not be null, which could mean none or not set: send a value, or leave the field out"
	doubtfulEmpty = "is empty beside fields that are not set, so it could mean none or not set: " +
		"send only the fields that you want to change"
)

// isListed reports whether name is one of the names, which have spaces between them.
func isListed(names, name string) bool {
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
		if d.Blank() && d.skipUnset(f, name) {
			return true
		}
		if read(name) {
			return true
		}
		return d.Unknown(f.names) // always false; with the names, the refusal can suggest the field that was meant
	})
}

// skipUnset skips a field's null or empty value, unless the value has a meaning. It reports whether it did so. A
// doubtful null is skipped too, but makes the request fail.
func (d *decoder) skipUnset(f *form, name string) bool {
	null := d.Peek() == body.TokenNull
	switch {
	case null && isListed(f.doubtful, name):
		d.Reject(doubtfulNull)
	case null && isListed(f.nullable, name):
		return false
	case null && isListed(f.names, name), isListed(f.blank, name):
		d.unsetFields++
	default:
		return false
	}

	d.Skip()
	return true
}

// writesUnset reports whether the body has null or empty fields that were skipped as not set. Its sender then seems to
// write all fields, so none of its nulls may erase anything. Otherwise a request that only renames an event would also
// clear the start of its sale. Release 0.4.0 refused all such bodies, so no older client relies on their nulls.
func (d *decoder) writesUnset() bool { return d.unsetFields > 0 }

// refuseBlankForAll is for a field in which {} means "all". It refuses and skips any other empty value, such as null or
// [], and reports whether it did so. The argument all words that meaning for the error, as in "all tickets".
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
