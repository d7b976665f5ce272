package client

// SeatTicket is a seat with its ticket type or price.
type SeatTicket struct {
	Seat string `json:"seat"`
	Type string `json:"type,omitempty"` // key of a ticket type of the event; "" = the first
	// Price overrides the price list. It needs the role pricing, or Override.
	Price *int64 `json:"price,omitempty"`
}

// ticketed is a body that may have Selection.Tickets in place of its seats.
type ticketed interface {
	withTickets() any // nil = no tickets
}

// bodyOf returns a body in the form that is sent.
func bodyOf(in any) any {
	if t, ok := in.(ticketed); ok {
		if out := t.withTickets(); out != nil {
			return out
		}
	}
	return in
}

func (r HoldRequest) withTickets() any {
	if r.Tickets == nil {
		return nil
	}
	return struct {
		HoldRequest
		Seats []SeatTicket `json:"seats"`
	}{r, r.Tickets}
}

func (r SaleRequest) withTickets() any {
	if r.Tickets == nil {
		return nil
	}
	return struct {
		SaleRequest
		Seats []SeatTicket `json:"seats"`
	}{r, r.Tickets}
}

// ticketedSelection is a selection whose seats have their ticket types.
type ticketedSelection struct {
	Selection
	Seats []SeatTicket `json:"seats"`
}

func (r ChangeRequest) withTickets() any {
	if r.Add == nil || r.Add.Tickets == nil {
		return nil
	}
	return struct {
		ChangeRequest
		Add ticketedSelection `json:"add"`
	}{r, ticketedSelection{*r.Add, r.Add.Tickets}}
}

func (r OrderChangeRequest) withTickets() any {
	if r.Add == nil || r.Add.Tickets == nil {
		return nil
	}
	return struct {
		OrderChangeRequest
		Add ticketedSelection `json:"add"`
	}{r, ticketedSelection{*r.Add, r.Add.Tickets}}
}

func (r GroupHoldRequest) withTickets() any {
	type part struct {
		GroupPart
		Seats []SeatTicket `json:"seats"`
	}
	parts, typed := map[string]any{}, false
	for event, p := range r.Events {
		parts[event] = p
		if p.Tickets != nil {
			parts[event], typed = part{p, p.Tickets}, true
		}
	}
	if !typed {
		return nil
	}
	return struct {
		GroupHoldRequest
		Events map[string]any `json:"events"`
	}{r, parts}
}
