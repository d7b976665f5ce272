//go:build !race

package layers

import (
	"go/ast"
	"go/types"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// wings are the folders of internal, and the program. Each imports only itself and those before it.
var wings = []string{
	"base", "formats", "programme", "selling", "finance", "audience", "office", "pages", "app", "demo", "commands",
	program, "tests",
}

func wingOf(name string) string {
	wing, _, _ := strings.Cut(name, "/")
	return wing
}

func rankOf(name string) int { return slices.Index(wings, wingOf(name)) }

// unitsOf returns the packages of the wings from one to another.
func unitsOf(first, last string) []*unit {
	isElsewhere := func(u *unit) bool { return rankOf(u.name) < rankOf(first) || rankOf(u.name) > rankOf(last) }
	return slices.DeleteFunc(slices.Clone(shopUnits()), isElsewhere)
}

// servesRealShops reports whether a package is more than a tool for tests, demonstrations and measurements.
func (u *unit) servesRealShops() bool { return wingOf(u.name) != "demo" && wingOf(u.name) != "tests" }

func TestEveryPackageHasAWing(t *testing.T) {
	for _, u := range shopUnits() {
		if rankOf(u.name) < 0 {
			t.Errorf("%s must be in one of the folders %s", u.name, wings)
		}
		if len(u.unread) > 0 && u.servesRealShops() {
			t.Errorf("%s has files behind build tags, which these tests do not read: %s", u.name, u.unread)
		}
	}
	for _, wing := range wings {
		if len(unitsOf(wing, wing)) == 0 {
			t.Errorf("the wing %s has no package", wing)
		}
	}
}

func TestEachWingSaysWhatItHolds(t *testing.T) {
	for _, u := range shopUnits() {
		wing, rest, _ := strings.Cut(u.name, "/")
		folder, _, _ := strings.Cut(rest, "/")
		readme, _ := os.ReadFile(root + shop + "/internal/" + wing + "/README.md")
		if folder != "" && !strings.Contains(string(readme), "`"+folder+"`") {
			t.Errorf("%s/README.md does not name %s", wing, folder)
		}
	}
}

// sharedByAreas has each site of the pages, with the package that its areas share.
var sharedByAreas = map[string]string{"pages/staff": "pages/staff/frame", "pages/storefront": "pages/storefront/site"}

// site returns the site to which a package of the pages belongs.
func (u *unit) site() string { return path.Join(strings.Split(u.name, "/")[:2]...) }

// storefrontUnits returns the storefront with its areas.
func storefrontUnits() []*unit {
	return slices.DeleteFunc(unitsOf("pages", "pages"), func(u *unit) bool { return u.site() != "pages/storefront" })
}

// mayImport reports whether one package may import another. Among the pages, a site imports its areas, and they import
// only what they share. The demo reaches pages only over HTTP.
func mayImport(from, to string) bool {
	switch {
	case wingOf(to) == "pages" && wingOf(from) == "pages":
		return path.Dir(to) == from || to == sharedByAreas[path.Dir(from)]
	case (wingOf(to) == "pages" || to == "app") && wingOf(from) == "demo":
		return false
	}
	return rankOf(to) <= rankOf(from)
}

func TestImportsKeepToTheWings(t *testing.T) {
	for _, u := range shopUnits() {
		for _, imported := range u.Imports() {
			if name, isShops := strings.CutPrefix(imported.Path(), internal); isShops && !mayImport(u.name, name) {
				t.Errorf("%s must not import %s", u.name, name)
			}
		}
	}
}

// A change of the readers would make the tests of nearly all packages run again.
func TestSellingDoesNotImportTheReadersOfBankFiles(t *testing.T) {
	wantUse(t, "finance/bankimport", internal+"formats/bankfile.Row")
	for _, u := range unitsOf("base", "selling") {
		for _, imported := range u.Imports() {
			if strings.HasPrefix(imported.Path(), internal+"formats/bankfile") && u.name != "formats/bankfile" {
				t.Errorf("%s must not import %s", u.name, imported.Path())
			}
		}
	}
}

var (
	// databases matches the packages with which the database is reached, and their types.
	databases = regexp.MustCompile(`^(database/sql|github\.com/jackc|modernc\.org|` +
		regexp.QuoteMeta(internal+"base/store") + `|` + regexp.QuoteMeta(salesdb) + `)($|[./])`)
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
	wantUse(t, "selling/sale", internal+"base/store.Store")
	for _, u := range unitsOf("pages", "pages") {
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
	wantUse(t, "programme/scope", internal+"programme/catalog.Catalog")
	wantUse(t, "pages/storefront/events", internal+"programme/catalog.Public")
	for _, u := range storefrontUnits() {
		isWhole := func(n ast.Node) bool { return u.typeOf(n) == internal+"programme/catalog.Catalog" }
		for _, at := range u.places(isWhole) {
			t.Errorf("%s reaches events that are not announced: use the visit's catalogue", at)
		}
	}
}

// serving matches the types with which a request is read or answered.
var serving = regexp.MustCompile(`^net/http\.(Request|ResponseWriter|Cookie|Handler|HandlerFunc|ServeMux)$`)

// speakHTTP are the packages among the services that call other servers, or read their webhooks.
var speakHTTP = []string{"selling/pay", "selling/pay/stripe", "office/install"}

func TestServicesKnowNoRequest(t *testing.T) {
	wantUse(t, "base/form", "net/http.Request")
	for _, u := range append(unitsOf("formats", "office"), known.read(internal+"base/personaldata")) {
		if slices.Contains(speakHTTP, u.name) {
			continue
		}
		var outgoing ast.Node = &ast.BadDecl{}
		for _, at := range u.places(func(n ast.Node) bool {
			if f, is := n.(*ast.FuncDecl); is && u.name == "audience/notices" && f.Name.Name == "stay" {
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
	if queue, is := n.(*ast.CompositeLit); is && u.typeOf(n) == internal+"base/jobs.Queue" {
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

// Package personaldata erases in all tables, and package store makes the one row of the table shop. Its migrations are no
// Go. Package jobs writes the table of a queue for the package that made the queue.
func TestEveryTableHasOneWriter(t *testing.T) {
	writers := map[string][]string{}
	for _, u := range append(slices.Clone(shopUnits()), known.read(salesdb)) {
		if !u.servesRealShops() {
			continue
		}
		for n := range u.nodes() {
			for _, table := range u.writtenTables(n) {
				switch {
				case u.name == "base/personaldata", u.name == "base/store" && table == "shop":
				case table == "" && u.name != "base/jobs" && u.name != salesdb:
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
	for table, want := range map[string]string{"purchases": "selling/sale", "stewards": "office/session", "tickets": salesdb} {
		if !slices.Contains(writers[table], want) {
			t.Errorf("the statements with which %s writes %s were not found", want, table)
		}
	}
}
