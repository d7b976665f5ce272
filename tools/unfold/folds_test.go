package main

import (
	"go/format"
	"testing"
)

func formatted(t *testing.T, source []byte) []byte {
	t.Helper()
	source, err := format.Source(source)
	if err != nil {
		t.Fatal(err)
	}
	return source
}

func fileWith(t *testing.T, body string) []byte {
	t.Helper()
	return formatted(t, []byte("package p\nfunc f() {\n"+body+"\n}"))
}

func TestAFoldIsRefusedAndGetsItsOwnLine(t *testing.T) {
	for folded, want := range map[string]string{
		"if a = 1; b {}":                      "a = 1\nif b {}",
		"if n++; n > 3 {}":                    "n++\nif n > 3 {}",
		"if stop(); err != nil {}":            "stop()\nif err != nil {}",
		"if a, err = g(); b {}":               "a, err = g()\nif b {}",
		"if a, err = 1, g(); err != nil {}":   "a, err = 1, g()\nif err != nil {}",
		"switch a = 1; {\ncase b:\n}":         "a = 1\nswitch {\ncase b:\n}",
		"if a {} else if b = 1; c {} else {}": "if a {} else {\nb = 1\nif c {} else {}\n}",
		"if g(func() { if h(); a {} }); b {}": "g(func() {\nh()\nif a {} })\nif b {}",
	} {
		if check("p.go", fileWith(t, folded)) == nil {
			t.Errorf("%q is not refused", folded)
		}
		got, err := unfold("p.go", fileWith(t, folded))
		if err != nil || string(formatted(t, got)) != string(fileWith(t, want)) {
			t.Errorf("%q becomes %s, %v", folded, got, err)
		}
	}
}

func TestAHeadMayDeclareOrTestAnOutcome(t *testing.T) {
	for _, body := range []string{
		"if a := g(); a {}",
		"if s.err = g(); s.err != nil {}",
		"if a, ok = m[k]; !ok {}",
		"switch a, err = g(); {\ncase err != nil:\n}",
	} {
		if err := check("p.go", fileWith(t, body)); err != nil {
			t.Errorf("%q: %v", body, err)
		}
	}
}

func TestALabelStaysWithItsStatement(t *testing.T) {
	if got, err := unfold("p.go", fileWith(t, "again:\nif a = 1; b { goto again }")); err == nil {
		t.Errorf("it becomes %s", got)
	}
}
