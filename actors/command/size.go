package command

import (
	"strings"
	"sync/atomic"

	"github.com/parterre/parterre/actors/seatmap"
)

// MaxResultsBytes bounds the large results that one log entry, or one sender of many commands, has in memory, as
// Result.LargeBytes counts them. The places of the largest chart fit, if their labels are of the usual length.
const MaxResultsBytes = 32 << 20

// MaxSmallResultEntries bounds the places, records and labels that a small result lists. The limits on commands in
// flight bound the memory of small results.
const MaxSmallResultEntries = 32

const (
	smallResultMetadataBytes = 2 << 10
	// The sizes of a result's entries without their texts: in memory or as JSON, whichever is more.
	placeBytes  = 96
	recordBytes = 192
	partBytes   = 512
	labelBytes  = 16
)

// LargeBytes returns the approximate size of a large result, and 0 for a small result. A short command can have a large
// result, since it names a hold or order by its id.
func (r *Result) LargeBytes() int {
	entries := listedEntries(&r.Answer)
	metadataBytes := len(r.Answer.Metadata)
	for i := range r.Parts {
		entries += 1 + listedEntries(&r.Parts[i].Answer)
		metadataBytes += len(r.Parts[i].Answer.Metadata)
	}
	if entries <= MaxSmallResultEntries && metadataBytes <= smallResultMetadataBytes {
		return 0
	}

	size := metadataBytes + listedBytes(&r.Answer)
	for i := range r.Parts {
		size += partBytes + listedBytes(&r.Parts[i].Answer)
	}
	return size
}

func listedEntries(a *seatmap.Answer) int {
	entries := len(a.Places) + len(a.Cancelled) + len(a.Labels)
	if a.Moved != nil {
		entries += len(a.Moved.Reseated)
	}
	return entries
}

func listedBytes(a *seatmap.Answer) (size int) {
	for i := range a.Places {
		size += placeBytes + textBytes(&a.Places[i])
	}
	for i := range a.Cancelled {
		size += recordBytes + textBytes(&a.Cancelled[i].Place)
	}
	for _, label := range a.Labels { // of a refusal
		size += labelBytes + len(label)
	}
	if a.Moved != nil {
		for _, place := range a.Moved.Reseated {
			size += placeBytes + len(place.From) + len(place.To)
		}
	}
	return size
}

func textBytes(p *seatmap.Place) int { return len(p.Label) + len(p.Category) + len(p.Type) }

// ResultBudget counts large results against MaxResultsBytes. It is safe for concurrent use.
type ResultBudget struct{ bytes atomic.Int64 }

// Spent reports whether the budget has no room for another large result.
func (b *ResultBudget) Spent() bool { return b.bytes.Load() > MaxResultsBytes }

// Take counts a result's LargeBytes, unless the budget is spent. So the first result always fits, whatever its size.
func (b *ResultBudget) Take(size int) bool {
	if b.Spent() {
		return false
	}
	b.bytes.Add(int64(size))
	return true
}

// Give returns bytes that Take has counted.
func (b *ResultBudget) Give(size int) { b.bytes.Add(-int64(size)) }

// Drop frees a large result of c that has found no room. A read then counts as refused with CodeOverloaded. A write was
// decided, so it must not count as refused: its result becomes Dropped.
func (r *Result) Drop(c *Command) {
	r.Answer = seatmap.Answer{Code: r.Answer.Code, Revision: r.Answer.Revision}
	r.Room = nil
	r.Parts = nil

	if c.Kind == KindEvent && c.Request.Op.ReadOnly() {
		r.Answer.Code = seatmap.CodeOverloaded
		r.Answer.Reason = "Too many large answers were waiting."
	} else {
		r.Dropped = true
	}
}

// A decoder accepts the longest history that the seat map lists: otherwise this does not compile.
const _ = uint(MaxResultPlaces - seatmap.MaxListedRecords)

// FitDecoder shortens the lists and texts that can be longer than a Decoder accepts. A move to another chart can
// report, or be refused for, all places of its event.
func (r *Result) FitDecoder() {
	a := &r.Answer
	if len(a.Labels) > MaxResultLabels {
		a.Labels = a.Labels[:MaxResultLabels]
	}
	if a.Moved != nil && len(a.Moved.Reseated) > MaxResultLabels {
		moved := *a.Moved // the seat map keeps the original
		moved.Reseated = moved.Reseated[:MaxResultLabels]
		a.Moved = &moved
		a.MarkTruncated()
	}

	a.Field = shortened(a.Field, MaxFieldBytes)
	a.Reason = shortened(a.Reason, MaxReasonBytes)
}

func shortened(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes], "")
}
