package seatmap

import (
	"errors"
	"fmt"
	"math"

	"github.com/parterre/parterre/actors/command/pack"
)

// This file decodes the records of the feed of changes, from which followers such as the relay learn what has happened
// in an event. The comment on Recorder, which writes them, has their format.
//
// A record is a msgpack array, with further arrays inside. Empty values at the end of an array are left out, so "length
// > 4" means that the value at index 4 is there. r.Nil consumes the next value if it is nil, and reports whether it
// was. r.Array reads an array's length. The arguments of the reader's methods are the bounds that they accept;
// math.MaxInt32 stands for any length. After an error a pack.Reader returns only zero values, so ReadChange checks for
// errors once, at its end.

// CauseCreated is the cause of an event's first record, which records its creation.
const CauseCreated Op = 0

// ErrRecord means that bytes are not a record of a change.
var ErrRecord = errors.New("seatmap: no record of a change")

// Change is one change of an event, as a Recorder wrote it. Its texts alias the record's bytes.
type Change struct {
	// Cause is the operation that was decided; OpExpire if a hold expired, or CauseCreated.
	Cause    Op
	Revision uint64 // the event's revision after the change
	Places   []ChangedPlace
	// Hold is the hold or order that it is about; zero = none. State is its state after the change.
	Hold      ID
	State     HoldState
	Buyer     string
	Reference string
	Account   string // the partner that owns the hold or order; "" = the organiser
	TTLMillis int64  // how long after the change, in log time, the hold's deadline is
	Fees      []Charge
	Metadata  string // after the change; see MetadataEntries
	// Total is an order's total after the change, since feature.MoneyInChanges. TotalBefore is set if the change
	// makes an amount due.
	Total, TotalBefore Amount
	Currency           string
	By                 string // the caller, if the command names it
	RequestID          string // the request's id, if the command has it
	// GroupHold is the group hold that this hold was changed with.
	GroupHold ID
	// Settings are set if the event was created or its settings changed. Chart is set if it was created.
	Settings *Config
	Chart    string
	// From is the hold or order that this one was split off from, and FromState is its state after the change.
	From      ID
	FromState HoldState
	// Allotment is the allotment that was created, changed, released or, if its version is 0, deleted.
	Allotment *Allotment
	// Gate is where a ticket was scanned, and ScannedAtMillis is the time on the scanner's clock. Conflict is the
	// refusal that an offline scan would have got online.
	Gate            string
	ScannedAtMillis int64
	Conflict        Code
	// Category is the category to which OpCategorize has moved a number of Seats and whole tables.
	Category string
	Seats    int32
	// Replaced has the tickets that the change has replaced.
	Replaced []ReplacedPlace
}

// ReplacedPlace is a ticket as it was before it was replaced, and its number now.
type ReplacedPlace struct {
	Place
	ReplacedBy uint32
}

// ChangedPlace is a place whose status changed, with the price that its hold has for it.
type ChangedPlace struct {
	Was, Is Status
	Place
	// Allotment is the allotment from which the change sells the place; "" = no allotment, or an earlier change sold
	// it.
	Allotment string
}

// Ordered reports whether the change is about an order, whose places have tickets.
func (c *Change) Ordered() bool { return c.State == HoldConfirmed || c.State == HoldCancelled }

// ReadChange reads the next record of r into c, and reuses c's slice of places.
func ReadChange(r *pack.Reader, c *Change) error {
	*c = Change{Places: c.Places[:0]}

	length := r.Array(math.MaxInt32)
	c.Cause = Op(r.Uint(math.MaxUint8))
	c.Revision = r.Uint(math.MaxInt64)
	for range r.Array(math.MaxInt32) {
		c.Places = append(c.Places, readChangedPlace(r))
	}

	if length > 3 && !r.Nil() {
		c.readHold(r)
	}
	if length > 4 {
		c.By = r.String(math.MaxInt32)
	}
	if length > 5 {
		c.RequestID = r.String(math.MaxInt32)
	}
	if length > 6 && !r.Nil() {
		c.readSettings(r)
	}
	if length > 7 && !r.Nil() {
		r.Fixed(c.GroupHold[:])
	}

	if length > 8 && !r.Nil() {
		r.Array(2)
		r.Fixed(c.From[:])
		c.FromState = HoldState(r.Uint(uint64(HoldCancelled)))
	}
	if length > 9 && !r.Nil() {
		r.Array(4)
		c.Allotment = &Allotment{}
		c.Allotment.Name = r.String(math.MaxInt32)
		c.Allotment.OpensMillis = r.Int(0, math.MaxInt64)
		c.Allotment.ReleasesMillis = r.Int(0, math.MaxInt64)
		c.Allotment.Version = uint32(r.Uint(math.MaxUint32))
	}
	if length > 10 && !r.Nil() {
		r.Array(3)
		c.Gate = r.String(math.MaxInt32)
		c.ScannedAtMillis = r.Int(0, math.MaxInt64)
		c.Conflict = Code(r.Uint(math.MaxUint8))
	}
	if length > 11 && !r.Nil() {
		r.Array(2)
		c.Category = r.String(math.MaxInt32)
		c.Seats = int32(r.Uint(math.MaxInt32))
	}
	if length > 12 {
		c.readReplaced(r)
	}

	if r.Err() != nil {
		return fmt.Errorf("%w: %w", ErrRecord, r.Err())
	}
	if length < 3 || length > 13 { // cause, revision and places are always there, and Replaced is the last value
		return fmt.Errorf("%w: %d fields", ErrRecord, length)
	}
	return nil
}

func (c *Change) readReplaced(r *pack.Reader) {
	for range r.Array(math.MaxInt32) {
		r.Array(2)
		former := readChangedPlace(r)
		ticket := uint32(r.Uint(math.MaxUint32))
		c.Replaced = append(c.Replaced, ReplacedPlace{Place: former.Place, ReplacedBy: ticket})
	}
}

func readChangedPlace(r *pack.Reader) (p ChangedPlace) {
	length := r.Array(10)
	p.Was = Status(r.Uint(uint64(StatusBlocked)))
	p.Is = Status(r.Uint(uint64(StatusBlocked)))
	p.Kind = PlaceKind(r.Uint(uint64(PlaceArea)))
	p.Label = r.String(math.MaxInt32)
	p.Category = r.String(math.MaxInt32)
	p.Price = r.Int(0, math.MaxInt64)

	// The quantity (index 6) and the ticket (index 7) are there together, or not at all.
	p.Quantity = 1
	if length > 6 {
		p.Quantity = int32(r.Uint(math.MaxInt32))
		p.Ticket = uint32(r.Uint(math.MaxUint32))
	}
	if length > 8 {
		p.Type = r.String(math.MaxInt32)
	}
	if length > 9 {
		p.Allotment = r.String(math.MaxInt32)
	}
	return p
}

func (c *Change) readHold(r *pack.Reader) {
	length := r.Array(valuesWithAccount)
	r.Fixed(c.Hold[:])
	c.State = HoldState(r.Uint(uint64(HoldCancelled)))
	c.Buyer = r.String(math.MaxInt32)
	c.Reference = r.String(math.MaxInt32)
	c.TTLMillis = r.Int(0, math.MaxInt64)

	if length > 5 && !r.Nil() {
		c.readFees(r)
	}
	if length > 6 && !r.Nil() {
		c.Metadata = r.String(math.MaxInt32)
	}

	// The currency (index 7) and the total (index 8) are always written together, so one length tests for both.
	if length > 7 && !r.Nil() {
		c.Currency = r.String(math.MaxInt32)
	}
	if length > 7 && !r.Nil() {
		// An Amount stores its units plus one, hence the bound.
		c.Total = AmountOf(r.Int(0, math.MaxInt64-1))
	}
	if length > 9 && !r.Nil() {
		c.TotalBefore = AmountOf(r.Int(0, math.MaxInt64-1))
	}
	if length > 10 {
		c.Account = r.String(math.MaxInt32)
	}
}

func (c *Change) readFees(r *pack.Reader) {
	for range r.Array(math.MaxInt32) {
		r.Array(4)
		fee := Charge{Key: r.String(math.MaxInt32)}
		fee.Per, fee.PaidOnly = readFeePer(uint8(r.Uint(math.MaxUint8)))
		fee.Each = r.Int(0, math.MaxInt64)
		fee.Amount = r.Int(0, math.MaxInt64)
		c.Fees = append(c.Fees, fee)
	}
}

func (c *Change) readSettings(r *pack.Reader) {
	s := &Config{}
	c.Settings = s
	// Four values come before the numbers, and up to five after them: ticket types, fees, the opening of the doors, the
	// time zone, and LivePrices.
	length := r.Array(9 + len(s.numbers()))
	c.Chart = r.String(math.MaxInt32)
	s.Name = r.String(math.MaxInt32)
	s.Currency = r.String(math.MaxInt32)
	s.Prices = readPrices(r)

	// These values are in the order of Config.numbers.
	readInt64 := func() int64 { return r.Int(0, math.MaxInt64) }
	readInt32 := func() int32 { return int32(r.Int(0, math.MaxInt32)) }
	readUint8 := func() uint8 { return uint8(r.Uint(math.MaxUint8)) }
	s.StartsAtMillis = readInt64()
	s.State = SaleState(readUint8())
	s.SaleOpensMillis = readInt64()
	s.SaleClosesMillis = readInt64()
	s.HoldTTLSeconds = readInt32()
	s.HoldExtensions = readInt32()
	s.PlacesPerHold = readInt32()
	s.PlacesPerBuyer = readInt32()
	s.Orphans = OrphanRule(readUint8())
	s.Buyers = BuyerRule(readUint8())

	if length > 4+len(s.numbers()) {
		s.readTypes(r)
	}
	if length > 6+len(s.numbers()) {
		s.DoorsOpenMillis = readInt64()
	}
	if length > 7+len(s.numbers()) {
		s.TimeZone = r.String(math.MaxInt32)
	}
	if length > 8+len(s.numbers()) {
		s.LivePrices = r.Uint(1) == 1
	}
}

func readPrices(r *pack.Reader) (prices []CategoryPrice) {
	for range r.Array(math.MaxInt32) {
		r.Array(2)
		prices = append(prices, CategoryPrice{Category: r.String(math.MaxInt32), Price: r.Int(0, math.MaxInt64)})
	}
	return prices
}

// readTypes reads two values: the ticket types, and the fees.
func (c *Config) readTypes(r *pack.Reader) {
	for range r.Array(math.MaxInt32) {
		r.Array(4)
		t := TicketType{Key: r.String(math.MaxInt32), Price: Amount(r.Int(0, math.MaxInt64))}
		t.Prices = readPrices(r)
		t.BoxOfficeOnly = r.Uint(1) == 1
		c.TicketTypes = append(c.TicketTypes, t)
	}

	for range r.Array(math.MaxInt32) {
		r.Array(3)
		f := Fee{Key: r.String(math.MaxInt32)}
		f.Per, f.PaidOnly = readFeePer(uint8(r.Uint(math.MaxUint8)))
		f.Amount = r.Int(0, math.MaxInt64)
		c.Fees = append(c.Fees, f)
	}
}
