package store_test

import (
	"database/sql"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/testing/reference"
)

const (
	descriptionsFile = "testdata/tables.txt"
	wholeTable       = "" // stands in place of a column's name, for the description of its table
)

// TestReferenceOfTables lists the columns of a migrated database. The shop's part has what the relay's lacks.
func TestReferenceOfTables(t *testing.T) {
	t.Parallel()
	open := func(file string) *sql.DB {
		db, err := sql.Open("sqlite", "file:"+file)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { db.Close() })
		return db
	}
	empty := open(filepath.Join(t.TempDir(), "relay.db?_pragma=synchronous(off)"))
	if err := salesdb.Migrate(t.Context(), empty); err != nil {
		t.Fatal(err)
	}
	notes := columnNotes(t, "../../../../parterre-relay/salesdb/schema", "schema")
	addDescriptions(t, notes)
	relay, shop := describeTables(t, empty, notes), describeTables(t, open(storetest.File(t)), notes)
	maps.DeleteFunc(shop, func(name, text string) bool { return relay[name] == text })
	for program, tables := range map[string]map[string]string{"parterre-relay": relay, "parterre-shop": shop} {
		text := ""
		for _, name := range slices.Sorted(maps.Keys(tables)) {
			text += tables[name] + "\n"
		}
		reference.Part(t, "reference/tables.md", program, text)
	}
}

// describeTables returns the section of each table and view, by its name.
func describeTables(t *testing.T, db *sql.DB, notes map[string]map[string]string) map[string]string {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), `select s.name, s.type = 'view', c.name, lower(c.type) ||
			iif(c.pk, ', key', iif(c."notnull", '', ' or null')), coalesce(c.dflt_value, '')
		from sqlite_schema s, pragma_table_info(s.name) c where s.name not like 'sqlite%' order by s.name, c.cid`)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	sections := map[string]string{}
	for rows.Next() {
		var table, column, kind, initial string
		var isView bool
		if err := rows.Scan(&table, &isView, &column, &kind, &initial); err != nil {
			t.Fatal(err)
		}
		head := reference.Head("column", "type", "default", "note")
		note := notes[table][column]
		row := reference.Row(reference.Code(column), kind, reference.Code(initial), note)
		if isView { // the types of a view's columns differ between SQLite and PostgreSQL
			head, row = "A view with these columns:\n\n", "- "+reference.Code(column)+"\n"
		}
		if sections[table] == "" {
			about := notes[table][wholeTable]
			if about == "" {
				t.Errorf("say in %s what a row of %s is", descriptionsFile, table)
			}
			sections[table] = "### " + reference.Code(table) + "\n\n" + reference.Wrapped(about, "") + "\n" + head
		}
		sections[table] += row
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return sections
}

// addDescriptions adds the texts of descriptionsFile to the notes. They replace the comments of the schema files.
func addDescriptions(t *testing.T, notes map[string]map[string]string) {
	t.Helper()
	text, err := os.ReadFile(descriptionsFile)
	if err != nil {
		t.Fatal(err)
	}
	entry := regexp.MustCompile(`(?m)^(\w+)(?:\.(\w+))?: (.*(?:\n .*)*)`)
	for _, m := range entry.FindAllStringSubmatch(string(text), -1) {
		table, column, description := m[1], m[2], m[3]
		if notes[table] == nil {
			notes[table] = map[string]string{}
		}
		notes[table][column] = description
	}
}

// columnNotes returns the comments behind columns in the schema files as Markdown, by table and column.
func columnNotes(t *testing.T, dirs ...string) map[string]map[string]string {
	t.Helper()
	statement := regexp.MustCompile(`(?m)^(?:create|alter) table (\w+)(?: rename to (\w+)|` +
		` add column (.*(?:\n +--.*)*)| \(.*((?:\n .*)*))`)
	comment := regexp.MustCompile(`(?m)^ *(\w+) .*?-- (.*(?:\n {8,}--.*)*)`)
	plain := strings.NewReplacer(" -- ", " ", "sealed", "encrypted")
	notes := map[string]map[string]string{}
	for _, dir := range dirs {
		files, _ := filepath.Glob(dir + "/*.sql")
		slices.SortStableFunc(files, func(a, b string) int { return len(a) - len(b) }) // 9.sql before 10.sql
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range statement.FindAllStringSubmatch(string(text), -1) {
				table, renamed := m[1], m[2]
				if renamed != "" {
					notes[renamed] = notes[table]
				}
				if m[3] == "" || notes[table] == nil {
					notes[table] = map[string]string{}
				}
				for _, c := range comment.FindAllStringSubmatch(m[3]+m[4], -1) {
					notes[table][c[1]] = reference.Text(plain.Replace(c[2]))
				}
			}
		}
	}
	return notes
}
