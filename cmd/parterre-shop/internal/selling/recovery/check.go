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

// The reasons, besides sale.ErrOlderDatabase, for which the shop must not work before a [Recovery].
var (
	ErrOlderCluster = errors.New("the cluster was recovered or restored, or is the wrong one")
	ErrRecovering   = errors.New("a recovery is unfinished")
)

// CheckHistory returns ErrRecovering, ErrOlderCluster or sale.ErrOlderDatabase unless database and cluster belong
// together. Any other error means that it cannot tell yet.
func CheckHistory(ctx context.Context, s *sale.Sale) error {
	var since int64
	if err := s.Store.QueryRowContext(ctx, `select recovering from shop`).Scan(&since); err != nil {
		return err
	}
	if since > 0 {
		return ErrRecovering
	}

	missing, err := preview(ctx, s, s.Inspect)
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

// preview calls inspect with the metadata of the orders that are not copied yet, and stores nothing.
//
// The positions in the change feed do not reveal every other cluster. So preview also looks for missing events that the
// feed does not know as deleted. It returns salesdb.ErrOtherHistory if the cluster never had such an event, or is empty
// while the event is to come. Otherwise it returns the keys of those events: the feed may have dropped their deletion.
func preview(
	ctx context.Context, s *sale.Sale, inspect func(context.Context, []client.Metadata) error,
) (unexplained []string, _ error) {
	copier := newCopier(s, inspect)
	if err := copier.Preview(ctx); err != nil {
		return nil, err
	}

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
		if isFeedComplete || isClusterEmpty && !e.isOverFor(0) {
			return nil, salesdb.ErrOtherHistory
		}
		unexplained = append(unexplained, e.key)
	}
	return unexplained, nil
}

// missingEvents returns the events with valid tickets that the cluster does not list, although the shop's key may see
// them and they cannot have been retired. It runs at each start of a shop, so it reads nothing of the listed events.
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

// checkMissing returns an error unless the cluster confirms that it lacks an event which it has not listed. The list of
// events has no strong read, and a node that has just joined may lack some events.
func checkMissing(ctx context.Context, s *sale.Sale, event string) error {
	_, err := s.Core.Event(ctx, event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		return nil
	}
	return cmp.Or(err, errors.New("a node does not list all events yet: wait until all nodes are ready"))
}
