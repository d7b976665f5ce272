package seatmap

import (
	"slices"
	"strconv"
)

// This file decides the requests that change the metadata of a hold, an order or a ticket. metadata.go stores it.

// SetsMetadata reports whether a request changes metadata. Few requests do, so the field is in BoxOffice.
func (r *Request) SetsMetadata() bool { return r.BoxOffice != nil && len(r.BoxOffice.Metadata) > 0 }

// decideWithMetadata decides a request that has metadata. The metadata changes only if the operation succeeds. An
// operation that changes nothing, such as the confirmation of a hold that is an order already, sets no metadata: it
// could bring back values that were erased since.
func (m *Map) decideWithMetadata(d *decision) Code {
	// The limits are checked first, since an operation that has succeeded cannot be undone.
	old := ""
	if number, ok := m.findNamed(d.req); ok {
		old = m.metadataOf(number)
	}
	packed, reason := d.req.patchMetadata(old)
	switch {
	case reason != "":
		return d.invalid("metadata", reason)
	case len(packed) > len(old) && m.text.live >= m.limits.textBytes:
		return m.refuseAt(d, limitTexts)
	}

	code := m.decideOne(d)
	// GroupTry is only the trial of a group's part, and must change nothing.
	if code != CodeOK || d.hold == none || d.req.Group == GroupTry {
		return code
	}

	if d.changed || d.req.Op.onlyMetadata() {
		// The patch is applied again, since a swap of seats may have renumbered tickets. The limits were checked above.
		packed, _ = d.req.patchMetadata(m.metadataOf(d.hold))
		differs := m.setMetadata(d.hold, packed)
		d.changed = d.changed || differs
	}
	return CodeOK
}

// patchMetadata returns packed metadata with the request's fields, or why it would break a limit.
func (r *Request) patchMetadata(packed string) (patched, reason string) {
	ticket := NoTicket
	if r.Op == OpTicketMetadata && len(r.Tickets) == 1 {
		ticket = r.Tickets[0]
	}

	entries := slices.Collect(MetadataEntries(packed))
	for _, f := range r.BoxOffice.Metadata {
		entries = slices.DeleteFunc(entries, func(e MetadataEntry) bool {
			if f.Name == "" { // erases all names: see MetadataField
				return e.Ticket == ticket || ticket == NoTicket
			}
			return e.Ticket == ticket && e.Name == f.Name
		})
		if f.Name != "" && f.Value != "" {
			entries = append(entries, MetadataEntry{Ticket: ticket, Name: f.Name, Value: f.Value})
		}
	}

	var names, bytes int
	for _, e := range entries {
		if e.Ticket == ticket {
			names++
		}
		bytes += metadataEntryBytes + len(e.Name) + len(e.Value)
	}
	switch {
	case names > MaxMetadataNames:
		return "", "would have " + strconv.Itoa(names) + " names, and may have 16: erase some with null"
	case bytes > MaxMetadataBytes:
		return "", "would take more than 32 KiB for the order and its tickets together"
	}
	return packMetadata(entries), ""
}

// findForMetadata finds the hold, order or ticket whose metadata a request changes. It also finds ended holds and void
// tickets, so that their metadata can be erased.
func (m *Map) findForMetadata(d *decision) Code {
	number, ok := m.findOwn(d.req) // not another buyer's, if the request names a buyer
	switch op := d.req.Op; {
	case op == OpTicketMetadata:
		return m.getTicket(d)
	case op == OpHoldMetadata && !ok:
		return CodeUnknownHold
	case op == OpHoldMetadata && m.holds.at(number).ordered():
		return CodeHoldConfirmed
	case op == OpOrderMetadata && (!ok || !m.holds.at(number).ordered()):
		return CodeUnknownOrder
	}

	d.hold = number
	return d.checkVersion(m.version(m.holds.at(number).epoch))
}
