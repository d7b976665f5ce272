package hall

import (
	"errors"
	"strings"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// Refusal says why a date stays as it is.
type Refusal struct {
	// Reason is one of the codes below; "" = nothing is refused. Earlier versions stored a translated sentence.
	Reason  string          `json:"refusal"`
	Place   string          `json:"place,omitempty"` // a label
	Sold    int64           `json:"sold,omitempty"`
	Places  int64           `json:"places,omitempty"`
	NextAt  time.Time       `json:"next_at,omitzero"`
	Problem *client.Problem `json:"problem,omitempty"`
}

// The reasons of refusals. They are stored.
const (
	UnderWay      = "under_way" // another change
	OtherHall     = "other_hall"
	OtherCurrency = "other_currency"
	TableTaken    = "table_taken"    // Place is at a table, and is held or sold
	AreaTooSmall  = "area_too_small" // Place would have Places, and Sold are sold
	Changed       = "changed"        // by others meanwhile
	GivenUp       = "given_up"
	TooManyMoves  = "too_many_moves" // until NextAt
	ByCluster     = "by_cluster"     // with Problem
	Unavailable   = "unavailable"    // the error may pass
)

// refusalOf returns the refusal for an error of a request to the cluster.
func refusalOf(err error) Refusal {
	p, is := errors.AsType[*client.Problem](err)
	if !is || p.Status >= 500 || p.Status == 429 {
		return Refusal{Reason: Unavailable}
	}
	next, err := time.Parse(time.RFC3339+".", p.Detail[strings.LastIndexByte(p.Detail, ' ')+1:])
	if err == nil && p.Code == client.CodeInUse {
		return Refusal{Reason: TooManyMoves, NextAt: next}
	}
	return Refusal{Reason: ByCluster, Problem: p}
}
