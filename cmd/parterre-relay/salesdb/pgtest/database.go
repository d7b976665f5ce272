//go:build peers

package pgtest

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

// sharedServer is the DSN of the server of tools/with-postgres, which differs in each run. It is read before the tests
// begin, so that Go's test cache does not take it for one of their inputs.
var sharedServer = os.Getenv("PARTERRE_TEST_POSTGRES")

// Database returns the DSN of an empty database, until the test ends. Under tools/with-postgres all tests share one
// server. Otherwise each test gets its own.
func Database(t *testing.T) string {
	t.Helper()
	return Copy(t, "template0", nil)
}

// Copy works like Database, and returns a copy of a template. If the server lacks the template, fill gets the DSN of an
// empty database, which becomes the template. fill must close its connections.
func Copy(t *testing.T, template string, fill func(dsn string)) string {
	t.Helper()
	server := sharedServer
	if server == "" {
		server = Start(t).DSN()
	}
	ctx, name := context.WithoutCancel(t.Context()), "test_"+strings.ToLower(rand.Text())
	conn, err := pgx.Connect(ctx, server)
	must(t, err)
	execute := func(statement string) {
		t.Helper()
		_, err := conn.Exec(ctx, statement)
		must(t, err)
	}
	t.Cleanup(func() {
		_, err := conn.Exec(ctx, `drop database if exists `+name+` with (force)`)
		must(t, errors.Join(err, conn.Close(ctx)))
	})
	dsn, exists := server+" database="+name, false
	execute(`select pg_advisory_lock(0)`) // tests of other packages may want the same template
	must(t, conn.QueryRow(ctx, `select count(*) > 0 from pg_database where datname = $1`, template).Scan(&exists))
	if !exists {
		execute(`create database ` + name)
		fill(dsn)
		execute(`alter database ` + name + ` rename to ` + template)
	}
	execute(`select pg_advisory_unlock(0)`)
	execute(`create database ` + name + ` template ` + template)
	return dsn
}
