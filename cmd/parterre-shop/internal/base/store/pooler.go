package store

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
)

// ErrPooler says that a backup would go through a connection pooler. pg_dump empties the search_path of its session, and
// the pooler would hand that session to the shop, which then finds no table (github.com/pgbouncer/pgbouncer/issues/452).
var ErrPooler = errors.New("a connection pooler such as PgBouncer answers, and a backup through it would break the shop")

// connectLimit bounds an attempt to connect to one address, unless the URL has connect_timeout.
const connectLimit = 5 * time.Second

// RefusePooler returns [ErrPooler] if a pooler answers at a URL of PostgreSQL. It accepts a proxy that gives each
// connection a new session. It changes no session.
func RefusePooler(ctx context.Context, url string) error {
	settings, err := pgx.ParseConfig(url)
	if err != nil {
		return errors.New("it is no valid URL of PostgreSQL, or names a file that cannot be read") // err may have the password
	}
	settings.DefaultQueryExecMode = pgx.QueryExecModeExec // a prepared statement would stay in a pooler's session
	if settings.ConnectTimeout == 0 {
		settings.ConnectTimeout = connectLimit
	}
	return refuseSharedSessions(func() (backend, error) { return meetBackend(ctx, settings) })
}

// backend describes the server's process that has answered a new connection.
type backend struct {
	isAnnounced           bool      // the connection began with this process's id, in place of which poolers invent an id
	isKept                bool      // the same process has answered the next transaction
	startedAt, answeredAt time.Time // by the server's clock
}

// newSessionsInARow is how many connections must each get a new session. A pooler opens new sessions now and then, too.
const newSessionsInARow = 8

// refuseSharedSessions returns [ErrPooler] unless each connection gets a session of its own. An invented process id
// proves no pooler, since a proxy that routes cancellations invents ids, too. deploy/postgres/backup.sh also counts new
// sessions.
func refuseSharedSessions(meet func() (backend, error)) error {
	var previous backend
	for range 1 + newSessionsInARow {
		current, err := meet()
		switch {
		case err != nil:
			return err
		case current.isAnnounced && current.isKept:
			return nil
		case !current.isKept || current.startedAt.Before(previous.answeredAt):
			return ErrPooler
		}
		previous = current
	}
	return nil
}

// meetBackend opens a connection, asks which process serves it, and closes it.
func meetBackend(ctx context.Context, settings *pgx.ConnConfig) (b backend, err error) {
	conn, err := pgx.ConnectConfig(ctx, settings)
	if err != nil {
		return b, err
	}
	defer func() { _ = conn.Close(ctx) }()
	var firstID, secondID uint32
	if err := conn.QueryRow(ctx, `select pg_backend_pid()`).Scan(&firstID); err != nil {
		return b, err
	}
	err = conn.QueryRow(ctx, `select pid, coalesce(backend_start, 'epoch'), clock_timestamp()
		from pg_stat_get_activity(pg_backend_pid())`).Scan(&secondID, &b.startedAt, &b.answeredAt)
	b.isAnnounced = firstID == conn.PgConn().PID()
	b.isKept = firstID == secondID
	return b, err
}
