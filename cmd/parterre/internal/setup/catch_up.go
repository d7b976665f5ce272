package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/ctl"
	"github.com/parterre/parterre/httpapi/client"
)

// This file waits for a node that has just started. On the owner's socket, such a node tells the cluster's status and
// members before it has replayed its log. A command that acts on them must wait first.

const (
	catchUpPoll = 100 * time.Millisecond
	// maxCatchUpWait is how long a setup waits before it reads the status or the members.
	maxCatchUpWait = 10 * time.Second
)

var errNotCaughtUp = errors.New("the node has not caught up since its start")

// awaitCatchUp waits until the node has applied everything that was decided before its start.
func awaitCatchUp(ctx context.Context, api *client.Client) error {
	isCaughtUp := func(c client.Check) bool { return c.Check == cluster.CheckCaughtUp && c.OK }

	for hasAnswered := false; ; hasAnswered = true {
		readiness, err := api.Ready(ctx)
		wasCutShort := hasAnswered && ctx.Err() != nil
		if err != nil && !wasCutShort {
			return err
		}
		if err == nil && (readiness.Status == "ready" || slices.ContainsFunc(readiness.Checks, isCaughtUp)) {
			return nil
		}

		if wasCutShort || !ctl.Sleep(ctx, catchUpPoll) {
			return cli.Fail(cli.ExitFailure, fmt.Errorf("%w (%w): `parterre status` says why", errNotCaughtUp, ctx.Err()))
		}
	}
}

func (s *setupRun) awaitCatchUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxCatchUpWait)
	defer cancel()
	return awaitCatchUp(ctx, s.api)
}

// currentStatus returns the cluster's status, once the node has caught up.
func (s *setupRun) currentStatus(ctx context.Context) (*client.ClusterStatus, error) {
	if err := s.awaitCatchUp(ctx); err != nil {
		return nil, err
	}
	return s.api.Cluster(ctx)
}

// currentMembers returns the cluster's members, once the node has caught up.
func (s *setupRun) currentMembers(ctx context.Context) (*client.Members, error) {
	if err := s.awaitCatchUp(ctx); err != nil {
		return nil, err
	}
	return s.api.Members(ctx)
}
