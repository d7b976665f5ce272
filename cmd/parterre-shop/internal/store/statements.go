package store

import (
	"context"
	"database/sql/driver"
)

// maxStatements bounds the compiled statements of a connection, since some texts are made for one use.
const maxStatements = 256

// statementKeeper opens connections to SQLite that keep their compiled statements. Compiling a small write takes longer
// than running it, and all writes wait for each other. PostgreSQL's driver keeps statements by itself.
type statementKeeper struct{ driver.Connector }

// sqliteConn lists the methods that database/sql uses of SQLite's connections.
type sqliteConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.QueryerContext
	driver.Pinger
	driver.SessionResetter
	driver.Validator
}

type keepingConn struct {
	sqliteConn
	statements map[string]driver.Stmt
}

// Connect opens a connection.
func (k statementKeeper) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := k.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &keepingConn{conn.(sqliteConn), map[string]driver.Stmt{}}, nil
}

// ExecContext runs a statement, and compiles it at its first use. Queries are not kept: their rows outlive the call.
func (c *keepingConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	statement, isKept := c.statements[query]
	if !isKept {
		var err error
		if statement, err = c.PrepareContext(ctx, query); err != nil {
			return nil, err
		}
		if len(c.statements) == maxStatements {
			c.forget()
		}
		c.statements[query] = statement
	}
	return statement.(driver.StmtExecContext).ExecContext(ctx, args)
}

func (c *keepingConn) forget() {
	for _, statement := range c.statements {
		_ = statement.Close() // it repeats the error of its last run
	}
	clear(c.statements)
}

// Close closes the statements and the connection.
func (c *keepingConn) Close() error {
	c.forget()
	return c.sqliteConn.Close()
}
