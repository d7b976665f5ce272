package client

import (
	"context"
	"net/http"
	"time"
)

// Selection names places: chosen seats, whole tables, and numbers of places in areas.
type Selection struct {
	Seats  []string       `json:"seats,omitempty"`
	Areas  []AreaQuantity `json:"areas,omitempty"`
	Tables []Table        `json:"tables,omitempty"`
	// Tickets replaces Seats with seats that have ticket types. It is only for places to take.
	Tickets []SeatTicket `json:"-"`
}

// AreaQuantity is a number of places in an area.
type AreaQuantity struct {
	Area     string `json:"area"`
	Quantity int    `json:"quantity"`
	Type     string `json:"type,omitempty"`  // as in SeatTicket
	Price    *int64 `json:"price,omitempty"` // per place, as in SeatTicket
}

// Table is a table sold whole.
type Table struct {
	Table string `json:"table"`
	Type  string `json:"type,omitempty"`  // as in SeatTicket
	Price *int64 `json:"price,omitempty"` // as in SeatTicket
}

// BestAvailable asks for the best seats that fit, instead of naming them.
type BestAvailable struct {
	Quantity int `json:"quantity,omitempty"`
	// Types are numbers of seats by ticket type, in place of Quantity.
	Types map[string]int `json:"types,omitempty"`
	// Categories and Sections limit the choice to these keys; empty = all.
	Categories []string `json:"categories,omitempty"`
	Sections   []string `json:"sections,omitempty"`
	// Together is "prefer" (the default), "require" (neighbours in one row, or a problem) or "any".
	Together string `json:"together,omitempty"`
	// Accessible is how many of the seats must be accessible ones.
	Accessible int `json:"accessible,omitempty"`
	// MinPrice and MaxPrice bound the price of one seat, in minor units; 0 = no bound.
	MinPrice int64 `json:"min_price,omitempty"`
	MaxPrice int64 `json:"max_price,omitempty"`
}

// HoldRequest asks for a hold: of seats, or of the best available, either with areas and tables.
type HoldRequest struct {
	Buyer string `json:"buyer,omitempty"`
	Selection
	BestAvailable *BestAvailable `json:"best_available,omitempty"`
	// Override ignores the sale's rules. It needs the role box_office.
	Override bool `json:"override,omitempty"`
	// Allotments lists the allotments to take places from. "open", the default, means places in no allotment.
	Allotments []string `json:"allotments,omitempty"`
	Metadata   Metadata `json:"metadata,omitempty"`
	// MaxPlacesPerHold replaces the event's setting; 0 = it does not. It needs the role box_office and feature level 6.
	MaxPlacesPerHold int `json:"max_places_per_hold,omitempty"`
	// ExpectedTotal makes the request fail with CodeTotalMismatch if the hold would have another total, with fees;
	// nil = any total. It needs feature level 7.
	ExpectedTotal *int64 `json:"expected_total,omitempty"`
}

// SaleRequest asks for an order in one step.
type SaleRequest struct {
	Buyer         string `json:"buyer,omitempty"`
	Reference     string `json:"reference,omitempty"`
	ExpectedTotal *int64 `json:"expected_total,omitempty"` // as in ConfirmRequest
	Selection
	BestAvailable *BestAvailable `json:"best_available,omitempty"`
	Override      bool           `json:"override,omitempty"`   // as in HoldRequest
	Allotments    []string       `json:"allotments,omitempty"` // as in HoldRequest
	Metadata      Metadata       `json:"metadata,omitempty"`
	// IfCancelled makes the sale fail with CodeInUse unless these orders are cancelled. It needs feature level 8.
	IfCancelled []string `json:"if_cancelled,omitempty"`
	// NoResale makes the sale fail with CodeInUse if it would end an offered ticket. It needs feature level 8.
	NoResale bool `json:"no_resale,omitempty"`
}

// ConfirmRequest confirms a hold as an order.
type ConfirmRequest struct {
	Hold      string `json:"hold"`
	Reference string `json:"reference,omitempty"`
	// ExpectedTotal makes the request fail with CodeTotalMismatch if the total differs; nil = any total.
	ExpectedTotal *int64 `json:"expected_total,omitempty"`
	// IfExpired is "refuse" (the default) or "retake".
	IfExpired string `json:"if_expired,omitempty"`
	Override  bool   `json:"override,omitempty"` // as in HoldRequest
	// Metadata is added to the hold's. The pointer keeps requests comparable.
	Metadata *Metadata `json:"metadata,omitempty"`
	// OrderFees set to false waives the fees per order; nil = true. See Client.MayWaiveOrderFees.
	OrderFees *bool `json:"order_fees,omitempty"`
}

// ChangeRequest changes a hold in one step.
type ChangeRequest struct {
	Add    *Selection `json:"add,omitempty"`
	Remove *Selection `json:"remove,omitempty"`
	// Override and Allotments are as in HoldRequest.
	Override   bool     `json:"override,omitempty"`
	Allotments []string `json:"allotments,omitempty"`
	Metadata   Metadata `json:"metadata,omitempty"`

	MaxPlacesPerHold int    `json:"max_places_per_hold,omitempty"` // as in HoldRequest
	ExpectedTotal    *int64 `json:"expected_total,omitempty"`      // as in HoldRequest
}

// SplitRequest moves a part of a hold into a new hold.
type SplitRequest struct {
	Selection
	Buyer string `json:"buyer,omitempty"` // "" = unchanged
}

// OrderChangeRequest changes what an order has, in one step.
type OrderChangeRequest struct {
	// Swap maps each seat or whole table to give back to its replacement.
	Swap      map[string]string `json:"swap,omitempty"`
	Add       *Selection        `json:"add,omitempty"`
	Remove    *Selection        `json:"remove,omitempty"`
	IfVersion uint32            `json:"if_version,omitempty"`
	// Allotments lists the allotments to take places from; empty = open places.
	Allotments []string `json:"allotments,omitempty"`
	Override   bool     `json:"override,omitempty"` // as in HoldRequest
	Metadata   Metadata `json:"metadata,omitempty"`
	// Replace gives tickets other seats, types or prices. It needs feature level 7.
	Replace []Replacement `json:"replace,omitempty"`
	// ExpectedTotal is as in HoldRequest. It is the order's total after the change, not the amount due.
	ExpectedTotal *int64 `json:"expected_total,omitempty"`
}

// CancelRequest cancels tickets of an order, or all tickets if it names none.
type CancelRequest struct {
	Tickets   []string `json:"tickets,omitempty"`
	IfVersion uint32   `json:"if_version,omitempty"`
	Override  bool     `json:"override,omitempty"` // even if a ticket is checked in
}

// OrderSplitRequest moves tickets of an order into a new order, with new ids.
type OrderSplitRequest struct {
	Tickets   []string `json:"tickets"`
	Buyer     string   `json:"buyer,omitempty"` // "" = unchanged
	IfVersion uint32   `json:"if_version,omitempty"`
	Override  bool     `json:"override,omitempty"` // as in HoldRequest
}

// Place is one place of a hold or order: exactly one of Seat, Table and Area is set.
type Place struct {
	Seat     string `json:"seat,omitempty"`
	Table    string `json:"table,omitempty"`
	Area     string `json:"area,omitempty"`
	Quantity int    `json:"quantity,omitempty"` // places in an area; a seat or table is one place
	Category string `json:"category"`
	Type     string `json:"type,omitempty"` // the ticket type; "" if the event has no types
	Price    int64  `json:"price"`          // per place, in minor units
	Ticket   string `json:"ticket,omitempty"`
	// OfferedAt is when the ticket was offered for resale; zero = it is not offered. Only an order's Places have it.
	OfferedAt time.Time `json:"offered_at,omitzero"`
}

// Charge is the amount to pay for one of the event's fees, in minor units.
type Charge struct {
	Key    string `json:"key"`
	Per    string `json:"per"`    // "order" or "ticket"
	Each   int64  `json:"each"`   // amount per order or per ticket
	Amount int64  `json:"amount"` // the total; 0 if the order has no tickets left
	// PaidOnly is true if the fee does not apply to places that cost nothing.
	PaidOnly bool `json:"paid_only,omitempty"`
}

// Hold is a claim on places.
type Hold struct {
	Hold    string `json:"hold"`
	Event   string `json:"event"`
	Account string `json:"account,omitempty"` // the partner that owns it; "" = the organiser
	Buyer   string `json:"buyer"`
	// State is "held", "confirmed" or "cancelled". In a replayed answer it may also be "released" or "expired".
	State          string     `json:"state"`
	Together       bool       `json:"together"`
	Places         []Place    `json:"places"`
	Fees           []Charge   `json:"fees,omitempty"`
	Total          int64      `json:"total"` // sum of places and fees
	Currency       string     `json:"currency"`
	ExpiresAt      *time.Time `json:"expires_at"`
	ExtensionsLeft int        `json:"extensions_left"`
	Revision       uint64     `json:"revision"`
	Metadata       Metadata   `json:"metadata,omitempty"`
}

// HoldPage is a page of holds, exact at its revision.
type HoldPage struct {
	Holds    []Hold `json:"holds"`
	Next     string `json:"next"` // the After of the next page; "" = this is the last
	Revision uint64 `json:"revision"`
}

// Order is a confirmed hold.
type Order struct {
	Order       string         `json:"order"`
	Event       string         `json:"event"`
	Hold        string         `json:"hold"`
	Account     string         `json:"account,omitempty"` // the partner that owns it; "" = the organiser
	Buyer       string         `json:"buyer"`
	Reference   string         `json:"reference"`
	State       string         `json:"state"`
	Together    bool           `json:"together"`
	Places      []Place        `json:"places"`
	Fees        []Charge       `json:"fees,omitempty"`
	Total       int64          `json:"total"`         // sum of places and fees
	Due         int64          `json:"due,omitempty"` // after a change: the new total less the old one, negative for a refund
	Currency    string         `json:"currency"`
	CreatedAt   time.Time      `json:"created_at"`   // when its hold was made
	ConfirmedAt *time.Time     `json:"confirmed_at"` // nil = before feature level 3
	Removed     []RemovedPlace `json:"removed"`
	Version     uint32         `json:"version"` // counts the changes of its places
	Revision    uint64         `json:"revision"`
	Metadata    Metadata       `json:"metadata,omitempty"`
	// TicketMetadata has the metadata of its tickets, by ticket.
	TicketMetadata map[string]Metadata `json:"ticket_metadata,omitempty"`
	// Repriced has the former types and prices of its tickets, oldest first.
	Repriced []RepricedPlace `json:"repriced,omitempty"`
	// Truncated says that Removed and Repriced lack their oldest entries. Places and amounts are complete.
	Truncated bool `json:"truncated,omitempty"`
}

// RemovedPlace is a place that was removed from an order.
type RemovedPlace struct {
	Place
	At    time.Time `json:"at"`
	Why   string    `json:"why"`             // "cancelled", "changed" or "split"
	Order string    `json:"order,omitempty"` // the order that received the place in a split
	// ReplacedBy is the name that a Replacement has given the ticket in another place.
	ReplacedBy string `json:"replaced_by,omitempty"`
	// Resold says that the ticket was offered, and was cancelled because somebody bought its place.
	Resold bool `json:"resold,omitempty"`
}

// OrderPage is a page of orders, exact at its revision.
type OrderPage struct {
	Orders   []Order `json:"orders"`
	Next     string  `json:"next"`
	Revision uint64  `json:"revision"`
}

// Hold claims places for a buyer.
func (c *Client) Hold(ctx context.Context, event string, r HoldRequest, options ...Option) (*Hold, error) {
	return decided[Hold](ctx, c, OpHold, event, "holds", r, options)
}

// GetHold reads a hold. The read is decided like a write, so it is never stale.
func (c *Client) GetHold(ctx context.Context, event, hold string, options ...Option) (*Hold, error) {
	options = append([]Option{operation(OpGetHold, event, HoldName{hold})}, options...)
	return into[Hold](ctx, c, http.MethodGet, eventPath(event, "holds", hold), nil, options)
}

// Release ends a hold permanently, even if it has expired: no later payment can take its places. Repeating it changes
// nothing.
func (c *Client) Release(ctx context.Context, event, hold string, options ...Option) error {
	options = append([]Option{operation(OpRelease, event, HoldName{hold})}, options...)
	return c.do(ctx, http.MethodDelete, eventPath(event, "holds", hold), nil, nil, options)
}

// Extend moves a hold's deadline to ttlSeconds from now.
func (c *Client) Extend(ctx context.Context, event, hold string, ttlSeconds int, options ...Option) (*Hold, error) {
	in := map[string]int{"ttl_seconds": ttlSeconds}
	return into[Hold](ctx, c, http.MethodPost, eventPath(event, "holds", hold, "extend"), in, options)
}

// Change adds places to a hold and removes places from it, in one step or not at all.
func (c *Client) Change(ctx context.Context, event, hold string, r ChangeRequest, options ...Option) (*Hold, error) {
	return into[Hold](ctx, c, http.MethodPatch, eventPath(event, "holds", hold), r, options)
}

// Split moves a part of a hold into a new hold with the same deadline and prices, to be paid separately.
func (c *Client) Split(ctx context.Context, event, hold string, r SplitRequest, options ...Option) (*Hold, error) {
	return into[Hold](ctx, c, http.MethodPost, eventPath(event, "holds", hold, "split"), r, options)
}

// ChangeOrder swaps, replaces, adds and removes places of an order, in one step or not at all. The answer has the
// difference of the totals in Due. A change is no payment: to charge for a better seat, hold and confirm that seat, and
// then cancel the old ticket.
func (c *Client) ChangeOrder(
	ctx context.Context, event, order string, r OrderChangeRequest, options ...Option,
) (*Order, error) {
	return into[Order](ctx, c, http.MethodPatch, eventPath(event, "orders", order), r, options)
}

// SplitOrder moves tickets into a new order: for another buyer, or to replace lost tickets.
func (c *Client) SplitOrder(
	ctx context.Context, event, order string, r OrderSplitRequest, options ...Option,
) (*Order, error) {
	return into[Order](ctx, c, http.MethodPost, eventPath(event, "orders", order, "split"), r, options)
}

// Confirm confirms a hold as an order.
func (c *Client) Confirm(ctx context.Context, event string, r ConfirmRequest, options ...Option) (*Order, error) {
	return decided[Order](ctx, c, OpConfirm, event, "orders", r, paying(OpConfirm, options))
}

// Sell holds and confirms in one step.
func (c *Client) Sell(ctx context.Context, event string, r SaleRequest, options ...Option) (*Order, error) {
	return decided[Order](ctx, c, OpSale, event, "sales", r, paying(OpSale, options))
}

// Order reads an order. The read is decided like a write, so it is never stale.
func (c *Client) Order(ctx context.Context, event, order string, options ...Option) (*Order, error) {
	options = append([]Option{operation(OpGetOrder, event, OrderName{order})}, options...)
	return into[Order](ctx, c, http.MethodGet, eventPath(event, "orders", order), nil, options)
}

// Cancel cancels tickets of an order.
func (c *Client) Cancel(ctx context.Context, event, order string, r CancelRequest, options ...Option) (*Order, error) {
	return into[Order](ctx, c, http.MethodPost, eventPath(event, "orders", order, "cancel"), r, options)
}

// CancelOrder cancels all tickets of an order.
func (c *Client) CancelOrder(ctx context.Context, event, order string, options ...Option) (*Order, error) {
	return c.Cancel(ctx, event, order, CancelRequest{}, options...)
}

// CancelTickets cancels the named tickets of an order; an empty list is refused.
func (c *Client) CancelTickets(
	ctx context.Context, event, order string, tickets []string, options ...Option,
) (*Order, error) {
	in := map[string][]string{"tickets": append([]string{}, tickets...)}
	return into[Order](ctx, c, http.MethodPost, eventPath(event, "orders", order, "cancel"), in, options)
}
