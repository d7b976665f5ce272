package seatmap

import (
	"strconv"

	"github.com/parterre/parterre/actors/feature"
)

// This file has the rarer fields of a request, and the small rules that depend on them: overrides, expected versions,
// and limits per hold. The fields are behind one pointer, which is nil in a plain hold. "It needs feature.X" means that
// the cluster must have reached that feature level.

// BoxOfficeRequest holds the fields that few requests use. It needs feature.BoxOffice.
type BoxOfficeRequest struct {
	// Override bypasses the sale's state (such as paused) and its opening times, the waiting room, the limits per hold
	// and buyer, and the rule against leaving single seats. It never takes a place from its owner.
	Override bool
	// IfVersion refuses the request if its object has a different version; 0 = any version.
	IfVersion uint32
	// Into is the id of the hold or order that OpSplit or OpSplitOrder creates.
	Into ID
	// Allotments names the allotments from which places may be taken; "open" means the places in no allotment. Places
	// in areas are taken in this order. An empty list means "open".
	Allotments []string
	// Allotment is the allotment that OpAllot creates or changes, or that OpUnallot deletes.
	Allotment *AllotmentPatch
	// Swap has the places that OpChangeOrder swaps.
	Swap []Swap
	// SeatFares, TableFares and AreaFares are the fares of the places in Add, in the same order. Places beyond the end
	// of such a list get the first ticket type at the list price.
	SeatFares, TableFares, AreaFares []Fare
	// RemovedTypes are the ticket types of the areas in Remove; "" = any type.
	RemovedTypes []string
	// PartyTypes divide the quantity of BestAvailable.
	PartyTypes []TypeQuantity
	// ExpectedTotal refuses a payment if the total differs; since feature.LivePrices also a hold or any change.
	ExpectedTotal Amount
	// GroupTotal is set only if the total of all parts of a group's request differs from ExpectedTotal. The event then
	// refuses its part and remembers that, so a retry gets the same refusal. It is set while the entry is applied, and
	// is not stored in the log.
	GroupTotal Amount
	// Gate is where a ticket is scanned.
	Gate string
	// ScannedAtMillis is the time on the scanner's clock. It is passed on to followers of the changes, and affects no
	// decision.
	ScannedAtMillis int64
	// Offline says that the scan was made without a connection: it is recorded even if it would have been refused.
	Offline bool
	Move    *MoveRequest // OpMove
	// Metadata changes the metadata of the hold, order or ticket, if the operation succeeds. It needs feature.Metadata.
	Metadata []MetadataField
	// MayPrice lets the request set the prices of its places without Override, and lets a partner split places off from
	// a fee per order. A node sets it by the caller's role. It needs feature.Pricing.
	MayPrice bool
	// NoOrderFees makes OpConfirm waive the fees per order. It needs feature.WaivedFees.
	NoOrderFees bool
	// PlacesPerHold replaces the event's setting for this request; 0 = it does not. It needs feature.OwnHoldLimit.
	PlacesPerHold int32
	// EventKey is set in a group's confirmation. It is the digest that the same idempotency key would have in a request
	// to a single event, so that the partition can find what the key has got there. It needs feature.FinalPayments.
	EventKey Key
	// GroupAnswer is set if the same payment's key has already got orders or a final refusal from the event's group. It
	// is the code of that answer, and is not stored in the log.
	GroupAnswer *Code
	// Category is the category to which OpCategorize moves places.
	Category *CategoryPatch
	// Replace has the tickets that OpChangeOrder replaces. It needs feature.ReplacedTickets.
	Replace []Replacement
	// IfRunning refuses OpConfigure unless the event is on sale or paused. It needs feature.Desk.
	IfRunning bool
	// IfCancelled refuses OpSale unless these orders are cancelled. It needs feature.Offers.
	IfCancelled []ID
	// NoResale refuses OpSale if it would end an offered ticket. It needs feature.Offers.
	NoResale bool
}

// WithBoxOffice returns r.BoxOffice, and creates it if it is nil.
func (r *Request) WithBoxOffice() *BoxOfficeRequest {
	if r.BoxOffice == nil {
		r.BoxOffice = &BoxOfficeRequest{}
	}
	return r.BoxOffice
}

// boxOffice returns a copy of r.BoxOffice, or the zero value if it is nil.
func (r *Request) boxOffice() (part BoxOfficeRequest) {
	if r.BoxOffice != nil {
		part = *r.BoxOffice
	}
	return part
}

// EventKey returns BoxOfficeRequest.EventKey, or the zero key.
func (r *Request) EventKey() Key { return r.boxOffice().EventKey }

// Overrides reports whether r overrides the rules.
func (r *Request) Overrides() bool { return r.BoxOffice != nil && r.BoxOffice.Override }

// WaivesOrderFees reports whether r waives the fees per order.
func (r *Request) WaivesOrderFees() bool { return r.BoxOffice != nil && r.BoxOffice.NoOrderFees }

// HasOwnLimit reports whether r replaces the event's limit of places in one hold.
func (r *Request) HasOwnLimit() bool { return r.BoxOffice != nil && r.BoxOffice.PlacesPerHold > 0 }

// checkVersion refuses a request that was made for another version.
func (d *decision) checkVersion(version uint32) Code {
	if d.req.BoxOffice == nil || d.req.BoxOffice.IfVersion == 0 || d.req.BoxOffice.IfVersion == version {
		return CodeOK
	}
	return d.refuse(CodeVersionChanged, "It has version "+strconv.FormatUint(uint64(version), 10)+" now.")
}

// placesPerHold returns how many places a hold may have after a request.
func (m *Map) placesPerHold(r *Request) int32 {
	switch {
	case r.Overrides():
		return MaxPlacesPerHold
	case r.HasOwnLimit():
		return min(r.BoxOffice.PlacesPerHold, MaxPlacesPerHold)
	}
	return m.config.PlacesPerHold
}

// buyerRequired reports whether a request must name a buyer. A limit per buyer, of a waiting room or of the event,
// requires one. An override lifts such limits, and so needs a buyer only if the event demands one in any case.
func (m *Map) buyerRequired(r *Request) bool {
	if m.terms.PlacesPerBuyer > 0 && !r.Overrides() {
		return true
	}
	// BuyersByLimit means that the event wants a buyer only because it has a limit per buyer.
	return m.config.BuyerRequired() && !(r.Overrides() && m.config.Buyers == BuyersByLimit)
}

// SettingsVersion counts the changes of the settings and of categories since feature.BoxOffice, and begins with 1.
func (m *Map) SettingsVersion() uint32 { return m.configured + 1 }

// countConfigured raises SettingsVersion by one, and updates the state hash.
func (m *Map) countConfigured() {
	if m.level < feature.BoxOffice {
		return
	}

	m.sum -= scalarElement(seedConfigured, uint64(m.configured))
	m.configured++
	m.sum += scalarElement(seedConfigured, uint64(m.configured))
}

// version returns the version of an order whose places have changed epoch times. Versions begin with 1. Before
// feature.BoxOffice orders have none, and it returns 0.
func (m *Map) version(epoch uint32) uint32 {
	if m.level < feature.BoxOffice {
		return 0
	}
	return epoch + 1
}
