package command

// MaxResultsBytes bounds the large results that one sender of many commands has in memory, as Result.LargeBytes counts
// them. The places of the largest chart fit, if their labels are of the usual length.
const MaxResultsBytes = 32 << 20

const (
	// A result within these limits is small: the limits on commands in flight bound the memory of such results.
	smallResultPlaces        = 32
	smallResultMetadataBytes = 2 << 10
	// placeBytes is the size of a place without its texts, both in memory and as JSON.
	placeBytes = 96
	labelBytes = 16
)

// LargeBytes returns the approximate size of a large result, and 0 for a small result. A short command can have a large
// result, since it names a hold or order by its id.
func (r *Result) LargeBytes() int {
	a := &r.Answer
	places := len(a.Places) + len(a.Cancelled)
	if places+len(a.Labels) <= smallResultPlaces && len(a.Metadata) <= smallResultMetadataBytes {
		return 0
	}
	size := places*placeBytes + len(a.Metadata)
	for i := range a.Places {
		p := &a.Places[i]
		size += len(p.Label) + len(p.Category) + len(p.Type)
	}
	for i := range a.Cancelled {
		p := &a.Cancelled[i].Place
		size += len(p.Label) + len(p.Category) + len(p.Type)
	}
	for _, label := range a.Labels { // of a refusal
		size += labelBytes + len(label)
	}
	return size
}
