package pdf

import "testing"

func TestPartsOfALineKeepTheirOrderAndTheirOwnDirection(t *testing.T) {
	lines := New(nil, 20, About{}).setter.join([]string{"", "אב c 1", " · ", "גד", " · ", "e"}, Style{Size: 9, Width: 100})
	if len(lines) != 1 {
		t.Fatalf("%d lines", len(lines))
	}
	var fromLeft []rune
	for _, g := range lines[0].glyphs {
		fromLeft = append(fromLeft, []rune(g.text)...)
	}
	if lines[0].fromRight || string(fromLeft) != "c 1 בא · דג · e" {
		t.Errorf("%+q, from the right: %v", string(fromLeft), lines[0].fromRight)
	}
}
