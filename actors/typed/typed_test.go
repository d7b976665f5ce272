package typed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for machines without zones
)

// expect checks the results of read. An expected result that begins with ! is a part of the error.
func expect[T any](t *testing.T, read func(string) (T, error), cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		got, err := read(text)
		part, isRefused := strings.CutPrefix(want, "!")
		if isRefused && (err == nil || !strings.Contains(err.Error(), part)) ||
			!isRefused && (err != nil || fmt.Sprint(got) != want) {
			t.Errorf("%q is read as %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestFilesAreReadAsWindowsAndMacsSaveThem(t *testing.T) {
	const want = "é €\nb\n"
	expect(t, func(content string) (string, error) {
		path := filepath.Join(t.TempDir(), "text")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := ReadFile(path)
		return string(text), err
	}, map[string]string{
		want: want, "\ufeffé €\r\n\ufeffb\r\n": want, "é €\rb\r": want, "\xe9 \x80\r\nb\r\n": want, "": "", "a": "a",
		"\xff\xfe\xe9\x00 \x00\xac\x20\r\x00\n\x00b\x00\n\x00": want,
		"\xfe\xff\x00\xe9\x00 \x20\xac\x00\n\x00b\x00\n":       want,
		"a\x00\x3c\xd8\x84\xdf":                                "a🎄", "\x00a\x00b": "ab", "\x9f\xa0\xff": "Ÿ\u00a0ÿ",
	})
}

func TestNamesThatLookTheSameAreEqual(t *testing.T) {
	for _, text := range []string{
		"Balko\u0301n 1", "Balkón\u00a01", "\ufeffBalkón\u30001\u200b\r",
		"\u202aBalkón\u202f1 ",
	} {
		if got := Name(text); got != "Balkón 1" {
			t.Errorf("%q is %q", text, got)
		}
	}
}

func TestKeysAreReadAsTheyArePasted(t *testing.T) {
	for _, text := range []string{
		"ptk_a", `"ptk_a"`, "'ptk_a'\r\n", "“ptk_a”", "\ufeffptk_a\u200b", "Authorization: Bearer ptk_a",
		"export PARTERRE_KEY=\"ptk_a\"\n",
	} {
		if got := Key(text); got != "ptk_a" {
			t.Errorf("%q is read as %q", text, got)
		}
	}
	for _, text := range []string{`"`, `"a" <b> "c"`, `"a`, "it's"} {
		if got := Unquote(text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestWholeNumbersAreReadOrAskedFor(t *testing.T) {
	expect(t, Whole, map[string]string{
		"010": "10", "4,000": "4000", "4'000": "4000", "4\u202f000": "4000", "1.000.000": "1000000",
		"1,20,000": "120000",
		"24.0":     "24", "４０": "40", "٤٠": "40", "४०": "40", "4.000": "!write 4000 or 4",
		"1,5": "!whole", "": "!whole",
		"1 2": "!whole", "1,00,0": "!whole", "-1": "!whole", "99999999999999999999": "!whole", "1a2": "!whole",
	})
}

func TestSwitchesAreReadInWords(t *testing.T) {
	expect(t, YesOrNo, map[string]string{
		"No": "false", "off": "false", "YES": "true", "True": "true",
		"maybe": "!neither",
	})
}

func TestDurationsNeedAUnitButNoSpelling(t *testing.T) {
	expect(t, Duration, map[string]string{
		"0": "0s", "-1s": "-1s", "30 s": "30s", "5min": "5m0s", "1h 30m": "1h30m0s", "1,5h": "1h30m0s",
		"2 Days": "48h0m0s",
		"1w":     "168h0m0s", "7": "!unit", "": "!unit", "1M": "!unit", "1,500s": "!unit", "3 years": "!unit",
		"1h 30":     "!unit",
		"99999999w": "!unit",
	})
}

func TestTimesAreReadOrAskedFor(t *testing.T) {
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	const evening, midnight = "2027-03-01T18:30:00Z", "2027-02-28T23:00:00Z"
	expect(t, func(text string) (string, error) {
		m, err := OneTime(text, zurich)
		if err != nil {
			return "", err
		}
		return m.UTC().Format(time.RFC3339Nano), nil
	}, map[string]string{
		evening: evening, "2027-03-01T19:30": evening, "2027-03-01 19:30:00": evening, "2027-03-01 18:30 UTC": evening,
		"2027-03-01 19:30:00+01": evening, "2027-03-01 19:30:00 +0100 CET": evening, "2027-03-01t13:30-05:00": evening,
		"1.3.2027 19.30 Uhr": evening, "01.03.2027, 19:30": evening, "2027/3/1 7:30\u202fPM": evening,
		"1 March 2027, 19:30": evening, "Monday, March 1st, 2027 at 7:30 pm": evening, "1er mars 2027 à 19h30": evening,
		"1. März 2027 um 19:30": evening, "2027-03-01 12 am": midnight, "2027-03-01": midnight, "1-Mar-2027": midnight,
		"2027-03-01 19:30:00.25": "2027-03-01T18:30:00.25Z", "13/3/2027": "2027-03-12T23:00:00Z",
		"3/13/2027": "2027-03-12T23:00:00Z", "3/3/2027": "2027-03-02T23:00:00Z",

		"01/03/2027 19:30": "!write 2027-03-01 or 2027-01-03", "2027-03-28 02:30": "!put forward",
		"2027-10-31 02:30":     "!write 2027-10-31T02:30:00+02:00 or 2027-10-31T02:30:00+01:00",
		"2027-03-01 19:30 CST": "!offset", "2027-03-01 7:30 pm EST": "!offset", "2027-02-30": "!such as",
		"1.3.27":           "!such as",
		"2027-03-01 25:00": "!such as", "2027-03-01 19": "!such as", "1 jui 2027": "!such as", "": "!such as",
		"2027-03-01 13 pm": "!such as",
	})
}
