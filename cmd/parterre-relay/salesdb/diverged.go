package salesdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/httpapi/client"
)

// ErrOlderDirectory says that the cluster went back in time without a restore. It then gives the revisions of copied
// changes to other changes, and leaves no revision free for the notice of a gap.
var ErrOlderDirectory = errors.New("the cluster lacks changes that were copied from it, so it runs on an older copy " +
	"of its data directory: stop it, and start it on the current directory. If that is lost, pass the older one through " +
	"`parterre restore`, and then run `parterre-shop recover` for a shop, or `parterre-relay rejoin` for a relay")

// lookBack is how many entries before each position are compared with the copy when a copier starts.
const lookBack = 64

// storedPosition is a row of the table positions.
type storedPosition struct {
	partition     int
	position      string
	completeUntil sql.Null[Time] // null = the default, which SQLite has in another format
}

// eachPosition calls a function for each position that has left the beginning of its partition.
func (c *Copier) eachPosition(ctx context.Context, do func(storedPosition) error) error {
	var all []storedPosition
	err := eachRow(ctx, c.DB, func(row *sql.Rows) error {
		var p storedPosition
		err := row.Scan(&p.partition, &p.position, &p.completeUntil)
		if logIndex(p.position) > 0 {
			all = append(all, p)
		}
		return err
	}, `select partition_number, position, nullif(complete_until, '1970-01-01 00:00:00+00')
		from positions order by partition_number`)
	for i := 0; i < len(all) && err == nil; i++ {
		err = do(all[i])
	}
	return err
}

// historyOf returns the name that a position has for its cluster; "" = the position is older than such names.
func historyOf(position string) string {
	_, history, _ := strings.Cut(position, ".")
	return history
}

// checkHistory returns ErrOtherHistory or ErrOlderDirectory unless the cluster goes on from what was copied.
func (c *Copier) checkHistory(ctx context.Context) error {
	hasPosition := false
	err := c.eachPosition(ctx, func(p storedPosition) error {
		hasPosition = true
		if err := c.checkPosition(ctx, p); err != nil {
			return err
		}
		return c.checkLastEntries(ctx, p)
	})
	if err != nil {
		return err
	}
	if !hasPosition {
		return nil
	}
	return c.checkRevisions(ctx)
}

// checkRevisions returns ErrOlderDirectory if the copy of an event is ahead of the cluster. A log also grows without
// changes.
func (c *Copier) checkRevisions(ctx context.Context) error {
	copied := map[string]int64{}
	err := eachRow(ctx, c.DB, func(row *sql.Rows) error {
		var p progress
		err := row.Scan(&p.event, &p.changes)
		copied[p.event] = p.changes
		return err
	}, `select event, changes_revision from events where state != 'deleted'`)
	if err != nil {
		return err
	}
	isBehind := func(e *client.Event) bool { return int64(e.Revision) < copied[e.Event] }
	for e, err := range c.API.AllEvents(ctx) {
		if err == nil && isBehind(e) { // a list may be stale
			e, err = c.API.Event(ctx, e.Event, client.Strong())
		}
		switch {
		case client.CodeOf(err) == client.CodeUnknownEvent: // it was deleted a moment ago
		case err != nil:
			return err
		case isBehind(e):
			return ErrOlderDirectory
		}
	}
	return nil
}

// checkBeginning returns an error if a partition is about to begin in another history than the other partitions have.
// Every cluster accepts the position 0.
func (c *Copier) checkBeginning(ctx context.Context, from, to string) error {
	if logIndex(from) > 0 {
		return nil
	}
	return c.eachPosition(ctx, func(p storedPosition) error {
		if historyOf(p.position) == historyOf(to) {
			return nil
		}
		return c.checkPosition(ctx, p)
	})
}

// checkPosition returns ErrOtherHistory or ErrOlderDirectory if the cluster refuses a position.
func (c *Copier) checkPosition(ctx context.Context, p storedPosition) error {
	_, _, err := c.page(ctx, p.partition, client.After{Position: p.position})
	if client.CodeOf(err) != client.CodeHistoryChanged {
		return unlessGone(err)
	}
	page, err := c.keptPage(ctx, p.partition, "0")
	if err != nil {
		return err
	}
	if historyOf(p.position) == historyOf(page.Next) {
		return ErrOlderDirectory
	}
	return ErrOtherHistory
}

// checkLastEntries compares the changes around a position with the copy. An older directory accepts the position again
// once its log has grown that far.
func (c *Copier) checkLastEntries(ctx context.Context, p storedPosition) error {
	earlier := fmt.Sprint(max(0, logIndex(p.position)-lookBack)) + strings.TrimLeft(p.position, "0123456789")
	page, err := c.keptPage(ctx, p.partition, earlier)
	for i := 0; err == nil && i < len(page.Changes); i++ {
		if change := &page.Changes[i]; change.At.After(p.completeUntil.V.Time) {
			err = checkCopied(ctx, c.DB, change)
		}
	}
	return unlessGone(err)
}

// checkCopied returns ErrOlderDirectory if the copy has another change with the same revision. It ignores rows before
// a gap and rows of a deleted event, since a rejoin leaves lost changes there.
func checkCopied(ctx context.Context, db rowReader, c *client.Change) error {
	var at sql.Null[Time]
	err := db.QueryRowContext(ctx, `select max(at) from changes where event = $1 and revision = $2 and type != $3`,
		c.Event, int64(c.Revision), ChangesMissing).Scan(&at)
	if err != nil {
		return err
	}
	if !at.Valid || at.V.Equal(c.At) {
		return nil
	}
	var differs bool
	err = db.QueryRowContext(ctx, `select exists (select 1 from events e where event = $1 and state != 'deleted'
		and exists (select 1 from changes where event = $1 and revision = $2 and at != $4)
		and e.revision + 1 - $2 = (select count(*) from changes where event = $1 and revision >= $2 and type != $3))`,
		c.Event, int64(c.Revision), ChangesMissing, c.At).Scan(&differs)
	if differs {
		return ErrOlderDirectory
	}
	return err
}

func unlessGone(err error) error {
	if client.CodeOf(err) == client.CodeChangesGone {
		return nil
	}
	return err
}
