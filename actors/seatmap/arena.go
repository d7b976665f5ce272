package seatmap

import (
	"encoding/binary"
	"unsafe"
)

// This file stores an event's strings, such as buyers' names and references. A record keeps a 32-bit handle instead of
// a Go string, so the garbage collector need not scan it. A dropped string stays as garbage until Map.compact copies
// the live strings into a new arena.

// text is the handle of a string in an arena: the chunk's number in the high 16 bits, and the offset in that chunk in
// the low 16 bits. Zero is the empty string.
type text uint32

// arena keeps the callers' strings in a few large chunks, so that records need no pointers. Each string follows its
// length, a varint. An arena is write-once: a string that was handed out stays valid, even after the arena has
// been compacted away, because a compaction fills a new arena.
type arena struct {
	chunks [][]byte // written up to their length, never beyond their capacity
	live   int      // bytes of live strings, with their lengths
	used   int      // bytes written, dead strings counted
}

const (
	arenaOffsetBits  = 16
	arenaChunkBytes  = 1 << arenaOffsetBits
	arenaFirstChunk  = 1 << 9
	arenaIdleGarbage = 16 << 10 // less garbage than this is left alone
	// maxTextBytes bounds the live strings of one event. Even with as much garbage again, a text can address them.
	maxTextBytes = 1 << 30
)

// textSize returns the bytes that a string takes in an arena.
func textSize(s string) int {
	if s == "" {
		return 0
	}

	// The length comes first, as a varint: one byte for each seven bits.
	size := len(s) + 1
	for n := len(s); n >= 0x80; n >>= 7 {
		size++
	}
	return size
}

// put keeps a copy of s.
func (a *arena) put(s string) text {
	if s == "" {
		return 0
	}

	// Chunks double in size, so that a small event takes little memory. A very long string gets a larger chunk, in
	// which no string can begin beyond arenaChunkBytes: its offset would not fit into a text.
	need := textSize(s)
	last := len(a.chunks) - 1
	if last < 0 || cap(a.chunks[last])-len(a.chunks[last]) < need || len(a.chunks[last]) >= arenaChunkBytes {
		size := arenaFirstChunk
		if last >= 0 {
			size = min(2*cap(a.chunks[last]), arenaChunkBytes)
		}
		// The one byte more is for the zero with which the first chunk begins.
		a.chunks = append(a.chunks, make([]byte, 0, max(size, need+1)))
		last++
	}

	chunk := a.chunks[last]
	if last == 0 && len(chunk) == 0 {
		chunk = append(chunk, 0) // so that no string is at zero
	}
	at := text(last<<arenaOffsetBits | len(chunk))
	chunk = binary.AppendUvarint(chunk, uint64(len(s)))
	a.chunks[last] = append(chunk, s...)

	a.live += need
	a.used += need
	return at
}

// putBytes keeps a copy of b.
func (a *arena) putBytes(b []byte) text {
	if len(b) == 0 {
		return 0
	}
	return a.put(unsafe.String(&b[0], len(b)))
}

// get returns the string at t; it shares the arena's memory.
func (a *arena) get(t text) string {
	if t == 0 {
		return ""
	}

	chunk, offset := t>>arenaOffsetBits, t&(arenaChunkBytes-1)
	rest := a.chunks[chunk][offset:]
	length, width := uint64(rest[0]), 1
	if length >= 0x80 { // the varint has more than one byte, which is rare
		length, width = binary.Uvarint(rest)
	}
	return unsafe.String(&rest[width], int(length))
}

// drop marks the string at t as garbage.
func (a *arena) drop(t text) { a.live -= textSize(a.get(t)) }

// wasteful reports whether a compaction would give back more than half.
func (a *arena) wasteful() bool {
	garbage := a.used - a.live
	return garbage > arenaIdleGarbage && garbage > a.live
}

// frozenCopy returns a copy that never changes. It shares the chunks' bytes, which is safe: put only writes behind the
// lengths that the copy knows.
func (a *arena) frozenCopy() arena {
	return arena{chunks: append([][]byte(nil), a.chunks...), live: a.live, used: a.used}
}
