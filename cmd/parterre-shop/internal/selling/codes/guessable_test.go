package codes

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestOnlyCodesThatCannotBeGuessedCountOnline(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	earlier := &OldCard{Text: "VOUCHER-2030-1042", Currency: "CHF", Import: "cards", Balance: 100}
	if _, err := ImportCard(t.Context(), s, earlier); err != nil {
		t.Fatal(err)
	}
	const own = "7KQM-X3ZD-9HTW-B4RE"
	for name, c := range map[string]struct {
		file      string
		areRandom bool
		want      string
	}{
		"a single number":       {"GUTSCHEIN-1042", false, ""},
		"a number in fours":     {"CARD-2345-6789-2345", false, ""},
		"a short code":          {"X7KQ93MZD4T", true, ""},
		"leading zeros":         {"000000001042 000000002977", true, ""},
		"check digits":          {"7610000010425 7610000029778", true, ""},
		"a fixed ending":        {"999-STADTTHEATER 1000-STADTTHEATER", true, ""},
		"a later file":          {"VOUCHER-2030-1043", true, ""},
		"random codes":          {"X7KQ93MZD4TA 839204716655", true, "X7KQ93MZD4TA 839204716655"},
		"the shop's own export": {"GUTSCHEIN-1042 X7KQ93MZD4TA " + own, false, own},
	} {
		var cards []*OldCard
		for text := range strings.FieldsSeq(c.file) {
			cards = append(cards, &OldCard{Text: text})
		}
		err := AllowOnline(t.Context(), s, cards, c.areRandom)
		var online []string
		for _, card := range cards {
			if card.CountsOnline {
				online = append(online, card.Text)
			}
		}
		if got := strings.Join(online, " "); got != c.want || err != nil {
			t.Errorf("%s: %q count online, want %q: %v", name, got, c.want, err)
		}
	}
}
