package webhook

import (
	"context"
	"database/sql"
)

// withoutFolding begins a transaction beside which no other transaction folds positions, or relies on their rows.
const withoutFolding = `set local lock_timeout = 0; select pg_advisory_xact_lock(x'666f6c64'::bigint)`

// foldPortion is how many events one transaction locks, for which the copier may have to wait.
const foldPortion = 1000

// fold moves each event's webhooks_revision to its last change, and leaves rows only for the endpoints that are behind.
// No endpoint's position changes by that.
func fold(ctx context.Context, db *sql.DB) error {
	const beginning = withoutFolding + ";" + byIndex
	for events := foldPortion; events == foldPortion; {
		err := inTransaction(ctx, db, beginning, func(tx *sql.Tx) error {
			return tx.QueryRowContext(ctx, `with news as (
					select event, webhooks_revision from events where changes_revision > webhooks_revision
					limit $1 for no key update skip locked
				), kept as (
					insert into webhook_positions (endpoint, event, revision)
					select endpoint, event, webhooks_revision from news, webhook_endpoints on conflict do nothing
				), moved as (
					update events set webhooks_revision = changes_revision where event = any(array(select event from news))
				) select count(*) from news`, foldPortion).Scan(&events)
		})
		if err != nil {
			return err
		}
	}
	return inTransaction(ctx, db, beginning, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `delete from webhook_positions p where unsent = '{}' and revision =
			(select webhooks_revision from events e where e.event = p.event and changes_revision <= webhooks_revision)`)
		return err
	})
}
