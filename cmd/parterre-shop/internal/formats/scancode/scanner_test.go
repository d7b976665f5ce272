package scancode

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

const name = "01MADPD9J5E4M971KBRSFWYZHG-1093"

func TestEveryKeyboardLeadsBackToTheTicket(t *testing.T) {
	for _, l := range layouts {
		if utf8.RuneCountInString(l[0]) != 46 || utf8.RuneCountInString(l[1]) != 46 {
			t.Errorf("%q has not 46 keys", l)
		}
	}
	const code = name + "/K3WQ7A/" + Alphabet + Alphabet + "ABCDEF"
	for _, scanner := range layouts[:scannerLayouts] {
		for _, computer := range layouts {
			arrived := computer.receives(scanner, code)
			readings := Readings(arrived)
			if !slices.ContainsFunc(readings, func(r Reading) bool { return r.Ticket == name && r.Mark == "K3WQ7A" }) {
				t.Errorf("%s is read as %v", arrived, readings)
			}
		}
	}
	if got := Readings("]Q1" + strings.ToLower(code) + "\r\n"); len(got) == 0 || got[0].Code != code || !got[0].IsPlain {
		t.Errorf("small letters are read as %v", got)
	}
}

func TestTypedNamesAreReadAsTheyAreMeant(t *testing.T) {
	for typed, want := range map[string]string{
		"O1MADPD9J5E4M971KBRSFWYZHG-1O93":       name,
		" 0lmad pd9j5 e4m97 Ikbrs fwyzhg 1093 ": name,
		"01MADPD9J5E4M971KBRSFWYZHG–１093":       name,
		"01MADPD9J5E4M971KBRSFWYZHG":            "",
		"A-1-1":                                 "",
	} {
		if _, got := Typed(typed); got != want {
			t.Errorf("%q is read as %q", typed, got)
		}
	}
}
