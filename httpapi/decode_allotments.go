package httpapi

import (
	"math"
	"reflect"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file reads the names of allotments in bodies, and the body that changes an allotment. That body adds and removes
// places, which it either names or selects with a filter (the field "where").

// allotments reads a list of allotment names. An empty list names no allotment, as a missing list does.
func (d *decoder) allotments() []string {
	if d.Blank() {
		d.unsetFields++ // see writesUnset
	}
	return decodeList(d, maxReadAllotments, func(d *decoder, name *string) {
		*name = d.Line(seatmap.MaxAllotmentBytes, notEmpty)
		if *name != "" && allotmentReason(*name) != "" {
			d.Reject(allotmentReason(*name))
		}
	})
}

// readAllotment reads the changes to the allotment in the path.
func (d *decoder) readAllotment(r *seatmap.Request) {
	p := r.BoxOffice.Allotment
	// A form lists the body's fields with spaces between them. Here null is a value for the two times: it erases them.
	f := form{names: "add remove opens_at releases_at if_version", nullable: "opens_at releases_at"}
	d.fields(&f, func(name string) bool {
		switch name {
		case "add":
			d.readNamedOrFiltered(&r.Add, &p.AddWhere)
		case "remove":
			d.readNamedOrFiltered(&r.Remove, &p.RemoveWhere)
		case "opens_at":
			p.Set |= seatmap.SetOpens
			p.OpensMillis = d.Moment()
		case "releases_at":
			p.Set |= seatmap.SetReleases
			p.ReleasesMillis = d.Moment()
		case "if_version":
			r.BoxOffice.IfVersion = uint32(d.Number(1, math.MaxUint32))
		default:
			return false
		}
		return true
	})

	// Adding all places would put the removed places back. The reverse is allowed: after all places are removed, the
	// added places replace them.
	removesSome := !r.Remove.Empty() || (p.RemoveWhere != nil && !selectsAll(p.RemoveWhere))
	if selectsAll(p.AddWhere) && removesSome {
		d.RejectAt("add.where", selectsAllReason)
	}

	// A sender that writes null for every unset field does not mean to erase these times.
	if d.writesUnset() && p.OpensMillis == 0 {
		p.Set &^= seatmap.SetOpens
	}
	if d.writesUnset() && p.ReleasesMillis == 0 {
		p.Set &^= seatmap.SetReleases
	}
}

// selectsAll reports whether a filter (the field "where") is given and has no condition, which selects all places.
func selectsAll(w *seatmap.Where) bool { return w != nil && reflect.ValueOf(*w).IsZero() }

// selectsAllReason is the reason for refusing a filter that selects all places, in a request that also names some.
const selectsAllReason = "has no condition, so it would select all places, although the request names some: " +
	"leave it out, or give it a condition"

// readNamedOrFiltered reads places that are named or selected by a filter. A plain array names seats.
func (d *decoder) readNamedOrFiltered(s *seatmap.Selection, where **seatmap.Where) {
	if d.Peek() == body.TokenArray {
		s.Seats = d.labels(command.MaxBlockSelection)
		return
	}

	d.fields(&form{names: "seats tables areas where"}, func(name string) bool {
		switch name {
		case "seats":
			s.Seats = d.labels(command.MaxBlockSelection)
		case "tables":
			s.Tables = decodeList(d, command.MaxBlockSelection, (*decoder).readTableChoice)
		case "areas":
			s.Areas = decodeList(d, seatmap.MaxAreas, (*decoder).readAreaQuantity)
		case "where":
			*where = d.where()
		default:
			return false
		}
		return true
	})

	if selectsAll(*where) && !s.Empty() {
		d.RejectAt(d.Field()+".where", selectsAllReason)
		*where = nil
	}
}

// where reads the conditions that select places, and returns nil if it refuses them. Only {} selects all places, since
// a serializer may write null, an empty list or false for a condition that is not set.
func (d *decoder) where() *seatmap.Where {
	if d.refuseBlankForAll(d.Field(), "all places") {
		return nil
	}

	isEmpty := d.Blank() // the value is {}, since all other empty values were refused above
	errorsBefore := len(d.Errors)

	w := &seatmap.Where{}
	lists := map[string]*[]string{"sections": &w.Sections, "categories": &w.Categories, "rows": &w.Rows, "areas": &w.Areas}
	f := form{names: "accessible areas categories rows sections", blank: "areas categories rows sections"}
	d.fields(&f, func(name string) bool {
		switch {
		case name == "accessible":
			w.Accessible = d.Boolean()
		case lists[name] != nil:
			*lists[name] = d.labels(command.MaxSelection)
		default:
			return false
		}
		return true
	})

	if len(d.Errors) > errorsBefore {
		return nil
	}
	if selectsAll(w) && !isEmpty {
		d.Reject("has only conditions that are null, empty or false: name one, leave it out, or send only {} for all places")
		return nil
	}

	return w
}
