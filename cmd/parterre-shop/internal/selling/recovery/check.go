package recovery

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the check that a shop makes at each start: do its database and the cluster still belong together, or
// was one of them restored from a backup? The check reads the cluster's change feed, the list of changes from which the
// shop keeps its copy of the orders up to date.

// The reasons, besides sale.ErrOlderDatabase, for which the shop must not work before a [Recovery].
var (
	ErrOlderCluster = errors.New("the cluster was recovered or restored, or is the wrong one")
	ErrRecovering   = errors.New("a recovery is unfinished")
)

// CheckHistory returns ErrRecovering, ErrOlderCluster or sale.ErrOlderDatabase unless database and cluster belong
// together. Any other error means that it cannot tell yet.
func CheckHistory(ctx context.Context, s *sale.Sale) error {
	var since int64 // above 0 while a recovery is under way: see sale.Repair
	if err := s.Store.QueryRowContext(ctx, `select recovering from shop`).Scan(&since); err != nil {
		return err
	}
	if since > 0 {
		return ErrRecovering
	}

	// s.Inspect returns sale.ErrOlderDatabase if an order's record describes a purchase that the database lacks, or has
	// in an older state.
	missing, err := compareHistories(ctx, s, s.Inspect)
	if errors.Is(err, salesdb.ErrOtherHistory) {
		return ErrOlderCluster
	}
	if err != nil {
		return err
	}

	// These events may have been deleted on purpose, so they do not keep the shop from starting.
	if len(missing) > 0 {
		s.Log.Warn("the cluster lacks events with valid tickets; unless they were deleted, run `parterre-shop recover`",
			"events", missing)
	}
	return nil
}

func newCopier(s *sale.Sale, inspect func(context.Context, []client.Metadata) error) *salesdb.Copier {
	return &salesdb.Copier{API: s.Core, DB: s.Store.DB, Log: s.Log, Write: s.Store.Background, Inspect: inspect}
}

// compareHistories checks both directions, and stores nothing. To find an older database, it calls inspect with the
// metadata of the orders that are not copied yet. If it finds an older or a wrong cluster, it returns
// salesdb.ErrOtherHistory.
//
// It also returns the keys of events that have vanished from the cluster without an explanation. They may have been
// deleted so long ago that the change feed no longer has the deletion.
func compareHistories(
	ctx context.Context, s *sale.Sale, inspect func(context.Context, []client.Metadata) error,
) (unexplained []string, _ error) {
	copier := newCopier(s, inspect)
	if err := copier.Preview(ctx); err != nil {
		return nil, err
	}

	// Preview has compared the database's positions in the feed with the cluster's. A wrong cluster can pass that test,
	// so also look for events that the database has and the cluster lacks.
	missing, isClusterEmpty, err := missingEvents(ctx, s)
	if err != nil {
		return nil, err
	}
	if len(missing) == 0 {
		return nil, nil
	}

	inFeed, isFeedComplete, err := copier.EventsInFeed(ctx)
	if err != nil {
		return nil, err
	}
	for _, e := range missing {
		if inFeed[e.key] { // this cluster had the event, so it has deleted it
			continue
		}
		if err := checkMissing(ctx, s, e.key); err != nil {
			return nil, err
		}

		// A feed that has dropped nothing names every event that the cluster has ever had. So this cluster never had
		// the event, and is the wrong one, or an older one. A cluster without any event is judged the same way if the
		// shop has tickets for an event that has not ended yet.
		neverHadEvent := isFeedComplete
		if neverHadEvent || (isClusterEmpty && !e.hasEnded()) {
			return nil, salesdb.ErrOtherHistory
		}
		unexplained = append(unexplained, e.key)
	}
	return unexplained, nil
}

// missingEvents returns the events for which the shop has valid tickets, and which the cluster does not list. It leaves
// out events that the shop's API key may not see, and those that ended so long ago that they may have been removed as
// routine (see retirableAfter). It runs at each start of a shop, so it reads details only of unlisted events.
func missingEvents(ctx context.Context, s *sale.Sale) (missing []*copiedEvent, isClusterEmpty bool, _ error) {
	keys, err := copiedKeys(ctx, s)
	if err != nil {
		return nil, false, err
	}

	isListed := map[string]bool{}
	for e, err := range s.Core.AllEvents(ctx) {
		if err != nil {
			return nil, false, err
		}
		isListed[e.Event] = true
	}

	_, visible, err := ownKey(ctx, s)
	if err != nil {
		return nil, false, err
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return isListed[key] || !visible.Has(key) })
	unlisted, err := readEvents(ctx, s, keys)
	if err != nil {
		return nil, false, err
	}

	missing = slices.DeleteFunc(unlisted, func(e *copiedEvent) bool { return !e.isAtStake() })
	return missing, len(isListed) == 0, nil
}

// checkMissing asks the cluster for an event that it has not listed, and returns nil only if it confirms that it lacks
// the event. The list alone is no proof: it has no strong read, and a node that has just joined may lack some events.
func checkMissing(ctx context.Context, s *sale.Sale, event string) error {
	_, err := s.Core.Event(ctx, event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return nil
	}
	return cmp.Or(err, errors.New("a node does not list all events yet: wait until all nodes are ready"))
}
