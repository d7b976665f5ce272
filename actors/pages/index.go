package pages

// Index finds records by hash, with open addressing and linear probing. An entry has seven bits of the hash, so that a
// probe rarely reads a wrong record, a set bit, and 24 bits of the record's number.
//
// An index is derived from its records: snapshots leave it out, and its layout decides nothing.
type Index struct {
	entries Array[uint32] // 0 = empty
	size    uint32        // a power of two, or 0
	used    uint32
}

const (
	numberBits = 24
	// Capacity bounds the numbers of the records in an index.
	Capacity = 1 << numberBits

	indexMinimum, indexPageShift = 16, 10
	indexPage                    = 1 << indexPageShift
	// An index grows when 13/16 of it is used: seven bits of the hash keep probing cheap up to there.
	loadNumerator, loadDenominator = 13, 16
)

// Records calls place for every record that belongs into an index.
type Records = func(place func(hash uint64, number uint32))

// Probe is a walk over the entries that may match a hash.
type Probe struct{ at, tag uint32 }

func tagOf(hash uint64) uint32 { return uint32(hash>>56) | 1 }

func (x *Index) entry(at uint32) uint32 { return x.entries.pages[at/indexPage].cells[at%indexPage] }

// Start begins a probe.
func (x *Index) Start(hash uint64) Probe { return Probe{at: uint32(hash), tag: tagOf(hash)} }

// Next returns the number of the next record that may have the probe's hash, or false at the end.
func (x *Index) Next(p *Probe) (number uint32, ok bool) {
	for x.size > 0 {
		at := p.at & (x.size - 1)
		for _, entry := range x.entries.pages[at/indexPage].cells[at%indexPage:] {
			if entry == 0 {
				p.at = at
				return 0, false
			}
			at++
			if entry>>numberBits == p.tag {
				p.at = at
				return entry % Capacity, true
			}
		}
		p.at = at
	}
	return 0, false
}

// Len returns the number of records.
func (x *Index) Len() int { return int(x.used) }

// Bytes returns the memory that the index takes.
func (x *Index) Bytes() int { return x.entries.Bytes() }

// Insert adds a record that is not in the index. all may list the new record, or not.
func (x *Index) Insert(hash uint64, number uint32, all Records) {
	x.used++
	if x.used*loadDenominator > x.size*loadNumerator && x.Reserve(int(x.used)) {
		// The records are read in storage order. In the order of the old entries, each read would be a cache miss.
		all(func(hash uint64, other uint32) {
			if other != number {
				x.place(hash, other)
			}
		})
	}
	x.place(hash, number)
}

// Reserve replaces the entries with a larger, empty table if they are too few for that many records, and reports
// whether it did.
func (x *Index) Reserve(records int) bool {
	size := x.size
	for records*loadDenominator > int(size)*loadNumerator {
		size = max(indexMinimum, 2*size)
	}
	if size == x.size {
		return false
	}
	x.entries, x.size = Filled[uint32](indexPageShift, int(size), 0), size
	return true
}

// Fill puts all records into an empty index, and reports whether they are all distinct.
func (x *Index) Fill(all Records, same func(a, b uint32) bool) (distinct bool) {
	all(func(uint64, uint32) { x.used++ })
	x.Reserve(int(x.used))
	distinct = true
	all(func(hash uint64, number uint32) {
		p := x.Start(hash)
		for other, ok := x.Next(&p); ok; other, ok = x.Next(&p) {
			distinct = distinct && !same(other, number)
		}
		*x.entries.Edit(p.at & (x.size - 1)) = p.tag<<numberBits | number
	})
	return distinct
}

func (x *Index) place(hash uint64, number uint32) {
	for at := uint32(hash); ; {
		at &= x.size - 1
		p := &x.entries.pages[at/indexPage]
		for i, cells := int(at%indexPage), p.cells; i < len(cells); i++ {
			if cells[i] == 0 {
				if p.shared {
					p.unshare()
				}
				p.cells[i] = tagOf(hash)<<numberBits | number
				return
			}
		}
		at = (at/indexPage + 1) * indexPage
	}
}

// Remove takes a record out and closes the gap, so that the index needs no tombstones.
func (x *Index) Remove(hash uint64, number uint32, hashOf func(number uint32) uint64) {
	mask := x.size - 1
	gap := uint32(hash) & mask
	for wanted := tagOf(hash)<<numberBits | number; x.entry(gap) != wanted; {
		gap = (gap + 1) & mask
	}
	for at := (gap + 1) & mask; x.entry(at) != 0; at = (at + 1) & mask {
		entry := x.entry(at)
		// The entry may move into the gap unless its home lies behind the gap.
		if home := uint32(hashOf(entry%Capacity)) & mask; (at-home)&mask >= (at-gap)&mask {
			*x.entries.Edit(gap) = entry
			gap = at
		}
	}
	*x.entries.Edit(gap) = 0
	x.used--
}

// Share returns a copy that never changes.
func (x *Index) Share() Index { return Index{entries: x.entries.Share(), size: x.size, used: x.used} }
