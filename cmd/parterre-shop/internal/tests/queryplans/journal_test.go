//go:build !race

package queryplans

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	// writesJournal matches a statement that writes a table of the view journal, and adds tells an insert from a change.
	writesJournal = regexp.MustCompile(`(?i)\b(into|update|delete from|truncate|truncate table|drop table)` +
		`( or \w+)? "?(postings|payments)\b`)
	adds = regexp.MustCompile(`^insert into (postings|payments) .* closed_until `)
	// isHarmless matches the changes of payments that the view does not show.
	isHarmless = regexp.MustCompile(`^update payments set ((closing|about) = [^ ,]+( where |$)|` +
		`till = \$\d+ where [^()]* and means = 'gift'$)`)
)

// changesJournal reports whether a statement can change or drop a row of the journal, or add one to a closed period.
func changesJournal(statement string) bool {
	if adds.MatchString(statement) {
		return strings.Contains(statement, "do update")
	}
	return writesJournal.MatchString(statement) && !isHarmless.MatchString(statement)
}

// firstWithJournal is the schema that made the journal.
const firstWithJournal = 38

func TestNoStatementChangesARowOfTheJournal(t *testing.T) {
	places, writers := readSource(t).statements(), 0
	files, _ := filepath.Glob("../../base/store/schema/*.sql")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if number, _ := strconv.Atoi(strings.TrimSuffix(filepath.Base(file), ".sql")); number > firstWithJournal {
			for statement := range strings.SplitSeq(regexp.MustCompile(`--.*`).ReplaceAllString(string(text), ""), ";") {
				places[tidy(statement)] = file
			}
		}
	}
	for statement, place := range places {
		if changesJournal(statement) {
			t.Errorf("%s can change the journal: add a row by books.Post or sale's book instead:\n%s", place, statement)
		}
		if adds.MatchString(statement) {
			writers++
		}
	}
	if writers < 2 || len(files) == 0 {
		t.Errorf("%d inserts and %d schema files were found, so this test may check nothing", writers, len(files))
	}
	for _, statement := range []string{
		`update postings set at = 1`, `delete from postings where subject = $1`, `delete from payments`,
		`update payments set amount = $1 where payment = $2`, `update payments set closing = $1, amount = 0 where true`,
		`update payments set till = $1 where till = $2`, `update payments m set booked = at`,
		`insert into payments (payment) values ($1)`, `insert or replace into postings select closed_until from shop`,
		`insert into payments select closed_until from shop on conflict (payment) do update set amount = 0`,
	} {
		if !changesJournal(statement) {
			t.Errorf("this would pass: %s", statement)
		}
	}
}
