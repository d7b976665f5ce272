package linear

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// mergeRetries makes one operation of all that had the same key: it lasts from the first call to the first return of an
// answer that decides it. All such answers must be the same. A mended confirmation is a request of its own, and so is
// a retry that finds the order of a payment that was refused before.
func (e *event) mergeRetries() {
	sortByCall(e.ops)
	type request struct {
		key    uint64
		retake bool
	}
	byKey := map[request]*history.Op{}
	kept, repeated := e.ops[:0], 0
	for _, o := range e.ops {
		key := request{o.Key, o.Has(history.FlagRetake)}
		first := byKey[key]
		foundOrder := o.Outcome == history.Done && o.Has(history.FlagRepeated)
		if leavesKeyFree(o) && (first == nil || !decided(first) || first.Returned >= o.Called) ||
			foundOrder && first != nil && first.Outcome == history.Refused {
			kept = append(kept, o)
			continue
		}
		if o.Key == 0 || o.Kind.IsRead() || first == nil {
			byKey[key] = o
			kept = append(kept, o)
			continue
		}
		switch {
		case !decided(o):
		case !decided(first):
			called, attempts := first.Called, first.Attempts
			*first = *o
			first.Called, first.Attempts = called, attempts+o.Attempts
		default:
			repeated++
			if difference := differ(first, o); difference != "" {
				e.broken(rules.Retries, []*history.Op{first, o}, "the same key was answered with %s", difference)
			}
			first.Returned = min(first.Returned, o.Returned)
			first.Attempts += o.Attempts
		}
	}
	// A forwarding node retries by itself, so a caller's only attempt may get the replayed answer of an earlier one.
	// The caller may also have asked before the run. In both cases the request may have been made at any earlier time.
	for _, o := range kept {
		if o.Has(history.FlagReplayed) && o.Attempts <= 1 {
			o.Called = min(o.Called, 0)
		}
	}
	e.ops = kept
	sortByCall(e.ops)
	e.result.Checked(rules.Retries, repeated)
}

// leavesKeyFree reports whether an answer is a refusal that its key does not keep, so that a retry is decided anew.
func leavesKeyFree(o *history.Op) bool {
	pays := o.Kind == history.KindSale || o.Kind == history.KindConfirm
	return o.Outcome == history.Refused && !o.Has(history.FlagReplayed) &&
		(o.Code == history.CodeInvalid || o.Code == history.CodeNotOnSale && !pays)
}

// differ describes how two answers to one request differ, or returns "". It ignores the state, which is always current.
func differ(a, b *history.Op) string {
	switch {
	case a.Outcome != b.Outcome:
		return fmt.Sprintf("%s and with %s", a.Outcome, b.Outcome)
	case a.Code != b.Code:
		return fmt.Sprintf("%s and with %s", a.Code, b.Code)
	case !a.ID.IsZero() && !b.ID.IsZero() && a.ID != b.ID:
		return fmt.Sprintf("%s and with %s", a.ID, b.ID)
	case a.Revision != 0 && b.Revision != 0 && a.Revision != b.Revision:
		return fmt.Sprintf("revision %d and with %d", a.Revision, b.Revision)
	case a.Deadline != b.Deadline:
		return fmt.Sprintf("deadline %d and with %d", a.Deadline, b.Deadline)
	case !slices.Equal(a.Given, b.Given):
		return "other places"
	}
	return ""
}
