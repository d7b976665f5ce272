package replay

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestAShortRehearsalNamesTheTrialBuyerAndAsksForMinutes(t *testing.T) {
	r, trial := newResult(), newResult()
	trial.sell("/o/1")
	r.AddTrial(trial)
	r.outcomes[inCart] = 4

	// Partial result: a failing verdict still has its text.
	text, err := r.Verdict(client.Counts{Sold: 1, Held: 9, Free: 90}, nil, false)
	for _, want := range []string{"1 purchase, including the trial buyer's", "4 people still had a cart at the end"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q lacks %q", text, want)
		}
	}
	if err == nil || !strings.Contains(err.Error(), "but the trial buyer; give more --minutes") {
		t.Errorf("the verdict is %v", err)
	}
}

func TestTotalsAreWrittenAsMoney(t *testing.T) {
	one, two := &Totals{currencies: []string{"CHF"}}, &Totals{currencies: []string{"CHF", "EUR"}}
	got := one.Money(155000) + ", " + one.Money(0) + ", " + two.Money(155000)
	if want := "CHF 1550.00, nothing, 155000 minor units of CHF and EUR"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheVerdictIsAboutWhatWasSold(t *testing.T) {
	for name, c := range map[string]struct {
		places     client.Counts
		turnedAway int
		noGates    bool
		problems   []string
		says       []string
		fails      string
	}{
		"sold out": {places: client.Counts{Sold: 90}, says: []string{"90 of 90", "Nothing would have broken.\n"}},
		"no gates": {
			places: client.Counts{Sold: 90}, noGates: true,
			says: []string{"broken in the sale of 90 places. The gates were not rehearsed.\n"},
		},
		"a narrow room": {
			places: client.Counts{Sold: 30, Held: 2, Free: 58}, turnedAway: 274,
			says: []string{"30 of 90", "274 people were not let in", "sale of 30 places", "other 60 was not rehearsed"},
		},
		"no sale":      {places: client.Counts{Free: 90}, says: []string{"more visitors"}, fails: "nobody had tickets"},
		"a trial only": {places: client.Counts{Sold: 1, Free: 89}, fails: "nobody had tickets"},
		"a problem":    {places: client.Counts{Sold: 90}, problems: []string{"no mail"}, fails: "broken:\n- no mail"},
	} {
		r := newResult()
		r.outcomes[turnedAway] = c.turnedAway
		if c.places.Sold > 0 {
			r.sell("/o/1")
			r.outcomes[sold] = int(c.places.Sold) / Party
		}

		// Partial result: a failing verdict still has its text.
		text, err := r.Verdict(c.places, c.problems, !c.noGates)
		for _, want := range c.says {
			if !strings.Contains(text, want) {
				t.Errorf("%s: %q lacks %q", name, text, want)
			}
		}
		if (err != nil) != (c.fails != "") ||
			err != nil && (!strings.Contains(err.Error(), c.fails) || strings.Contains(text, "Nothing would")) {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
}
