package bankimport

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// explain saves a file's layout with the first sense of each phrase, and with the meanings that change corrects last.
func (s *shop) explain(file string, change func([]bankfile.Meaning)) Layout {
	s.Helper()
	d := &Draft{content: file}
	for round := range 4 {
		u := d.Preview(nil).Unsure
		named := u.Guess
		named.Phrases = map[string]bankfile.Sense{}
		maps.Copy(named.Phrases, u.Guess.Phrases)
		for _, p := range u.Asked {
			named.Phrases[p.Key] = p.Senses()[0]
		}
		if round == 3 {
			change(named.Meanings)
		}
		s.must(s.Try(d, u, &named))
	}
	s.must(s.SaveLayouts(d))
	saved, err := s.Layouts(s.Context())
	s.must(err)
	return saved[slices.IndexFunc(saved, func(l Layout) bool { return l.Layout == d.Tried[0].Layout })]
}

func TestALayoutKeepsNothingOfAPayer(t *testing.T) {
	const heading, row = "Seebank\nDatum;Text;Gutschrift", "\n26.12.2025;RF741;100.00"
	s, keep := openShop(t, 0), func([]bankfile.Meaning) {}
	for file, change := range map[string]func([]bankfile.Meaning){
		heading + row + "\n;Anna Muster;":                    keep,
		heading + ";Naam tegenpartij" + row + ";Anna Muster": keep,
		heading + ";Von" + row + ";Anna@buyer.example":       keep,
		heading + ";Wer" + row + ";Anna Muster":              func(m []bankfile.Meaning) { m[3] = bankfile.OfPayer },
		heading + ";Wem" + row + ";Anna Muster":              func(m []bankfile.Meaning) { m[3] = bankfile.OfNothing },
	} {
		next := strings.ReplaceAll(file, "Anna", "Beat")
		saved := s.explain(file, change)
		if one, other := asJSON(saved), asJSON(s.explain(next, change)); one != other {
			t.Errorf("the layout of %q depends on the payer:\n%s\n%s", file, one, other)
		}
		if _, err := Parse([]byte(next), []Layout{saved}); err != nil {
			t.Errorf("%q, the next payer's file, %v", next, err)
		}
	}
}
