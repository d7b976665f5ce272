package scancode

import (
	"slices"
	"strings"
	"testing"
)

func TestAnotherSystemsCodeIsReadThroughEveryKeyboard(t *testing.T) {
	const code = "aZ/ym-M_q:1907.w"
	for i, scanner := range layouts[:scannerLayouts] {
		for k, computer := range layouts {
			arrived := computer.receives(scanner, code)
			// Two layouts have a sign on two keys, so the text does not tell which key was pressed.
			hasTwoKeys := func(sign rune) bool { return strings.Count(computer[0]+computer[1], string(sign)) > 1 }
			if !strings.ContainsFunc(arrived, hasTwoKeys) && !slices.Contains(Originals(arrived), code) {
				t.Errorf("scanner %d, computer %d: %q is not read", i, k, arrived)
			}
		}
	}
	const french = 4
	withCapsLock := strings.Map(otherCase, layouts[french].receives(layouts[0], code))
	if !slices.Contains(Originals(withCapsLock), code) {
		t.Errorf("%q is not read", withCapsLock)
	}
}
