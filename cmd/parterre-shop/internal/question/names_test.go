package question

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/costtest"
)

func TestAListIsBoundedByItsTickets(t *testing.T) {
	square := func(n int) string { return strings.Repeat("name;", n) + "\n" + strings.Repeat("a\n", n) }
	const row = "17\tAnna\tMuster\t4b\tanna@school.example\tSeeweg 12\t8001\t079 123 45 67\r\n"
	for name, c := range map[string]struct {
		text           string
		tickets, names int // -1 = it is refused
	}{
		"a spreadsheet for a large group": {strings.Repeat(row, 1000), 1000, 1000},
		"too many names are counted":      {strings.Repeat(row, 100), 3, 100},
		"68 kB of headings and lines":     {square(9700), 1000, -1},
		"273 kB of them":                  {square(39_000), 1000, -1},
		"ten times that":                  {square(390_000), 1000, -1},
		"2 MB of lines":                   {strings.Repeat("Ann\n", 500_000), 1000, -1},
		"20 MB of lines":                  {strings.Repeat("Ann\n", 5_000_000), 1000, -1},
		"many lines for few tickets":      {strings.Repeat("Ann\u2028", 3000), 3, -1},
		"the most lines":                  {strings.Repeat("Ann Muster\n", 42_000), 1000, 42_000},
	} {
		costtest.AtMost(t, 128, name, func() {
			if names, fits := ReadNames(c.text, c.tickets); fits != (c.names >= 0) || len(names) != max(0, c.names) {
				t.Errorf("%s: %d names, %v", name, len(names), fits)
			}
		})
	}
}
