package httpapi

import (
	"strings"

	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
)

// An operation's subject is the existing thing that it is about, such as the hold in DELETE …/holds/{hold}. The field
// Operation.Names says which kind of thing that is. This file reads a subject's name into a request.

// readSubject puts into req what the path names: an allotment, a category, or a hold, order or ticket. text is that
// part of the path. For an id that cannot exist, readSubject returns the problem code.
func (r *request) readSubject(o *ops.Operation, text string, req *seatmap.Request) (unknownCode string) {
	switch o.Names {
	case ops.Allotment:
		req.WithBoxOffice().Allotment = &seatmap.AllotmentPatch{Name: r.newPathName(ops.Allotment, allotmentReason)}
		return ""
	case ops.Category:
		req.WithBoxOffice().Category = &seatmap.CategoryPatch{Key: r.pathName(ops.Category, categoryReason)}
		return ""
	}
	return parseSubject(req, text)
}

// idOf parses the id of an operation's subject. Ids are opaque to callers, so an invalid id is reported with the code
// for an unknown one.
func idOf(o *ops.Operation, text string) (id seatmap.ID, unknown string) {
	id, err := seatmap.ParseID(text)
	if err != nil {
		return id, "unknown_" + o.Names
	}
	return id, ""
}

// parseSubject sets a request's hold, order or ticket from its name, or returns the problem code for a name that cannot
// exist.
func parseSubject(r *seatmap.Request, text string) (unknown string) {
	o := &ops.Operations[r.Op]

	// A ticket's name is its order's id, a hyphen and a number.
	if order, number, ok := strings.Cut(text, "-"); ok && o.Names == "ticket" {
		if n, ok := ticketNumber(number, "" /* stem */); ok {
			r.Tickets = append(r.Tickets, n)
			text = order
		}
	}

	r.ID, unknown = idOf(o, text)
	// A confirmation is not refused here for an id that cannot exist, but goes on with the zero id. It stands for a
	// payment, and only the log may refuse that: it knows the idempotency key's earlier answers, and remembers this
	// one.
	if r.Op == seatmap.OpConfirm {
		return ""
	}
	return unknown
}
