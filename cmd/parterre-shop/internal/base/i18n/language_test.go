package i18n

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func contentOf(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// readWith reads English, German, French and one more file.
func readWith(t *testing.T, name, content string) (languageList, error) {
	t.Helper()
	files := fstest.MapFS{"languages/" + name: {Data: []byte(content)}}
	for _, file := range []string{englishFile, "languages/de.txt", "languages/fr.txt"} {
		files[file] = &fstest.MapFile{Data: []byte(contentOf(t, file))}
	}
	return readLanguages(files)
}

// addPolish gives the program a fourth language until the test ends. The test must not be parallel.
func addPolish(t *testing.T) {
	t.Helper()
	list, err := readWith(t, "pl.txt", contentOf(t, "testdata/pl.txt"))
	if err != nil {
		t.Fatal(err)
	}
	use := func(list languageList) {
		builtIn, Languages, matcher, all = list, list.codes(), list.matcher(), list.texts()
	}
	before := builtIn
	t.Cleanup(func() { use(before) })
	use(list)
}

func TestAFourthLanguageIsOneFile(t *testing.T) {
	addPolish(t)
	w := In(Of(&http.Request{Header: http.Header{"Accept-Language": {"pl-PL, de;q=0.5"}}}), time.UTC)
	polish := LanguageOf(w.Lang)
	at := time.Date(2027, 9, 3, 9, 5, 0, 0, time.UTC)
	for _, c := range []struct{ got, want string }{
		{fmt.Sprint(Languages), "[en de fr pl]"},
		{w.AllLanguages()[3].Name(), "Polski"},
		{polish.NameIn("de"), "Polski"},
		{LanguageOf("de").NameIn("pl"), "niemiecki"},
		{w.T("pay", w.Money(123450, "PLN")), "Zapłać 1\u00a0234,50\u00a0PLN"},
		{w.Percent(1250), "12,5\u00a0%"},
		{w.Clock(at.UnixMilli()), "9.05"},
		{w.StaffDay(&at), "3 września"},
		{polish.ForStaff("", "Overview"), "Przegląd"},
		{polish.ForStaff("books", "Overview"), "Zestawienie"},
		{polish.Counted("1", "ticket|tickets"), "bilet"},
		{polish.Counted("22", "ticket|tickets"), "bilety"},
		{polish.Counted("12", "ticket|tickets"), "biletów"},

		// English stands in for the rest.
		{w.Date(&at), "Fri 3 września 2027, 09:05"},
		{w.T("events"), "Events"},
		{w.T("language"), "Language"},
		{polish.ForStaff("", "Save"), "Save"},
		{polish.ForStaff("", "Passed on: %s"), "Transferred: %s"},
		{polish.Counted("5", "order|orders"), "orders"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestAFourthLanguageTakesAnOrganisersTexts(t *testing.T) {
	addPolish(t)
	dir := filepath.Join(t.TempDir(), "texts")
	err := os.CopyFS(dir, fstest.MapFS{
		"pl/menu.txt":  {Data: []byte("Spis")},
		"de/terms.txt": {Data: []byte("AGB")},
	})
	if err != nil {
		t.Fatal(err)
	}
	texts, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	if w := texts.In("pl", time.UTC); w.T("menu") != "Spis" || w.T("terms") != "AGB" {
		t.Error(w.T("menu"), w.T("terms"))
	}
}

func TestALanguageIsReadAsEditorsSaveIt(t *testing.T) {
	plain := contentOf(t, "testdata/pl.txt")
	want, _ := readWith(t, "pl.txt", plain)
	for name, saved := range map[string]string{
		"Windows":  "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"indented": strings.ReplaceAll(plain, "\n", " \n\t"),
		"tight":    strings.TrimSpace(strings.ReplaceAll(plain, " = ", "=")),
	} {
		if got, err := readWith(t, "pl.txt", saved); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is read otherwise: %v", name, err)
		}
	}
}

func TestAMistakeInALanguageIsNamedWithItsLine(t *testing.T) {
	for content, want := range map[string]string{
		"name = Italiano":                     "it.txt:1: expected [language]",
		"[language]\n\n[staf: till]":          "it.txt:3: expected [language]",
		"[language]":                          "it.txt: [language] needs a line such as name",
		"[language]\nname = Italiano # new":   "it.txt:2: the comment behind name",
		"[language]\nmony = 1":                `it.txt:2: languages/en.txt has no "mony"`,
		"[language]\nmoney_EUR = {currency}":  "it.txt:2: money_EUR needs {amount}",
		"[language]\nplurals = one more":      `it.txt:2: "more" is none of`,
		"[customers: a]\npya = Paga %s":       `it.txt:2: languages/en.txt has no text "pya"`,
		"[customers: a]\ndays = dom lun":      "it.txt:2: days needs 7 names",
		"[staff: a]\nSave\nCancel\n= Annulla": `it.txt:2: "Save" needs = and a text`,
		"[staff: a]\nSave\n= Salva\n= Salva":  "it.txt:4: this text has no key",
	} {
		if _, err := readWith(t, "it.txt", content); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", content, err)
		}
	}
	if _, err := readWith(t, "italian.txt", "[language]\nname = Italiano"); err == nil {
		t.Error("a file is taken whose name is no code")
	}
}

// German and French must be complete. With -v, the test lists the missing texts of other languages.
func TestEveryTextForCustomersIsTranslated(t *testing.T) {
	entries, err := readEntries(englishFile, []byte(contentOf(t, englishFile)))
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range builtIn {
		report := t.Logf
		if l.Code == "de" || l.Code == "fr" {
			report = t.Errorf
		}
		for _, e := range entries {
			if e.kind == forCustomers && e.text != "" && l.customers[e.key] == "" {
				report("%s.txt lacks, in [customers: %s]: %s = %s", l.Code, e.section, e.key, e.text)
			}
		}
	}
}

func TestTranslationsTakeTheKindsOfValuesThatEnglishTakes(t *testing.T) {
	for key, english := range all["en"] {
		var values []any
		for _, mark := range placeholder.FindAllString(english, -1) {
			if strings.HasSuffix(mark, "d") {
				values = append(values, 1)
			} else {
				values = append(values, "a")
			}
		}
		for _, lang := range Languages {
			if got := In(lang, time.UTC).T(key, values...); strings.Contains(got, "%!") {
				t.Errorf("%s.txt: %s becomes %q", lang, key, got)
			}
		}
	}
}
