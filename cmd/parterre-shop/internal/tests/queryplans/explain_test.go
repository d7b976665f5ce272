//go:build !race

package queryplans

import (
	"database/sql"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// scan is a step of a plan that reads a table without equal keys to search by: all of it, or a range.
type scan struct {
	table string
	index string // empty if no index is used
}

// planner returns the scans of a statement.
type planner func(statement string) ([]scan, error)

func texts(t *testing.T, s *store.Store, query string) []string {
	all, err := s.Texts(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// nulls returns as many values as a statement has parameters.
func nulls(statement string) []any {
	names := parameter.FindAllString(statement, -1)
	slices.Sort(names)
	return make([]any, len(slices.Compact(names)))
}

var (
	sqliteStep  = regexp.MustCompile(`^(?:SCAN|SEARCH) (\w+)(?:.* INDEX (\w+))?`)
	sqliteByKey = regexp.MustCompile(`^SEARCH \w+ (EXISTS )?USING (COVERING INDEX \w+|INDEX \w+|.*PRIMARY KEY) \(\w+=`)
)

// sqlitePlanner reads the lines of "explain query plan" (sqlite.org/eqp.html).
func sqlitePlanner(t *testing.T, s *store.Store) planner {
	tables := texts(t, s, `select name from sqlite_schema where type = 'table'`)
	views := strings.Join(texts(t, s, `select sql from sqlite_schema where type = 'view'`), " ")
	aliases := regexp.MustCompile(`\b(` + strings.Join(tables, "|") + `) (?:as )?(\w+)`)
	return func(statement string) (scans []scan, err error) {
		subqueries := map[string]bool{}
		for row := range s.Rows(t.Context(), `explain query plan `+statement, nulls(statement)...) {
			var line string
			if err := row(new(int), new(int), new(int), &line); err != nil {
				return nil, err
			}
			if kind, name, _ := strings.Cut(line, " "); kind == "CO-ROUTINE" || kind == "MATERIALIZE" {
				subqueries[name] = true
			}
			step := sqliteStep.FindStringSubmatch(line)
			isOfValues := line == "SCAN CONSTANT ROW" || strings.HasSuffix(line, "-ROW VALUES CLAUSE")
			if step == nil || isOfValues || subqueries[step[1]] || sqliteByKey.MatchString(line) {
				continue
			}
			found := scan{step[1], step[2]}
			for _, alias := range aliases.FindAllStringSubmatch(statement+" "+views, -1) {
				if alias[2] == found.table {
					found.table = alias[1]
				}
			}
			scans = append(scans, found)
		}
		return scans, nil
	}
}

// unusedIndexes returns the indexes that SQLite uses for no statement. A statement that misses its index may search by
// the first column of another, which looks like no scan, and yet reads all entries of a ballot. Unique indexes have
// another purpose, and so have those of the tables events and tickets, which are the relay's.
func unusedIndexes(t *testing.T, statements []string) []string {
	s := storetest.Open(t, storetest.Database(t))
	unused := texts(t, s, `select name from sqlite_schema
		where sql like 'create index %' and tbl_name not in ('events', 'tickets')`)
	for _, statement := range statements {
		for row := range s.Rows(t.Context(), `explain query plan `+statement, nulls(statement)...) {
			var line string
			if err := row(new(int), new(int), new(int), &line); err != nil {
				t.Fatal(err)
			}
			if step := sqliteStep.FindStringSubmatch(line); step != nil {
				unused = slices.DeleteFunc(unused, func(index string) bool { return index == step[2] })
			}
		}
	}
	return unused
}

// postgresNode is a node of "explain (format json)".
type postgresNode struct {
	Type      string `json:"Node Type"`
	Table     string `json:"Relation Name"`
	Index     string `json:"Index Name"`
	Condition string `json:"Index Cond"`
	Plans     []postgresNode
}

// fill gives each table rows whose values all differ. Without statistics PostgreSQL joins tables in any order.
const fill = `set session_replication_role = replica; -- checks no foreign keys
	do $$ declare t record; begin
		for t in select table_name, string_agg(case data_type when 'timestamp with time zone' then 'to_timestamp(i)'
				else 'i::text::' || data_type end, ', ' order by ordinal_position) as cells
			from information_schema.columns where table_schema = current_schema()
			and table_name in (select tablename from pg_tables) group by table_name
		loop
			execute format('insert into %I select %s from generate_series(2, 500) i; analyze %1$I',
				t.table_name, t.cells);
		end loop;
	end $$`

// postgresPlanner asks for the plan that holds for all values. Scans and the joins that need them are the cheapest way
// to read small tables, so they are turned off: PostgreSQL then uses them only if it has no other way.
func postgresPlanner(t *testing.T, s *store.Store) planner {
	firstColumns := map[string]string{}
	for _, pair := range texts(t, s, `select indexrelid::regclass || ' ' || pg_get_indexdef(indexrelid, 1, true)
		from pg_index`) {
		index, column, _ := strings.Cut(pair, " ")
		firstColumns[index] = column
	}

	var collect func(n postgresNode, table string) []scan
	collect = func(n postgresNode, table string) (scans []scan) {
		if n.Table != "" {
			table = n.Table // a bitmap's index is below the node of its table
		}
		if n.Type == "Seq Scan" || n.Index != "" && !strings.Contains(n.Condition, "("+firstColumns[n.Index]+" = ") {
			scans = append(scans, scan{table, n.Index})
		}
		for _, below := range n.Plans {
			scans = append(scans, collect(below, table)...)
		}
		return scans
	}

	conn, err := s.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_, err = conn.ExecContext(t.Context(), fill+`; set plan_cache_mode = force_generic_plan; set jit = off;
		set enable_seqscan = off; set enable_hashjoin = off; set enable_mergejoin = off; set enable_material = off`)
	if err != nil {
		t.Fatal(err)
	}

	return func(statement string) ([]scan, error) {
		plan, err := genericPlan(t, conn, statement)
		if err != nil {
			return nil, err
		}
		return collect(plan, ""), nil
	}
}

func genericPlan(t *testing.T, conn *sql.Conn, statement string) (postgresNode, error) {
	if _, err := conn.ExecContext(t.Context(), `prepare one as `+statement); err != nil {
		return postgresNode{}, err
	}
	explain := `explain (format json) execute one`
	if count := len(nulls(statement)); count > 0 {
		explain += `(null` + strings.Repeat(`, null`, count-1) + `)`
	}
	var answer []byte
	var plans [1]struct{ Plan postgresNode }
	explained := conn.QueryRowContext(t.Context(), explain).Scan(&answer)
	_, dropped := conn.ExecContext(t.Context(), `deallocate one`)
	err := errors.Join(explained, dropped, json.Unmarshal(answer, &plans))
	return plans[0].Plan, err
}
