//go:build !race

package queryplans

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// allowedScan lets statements read tables or indexes without equal keys.
type allowedScan struct {
	reads string // matches the whole name of the table or of the index
	in    string // matches a part of the statement
	why   string
}

// overEvents matches the condition of reports.Query.
const overEvents = `(where|and) true\b`

var allowedScans = []allowedScan{
	{`shop|\w*schema_version|sqlite_master|pg_\w+`, ``, "one row, or the database's own tables"},
	{`\w+`, ` rotated where |pragma_table_info`, "the keys are checked: sealed values only until there are fingerprints"},
	{`invoices|purchases_created`, `\(select invoices from shop\)|max\((number|created)\)`, "only the last rows"},
	{`purchases_created`, `order by created desc limit 50`, "the newest orders"},
	{`purchases_created`, `from erasures where`, "stops at the first purchase after an erasure"},
	{`purchases_by_sale`, `order by at desc limit`, "the newest orders; for a key of few events, only the index is read"},
	{`purchases_by_sale`, `sold_at >= \$1 and reserved_until > 0`, "the comparison reads only its period"},
	{`purchases_by_sale`, `^select backed_up = 0 and exists `, "stops at the first entry of the index"},
	{`purchases_reserved`, ``, "it has only the reservations that are open or being settled"},
	{`purchases_owing`, ``, "it has only the orders whose buyers owe money"},
	{`positions|staff_passkeys`, `^delete from (positions|staff_passkeys$)`, "a few rows, which a recovery deletes"},
	{`purchases`, `^select provider from purchases`, "once, before a recovery without keys"},
	{`purchases`, `^select (lost|provider, payment) from purchases where (lost|payment) `, "once, in the command recover"},
	{`orders`, `^select not exists \(select 1 from orders\)$`, "stops at the first row, in the relay's command rejoin"},
	{`positions`, `^select .* from positions order by`, "a start and a rejoin check the position of every partition"},
	{`webhook_endpoints`, `^insert into webhook_positions .* from rewinds `, "a restore sets every endpoint back"},
	{`orders`, `^with recursive with_orders `, "one entry of the index for each event"},
	{`settings`, ``, "a row for each field of the settings' pages"},
	{`vat_rates`, `order by scope, category limit 1`, "the first row of the index"},
	{`staff_people\w*|staff_links`, ``, "at most 200 people, those who have left, and their recent links"},
	{`ballots|ballot_dates\w*`, ``, "a row for each ballot, and for each of its dates until they are past"},
	{`purchases_imported|codes_imported`, `imported != ''`, "staff list imports, or go through them in portions"},
	{`codes_successor`, `^select code, typed from codes`, "once for a file of gift cards; it has only replaced codes"},
	{`postings_at`, `where kind = 'imported' `, "a report reads the rows of its period"},
	{`purchases_taken_back`, ``, "it has only the orders of imports that were taken back"},
	{`coins`, ``, "a row for each currency"},
	{`refund_accounts`, `^delete from refund_accounts$`, "once, in the command recover"},
	{`purchases|payments`, `^update purchases set listed = (captured|amount where imported) `, "once, in the command recover"},
	{`kept_at_paypal`, ``, "it is empty unless PayPal keeps payments, and each import of fees then follows their refunds"},
	{`audit_entries\w*|audit_mails`, ``, "a row for each change of people or of a guarded setting, which expires"},
	{`staff_sessions|stewards|hall_changes`, ``, "a few rows, which are deleted when they end"},
	{
		`\w+_due|people_not_indexed|purchases_unpaid|purchases_old_codes|money_cases_open|transfers_open|shows_elapsed`,
		``, "these indexes have only the rows that wait for work",
	},
	{`entries_without_mailbox`, ``, "it has only the rows that wait for work"},
	{`people_without_mailbox`, ``, "it has only the rows that wait for work"},
	{`codes_gift_cards|codes_members|payments_closings`, ``, "these indexes have only what staff list or count"},
	{`events|tickets`, `having count\(a.ticket\)`, "the report of attendance, if it is about most events"},
	{`events|sales_totals`, overEvents, "reports of all events"},
	{`shows_minutes`, `order by minutes desc limit 1`, "the last row of the index"},
	{`events`, `state !?= 'deleted'|counted = 0`, "staff's pages and background work that are about all events"},
	{`purchases_created|payments_at|invoices_at`, `\b(created|at) >= \$1\b`, "a report reads only its period"},
	{`exchanges_at`, `from exchanges where at > 0 and at >= \$1 and at < \$2`, "a report reads only its period"},
	{`postings_at|payments_booked|j`, `from journal (j )?where at >= \$\d`, "a report reads only its period"},
	{`postings|payments`, `from journal where at < \$1 and till !?= ''`, "a balance is the sum of all earlier rows"},
	{`postings_at`, `select distinct event from postings where at >= \$1`, "a closing reads its period"},
	{`postings`, `where subject like \$1 group by subject`, "the first reading of a provider's account"},
	{`closed_clocks`, ``, "a row for each closing, and two for each year"},
	{`postings_gift_cards|payments`, `from journal where \(debit = 'gift_cards'`, "the page of gift cards sums them up"},
	{
		`postings|postings_gift_cards|payments|purchases|till_counts`, `\) as figures group by|where not p.step in`,
		"a ledger file's assertions",
	},
	{`purchases`, `purchase between \$1 and \$2`, "a short link is the beginning of a key"},
	{`purchases|codes`, `(purchase|code) > \$1( order by (purchase|code) limit|$)`, "the books are opened only once"},
	{`invoices`, `order by number desc limit`, "one page, in the order of the key"},
	{`\w+_unsent`, `m.step = 'failed'`, "only the mails that were given up"},
	{`refused_addresses|refused_addresses_at`, `where for_good = 1$`, "the rows of 30 days, at a start"},
	{`refused_addresses_at`, `order by r.at desc`, "the newest rows, until the reader has enough"},
	{`purchases`, `^select exists \(select 1 from purchases\)$`, "stops at the first row"},
	{`order_metadata|changes_metadata_of`, `^select exists \(select 1 from order_metadata\)`, "stops at the first row"},
	{`\w+`, `\) portion order by| where \w+ > \$1 and \w+ <= \$2`, "expired data is removed daily, in portions"},
	{`\w*brought_codes\w*`, `^select min\(hash\)`, "stops at the first row"},
	{`answers\w*|brought_codes\w*`, `^select event from answers union`, "daily"},
	{`\w+`, ` where false$`, "personal data that is not erased by its address; the statement is never sent"},
	{
		`notices|staff_actions|money_cases`, `^delete from notices where subscriber|'Passed on:|^select \w+, (why|note) `,
		"an operator erases a person",
	},
	{`customers`, `^select customer, note from`, "an operator erases a person"},
	{`customers|people|codes\w*`, `\b(customer|purchase|code) > \$1 .*order by \w+ limit \$2$`, "an export, in portions"},
	{`greetings`, `^delete from greetings as own where exists`, "an operator erases a person; greetings are of 90 days"},
	{`subscriptions`, `from subscriptions order by name$`, "the list of all; staff make a few each season"},
	{`codes_batch|purchases_code`, `group by batch|and code_uses > 0`, "the page of codes sums up all batches"},
	{`letters`, `from letters order by created desc`, "staff write few letters"},
	{`money_cases`, `from money_cases where kind in`, "a note of a report; few purchases have a case"},
	{`orders|tickets|people|consents`, `group by people.mail_hash`, "a letter goes to the buyers of many events"},
	{`regular_seats\w*`, `where r.ended = 0 and r.replaced_by = ''$`, "staff list all subscribers"},
	{`subscriptions|regular_seats\w*`, `^delete from subscriptions where events`, "staff take an import back"},
	{`purchases_payer|exchanges_at`, `^with recursive given `, "the page for moving out reads transfers and exchanges"},
	{`unstored_subscriptions\w*`, ``, "it has only the rows that wait for work"},
	{`dropped_tickets\w*`, `from dropped_tickets cross join`, "a report corrects these few tickets"},
	{`tickets`, `= 'season' and kind`, "staff renew season tickets once a season"},
	{`invoices`, `^select distinct currency, account from invoices$`, "once for each file from the bank"},
	{`sightings_at|transfers_former`, `\bat >= \$1\b`, "a bank's file is compared with the transfers of its days"},
	{`bank_drafts|bank_layouts|move_drafts|move_imports`, ``, "a few rows"},
	{`bank_reports`, `^delete from bank_reports where exists`, "erasing a customer deletes all; they are of 30 days"},
	{`payments_till`, `^select distinct till from payments`, "staff choose a till; no buyer waits for it"},
}

// matcher reports whether a scan of a statement is allowed.
type matcher func(statement string, s scan) bool

func (a allowedScan) matcher() matcher {
	reads, in := regexp.MustCompile(`^(`+a.reads+`)$`), regexp.MustCompile(a.in)
	return func(statement string, s scan) bool {
		return (reads.MatchString(s.table) || reads.MatchString(s.index)) && in.MatchString(statement)
	}
}

var (
	hasNoPlan    = regexp.MustCompile(`^($|create |savepoint |rollback |release |set local |vacuum |pragma )`)
	onlySQLite   = regexp.MustCompile(`sqlite_master|unixepoch`)
	onlyPostgres = regexp.MustCompile(`(current_setting|set_config|to_regclass|date_part)\(|\bpg_| skip locked$`)
)

// newPlanner returns the planner of a new database, and the statements that are never sent to it.
func newPlanner(t *testing.T) (plan planner, foreign *regexp.Regexp) {
	s := storetest.Open(t, storetest.Database(t))
	if storetest.OnPostgres() {
		return postgresPlanner(t, s), onlySQLite
	}
	return sqlitePlanner(t, s), onlyPostgres
}

func TestEveryStatementUsesAnIndex(t *testing.T) {
	code := readSource(t)
	places := code.statements()
	statements := slices.Sorted(maps.Keys(places))
	plan, foreign := newPlanner(t)
	isUnplanned := func(statement string) bool {
		return hasNoPlan.MatchString(statement) || foreign.MatchString(statement)
	}
	t.Run("the shop's statements", func(t *testing.T) {
		var allowed []matcher
		for _, a := range allowedScans {
			allowed = append(allowed, a.matcher())
		}
		isUsed, isReported := map[int]bool{}, map[string]bool{}
		for _, statement := range statements {
			if isUnplanned(statement) {
				continue
			}
			scans, err := plan(statement)
			if err != nil {
				t.Errorf("%s: %v:\n%s", places[statement], err, statement)
			}
			for _, s := range scans {
				i := slices.IndexFunc(allowed, func(allows matcher) bool { return allows(statement, s) })
				isUsed[i] = true
				if fault := places[statement] + " scans " + s.table; i < 0 && !isReported[fault] {
					isReported[fault] = true // for one of the variants
					t.Errorf("%s (index %q): search by an index, or add it to allowedScans:\n%s",
						fault, s.index, statement)
				}
			}
		}
		for i, a := range allowedScans {
			if !isUsed[i] && !storetest.OnPostgres() { // PostgreSQL's plans differ between versions
				t.Errorf("no statement needs the allowed scan of %s (%s): delete it", a.reads, a.why)
			}
		}
	})

	if !storetest.OnPostgres() { // PostgreSQL's plans differ between versions
		t.Run("every index is used", func(t *testing.T) {
			for _, index := range unusedIndexes(t, slices.DeleteFunc(slices.Clone(statements), isUnplanned)) {
				t.Errorf("no plan uses the index %s: rewrite the statement that needs it, or drop it", index)
			}
		})
	}

	// A statement could reach the database in a way that the search does not know, such as a function value.
	t.Run("no statement is missed", func(t *testing.T) {
		all := parameter.ReplaceAllString(strings.Join(statements, "\n"), "?")
		for _, literal := range code.literals {
			text, _ := strconv.Unquote(literal.Value)
			text, _, _ = strings.Cut(text, "%")
			if !strings.Contains(all, parameter.ReplaceAllString(tidy(strings.TrimSuffix(text, "$")), "?")) {
				t.Errorf("%s: cannot follow this SQL to the database: pass it there more plainly", code.place(literal))
			}
		}
	})

	t.Run("scans are recognized", func(t *testing.T) {
		for statement, isScan := range map[string]bool{
			`select step from purchases p where origin = $1 and origin != ''`:  false,
			`select step from purchases p where origin = $1`:                   true,
			`select step from purchases p where origin = $1 and created >= $2`: true,
			`update purchases set step = '' where payment = $1`:                true,
		} {
			scans, err := plan(statement)
			if err != nil || isScan != slices.ContainsFunc(scans, func(s scan) bool { return s.table == "purchases" }) {
				t.Errorf("%s has the scans %v: %v", statement, scans, err)
			}
		}
	})
}
