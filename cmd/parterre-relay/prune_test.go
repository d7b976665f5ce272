//go:build peers

package main

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
)

func TestPruningKeepsRecentPendingAndLiveChanges(t *testing.T) {
	_, db := startDatabase(t)
	must(t, salesdb.Migrate(t.Context(), db))
	execute(t, db, `insert into events (event, revision, changes_revision, webhooks_revision, chart, name, currency, state)
		select unnest(array['old', 'pending', 'namesake', 'live']), 1, 1, 1, '', '', '', 'deleted';
		insert into changes select event, 1, 'event.deleted', '2020-01-01', '{}' from events;
		insert into changes values ('namesake', 2, 'event.created', '2020-01-02', '{}'),
			('namesake', 3, 'event.deleted', now(), '{}');
		update events set prune_until = '2020-01-01' where event != 'live';
		insert into webhook_endpoints values ('slow');
		insert into webhook_positions values ('slow', 'pending', 0)`)
	must(t, prune(t.Context(), db, time.Now().Add(-time.Hour)))
	wantCount(t, db, 4, `select count(*) from changes`)
	wantCount(t, db, 0, `select count(*) from changes where event in ('old', 'namesake') and revision = 1`)
	execute(t, db, `delete from webhook_positions`)
	must(t, prune(t.Context(), db, time.Now().Add(time.Hour)))
	wantCount(t, db, 0, `select count(*) from changes where event != 'live'`)
	wantCount(t, db, 1, `select count(*) from changes`)
}
