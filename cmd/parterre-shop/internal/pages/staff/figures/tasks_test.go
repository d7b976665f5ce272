package figures

import (
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestLostMailsAreThoseOfSoldOrdersOfComingEvents(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	exec := func(statement string, args ...any) {
		t.Helper()
		if _, err := db.Exec(statement, args...); err != nil {
			t.Fatal(err)
		}
	}

	for at, r := range []struct {
		mail    string
		forGood int
	}{{"ann", 1}, {"bob", 1}, {"busy", 0}, {"cat", 1}, {"no buyer", 1}, {"regular", 1}} {
		exec(`insert into refused_addresses (address, mail_hash, at, for_good, of_text, answer)
			values ($1, $2, $3, $4, 0, $2)`, r.mail, db.HashMail(r.mail), at, r.forGood)
	}
	for _, p := range []struct {
		id, mail, event string
		soldAt          int
	}{
		{"bob", "bob", "tour:a", 1},
		{"ann", "ann", "gala", 1},
		{"cat", "cat", "tour:b", 1},
		{"unpaid", "ann", "gala", 0},
		{"over", "ann", "past", 1},
		{"sent-again", "busy", "gala", 1},
		{"delivered", "dan", "gala", 1},
	} {
		exec(`insert into purchases (purchase, step, created, event, request, sold_at) values ($1, '', 1, $2, '', $3)`,
			p.id, p.event, p.soldAt)
		exec(`insert into people (purchase, name, mail, mail_hash) values ($1, $2, $2, $2)`, p.id, db.HashMail(p.mail))
	}
	for id, dates := range map[string][]string{"mixed": {"tour:a", "gala"}, "later": {"past", "gala"}} {
		exec(`insert into refused_addresses (address, mail_hash, at, for_good, of_text, answer)
			values ($1, $2, $3, 1, 0, $2)`, id, db.HashMail(id), -int(id[0]))
		exec(`insert into purchases (purchase, step, created, event, request, sold_at, dates, lines)
			values ($1, '', 1, $2, '', 1, $3, $4)`, id, dates[0], " "+strings.Join(dates, " ")+" ",
			`[{"id":"0","event":"`+dates[0]+`"},{"id":"1","event":"`+dates[1]+`"}]`)
		exec(`insert into people (purchase, name, mail, mail_hash) values ($1, $2, $2, $2)`, id, db.HashMail(id))
	}
	// The address that was refused last has many orders, all of a past event.
	exec(`with recursive numbers (n) as (select 1 union all select n + 1 from numbers where n < 150)
		insert into purchases (purchase, step, created, event, request, sold_at)
		select 'old-' || cast(n as text), '', 1, 'past', '', 1 from numbers`)
	exec(`insert into people (purchase, name, mail, mail_hash) select purchase, mail_hash, mail_hash, mail_hash
		from purchases, refused_addresses where purchase like 'old-%' and address = 'regular'`)

	var events []*catalog.Event
	for _, key := range []string{"past", "gala", "tour:a", "tour:b"} {
		events = append(events, &catalog.Event{Event: client.Event{Event: key}})
	}
	events[0].StartsAt = new(time.Now().AddDate(0, 0, -7))

	for allowed, want := range map[string]string{
		"": "cat bob ann later mixed", "tour:*": "cat bob", "gala tour:b": "cat ann", "gala past": "ann later",
	} {
		v := &frame.Visit{
			Server: &frame.Server{Books: reports.Books{Store: db}, Sale: &sale.Sale{Store: db}}, Words: i18n.In("en", time.UTC),
			R: httptest.NewRequest(http.MethodGet, "/", nil),
		}
		v.Me = &client.Key{KeySettings: client.KeySettings{Events: strings.Fields(allowed)}}
		v.Catalog = &scope.Catalog{Events: v.Me.Events}

		tasks, err := lostMails(v, events)
		if err != nil {
			t.Fatal(err)
		}
		var orders []string
		for _, task := range tasks {
			orders = append(orders, path.Base(task.Path))
		}
		if got := strings.Join(orders, " "); got != want {
			t.Errorf("a user of the events %q sees the orders %q, want %q", allowed, got, want)
		}
	}
}
