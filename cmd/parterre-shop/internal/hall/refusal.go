package hall

import (
	"errors"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// Refusal says why a date stays as it is.
type Refusal struct {
	// Reason is one of the labels below; "" = nothing is refused. Earlier versions stored a translated sentence.
	Reason  words.Label     `json:"refusal"`
	Place   string          `json:"place,omitempty"` // a label
	Sold    int64           `json:"sold,omitempty"`
	Places  int64           `json:"places,omitempty"`
	NextAt  time.Time       `json:"next_at,omitzero"`
	Problem *client.Problem `json:"problem,omitempty"`
}

// The reasons of refusals. They are stored, and the other fields of a refusal have their values.
const (
	TableTaken   = words.Label("%s is taken. Places at tables are not moved: give the buyer others in the order first.")
	AreaTooSmall = words.Label("%s: %s are sold, and there would be only %s places.")
	TooManyMoves = words.Label("Its hall was changed eight times in a day. The next change is possible from %s.")
	ByCluster    = words.Label("The cluster has refused it: %s")

	underWay      = words.Label("Another change of its hall is under way.")
	otherHall     = words.Label("It is in another hall.")
	otherCurrency = words.Label("It has another currency.")
	changed       = words.Label("It was changed by others meanwhile.")
	givenUp       = words.Label("The change was given up.")
	unavailable   = words.Label("This does not work at the moment. Try again.")
)

// refusalOf returns the refusal for an error of a request to the cluster.
func refusalOf(err error) Refusal {
	p, is := errors.AsType[*client.Problem](err)
	if !is || p.Status >= 500 || p.Status == 429 {
		return Refusal{Reason: unavailable}
	}
	next, err := time.Parse(time.RFC3339+".", p.Detail[strings.LastIndexByte(p.Detail, ' ')+1:])
	if err == nil && p.Code == client.CodeInUse {
		return Refusal{Reason: TooManyMoves, NextAt: next}
	}
	return Refusal{Reason: ByCluster, Problem: p}
}
