package trace

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Omissions is a set of things that shaped a recorded sale, and that a trace cannot hold. Its JSON is a list of words.
type Omissions uint16

// The omissions.
const (
	OmitsAllotments Omissions = 1 << iota
	OmitsRooms
	OmitsBlockedPlaces
	OmitsChangedSettings
	OmitsOverrides    // the box office passed over a rule, or a request had a limit or condition of its own
	OmitsPriceLimits  // bounds of best available
	OmitsEnd          // a merged file was cut off
	OmitsEarlierSales // places were held or sold before the file began; only events have it
	OmitsTimesOffSale // a request was refused since the event was not on sale
	OmitsGroupRequests
	OmitsSplitsAndExchanges
	OmitsOffers // tickets were offered for resale, or offers were withdrawn
)

// omissionWords are in the order of the bits. They are stored in files: never rename one.
var omissionWords = []string{
	"allotments", "waiting_rooms", "blocked_places", "changed_settings", "overrides", "price_limits", "end_of_a_file",
	"earlier_sales", "times_off_sale", "group_requests", "splits_and_exchanges", "offers",
}

// If returns the omissions if the condition is met, and otherwise none.
func (o Omissions) If(condition bool) Omissions {
	if condition {
		return o
	}
	return 0
}

func (o Omissions) words() []string {
	words := []string{}
	for bit, word := range omissionWords {
		if o&(1<<bit) != 0 {
			words = append(words, word)
		}
	}
	return words
}

// String returns a list for readers: "allotments, waiting rooms".
func (o Omissions) String() string {
	return strings.ReplaceAll(strings.Join(o.words(), ", "), "_", " ")
}

// MarshalJSON returns the list of words.
func (o Omissions) MarshalJSON() ([]byte, error) { return json.Marshal(o.words()) }

// UnmarshalJSON reads a list of words, and refuses an unknown word.
func (o *Omissions) UnmarshalJSON(text []byte) error {
	var words []string
	if err := json.Unmarshal(text, &words); err != nil {
		return err
	}
	*o = 0
	for _, word := range words {
		bit := slices.Index(omissionWords, word)
		if bit < 0 {
			return fmt.Errorf("left_out: %q is none of %s", word, strings.Join(omissionWords, ", "))
		}
		*o |= 1 << bit
	}
	return nil
}

// LeaveOut notes omissions for the trailer.
func (w *Writer) LeaveOut(o Omissions) { w.trailer.LeftOut |= o }

// LeftOut returns the omissions of the events and of the trailer, as far as they were read.
func (r *Reader) LeftOut() (all Omissions) {
	for i := range r.events {
		all |= r.events[i].LeftOut
	}
	if r.trailer != nil {
		all |= r.trailer.LeftOut
	}
	return all
}
