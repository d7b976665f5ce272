package trace

import "io"

// Deprecated: use FateExpired.
const FateLapsed = FateExpired

// ReadEvents returns the charts and events that ReadFront finds.
//
// Deprecated: use ReadFront.
func ReadEvents(in io.Reader) (charts []Chart, events []Event, err error) {
	// Partial result: a damaged file still has the charts and events before the damage.
	r, err := ReadFront(in)
	if r == nil {
		return nil, nil, err
	}
	return r.Charts(), r.Events(), err
}
