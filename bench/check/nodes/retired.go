package nodes

import (
	"context"
	"time"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/httpapi/client"
)

// Check checks a history against nodes that need no API key.
//
// Deprecated: use CheckWith.
func Check(
	ctx context.Context, r *rules.Result, run *history.Run, endpoints []string, clockSlack time.Duration,
) (map[uint32][]history.Place, error) {
	return CheckWith(ctx, r, run, client.Options{Endpoints: endpoints}, clockSlack)
}
