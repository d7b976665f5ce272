package history

import "slices"

// Kind is the kind of an operation.
type Kind uint8

// The kinds; their numbers are stored in files: append only. KindBestAvailable is a hold of best available seats; a
// sale has Wanted set if it was one.
const (
	KindNone Kind = iota
	KindHold
	KindBestAvailable
	KindConfirm
	KindRelease
	KindExtend
	KindChange
	KindSale
	KindCancel
	KindReadHold  // GET …/holds/{hold}
	KindReadOrder // GET …/orders/{order}
	KindReadMap   // GET …/seats or …/availability
	KindBlock     // this and the next two: unused by the drivers, kept for stored files
	KindUnblock
	KindConfigure
	KindSplit       // tickets of order From become an order of their own; Asked are their places
	KindChangeOrder // Taken leave an order, and Asked join it
	KindCheckIn     // with the ticket that an order has for the place in Asked
	KindSetPrices   // Fares are the new prices of some categories
	KindSetCategory // Asked move to the category in Fares
	KindListEntry   // one order in a list
	KindFeedEntry   // one change in a feed, unless it is about the event itself
	kinds
)

var kindWords = [kinds]string{
	"none", "hold", "best available", "confirm", "release", "extend", "change", "sale", "cancel", "read hold", "read order", "read map",
	"block", "unblock", "configure", "split", "change order", "check in",
	"set prices", "set category", "list entry", "feed entry",
}

func (k Kind) String() string {
	if k < kinds {
		return kindWords[k]
	}
	return "unknown kind"
}

// IsRead reports whether operations of the kind change nothing.
func (k Kind) IsRead() bool {
	return k == KindReadHold || k == KindReadOrder || k == KindReadMap || k.IsEntry()
}

// IsEntry reports whether operations of the kind are parts of a longer answer.
func (k Kind) IsEntry() bool { return k == KindListEntry || k == KindFeedEntry }

// Reprices reports whether operations of the kind change what free places cost.
func (k Kind) Reprices() bool { return k == KindSetPrices || k == KindSetCategory }

// Begins reports whether operations of the kind make a hold or an order of their own.
func (k Kind) Begins() bool { return k == KindHold || k == KindBestAvailable || k.Sells() }

// Sells reports whether operations of the kind create an order directly.
func (k Kind) Sells() bool { return k == KindSale || k == KindSplit }

// Outcome is how an operation ended.
type Outcome uint8

// The outcomes; see the package comment. Their numbers are stored in files, like those of flags and states.
const (
	Unknown    Outcome = iota // it may have been done, now or later
	Done                      // 2xx
	Refused                   // decided: nothing changed
	TurnedAway                // nothing can have changed: 429, 503 no_leader, never sent
	outcomes
)

var outcomeWords = [outcomes]string{"unknown", "done", "refused", "turned away"}

func (o Outcome) String() string {
	if o < outcomes {
		return outcomeWords[o]
	}
	return "unknown outcome"
}

// Flag is a further property of an operation.
type Flag uint8

// The flags.
const (
	FlagRetake   Flag = 1 << iota // a confirmation that takes the places again if the hold expired
	FlagTogether                  // a best-available request that must have neighbours
	FlagNarrowed                  // a best-available request bound to categories, sections, prices or accessible seats
	FlagReplayed                  // the answer said Idempotent-Replayed
	FlagKeyless                   // sent without a key: the node may have refused it by its own view
	FlagStrong                    // a read with consistency=strong, or one decided in the log
	FlagRepeated                  // a confirmation answered 200: the hold was an order before
)

// State is the state of a hold or order as an answer shows it.
type State uint8

// The states.
const (
	StateNone State = iota
	StateHeld
	StateConfirmed
	StateReleased
	StateExpired
	StateCancelled
	states
)

var stateWords = [states]string{"in no known state", "held", "confirmed", "released", "expired", "cancelled"}

// String returns the state's name in the API.
func (s State) String() string { return stateWords[min(s, states-1)] }

// Place is a number of places behind one number of the chart: 1 of a seat or table, any quantity of an area.
type Place struct{ Number, Quantity uint32 }

// maxPlaces bounds each list of places of an operation; further ones are dropped by Ask, Give and Take.
const maxPlaces = 4096

// Op is one operation as its client saw it. Workers reuse one Op: Begin clears it and keeps its lists' capacity.
type Op struct {
	Kind     Kind
	Outcome  Outcome
	Code     Code // code of the last answer
	Flags    Flag
	State    State  // state of the hold or order in the answer
	Status   uint16 // status of the last answer; 0 = no answer
	Attempts uint32
	Event    uint32 // number in Run.Events
	// Session identifies a sequence of calls, each of which must see the earlier reads and writes. Add replaces 0 with
	// the log's own session.
	Session uint32
	// Node is the number of the node that was asked last, from 1; 0 = not noted.
	Node uint32
	// Key is Digest of the idempotency key, 0 = not noted. Operations with one key are one request that was made again.
	Key      uint64
	Called   int64  // time of the first attempt, in nanoseconds since the run's start
	Returned int64  // time of the last answer, or when the client gave up
	Buyer    uint64 // the buyer's number, 0 = none named
	// Reference is Digest of the payment's reference, 0 = not noted.
	Reference uint64
	ID        ID     // the hold or order that was requested, or that the answer names
	From      ID     // the order that a split takes tickets from
	Revision  uint64 // revision in the answer, even in a refusal; 0 = unknown
	// MinRevision is what a read asked for, 0 = nothing.
	MinRevision uint64
	Deadline    int64  // expires_at of the hold in the answer, Unix milliseconds, 0 = not known
	TTLSeconds  uint32 // asked for by an extension
	Wanted      uint32 // number of seats that a best-available request is for

	// Asked are the places named by a hold, sale or block, or added by a change. For a read of the map, they are the
	// seats and tables that were looked at.
	Asked []Place
	// Given are the places in the answer: all places of the hold or order, the places that a refusal names, or, for a
	// read of the map, the places in Asked that are not free.
	Given []Place
	// Taken are the places that a change removes, or that a cancellation names (empty = the whole order).
	Taken []Place

	// The remaining fields are for events with Terms.

	Account uint64 // Digest of the calling partner's account; 0 = the organiser
	Owner   uint64 // the same for the account that the answer names
	Room    uint32 // the room whose pass was sent; 0 = no pass
	// PassSpent says that an order had ended the pass's visit before the call.
	PassSpent bool
	// PassLent says that the pass is bound to another buyer than the hold or order that is changed.
	PassLent bool
	// OutOfReach says that Asked are not in the allotments that the request names, so that free places may be refused.
	OutOfReach    bool
	Total         int64  // in the answer, also in total_mismatch
	ExpectedTotal int64  // 0 = any total
	Fares         []Fare // one for each of Given, if the answer is a hold or order

	mayBeDone bool // an attempt ended in a way that does not rule out an effect
}

// Begin clears the operation and notes its first call.
func (o *Op) Begin(kind Kind, event uint32, called int64) {
	*o = Op{
		Kind: kind, Event: event, Called: called,
		Asked: o.Asked[:0], Given: o.Given[:0], Taken: o.Taken[:0], Fares: o.Fares[:0],
	}
}

// Ask appends a seat or table to Asked.
func (o *Op) Ask(number uint32) { o.AskPlaces(number, 1) }

// Give appends a seat or table to Given.
func (o *Op) Give(number uint32) { o.GivePlaces(number, 1) }

// Take appends a seat or table to Taken.
func (o *Op) Take(number uint32) { o.TakePlaces(number, 1) }

// AskPlaces appends places of an area to Asked.
func (o *Op) AskPlaces(number, quantity uint32) { o.Asked = add(o.Asked, number, quantity) }

// GivePlaces appends places of an area to Given.
func (o *Op) GivePlaces(number, quantity uint32) { o.Given = add(o.Given, number, quantity) }

// TakePlaces appends places of an area to Taken.
func (o *Op) TakePlaces(number, quantity uint32) { o.Taken = add(o.Taken, number, quantity) }

func add(list []Place, number, quantity uint32) []Place {
	if len(list) == maxPlaces {
		return list
	}
	return append(list, Place{number, quantity})
}

// Answered records the answer to an attempt and reports whether it decides the operation. If not, the caller may retry
// with the same key or give up.
func (o *Op) Answered(status int, code Code, now int64) (decided bool) {
	o.Attempts++
	o.Status, o.Code, o.Returned = uint16(status), code, now
	switch {
	case status >= 200 && status < 300:
		o.Outcome = Done
		return true
	case status == 429, status == 503 && code == CodeNoLeader:
		o.Outcome = TurnedAway
		if o.mayBeDone {
			o.Outcome = Unknown
		}
		return false
	case status < 300, status >= 500: // 504, a proxy's answer, or a halted partition
		o.mayBeDone, o.Outcome = true, Unknown
		return false
	}
	o.Outcome = Refused
	return true
}

// Broke notes an attempt that was sent, at least in part, and got no answer.
func (o *Op) Broke(now int64) {
	o.Attempts++
	o.Status, o.Code, o.Returned = 0, CodeNone, now
	o.mayBeDone, o.Outcome = true, Unknown
}

// NotSent notes an attempt that never left the machine, as when no connection could be made.
func (o *Op) NotSent(now int64) {
	o.Attempts++
	o.Returned = now
	if !o.mayBeDone {
		o.Outcome = TurnedAway
	}
}

// Has reports whether a flag is set.
func (o *Op) Has(f Flag) bool { return o.Flags&f != 0 }

// Clone returns a deep copy.
func (o *Op) Clone() *Op {
	c := *o
	c.Asked, c.Given, c.Taken = slices.Clone(o.Asked), slices.Clone(o.Given), slices.Clone(o.Taken)
	c.Fares = slices.Clone(o.Fares)
	return &c
}

// Cancellation returns a split's effect on its source order, as a cancellation.
func (o *Op) Cancellation() *Op {
	c := o.Clone()
	c.Kind, c.ID, c.From, c.State = KindCancel, o.From, ID{}, StateNone
	c.Asked, c.Given, c.Taken = nil, nil, c.Asked
	return c
}

// Digest folds a reference or another text into a number that is not 0 (FNV-1a, 64 bits); it does not allocate.
func Digest[T string | []byte](text T) uint64 {
	const offset, prime = 14695981039346656037, 1099511628211
	h := uint64(offset)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * prime
	}
	return max(1, h)
}
