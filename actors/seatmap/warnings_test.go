package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// offering returns the change to ticket types that have their own prices in category 1.
func offering(child, vip int64) Request {
	return configuring(FieldTicketTypes, Config{TicketTypes: []TicketType{
		{Key: "adult"},
		{Key: "child", Prices: []CategoryPrice{{"1", child}}},
		{Key: "vip", Prices: []CategoryPrice{{"1", vip}}},
	}})
}

func TestAChangeOfPricesWarnsOfADearReduction(t *testing.T) {
	flat := func(key string, price int64) Request {
		types := []TicketType{{Key: "adult"}, {Key: key, Price: AmountOf(price)}}
		return configuring(FieldTicketTypes, Config{TicketTypes: types})
	}
	steps := []struct {
		what  string
		req   Request
		warns bool
	}{
		{"one type is cheaper, and one dearer", offering(60, 900), false},
		{"the full price falls to the child's", pricing("1", 60), false},
		{"it falls below", pricing("1", 40), true},
		{"it falls further", pricing("1", 30), true},
		{"another category changes", pricing("2", 250), false},
		{"another setting changes", pausing(), false},
		{"the child's price follows", offering(20, 900), false},
		{"the dear type gets dearer", offering(20, 950), false},
		{"the full price changes below the dear type", pricing("1", 100), false},
		{"the child's price rises above it", offering(101, 950), true},
		{"a new type is cheaper in one category only", flat("student", 150), true},
		{"a new type is dearer everywhere", flat("patron", 5_000), false},
	}

	for _, isLive := range []bool{false, true} {
		for _, level := range []uint8{feature.KeptCategories - 1, feature.KeptCategories} {
			a := &asker{m: onSale(t, stadium(t, 2_000, 4)), now: 1_800_000_000_000}
			a.m.At(level)
			a.want(t, CodeOK, configuring(FieldLivePrices, Config{LivePrices: isLive}))
			for _, step := range steps {
				want := step.warns && level == feature.KeptCategories
				if got := a.want(t, CodeOK, step.req).Warnings; (got == WarnDearReduction) != want {
					t.Errorf("live %t, level %d: %s: the warnings are %b", isLive, level, step.what, got)
				}
			}
		}
	}
}

func TestARetryGetsTheWarningsAfterARestart(t *testing.T) {
	a := liveAsker(t, stadium(t, 2_000, 4))
	a.want(t, CodeOK, offering(60, 900))
	req := pricing("1", 40)
	req.Key, req.CallerKey = Key{0xff, 1}, true

	for _, isRetry := range []bool{false, true} {
		var ans Answer
		a.m.Do(a.now, &req, &ans)
		if ans.Replayed != isRetry || ans.Warnings != WarnDearReduction {
			t.Errorf("%+v", ans)
		}
		a.restart(t)
	}
}
