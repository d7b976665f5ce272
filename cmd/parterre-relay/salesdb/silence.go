package salesdb

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/parterre/parterre/internal/guard"
)

// A server that vanishes closes no connection. TCP notices after a quarter of an hour, and never if a proxy in between
// still acknowledges. A limit on the time of statements would end long reports, too. So when an answer is late, a new
// connection asks the server whether it works on the statement, and the old one is closed if the server does not.
const (
	watchInterval = time.Second
	// askAfter is how long a connection waits before the server is asked about it.
	askAfter = 3 * time.Second
	// giveUpAfter is how long it waits if the server cannot be asked either.
	giveUpAfter = 30 * time.Second
	// askLimit bounds the question, and each attempt to connect for it.
	askLimit = 3 * time.Second
)

var errSilent = errors.New("PostgreSQL does not answer on this connection")

// watch closes the connections of a pool that have fallen silent.
type watch struct {
	settings *pgx.ConnConfig
	stop     context.CancelFunc
	lines    sync.Map                  // the open ones, as keys
	failed   atomic.Pointer[time.Time] // when a connection last led to a server that is gone or demoted
}

func startWatch(settings *pgx.ConnConfig) *watch {
	ctx, stop := context.WithCancel(context.Background())
	w := &watch{settings: settings, stop: stop}
	task := guard.Task(nil, "watching the database's connections")
	task.Go(task.Restarting(ctx, func() {
		for {
			select {
			case <-time.After(watchInterval):
				w.look(ctx)
			case <-ctx.Done():
				return
			}
		}
	}))
	return w
}

// distrust notes that all connections that are open now may lead to a server that is gone.
func (w *watch) distrust() { w.failed.Store(new(time.Now())) }

// distrusts reports whether a connection was opened before the last call of distrust.
func (w *watch) distrusts(opened time.Time) bool {
	failed := w.failed.Load()
	return failed != nil && opened.Before(*failed)
}

// nameSession gives a session a name of its own in pg_stat_activity. Poolers pass it on, unlike the process's number.
func nameSession(settings *pgx.ConnConfig) string {
	name := fmt.Sprintf("%.40s %.12s", cmp.Or(settings.RuntimeParams["application_name"], "parterre"), rand.Text())
	settings.RuntimeParams["application_name"] = name
	return name[len(name)-nameBytes:]
}

// nameBytes are the random end of a session's name. The server may change and shorten what else is in it.
const nameBytes = 12

// attach watches the connection that is made with these settings.
func (w *watch) attach(settings *pgx.ConnConfig) {
	name, dial := nameSession(settings), settings.DialFunc
	settings.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		l := &line{Conn: conn, name: name, watch: w}
		w.lines.Store(l, nil)
		return l, nil
	}
}

// look asks about the connections that have waited for long, and closes those that wait in vain.
func (w *watch) look(ctx context.Context) {
	late := map[*line]time.Time{}
	for key := range w.lines.Range {
		if l := key.(*line); time.Since(l.waitsSince()) > askAfter && time.Since(l.confirmed) > askAfter {
			late[l] = l.waitsSince()
		}
	}
	if len(late) == 0 {
		return
	}
	working, err := w.working(ctx)
	_, refused := errors.AsType[*pgconn.PgError](err) // as with too many connections: the server is there
	for l, since := range late {
		switch {
		case !l.waitsSince().Equal(since):
		case refused || errors.Is(err, errNameless) || slices.Contains(working, l.name):
			l.confirmed, l.suspected = time.Now(), time.Time{}
		case err != nil && min(time.Since(since), time.Since(l.confirmed)) < giveUpAfter:
		case !l.suspected.Equal(since):
			l.suspected = since // the answer may be on its way: the next look decides
		default:
			w.distrust()
			l.silent.Store(true)
			_ = l.Close()
		}
	}
}

var errNameless = errors.New("the server does not show the names of sessions")

// working returns the names of the sessions for which the server is at work or waits for a lock.
func (w *watch) working(ctx context.Context) ([]string, error) {
	settings := w.settings.Copy()
	settings.ConnectTimeout = askLimit
	own := nameSession(settings)
	conn, err := pgx.ConnectConfig(ctx, settings)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	defer func() { _ = conn.Close(ctx) }()
	rows, _ := conn.Query(ctx, fmt.Sprintf(`select right(application_name, %d) from pg_stat_activity
		where state not like 'idle%%' and wait_event_type is distinct from 'Client'`, nameBytes),
		pgx.QueryExecModeExec) // rows has its error
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err == nil && !slices.Contains(names, own) {
		err = errNameless
	}
	return names, err
}

// line is a network connection that knows since when it waits.
type line struct {
	net.Conn
	name   string
	watch  *watch
	silent atomic.Bool

	mu    sync.Mutex
	calls int       // reads and writes that are under way
	moved time.Time // when one last began or ended

	// Only the watch's goroutine uses these: when the server last worked for it, and which wait it did not know of.
	confirmed, suspected time.Time
}

// waitsSince returns when the line began to wait, or now if it does not wait.
func (l *line) waitsSince() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.calls == 0 {
		return time.Now()
	}
	return l.moved
}

func (l *line) count(calls int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.calls, l.moved = l.calls+calls, time.Now()
}

func (l *line) wait(call func([]byte) (int, error), b []byte) (int, error) {
	l.count(1)
	defer l.count(-1)
	n, err := call(b)
	if err != nil && l.silent.Load() {
		err = errSilent
	}
	return n, err
}

func (l *line) Read(b []byte) (int, error)  { return l.wait(l.Conn.Read, b) }
func (l *line) Write(b []byte) (int, error) { return l.wait(l.Conn.Write, b) }

func (l *line) Close() error {
	l.watch.lines.Delete(l)
	return l.Conn.Close()
}
