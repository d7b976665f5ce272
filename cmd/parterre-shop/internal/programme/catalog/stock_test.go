package catalog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

func TestMembersUsuallyHaveTheirOwnType(t *testing.T) {
	for want, keys := range map[string][]string{
		"member":       {"adult", "child", "member-child", "member"},
		"member-adult": {"adult", "child", "member-child", "member-adult"},
		"adult":        {"season", "adult", "child", "member-child"},
		"":             nil,
	} {
		e := &Event{}
		for _, key := range keys {
			e.TicketTypes = append(e.TicketTypes, client.TicketType{Key: key})
		}
		if got := e.UsualType(true); got != want || IsForMembers(e.UsualType(false)) {
			t.Errorf("%v: members get %q, others %q", keys, got, e.UsualType(false))
		}
	}
}

func TestAStockHasTheCategoriesThatAreFreeEverywhere(t *testing.T) {
	stock := func(free ...string) *Stock { return &Stock{Counts: client.Counts{Free: 1}, categories: free} }
	for want, left := range map[string]*Stock{
		"1 2 3": nil, "1 2": stock("1", "2"), "1": stock("1", "2").And(nil).And(stock("1", "3")),
	} {
		for _, category := range []string{"1", "2", "3"} {
			if left.Has(category) != strings.Contains(want, category) {
				t.Errorf("%+v: Has(%s) is %v, want only %s", left, category, left.Has(category), want)
			}
		}
	}
	if !stock("1").And(stock("2")).IsEmpty() {
		t.Error("a season is offered whose events have no free category in common")
	}
}

func TestReachHasOnlyWhatIsOnSale(t *testing.T) {
	past, soon, later := time.Now().Add(-time.Hour), time.Now().Add(time.Hour), time.Now().Add(2*time.Hour)
	for name, c := range map[string]struct {
		own, open, opens, rest *time.Time
		onSale                 []string
	}{
		"presale":        {&past, &later, nil, &later, []string{"members"}},
		"before it":      {&soon, &later, &soon, nil, []string{"members", "open"}},
		"with the event": {nil, &later, &later, nil, []string{"members", "open"}},
		"members later":  {&soon, nil, nil, &soon, []string{"open"}},
		"all on sale":    {&past, &past, nil, nil, []string{"members", "open"}},
	} {
		e := &Event{Event: client.Event{SaleOpensAt: c.open}}
		got := e.Reach(&client.Allotment{Allotment: "members", OpensAt: c.own})
		if got.OpensAt != c.opens || got.RestOpensAt != c.rest || !slices.Equal(got.OnSale, c.onSale) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
