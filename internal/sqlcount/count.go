package sqlcount

import (
	"context"
	"database/sql/driver"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
)

// Statements and Transactions are the counts since the process began.
var Statements, Transactions atomic.Uint64

// The shop exports the counts under these names.
const (
	StatementsMetric   = "parterre_shop_database_statements_total"
	TransactionsMetric = "parterre_shop_database_transactions_total"
)

func count(query string) {
	switch word, _, _ := strings.Cut(query, " "); word {
	case "begin", "begin;", "commit", "rollback", "savepoint", "release":
	default:
		Statements.Add(1)
	}
}

// Tracer counts the statements of connections to PostgreSQL.
type Tracer struct{}

// TraceQueryStart counts a statement.
func (Tracer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	count(query.SQL)
	return ctx
}

// TraceQueryEnd does nothing.
func (Tracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// Connector counts the statements of connections to SQLite.
type Connector struct{ driver.Connector }

// fullConn lists the methods that database/sql uses of such a connection.
type fullConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.Pinger
	driver.SessionResetter
	driver.Validator
}

// Connect opens a connection.
func (c Connector) Connect(ctx context.Context) (driver.Conn, error) {
	opened, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return conn{opened.(fullConn)}, nil
}

type conn struct{ fullConn }

func (c conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	count(query)
	return c.fullConn.ExecContext(ctx, query, args)
}

func (c conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	count(query)
	return c.fullConn.QueryContext(ctx, query, args)
}
