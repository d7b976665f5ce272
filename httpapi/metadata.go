package httpapi

import (
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// Metadata is the names and values that a caller attaches to a hold, an order or a ticket. This file reads it from
// requests, detects personal data in it, and writes it in answers. The seat map keeps all metadata of an order packed
// in one string, which seatmap.MetadataEntries reads. Entries of the order itself have the ticket seatmap.NoTicket.

var metadataName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,40}$`)

// metadata reads {"<name>": "<value>" or null, …} and sorts it by name, so that equal bodies make equal commands. null
// as a value erases that name, and null in place of the object erases all names.
func (d *decoder) metadata() (fields []seatmap.MetadataField) {
	if d.Null() {
		return []seatmap.MetadataField{{}} // a field without a name stands for all names
	}

	d.Entries(func(name string) {
		switch {
		case !metadataName.MatchString(name):
			d.Reject("its name must have 1 to 40 of A-Z, a-z, 0-9, '.', '_' and '-'")
		case slices.ContainsFunc(fields, func(f seatmap.MetadataField) bool { return f.Name == name }):
			d.Reject("is named twice")
		case len(fields) >= seatmap.MaxMetadataFields:
			d.Reject("is one too many: a request sets or erases at most 32 names")
		}

		f := seatmap.MetadataField{Name: name}
		if !d.Null() && d.Want(body.TokenText, "must be a string, or null to erase it: send numbers as strings") {
			f.Value = d.Words(seatmap.MaxMetadataValueChars, emptyOK)
		}
		fields = append(fields, f)
	})

	slices.SortFunc(fields, func(x, y seatmap.MetadataField) int { return strings.Compare(x.Name, y.Name) })
	return fields
}

// dropNullMetadata treats "metadata": null as if the request had no such field, so that it erases nothing.
func dropNullMetadata(r *seatmap.Request) {
	if r.SetsMetadata() && r.BoxOffice.Metadata[0].Name == "" {
		r.BoxOffice.Metadata = nil
		dropEmptyBoxOffice(r)
	}
}

// These match metadata that looks like a person: by its name, or by a value with a mail address, an international
// phone number, or two capitalised words.
var (
	personalName = regexp.MustCompile(`(?i)^((first|last|full|given|family|sur|customer|buyer|guest|attendee)[._-]?)?` +
		`name$|(e-?mail|phone|address|birthday|birth[._-]?date)$`)
	personalValue = regexp.MustCompile(`@|^\+[0-9][0-9 ()/.-]{7,}$|\p{Lu}\p{Ll}+,? \p{Lu}\p{Ll}`)
)

// personalMetadata returns the field of the first metadata that looks like a person, or "".
func personalMetadata(r *seatmap.Request) string {
	if !r.SetsMetadata() {
		return ""
	}
	for _, f := range r.BoxOffice.Metadata {
		if f.Value != "" && (personalName.MatchString(f.Name) || personalValue.MatchString(f.Value)) {
			return "metadata." + f.Name
		}
	}
	return ""
}

// encodeMetadata writes the field "metadata" with the entries of one ticket, or of seatmap.NoTicket, if there are any.
func encodeMetadata(w *writer, packed string, ticket uint32) {
	open := false
	for e := range seatmap.MetadataEntries(packed) {
		if e.Ticket != ticket {
			continue
		}
		if !open {
			w.ObjectField("metadata")
		}
		open = true
		w.KeyedText(e.Name, e.Value)
	}
	if open {
		w.EndObject()
	}
}

// encodeAllMetadata writes the metadata of a hold or order, and of its tickets.
func encodeAllMetadata(w *writer, order seatmap.ID, packed string) {
	if packed == "" {
		return
	}

	encodeMetadata(w, packed, seatmap.NoTicket)

	// A ticket's entries are adjacent. The objects are opened only when their first entry comes.
	last := seatmap.NoTicket
	for e := range seatmap.MetadataEntries(packed) {
		if e.Ticket == seatmap.NoTicket {
			continue
		}
		if e.Ticket != last {
			if last == seatmap.NoTicket {
				w.ObjectField("ticket_metadata")
			} else {
				w.EndObject()
			}
			w.ObjectField(ticketName(order, e.Ticket))
		}
		last = e.Ticket
		w.KeyedText(e.Name, e.Value)
	}

	if last != seatmap.NoTicket {
		w.EndObject() // of the last ticket
		w.EndObject() // of ticket_metadata
	}
}

// ticketName returns the name of a ticket in the API: its order's id, a hyphen, and its number.
func ticketName(order seatmap.ID, number uint32) string {
	return string(appendTicketNumber(append(order.AppendText(nil), '-'), number))
}

// metadataCells returns metadata for the cells of a CSV file: one JSON object for each ticket, and the order's own
// under seatmap.NoTicket.
func metadataCells(packed string) map[uint32]string {
	if packed == "" {
		return nil
	}

	cells := map[uint32]string{}
	for e := range seatmap.MetadataEntries(packed) {
		// An entry is added to its ticket's object so far: the closing brace is cut off, and put back behind the entry.
		w := writer{Bytes: []byte("{")}
		if unclosed, hasEntries := strings.CutSuffix(cells[e.Ticket], "}"); hasEntries {
			w.Bytes = []byte(unclosed)
		}
		w.KeyedText(e.Name, e.Value)
		cells[e.Ticket] = string(w.Bytes) + "}"
	}
	return cells
}
