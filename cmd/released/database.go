package released

import (
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// DumpPostgres writes a database into a file, as statements of SQL. It needs pg_dump.
func DumpPostgres(t *testing.T, dsn, file string) {
	t.Helper()
	dsn = strings.ReplaceAll(dsn, "database=", "dbname=") // the keyword that libpq accepts; the last one counts
	dump := exec.CommandContext(t.Context(), "pg_dump", "--inserts", "--no-owner", "--no-privileges", "--dbname", dsn)
	dump.Stderr = os.Stderr
	text, err := dump.Output()
	must(t, err)
	must(t, os.WriteFile(file, text, 0o600))
}

// notForSessions matches a dump's commands for psql, and the statement that would empty the session's search path.
var notForSessions = regexp.MustCompile(`(?m)^(\\|SELECT pg_catalog\.set_config\('search_path').*$`)

// LoadPostgres runs the statements of a dump.
func LoadPostgres(t *testing.T, db *sql.DB, file string) {
	t.Helper()
	_, err := db.ExecContext(t.Context(), notForSessions.ReplaceAllString(string(Read(t, file)), ""))
	must(t, err)
}

// These queries list a database's columns, with their tables.
const (
	SQLiteColumns = `select t.name, c.name from sqlite_master t, pragma_table_info(t.name) c
		where t.type = 'table' and t.name not like 'sqlite%'`
	PostgresColumns = `select table_name, column_name from information_schema.columns
		natural join information_schema.tables where table_schema = 'public' and table_type = 'BASE TABLE'`
)

// NoteRows reads every row of a database, and returns a function that checks that each row is unchanged. Migrations may
// add rows, columns and tables. A "table" or "table.column" that a migration rewrites must be listed in rewritten, and
// needs its own test.
func NoteRows(t *testing.T, db *sql.DB, listColumns string, rewritten ...string) (check func()) {
	t.Helper()
	columns := map[string][]string{}
	for _, row := range query(t, db, listColumns) {
		table, column, _ := strings.Cut(row, separator)
		isRewritten := slices.Contains(rewritten, table) || slices.Contains(rewritten, table+"."+column)
		if !isRewritten && !strings.HasSuffix(table, "schema_version") {
			columns[table] = append(columns[table], `t."`+column+`"`)
		}
	}
	before, count := map[string][]string{}, 0
	for table, names := range columns {
		selection := "select " + strings.Join(names, ", ") + " from " + table + " t"
		before[selection] = query(t, db, selection)
		count += len(before[selection])
	}
	if count == 0 {
		t.Fatal("the fixture's database has no rows")
	}
	return func() {
		t.Helper()
		for selection, rows := range before {
			after := query(t, db, selection)
			for _, row := range rows {
				if !slices.Contains(after, row) {
					t.Errorf("a migration lost or changed a row of %q:\n%q", selection, row)
				}
			}
		}
	}
}

const separator = " | "

// query returns each row of a query's result as one text.
func query(t *testing.T, db *sql.DB, statement string) (texts []string) {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), statement)
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	defer func() { _ = rows.Close() }()
	names, err := rows.Columns()
	must(t, err)
	for rows.Next() {
		cells, words := make([]any, len(names)), make([]string, len(names))
		for i := range cells {
			cells[i] = new(any)
		}
		must(t, rows.Scan(cells...))
		for i, cell := range cells {
			words[i] = fmt.Sprint(*cell.(*any))
		}
		texts = append(texts, strings.Join(words, separator))
	}
	must(t, rows.Err())
	return texts
}
