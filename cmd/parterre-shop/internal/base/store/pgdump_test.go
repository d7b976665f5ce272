package store

import (
	"slices"
	"testing"
)

func TestPgDumpGetsTheShopsConnection(t *testing.T) {
	want := []string{
		"PGDATABASE=sales", "PGHOST=db1,db2", "PGOPTIONS=-c a='b'", "PGPASSWORD=it's sslmode=@", "PGPORT=5432,5433",
		"PGSSLMODE=prefer", "PGUSER=shop",
	}
	for _, database := range []string{
		"postgres://shop:it's%20sslmode=%40@db1:5432,db2:5433/sales?sslmode=prefer&lock_timeout=9s&options=-c%20a%3D'b'",
		`host=db1,db2 port=5432,5433 sslmode = prefer user=shop password='it\'s sslmode=@' database=sales ` +
			`options='-c a=\'b\'' default_query_exec_mode=cache_statement`,
	} {
		got, err := libpqVariables(database)
		if err != nil {
			t.Fatalf("%s: %v", database, err)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s gives %q", database, got)
		}
	}
}
