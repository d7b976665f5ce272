package actors

import (
	"fmt"
	"math"

	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file encodes and reads the changes of a log entry. A change says what one command did to a hold, an order or an
// event. Each seat map records its own changes, and the partition passes those of the whole entry to Options.OnChange.

// maxKeptChanges is the capacity, in bytes, up to which the buffer of changes is reused for the next entry.
const maxKeptChanges = 4 << 20

// appendChanges appends one event's changes to those of an entry, in msgpack: the event's key as a string, then its
// records as binary data. Events follow in the order in which the entry touches them. An event appears again if the
// entry created another event in between.
func appendChanges(b []byte, event string, records []byte) []byte {
	return pack.AppendBytes(pack.AppendString(b, event), records)
}

// EachChange calls visit for each change of an entry, in order. If event is not "", it visits only that event's
// changes. The Change and the data it points to are valid until visit returns.
func EachChange(changes []byte, event string, visit func(event string, c *seatmap.Change)) error {
	wanted := func(key string) bool { return event == "" || key == event }
	return new(ChangeReader).Each(changes, wanted, visit)
}

// ChangeReader reads the changes of many entries, and reuses its memory.
type ChangeReader struct{ change seatmap.Change }

// Each calls visit like EachChange, for the changes of the wanted events. It skips the others without decoding them.
func (reader *ChangeReader) Each(
	changes []byte, wanted func(event string) bool, visit func(event string, c *seatmap.Change),
) error {
	c := &reader.change
	r := pack.NewReader(changes)
	records := pack.NewReader(nil)
	for r.Remaining() > 0 && r.Err() == nil {
		// The lengths need no limit of their own: the size of changes bounds them.
		key := r.String(math.MaxInt32)
		encoded := r.Bytes(math.MaxInt32)
		if !wanted(key) {
			continue
		}

		records.Reset(encoded)
		for records.Remaining() > 0 {
			if err := seatmap.ReadChange(records, c); err != nil {
				return fmt.Errorf("actors: changes of %s: %w", key, err)
			}
			visit(key, c)
		}
	}
	return r.Err()
}
