package client

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// AllotmentRequest creates or changes an allotment. Omitted fields stay unchanged.
type AllotmentRequest struct {
	Add        *AllottedPlaces `json:"add,omitempty"`
	Remove     *AllottedPlaces `json:"remove,omitempty"`
	OpensAt    *Moment         `json:"opens_at,omitempty"`    // when its sale begins; zero = with the event
	ReleasesAt *Moment         `json:"releases_at,omitempty"` // it is open to everybody from then on; zero = never
	IfVersion  uint32          `json:"if_version,omitempty"`
}

// Moment is a time that can be cleared: the zero time is sent as null.
type Moment struct{ time.Time }

// MarshalJSON returns the time in RFC 3339, or null.
func (m Moment) MarshalJSON() ([]byte, error) {
	if m.IsZero() {
		return []byte("null"), nil
	}
	return m.Time.MarshalJSON()
}

// AllottedPlaces are the named places and the places that match Where.
type AllottedPlaces struct {
	Selection
	Where *Where `json:"where,omitempty"`
}

// Where selects the seats and whole tables that match all its conditions. The zero Where matches all, and is
// refused beside named places. Lists that are empty but not nil are refused, unless there is another condition.
type Where struct {
	Sections   []string `json:"sections,omitempty"`
	Categories []string `json:"categories,omitempty"`
	Rows       []string `json:"rows,omitempty"` // prefixes of labels, such as A-1
	Accessible bool     `json:"accessible,omitempty"`
	// Areas selects all places of these areas, also held and sold places. Areas without a condition select no seats.
	Areas []string `json:"areas,omitempty"`
}

// MarshalJSON keeps a condition whose list has turned out empty from matching all places.
func (w Where) MarshalJSON() ([]byte, error) {
	hasCondition := w.Accessible || len(w.Sections)+len(w.Categories)+len(w.Rows)+len(w.Areas) > 0
	hasList := w.Sections != nil || w.Categories != nil || w.Rows != nil || w.Areas != nil
	if hasList && !hasCondition {
		return []byte(`{"sections":[]}`), nil // a node refuses this
	}

	type plain Where
	return json.Marshal(plain(w))
}

// Allotment is an allotment, and how many places are in it.
type Allotment struct {
	Allotment  string     `json:"allotment"`
	OpensAt    *time.Time `json:"opens_at"`
	ReleasesAt *time.Time `json:"releases_at"`
	Released   bool       `json:"released"`
	Free       int        `json:"free"` // neither held nor sold
	Held       int        `json:"held"`
	Sold       int        `json:"sold"`
	Version    uint32     `json:"version"`
}

// Allotments lists an event's allotments.
type Allotments struct {
	Event      string      `json:"event"`
	Revision   uint64      `json:"revision"`
	Allotments []Allotment `json:"allotments"`
}

// TakingFrom makes a read show as free the places that a request with these allotments may take.
func TakingFrom(allotments ...string) Option {
	return func(k *call) { k.set("allotments", strings.Join(allotments, ",")) }
}

// Allotments lists an event's allotments.
func (c *Client) Allotments(ctx context.Context, event string, options ...Option) (*Allotments, error) {
	return into[Allotments](ctx, c, http.MethodGet, eventPath(event, "allotments"), nil, options)
}

// PutAllotment makes or changes an allotment.
func (c *Client) PutAllotment(
	ctx context.Context, event, allotment string, r AllotmentRequest, options ...Option,
) (*Receipt, error) {
	return into[Receipt](ctx, c, http.MethodPut, eventPath(event, "allotments", allotment), r, options)
}

// DeleteAllotment opens an allotment's places to everybody, and forgets its name.
func (c *Client) DeleteAllotment(ctx context.Context, event, allotment string, options ...Option) error {
	return c.do(ctx, http.MethodDelete, eventPath(event, "allotments", allotment), nil, nil, options)
}
