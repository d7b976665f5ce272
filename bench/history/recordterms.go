package history

import "encoding/binary"

// Marks in the last part of a record.
const (
	markPassSpent = 1 << iota
	markOutOfReach
	markPassLent // since version 4
)

func marksOf(o *Op) (marks uint64) {
	if o.PassSpent {
		marks |= markPassSpent
	}
	if o.OutOfReach {
		marks |= markOutOfReach
	}
	if o.PassLent {
		marks |= markPassLent
	}
	return marks
}

func usesTerms(o *Op) bool {
	return o.Account|o.Owner|uint64(o.Room)|marksOf(o) != 0 || o.Total|o.ExpectedTotal != 0 || len(o.Fares) > 0
}

// appendTerms appends the last part of a record:
//
//	account, owner, room, marks   uvarint
//	total, expected total         varint
//	fares                         their number, then for each its category (uvarint) and price (varint)
func appendTerms(b []byte, o *Op) []byte {
	for _, n := range [...]uint64{o.Account, o.Owner, uint64(o.Room), marksOf(o)} {
		b = binary.AppendUvarint(b, n)
	}
	b = binary.AppendVarint(b, o.Total)
	b = binary.AppendVarint(b, o.ExpectedTotal)
	b = binary.AppendUvarint(b, uint64(len(o.Fares)))
	for _, f := range o.Fares {
		b = binary.AppendUvarint(b, uint64(f.Category))
		b = binary.AppendVarint(b, f.Price)
	}
	return b
}

func (r *reader) terms(o *Op) {
	o.Account, o.Owner, o.Room = r.uvarint(maxUint64), r.uvarint(maxUint64), uint32(r.uvarint(maxUint32))
	marks := r.uvarint(markPassSpent | markOutOfReach | markPassLent)
	o.PassSpent, o.OutOfReach = marks&markPassSpent != 0, marks&markOutOfReach != 0
	o.PassLent = marks&markPassLent != 0
	o.Total, o.ExpectedTotal = r.varint(), r.varint()
	for range r.uvarint(maxPlaces) {
		o.Fares = append(o.Fares, Fare{Category: uint32(r.uvarint(maxUint32)), Price: r.varint()})
	}
}
