//go:build !race

package floors

import (
	"go/ast"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

type floor string

const (
	wiring   floor = "the program"
	pages    floor = "pages"    // read a form, call a service, and show the result
	services floor = "services" // have the rules, and own their tables
	adapters floor = "adapters" // know one outside system or format
	ground   floor = "ground"   // serves all floors
	tools    floor = "tools"    // are for tests, demonstrations and measurements
)

// packagesOn has every package of the shop.
var packagesOn = map[floor]string{
	wiring: program,
	pages: `web staff staff/desk staff/audience staff/events staff/figures staff/gate staff/orders staff/settings
		staff/team staff/till`,
	services: `audit ballot banking books catalog codes gate hall letters membership notify payouts people personal post
		question reports retire sale scope season session setting ticket venue`,
	adapters: `analytics bank bank/terms einvoice helpdesk icc listing mailaddr nodes pasted pay pay/stripe pdf remote
		certificate install scanner signin wallet`,
	ground: "form pauses personal/cookies store watch words work",
	tools: `benchmark costtest endurance example floors pay/fake post/mailbox replay shoptest stage store/plans
		store/storetest`,
}

// mayImport has the floors that a floor may import.
var mayImport = map[floor][]floor{
	wiring:   {pages, services, adapters, ground, tools},
	pages:    {pages, services, adapters, ground},
	services: {services, adapters, ground},
	adapters: {services, adapters, ground},
	ground:   {ground},
	tools:    {services, adapters, ground, tools},
}

func floorOf(name string) floor {
	for f, names := range packagesOn {
		if slices.Contains(strings.Fields(names), name) {
			return f
		}
	}
	return ""
}

func unitsOn(floors ...floor) []*unit {
	isElsewhere := func(u *unit) bool { return !slices.Contains(floors, floorOf(u.name)) }
	return slices.DeleteFunc(slices.Clone(shopUnits()), isElsewhere)
}

func TestEveryPackageHasOneFloor(t *testing.T) {
	counts := map[string]int{}
	for name := range strings.FieldsSeq(strings.Join(slices.Collect(maps.Values(packagesOn)), " ")) {
		counts[name]++
	}
	for _, u := range shopUnits() {
		if counts[u.name] != 1 {
			t.Errorf("packagesOn names %s %d times, want once", u.name, counts[u.name])
		}
		if (u.name == "staff" || strings.HasPrefix(u.name, "staff/")) && floorOf(u.name) != pages {
			t.Errorf("%s must be among the pages", u.name)
		}
		if len(u.unread) > 0 && floorOf(u.name) != tools {
			t.Errorf("%s has files behind build tags, which these tests do not read: %s", u.name, u.unread)
		}
		delete(counts, u.name)
	}
	for name := range counts {
		t.Errorf("packagesOn names %s, which does not exist", name)
	}
}

// Among the pages, staff imports its areas, and they import nothing but desk.
func TestImportsKeepToTheFloors(t *testing.T) {
	for _, u := range shopUnits() {
		for _, imported := range u.Imports() {
			name, isShops := strings.CutPrefix(imported.Path(), internal)
			from, to := floorOf(u.name), floorOf(name)
			isJoined := u.name == "staff" && strings.HasPrefix(name, "staff/") ||
				strings.HasPrefix(u.name, "staff/") && name == "staff/desk"
			if isShops && (!slices.Contains(mayImport[from], to) || from == pages && to == pages && !isJoined) {
				t.Errorf("%s (%s) must not import %s (%s)", u.name, from, name, to)
			}
		}
	}
}

var (
	// databases matches the packages with which the database is reached, and their types.
	databases = regexp.MustCompile(`^(database/sql|github\.com/jackc|modernc\.org|` +
		regexp.QuoteMeta(internal+"store") + `|` + regexp.QuoteMeta(salesdb) + `)($|[./])`)
	// looksLikeSQL matches statements, and parts of them with a parameter.
	looksLikeSQL = regexp.MustCompile(`(?s)\bselect\s.+\sfrom\s|\b(insert\s+into|delete\s+from|order\s+by)\s|` +
		`\bupdate\s+\w+\s+set\s|[=<>(,]\s?\$\d|\b(SELECT|INSERT|UPDATE|FROM|WHERE)\s`)
)

// wantUse fails unless a package has a value of a type. So a rule about that type cannot pass because the type was
// renamed, or was not read.
func wantUse(t *testing.T, name, of string) {
	t.Helper()
	u := known.read(internal + name)
	if len(u.places(func(n ast.Node) bool { return u.typeOf(n) == of })) == 0 {
		t.Errorf("%s has no %s, so this test may check nothing", name, of)
	}
}

func TestPagesDoNotReachTheDatabase(t *testing.T) {
	wantUse(t, "sale", internal+"store.Store")
	for _, u := range unitsOn(pages) {
		for _, imported := range u.Imports() {
			if databases.MatchString(imported.Path()) {
				t.Errorf("%s imports %s: ask a service", u.name, imported.Path())
			}
		}
		for _, at := range u.places(func(n ast.Node) bool {
			name, _ := n.(*ast.Ident)
			used := u.Uses[name] // as a method that a service has from an embedded store
			return databases.MatchString(u.typeOf(n)) ||
				used != nil && used.Pkg() != nil && databases.MatchString(used.Pkg().Path())
		}) {
			t.Errorf("%s reaches the database: ask a service", at)
		}
		for _, at := range u.places(func(n ast.Node) bool { return looksLikeSQL.MatchString(u.text(n)) }) {
			t.Errorf("%s has SQL: move it into a service", at)
		}
	}
}

// TestPagesDoNotReadWithTheShopsKey holds the same rule for the staff's pages.
func TestBuyersPagesDoNotReachTheWholeCatalogue(t *testing.T) {
	wantUse(t, "scope", internal+"catalog.Catalog")
	u := known.read(internal + "web")
	for _, at := range u.places(func(n ast.Node) bool { return u.typeOf(n) == internal+"catalog.Catalog" }) {
		t.Errorf("%s reaches events that are not announced: use the visit's catalogue", at)
	}
}

// serving matches the types with which a request is read or answered.
var serving = regexp.MustCompile(`^net/http\.(Request|ResponseWriter|Cookie|Handler|HandlerFunc|ServeMux)$`)

func TestServicesKnowNoRequest(t *testing.T) {
	wantUse(t, "form", "net/http.Request")
	for _, u := range unitsOn(services) {
		var outgoing ast.Node = &ast.BadDecl{}
		for _, at := range u.places(func(n ast.Node) bool {
			if f, is := n.(*ast.FuncDecl); is && u.name == "notify" && f.Name.Name == "stay" {
				outgoing = f // it refuses the redirects of a request that the shop sends
			}
			isOutgoing := n.Pos() >= outgoing.Pos() && n.Pos() < outgoing.End()
			return !isOutgoing && serving.MatchString(u.typeOf(n))
		}) {
			t.Errorf("%s handles a request: let the page read it, and pass values", at)
		}
	}
}

// writes matches the beginning of a statement that writes, with its table. A table that is not in the text is "" or %.
var writes = regexp.MustCompile(`(?i)\b(?:(?:insert(?:\s+or\s+\w+)?|replace|merge)\s+into|delete\s+from)` +
	`\s+"?(\w+|%|$)|` +
	`\bupdate\s+(?:or\s+\w+\s+)?"?(?:(\w+)"?\s+(?:(?:as\s+)?\w+\s+)?set\b|(%)\S+\s+set\b|$)`)

func TestEveryWayOfWritingATableIsFound(t *testing.T) {
	for _, statement := range []string{
		`insert into t`, `INSERT OR IGNORE INTO "t"`, `replace into t`, `merge into t`, `delete from "t"`,
		`update t set`, `update "t" as a set`, `update t a set`, `update or ignore t set`,
	} {
		if found := writes.FindStringSubmatch(statement); found == nil || strings.Join(found[1:], "") != "t" {
			t.Errorf("%s: found %q", statement, found)
		}
	}
}

// writtenTables returns the tables that a node writes: by a statement, or as the table of a queue.
func (u *unit) writtenTables(n ast.Node) (tables []string) {
	if queue, is := n.(*ast.CompositeLit); is && u.typeOf(n) == internal+"work.Queue" {
		for _, field := range queue.Elts {
			if pair, is := field.(*ast.KeyValueExpr); is && types.ExprString(pair.Key) == "Table" {
				tables = append(tables, u.text(pair.Value))
			}
		}
	}
	for _, found := range writes.FindAllStringSubmatch(u.text(n), -1) {
		tables = append(tables, strings.Trim(strings.ToLower(strings.Join(found[1:], "")), "%"))
	}
	return tables
}

// Package personal erases in all tables, and package store makes the one row of the table shop. Its migrations are no
// Go. Package work writes the table of a queue for the package that made the queue.
func TestEveryTableHasOneWriter(t *testing.T) {
	writers := map[string][]string{}
	for _, u := range append(unitsOn(wiring, pages, services, adapters, ground), known.read(salesdb)) {
		for n := range u.nodes() {
			for _, table := range u.writtenTables(n) {
				switch {
				case u.name == "personal", u.name == "store" && table == "shop":
				case table == "" && u.name != "work" && u.name != salesdb:
					t.Errorf("%s does not name the table that it writes", positions.Position(n.Pos()))
				case table != "" && !slices.Contains(writers[table], u.name):
					writers[table] = append(writers[table], u.name)
				}
			}
		}
	}
	for table, names := range writers {
		if len(names) > 1 {
			t.Errorf("the table %s is written by %s: let one of them own it", table, strings.Join(names, " and "))
		}
	}
	for table, want := range map[string]string{"purchases": "sale", "stewards": "session", "tickets": salesdb} {
		if !slices.Contains(writers[table], want) {
			t.Errorf("the statements with which %s writes %s were not found", want, table)
		}
	}
}
