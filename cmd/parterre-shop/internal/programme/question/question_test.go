package question

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

func TestAnswersAreChecked(t *testing.T) {
	meal := Question{Kind: Choice, Texts: map[string]Wording{
		"en": {Choices: []string{"Meat", "Vegetarian"}}, "de": {Choices: []string{"Fleisch", "Vegetarisch"}},
	}}
	de := i18n.In("de", time.UTC)
	for _, c := range []struct {
		q                      Question
		typed, earlier, stored string
		isRefused              bool
	}{
		{meal, "Meat", "", "Meat", false},
		{meal, "Fish", "", "", true},
		{meal, "Fish", "Fish", "Fish", false},
		{Question{Kind: YesNo}, "maybe", "", "", true},
		{Question{Kind: Name}, " Anna\r\nMuster\x00 ", "", "Anna Muster", false},
		{Question{Kind: Name, Required: true}, "", "Anna", "", true},
		{Question{Kind: Text}, "a\r\nb\xff", "", "a\nb", false},
		{Question{Kind: Text}, strings.Repeat("ä", MaxAnswer), "", strings.Repeat("ä", MaxAnswer), false},
		{Question{Kind: Text}, strings.Repeat("ä", MaxAnswer+1), "", "", true},
	} {
		got, problem := c.q.Check(de, c.typed, c.earlier)
		if (problem != "") != c.isRefused || !c.isRefused && got != c.stored {
			t.Errorf("%s %q: %q, %q", c.q.Kind, c.typed, got, problem)
		}
	}
	if got := meal.Show(de, "Meat") + " " + meal.Show(i18n.In("fr", time.UTC), "Fleisch"); got != "Fleisch Meat" {
		t.Error(got)
	}
}
