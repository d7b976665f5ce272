//go:build peers

package storetest

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
)

func init() {
	// One process accepts the connections of all tests, which on a busy machine takes longer than a shop waits.
	const patient = " connect_timeout=120"
	emptyPostgres = func(t testing.TB) string { return pgtest.Database(asTest(t)) + patient }
	migratedPostgres = func(t testing.TB) string { return Postgres(t) + patient }
}

// Postgres works like Database, for a test that is about PostgreSQL.
func Postgres(t testing.TB) string {
	t.Helper()
	return pgtest.Copy(asTest(t), "shop", func(dsn string) { migrate(t, dsn) })
}

// asTest skips a benchmark, since pgtest serves only tests.
func asTest(t testing.TB) *testing.T {
	test, isTest := t.(*testing.T)
	if !isTest {
		t.Fatal("this benchmark runs only on SQLite: unset PARTERRE_TEST_DATABASE")
	}
	return test
}
