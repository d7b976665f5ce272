package main

import (
	"strings"
	"testing"
)

// wantFindings checks the bodies of functions. Each must be refused with the words, or accepted if words is "".
func wantFindings(t *testing.T, fileName, words string, bodies ...string) {
	t.Helper()
	for _, body := range bodies {
		got := ""
		if err := check(fileName, fileWith(t, body)); err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, words) || words == "" && got != "" {
			t.Errorf("%q gets %q, want %q", body, got, words)
		}
	}
}

func TestAResultIsNotUsedBeforeItsError(t *testing.T) {
	early := []string{
		"a, err := g()\nreturn a.b, err",
		"a, err := g()\nreturn a > 0, err",
		"a, err := g()\nreturn h(a), err",
		"a, err := g()\nreturn T{a.b}, err",
		"a, err := g()\nh(a)\nif err != nil { return err }",
		"a, err := g()\nif a == nil { return err }",
		"a, err := g()\nif a.ok() && err == nil {}",
		"a, err := g()\nfor range a {}\nreturn err",
		"a, err := g()\nb, err := h(a)\nreturn b, err",
		"a, err := chart.Read(text)\nreturn a.b, err",
		"a, readErr := g()\nswitch {\ncase a:\ncase readErr != nil:\n}",
		"if a, err := g(); !a { return err }",
		"switch a, err := g(); {\ncase a:\ncase err != nil:\n}",
		"if b { a, err = g() }\nh(a)\nreturn err",
		"switch {\ncase b:\na, err = g()\n}\nreturn a.b, err",
		"// Partial result: of the next call.\nb, err := h()\nk(err)\na, err := g()\nreturn a.b, err",
	}
	wantFindings(t, "p.go", "before you use a", early...)
	wantFindings(t, "p_test.go", "before you use a", early...)
}

func TestAResultMayTravelWithItsError(t *testing.T) {
	wantFindings(t, "p.go", "",
		"a, err := g()\nif err != nil { return err }\nh(a)",
		"a, err := g()\nmust(err)\nh(a)",
		"a, err := g()\nif errors.Is(err, gone) { return nil }\nreturn a, err",
		"a, err := g()\nreturn a, wrap(err)",
		"a, err := g()\nreturn string(a), err",
		"a, err := g()\nreturn byte(), err",
		"a, err := g()\nreturn &T{b: a}, err",
		"a, err := g()\nreturn print(a, err)",
		"a, err := g()\ndone <- outcome{a: a, err: err}",
		"a, err := g()\nh(b.a)\nreturn a, err",
		"n, err := r.Read(p)\ntotal += n\nreturn n, err",
		"// Partial result: the rows before\n// the error count.\nn, err := g()\ntotal += n\nreturn err",
		"switch {\ncase b:\na, err = g()\ndefault:\nh(a)\n}\nreturn a, err",
		"if b {\na, err = g()\nreturn\n}\nh(a)",
	)
}

func TestAnErrorIsCheckedAlone(t *testing.T) {
	shared := []string{
		"if err != nil || done { return err }",
		"if err := g(); done || err != nil { return err }",
		"switch {\ncase err != nil, done:\nreturn err\n}",
	}
	wantFindings(t, "p.go", "check err alone", shared...)
	wantFindings(t, "p_test.go", "", shared...)

	wantFindings(t, "p.go", "",
		"n, err := parse()\nif err != nil || n < 1 { return notANumber }",
		"if readErr != nil || closeErr != nil { return errors.Join(readErr, closeErr) }",
	)
}
