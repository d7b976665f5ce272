//go:build peers

package storetest

import (
	"flag"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
)

func init() {
	flag.BoolVar(&OnPostgres, "postgres", false, "databases on PostgreSQL")
	emptyPostgres, migratedPostgres = pgtest.Database, Postgres
}

// Postgres works like Database, for a test that is about PostgreSQL.
func Postgres(t *testing.T) string {
	t.Helper()
	return pgtest.Copy(t, "shop", func(dsn string) { migrate(t, dsn) })
}
