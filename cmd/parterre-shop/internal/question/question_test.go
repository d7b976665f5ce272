package question

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

func TestNamesAreReadAsPeoplePasteThem(t *testing.T) {
	want := []string{"Anna Muster", "Zoé O’Brien"}
	for _, text := range []string{
		"Anna Muster\nZoé O’Brien",
		"\ufeff Anna\u00a0 Muster \r\n\r\nZoe\u0301 O’Brien\u200b\r\n",
		"Anna Muster\rZoé O’Brien\r",
		"1. Anna Muster\n2)Zoé O’Brien",
		"• Anna Muster\v- Zoé O’Brien",
		"\"Anna Muster\"\n“Zoé O’Brien”",
		"1\tAnna\tMuster\t4b\tanna@school.example\n\t\t\n2\tZoé\tO’Brien\t4b\t",
		"Anna;Muster\nZoé;O’Brien",
		"Name;Vorname\nMuster;Anna\nO’Brien;Zoé",
		"\"Anna\nMuster\"\nZoé O’Brien",
		"Name\nAnna Muster\nZoé O’Brien",
		"Class 4b\n\nNr.\tVorname\tNachname\tOrt\n1\tAnna\tMuster\tBern\n2\tZoé\tO’Brien\tBiel",
		"\"Prénom\",\"Nom\",\"Classe\"\n\"Anna\",\"Muster\",\"CM\"\nZoé,O’Brien,CM",
	} {
		if got, _ := ReadNames(text, 3); !slices.Equal(got, want) {
			t.Errorf("%q is read as %q", text, got)
		}
	}
	for _, text := range []string{"Ann\n?\nCid\n---", "Ann\n-\nCid", "1. Ann\n2.\n3. Cid\n4.", "1\tAnn\n2\t\n3\tCid"} {
		if got, _ := ReadNames(text, 3); !slices.Equal(got, []string{"Ann", "", "Cid"}) {
			t.Errorf("%q is read as %q", text, got)
		}
	}
	for _, name := range []string{"Muster, Anna", "Guest 1", "Anna-Lena \"Leni\" Muster", "李雷"} {
		if got, _ := ReadNames(name, 3); !slices.Equal(got, []string{name}) {
			t.Errorf("%q is read as %q", name, got)
		}
	}
}

func TestAnswersAreChecked(t *testing.T) {
	meal := Question{Kind: Choice, Texts: map[string]Wording{
		"en": {Choices: []string{"Meat", "Vegetarian"}}, "de": {Choices: []string{"Fleisch", "Vegetarisch"}},
	}}
	de := words.In("de", time.UTC)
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
	if got := meal.Show(de, "Meat") + " " + meal.Show(words.In("fr", time.UTC), "Fleisch"); got != "Fleisch Meat" {
		t.Error(got)
	}
}
