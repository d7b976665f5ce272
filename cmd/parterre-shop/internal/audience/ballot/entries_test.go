package ballot

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

func TestAMailboxHasOneEntryAndOneMailADay(t *testing.T) {
	w := newWorld(t)
	first, second := w.ask(w.request("a.b@gmail.com")), w.request("ab+x@googlemail.com")
	second.Quantity = 4
	w.is("the second form", w.ask(second).Wish, first.Wish)
	w.ask(w.request("a.b@buyer.example"))
	w.ask(w.request("ab+lost@buyer.example"))
	w.is("entries", w.count("entries"), 3)
	w.mails(3)
	w.ok(w.Confirm(w.ctx, first))

	w.at(usual.Opens.Add(day))
	w.is("the form of the next day", w.ask(second).Wish, first.Wish)
	w.says(w.mails(1)[0], "a.b@gmail.com", "number 1", w.Link(first.ID))
	w.ask(w.request("ab+2@buyer.example")) // an address that was never confirmed blocks no mailbox
	w.says(w.mails(1)[0], "ab+2@buyer.example", "Confirm your entry")
	w.ask(w.request("ab@buyer.example"))
	w.is("entries", w.count("entries"), 3)
}

func TestAStrangersSuffixKeepsNobodyOut(t *testing.T) {
	w := newWorld(t)
	stranger, owner := w.request("anna+nowhere@buyer.example"), w.request("Anna@buyer.example")
	w.ask(stranger)
	w.mails(1)
	own := w.ask(owner)
	w.says(w.mails(1)[0], "Anna@buyer.example", w.Link(own.ID))
	w.ask(stranger)
	w.ask(owner)
	w.mails(0)
	w.at(usual.Opens.Add(day))
	w.is("the entry of the next day", w.ask(stranger).ID, own.ID)
}

func TestOnlyAConfirmationBeforeTheClosingGivesANumber(t *testing.T) {
	w := newWorld(t)
	w.ask(w.request("early@buyer.example"))
	link := regexp.MustCompile(`https://shop.test/entry/(\S+)`).FindStringSubmatch(w.mails(1)[0].Text)[1]
	e, late := got(w.Entry(w.ctx, link)), w.ask(w.request("late@buyer.example"))
	w.is("after opening the link", []any{e.State, e.Number, w.ballot().Count}, "[asked 0 0]")
	w.is("an unsigned link", got(w.Entry(w.ctx, e.ID)), nil)
	w.ok(errors.Join(w.Confirm(w.ctx, e), w.Confirm(w.ctx, e), w.Withdraw(w.ctx, e)))
	w.is("state", w.entry(1).State, Left)
	wish := Wish{[]string{saturday}, 4, "1", "Anna Muster"}
	w.ok(errors.Join(w.Confirm(w.ctx, e), w.Change(w.ctx, e, wish)))
	w.is("the entry", []any{w.entry(1).State, w.entry(1).Wish}, []any{In, wish})
	w.is("the public count", w.record().Count, 0)

	w.clock.Store(usual.Closes.UnixMilli()) // no step has run
	w.is("confirming", w.Confirm(w.ctx, late), ErrNotOpen)
	w.is("changing", w.Change(w.ctx, e, wish), ErrNotOpen)
	w.is("entering", w.Enter(w.ctx, w.ballot(), w.request("x@buyer.example")), ErrNotOpen)
	w.at(usual.Closes, usual.Opens) // another shop's clock is behind
	w.is("confirming", w.Confirm(w.ctx, late), ErrNotOpen)
	w.is("its number", got(w.ByID(w.ctx, late.ID)).Number, 0)
	w.ok(errors.Join(w.Withdraw(w.ctx, e), w.Withdraw(w.ctx, late)))
	w.is("coming back", w.Confirm(w.ctx, e), ErrNotOpen)
	w.is("count and rows", []any{w.record().Count, w.count("entries")}, "[1 1]")
}

func TestBadFormsAndLimits(t *testing.T) {
	w := newWorld(t)
	for name, spoil := range map[string]func(*Request){
		"date none":        func(r *Request) { r.Dates = nil },
		"date foreign":     func(r *Request) { r.Dates[0] = "other" },
		"category unknown": func(r *Request) { r.Category = "9" },
		"category none":    func(r *Request) { r.Category = "" },
		"category empty":   func(r *Request) { r.Category = "empty" },
		"places 0":         func(r *Request) { r.Quantity = 0 },
		"places 5":         func(r *Request) { r.Quantity = 5 },
		"mail form":        func(r *Request) { r.Address = "anna" },
		"mail domain":      func(r *Request) { r.Address = "anna@buyer" },
		"name none":        func(r *Request) { r.Name = " " },
		"name long":        func(r *Request) { r.Name = strings.Repeat("ü", 201) },
	} {
		r := w.request("a@buyer.example")
		spoil(r)
		faults, _ := errors.AsType[Faults](w.Enter(w.ctx, w.ballot(), r))
		if key := faults[strings.Fields(name)[0]]; len(faults) != 1 || i18n.In("fr", time.UTC).T(key) == key {
			t.Errorf("%s: %v", name, faults)
		}
	}
	w.is("entries", w.count("entries"), 0)

	w.Post.Tickets.Sale.Rules = sale.FraudRules{Window: time.Minute, RefuseAddress: 1}
	a, b := w.request("a@buyer.example"), w.request("b@buyer.example")
	a.Origin, b.Origin, a.Name = "home", "home", strings.Repeat("ü", 200)
	last := w.ask(a)
	w.is("from the same connection", w.Enter(w.ctx, w.ballot(), b), ErrTooMany)
	a.Origin, b.Origin = "curious", "curious"
	w.Post.Tickets.Sale.Rules.RefuseAddress = 2
	w.ok(errors.Join(w.Enter(w.ctx, w.ballot(), a), w.Enter(w.ctx, w.ballot(), a)))
	w.is("after an address that had entered", w.Enter(w.ctx, w.ballot(), b), ErrTooMany)
	w.at(usual.Opens.Add(-time.Second))
	w.is("too early", w.Enter(w.ctx, w.ballot(), b), ErrNotOpen)
	w.at(usual.Opens.Add(time.Hour))
	beyond := w.ask(b)
	w.ok(errors.Join(w.db.ExecTx(`update ballots set count = $1`, MaxEntries-1), w.Confirm(w.ctx, last)))
	w.is("confirming", w.Confirm(w.ctx, beyond), ErrFull)
	w.is("entering", w.Enter(w.ctx, w.ballot(), a), ErrFull)
	w.is("count", w.ballot().Count, MaxEntries)
}

func TestMembersOnly(t *testing.T) {
	w, to := newWorld(t), usual
	to.IsForMembers = true
	members := &membership.List{Post: w.Post}
	w.ok(errors.Join(w.save(friday, to), members.Put([]string{"in@club.example"}, draws, time.Now().Add(day), "en"),
		members.Put([]string{"former@club.example"}, draws, draws.Add(day), "en")))
	for name, want := range map[string]error{"in": nil, "former": ErrNoMember, "never": ErrNoMember} {
		w.is(name, w.Confirm(w.ctx, w.ask(w.request(name+"@club.example"))), want)
	}
	w.is("numbers", []any{w.ballot().Count, w.count("entries where number > 0")}, "[1 1]")
}

func TestACancelledDateLeavesAllWishes(t *testing.T) {
	w := newWorld(t)
	w.enter(3, "buyer.example")
	w.ok(w.Change(w.ctx, w.entry(2), Wish{[]string{friday}, 1, "1", "B"}))
	w.ok(w.Change(w.ctx, w.entry(3), Wish{[]string{saturday}, 1, "1", "C"}))
	for _, state := range []string{"cancelled", "paused", "on_sale"} { // a mistake
		got(w.core.PatchEvent(w.ctx, friday, client.Settings{State: state}))
		w.at(usual.Opens)
	}
	w.mails(0)
	got(w.core.PatchEvent(w.ctx, friday, client.Settings{State: "cancelled"}))
	w.at(usual.Opens, usual.Closes, draws)
	for _, m := range w.mails(2) {
		w.says(m, "is cancelled")
		if strings.Contains(m.To, "a@") {
			w.says(m, "keeps its other dates")
		} else {
			w.says(m, "b@", "no other date")
		}
	}
	w.is("wishes", []any{w.entry(1).Dates, w.entry(2).Dates, w.ballot().Phase}, "[[blue-hour-sat] [] drawn]")
}

func TestEntriesAreResealedErasedAndDeletedButTheRecordStays(t *testing.T) {
	w := newWorld(t)
	w.enter(10, "farm.example")
	w.ask(w.request("unconfirmed@buyer.example"))
	link := w.Link(w.entry(3).ID)
	w.db = openStore(t, w.database, w.secret+" "+store.NewSecret())
	w.Ballots = w.shop(nil)
	w.is("resealed", got(personaldata.Reseal(w.ctx, w.db)), 22)
	w.is("address", got(w.Entry(w.ctx, link)).Address, "c@farm.example")
	w.is("the mailbox's entry", w.ask(w.request("c+2@farm.example")).Number, 3)
	w.at(usual.Closes)
	w.ok(w.CountAsOne(w.ctx, w.ballot(), got(w.Groups(w.ctx, w.ballot()))[0].ID, "planner"))
	w.at(draws)
	record := w.record()

	got(personaldata.Erase(w.ctx, w.db, "C@farm.example", nameindex.HasName))
	w.is("the erased entry", got(w.Entry(w.ctx, link)), nil)
	w.mails(8)
	w.ok(personaldata.Expire(w.ctx, w.db, time.Now().Add(2*day)))
	last := w.event(saturday).StartsAt.Add(5 * day)
	got(w.core.PatchEvent(w.ctx, saturday, client.Settings{StartsAt: &last}))
	w.at(last.Add(29 * day))
	w.is("entries", w.count("entries"), 9)
	w.at(last.Add(31 * day))
	w.is("rows", []any{w.count("entries"), w.count("entry_mails"), w.count("ballot_dates")}, "[0 0 0]")
	w.is("record", w.record(), record)
}
