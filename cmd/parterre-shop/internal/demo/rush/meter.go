package rush

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/procfs"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/sqlcount"
)

// Names of the programs that are no nodes.
const (
	shopProgram     = "shop"
	postgresProgram = "postgres"
	ownProgram      = "load" // buyers, payment provider and mail server
)

// Meter knows the programs of a run.
type Meter struct {
	Shop     int    // its process
	Metrics  string // the address of the shop's metrics
	Nodes    []*nodes.Node
	Postgres int // the server's first process; 0 = there is none on this machine
}

// Reading is what the programs have used so far.
type Reading struct {
	used    map[string]time.Duration // by program
	metrics map[string]float64       // of the shop
	calls   float64                  // that the nodes have answered
}

// servers returns the processes of shop and nodes, by their names.
func (m *Meter) servers() map[string]int {
	processes := map[string]int{shopProgram: m.Shop}
	for _, n := range m.Nodes {
		processes["node "+n.Name] = n.PID()
	}
	return processes
}

// NoteMemory raises the figures for shop and nodes in most to their resident bytes.
func (m *Meter) NoteMemory(most map[string]int64) error {
	for name, pid := range m.servers() {
		_, resident, err := process.Usage(pid)
		if err != nil {
			return fmt.Errorf("memory of %s: %w", name, err)
		}
		most[name] = max(most[name], resident)
	}
	return nil
}

// ShopPeakBytes returns the most resident memory that the shop has had since its start.
func (m *Meter) ShopPeakBytes() (int64, error) {
	shop, err := procfs.NewProc(m.Shop)
	if err != nil {
		return 0, err
	}
	status, err := shop.NewStatus()
	if err != nil {
		return 0, err
	}
	return int64(status.VmHWM), nil
}

// Read takes a reading.
func (m *Meter) Read(ctx context.Context) (r *Reading, err error) {
	r = &Reading{used: map[string]time.Duration{}}
	processes := m.servers()
	processes[ownProgram] = os.Getpid()
	for name, pid := range processes {
		if r.used[name], err = process.ProcessorTime(pid); err != nil {
			return nil, fmt.Errorf("processor time of %s: %w", name, err)
		}
	}
	if m.Postgres != 0 {
		if r.used[postgresProgram], err = familyTime(m.Postgres); err != nil {
			return nil, fmt.Errorf("processor time of PostgreSQL: %w", err)
		}
	}
	// The shop serves its metrics as a node does.
	if r.metrics, err = (&nodes.Node{Admin: m.Metrics}).Metrics(ctx); err != nil {
		return nil, fmt.Errorf("metrics of the shop: %w", err)
	}
	for _, n := range m.Nodes { // they count the calls of an older shop, too
		series, err := n.Metrics(ctx)
		if err != nil {
			return nil, fmt.Errorf("metrics of node %s: %w", n.Name, err)
		}
		for name, count := range series {
			if strings.HasPrefix(name, "parterre_http_requests_total{") && strings.Contains(name, `route="/v1/`) {
				r.calls += count
			}
		}
	}
	return r, nil
}

// sqlSince returns the statements and transactions since an earlier reading, for each of some purchases. It returns nil
// if the shop does not count them.
func (r *Reading) sqlSince(before *Reading, purchases float64) *SQL {
	if _, counts := r.metrics[sqlcount.StatementsMetric]; !counts {
		return nil
	}
	each := func(name string) float64 { return (r.metrics[name] - before.metrics[name]) / purchases }
	return &SQL{Statements: each(sqlcount.StatementsMetric), Transactions: each(sqlcount.TransactionsMetric)}
}

// tick is the unit of times in /proc.
const tick = 10 * time.Millisecond

// familyTime returns the processor time of a process and its children, also of children that have ended.
func familyTime(pid int) (used time.Duration, err error) {
	all, err := procfs.AllProcs()
	if err != nil {
		return 0, err
	}

	for _, p := range all {
		if s, err := p.Stat(); err == nil && (s.PID == pid || s.PPID == pid) { // others may end meanwhile
			used += time.Duration(int(s.UTime+s.STime)+s.CUTime+s.CSTime) * tick
		}
	}
	return used, nil
}

// InspectPostgres returns the first process of the server at a URL, or 0 if that server does not run on this machine.
// It refuses a database that has tables. They may be a shop's or a relay's, which a run would upgrade and fill.
func InspectPostgres(ctx context.Context, url string) (pid int, err error) {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	const query = `select exists (select 1 from pg_tables where schemaname = any(current_schemas(false)))`
	var hasTables bool
	if err := conn.QueryRow(ctx, query).Scan(&hasTables); err != nil {
		return 0, err
	}
	if hasTables {
		return 0, errors.New("this database has tables: name an empty one")
	}
	session, err := procfs.NewProc(int(conn.PgConn().PID()))
	if err != nil {
		return 0, nil
	}
	s, err := session.Stat()
	if err != nil || !strings.HasPrefix(s.Comm, "postgres") && s.Comm != "postmaster" {
		return 0, nil
	}
	return s.PPID, nil
}
