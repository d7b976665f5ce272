package httpapi

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
)

// Clients that follow a seat map (live.go) also get its prices, and the seats that were moved to other categories. This
// file sends these again whenever they have changed. Such a client is a "follower", and the "live map" is what the node
// keeps of one event for its followers.

// priceVersions counts the changes that a live map has seen of its event's prices, and of its seats' categories.
type priceVersions struct{ prices, categories uint64 }

// firstPrices are the versions of a new live map. A new follower's versions are 0, so it is always sent the prices.
var firstPrices = priceVersions{prices: 1, categories: 1}

// after returns the versions once the live map has gone from one view to another.
func (v priceVersions) after(from, to *actors.View) priceVersions {
	// The pointers are compared first, since they are mostly equal, and that saves the comparison of the contents.
	if from.Config() != to.Config() && !bytes.Equal(encodedPrices(from.Config()), encodedPrices(to.Config())) {
		v.prices++
	}
	if from.Plan() != to.Plan() && !slices.EqualFunc(from.Plan().MovedRuns(), to.Plan().MovedRuns(), slices.Equal) {
		v.categories++
	}
	return v
}

// encodedPrices returns the prices as a follower gets them, so that they can be compared.
func encodedPrices(config *seatmap.Config) []byte {
	w := &writer{}
	encodePrices(w, config)
	return w.Bytes
}

// withPrices returns the messages for a follower. If the follower lacks the present prices, it adds them at the end,
// and marks them as sent. A follower that has seen a newer revision than this node gets no stale prices.
func (s *liveState) withPrices(messages []byte, f *follower) []byte {
	if f.versions == s.versions || f.revision > s.view.Revision() {
		return messages
	}

	withCategories := f.versions.categories != s.versions.categories
	f.versions = s.versions
	return slices.Concat(messages, encodePricesMessage(s.view, withCategories))
}

// encodePricesMessage returns the server-sent event with a view's prices. It has no id, since it changes no state of a
// place.
func encodePricesMessage(v *actors.View, withCategories bool) []byte {
	name := "prices"
	if withCategories {
		name = "prices and categories"
	}

	// The view caches the message under that name, so it is encoded once for all followers.
	return v.Encoding(name, func(v *actors.View) []byte {
		w := &writer{}
		w.BeginObject()
		w.Revision(v.Revision())
		encodePrices(w, v.Config())
		if withCategories {
			encodeMovedRuns(w, v.Plan(), v.Plan().MovedRuns())
		}
		w.EndObject()
		return fmt.Appendf(nil, "event: prices\ndata: %s\n\n", w.Bytes)
	}).Plain // the uncompressed bytes
}
