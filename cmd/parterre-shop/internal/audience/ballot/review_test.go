package ballot

import (
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestGroupsCountAsOneAndAreRestored(t *testing.T) {
	w := newWorld(t)
	w.enter(12, "farm.example")
	w.enter(9, "small.example")
	w.at(usual.Closes.Add(-time.Minute))
	for i := range 11 {
		r := w.request(fmt.Sprint(i, "@gmail.com"))
		r.Origin = "office"
		if i > 0 {
			r.Name = []string{"Anna Müller", "MULLER,  anna"}[i%2]
		}
		w.ok(w.Confirm(w.ctx, w.ask(r)))
	}
	w.ok(errors.Join(w.db.ExecTx(`delete from entry_mails`), w.Withdraw(w.ctx, w.entry(1))))
	groups := got(w.Groups(w.ctx, w.ballot()))
	if len(groups) != 3 {
		t.Fatalf("groups: %+v", groups)
	}
	farm, office, anna := groups[0], groups[1], groups[2]
	w.is("domain", []any{farm.Label, farm.Size, farm.Counting, farm.Arrivals[0]}, "[farm.example 12 11 12]")
	w.is("connection", []any{office.Kind, office.Size, office.Names, office.Arrivals[13]}, "[origin 11 2 11]")
	w.is("name", []any{plainName(anna.Label), anna.Size}, "[anna muller 10]")
	w.refused(w.CountAsOne(w.ctx, w.ballot(), farm.ID, "planner"), "", "has closed")

	w.at(usual.Closes)
	b := w.ballot()
	for _, none := range []string{"", "domain.", "mailbox.x", "domain." + w.hash("small.example")} {
		w.refused(w.CountAsOne(w.ctx, b, none, "planner"), "", "Load the page")
	}
	w.ok(errors.Join(w.CountAsOne(w.ctx, b, farm.ID, "planner"), w.CountAsOne(w.ctx, b, farm.ID, "planner")))
	w.is("set aside", w.record().SetAside, "[3 4 5 6 7 8 9 10 11 12]")
	w.says(w.mails(10)[0], "was set aside", "office@shop.test")
	w.is("figures", *got(w.Figures(w.ctx, b)), "{map[aside:10 in:21 left:1] map[1:42]}")
	w.ok(w.Restore(w.ctx, b, 5))
	w.says(w.mails(1)[0], "e@farm.example", "counts again")
	for _, number := range []uint64{0, 1, 5, 1 << 63} {
		w.refused(w.Restore(w.ctx, b, number), "number", "No entry")
	}
	w.ok(errors.Join(w.CountAsOne(w.ctx, b, anna.ID, "planner"), w.CountAsOne(w.ctx, b, office.ID, "planner"),
		w.RestoreGroup(w.ctx, b, farm.ID), w.RestoreGroup(w.ctx, b, anna.ID)))
	w.is("set aside with the connection", w.record().SetAside, "[23]")
}

func TestSubdomainsFormOneGroup(t *testing.T) {
	w := newWorld(t)
	for i := range minGroup {
		w.enter(1, fmt.Sprintf("box%c.farm.example", 'a'+i))
	}
	if groups := got(w.Groups(w.ctx, w.ballot())); len(groups) != 1 || groups[0].Label != "farm.example" {
		t.Errorf("groups: %+v", groups)
	}
	w.is("under a public suffix", rareDomain("a@mail.example.co.uk"), "example.co.uk")
}
