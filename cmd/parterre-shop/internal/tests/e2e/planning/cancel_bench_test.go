package planning

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// BenchmarkCancelPage asks for the page that cancels a performance of 20,000 orders. Each has two seats and a car park,
// and was paid at the till. One is really sold, and the others are copies of its rows.
func BenchmarkCancelPage(b *testing.B) {
	const orders = 20_000
	s := e2e.OpenAt(b, shoptest.StartSecondNode(b), e2e.WithUsualPauses)
	jar, err := cookiejar.New(nil)
	e2e.Succeeds(b, err)
	browser := &http.Client{Jar: jar}
	read := func(answer *http.Response, err error) string {
		e2e.Succeeds(b, err)
		defer func() { _ = answer.Body.Close() }()
		page, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			b.Fatalf("%s, %v: %s", answer.Status, err, page)
		}
		return string(page)
	}
	read(browser.PostForm(s.Shop+"/staff/sign-in", url.Values{"key": {s.Key(b, "olga", "box_office", "planner")}}))
	cart := url.Values{"cart": {rand.Text()}, "date": {shoptest.Event}}.Encode()
	for _, press := range []string{"&text=2*1", "&text=2", "&pay=cash&sum=11500"} {
		read(browser.Post(s.Shop+"/staff/sell", "application/x-www-form-urlencoded", strings.NewReader(cart+press)))
	}
	says := func(text string) bool { return strings.Contains(read(browser.Get(s.Shop+eventPages+"/cancel")), text) }
	poll.For(b, "the sale", func() bool { return says(e2e.Francs("115.00")) })

	keys, err := store.ReadKeys(s.Keys)
	e2e.Succeeds(b, err)
	db, err := store.Open(b.Context(), s.Database, keys, s.Log)
	e2e.Succeeds(b, err)
	defer func() { _ = db.Close() }()
	for _, table := range []string{"purchases", "payments", "orders", "tickets"} {
		multiply(b, db, table, orders)
	}
	sum := i18n.In("en", time.UTC).Money(orders*115_00, "CHF")
	for b.Loop() {
		if !says(sum) {
			b.Fatalf("the page does not name %s", sum)
		}
	}
}

var anID = regexp.MustCompile(`\b[0-9A-Z]{6}([0-9A-Z]{20})\b`)

// multiply copies the rows of a table until it has each so many times. The IDs in a copy begin with its number.
func multiply(b *testing.B, db *store.Store, table string, times int) {
	rows, err := db.Query(`select * from ` + table)
	e2e.Succeeds(b, err)
	columns, err := rows.Columns()
	e2e.Succeeds(b, err)
	var marks []string
	var targets []any
	scanned := make([]any, len(columns))
	for i := range columns {
		marks = append(marks, fmt.Sprint("$", i+1))
		targets = append(targets, &scanned[i])
	}
	var originals [][]any
	for rows.Next() {
		e2e.Succeeds(b, rows.Scan(targets...))
		originals = append(originals, slices.Clone(scanned))
	}
	e2e.Succeeds(b, rows.Err())
	insert := `insert into ` + table + ` values (` + strings.Join(marks, ", ") + `)`
	for _, row := range originals {
		e2e.Succeeds(b, db.Tx(func(tx *sql.Tx) (err error) {
			for n := 1; n < times && err == nil; n++ {
				for i, value := range row {
					if text, is := value.(string); is {
						row[i] = anID.ReplaceAllString(text, fmt.Sprintf("%06d$1", n))
					}
				}
				_, err = tx.Exec(insert, row...)
			}
			return err
		}))
	}
}
