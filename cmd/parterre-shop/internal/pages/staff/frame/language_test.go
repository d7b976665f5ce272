package frame

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/httpapi/seatmap/editor"
)

var (
	countInPage = regexp.MustCompile(`\.Count [^"}]*"([^"]+)"`)
	// notForPeople matches calls whose strings only programs and operators read.
	notForPeople = regexp.MustCompile(`Header(\(\))?\.\w+$|\.Log\.|\.Format$|^time\.Parse|^errors\.New$|^regexp\.`)
	headerName   = regexp.MustCompile(`^([A-Z][a-z]+-)+[A-Z][a-z]+$`)
	countCall    = regexp.MustCompile(`^\w\.Count$`)
	// labelNames are the types and functions that make a label of a string.
	labelNames = []string{"i18n.Label", "i18n.NewText", "NewText"}
)

// shopFiles returns the files of all packages of the shop whose names end in a suffix, without those of tests. Their
// paths begin with root, the folder internal.
func shopFiles(t *testing.T, suffix string) (root string, files []string) {
	for root = must(os.Getwd()); filepath.Base(root) != "internal"; {
		root = filepath.Dir(root)
	}
	err := fs.WalkDir(os.DirFS(root), ".", func(file string, _ fs.DirEntry, err error) error {
		isOfTests := strings.HasSuffix(file, "_test.go") || strings.HasPrefix(file, "tests/")
		if strings.HasSuffix(file, suffix) && !isOfTests && !strings.Contains(file, "testdata") {
			files = append(files, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return root, files
}

// eachDeclaration calls a function with each declaration of the shop's packages.
func eachDeclaration(t *testing.T, visit func(file string, d ast.Decl)) {
	root, files := shopFiles(t, ".go")
	for _, file := range files {
		for _, d := range must(parser.ParseFile(token.NewFileSet(), filepath.Join(root, file), nil, 0)).Decls {
			visit(file, d)
		}
	}
}

// englishTexts returns the texts of the staff's pages and the labels of services, each with a file that has it. All
// sentences count in the folders of staff and in reports, and elsewhere those of declarations that use labels.
func englishTexts(t *testing.T) map[string]string {
	found := map[string]string{}
	root, templates := shopFiles(t, ".html")
	for _, file := range templates {
		if !strings.HasPrefix(file, "pages/staff/") {
			continue
		}
		source := string(must(os.ReadFile(filepath.Join(root, file))))
		translateSource(source, func(english string) string { found[english] = file; return english })
		for _, count := range countInPage.FindAllStringSubmatch(source, -1) {
			found[bothNumbers(count[1])] = file
		}
	}
	translateSource(editor.Page(), func(english string) string { found[english] = "the editor"; return english })
	eachDeclaration(t, func(file string, d ast.Decl) {
		isStaff := strings.HasPrefix(file, "pages/staff/") && filepath.Base(file) != "helpdesk.go" // its notes are for no page
		if isStaff || strings.HasPrefix(file, "finance/reports/") || usesLabels(d) {
			add := func(english string) { found[english] = file }
			ast.Inspect(d, func(n ast.Node) bool { return findTexts(n, isStaff, add) })
		}
	})
	return found
}

func usesLabels(d ast.Decl) (uses bool) {
	ast.Inspect(d, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			uses = uses || n.Sel.Name == "What" || slices.Contains(labelNames, types.ExprString(n))
		case *ast.CallExpr:
			uses = uses || slices.Contains(labelNames, types.ExprString(n.Fun))
		case *ast.KeyValueExpr:
			uses = uses || types.ExprString(n.Key) == "What"
		}
		return !uses
	})
	return uses
}

// findTexts reports the texts of a node of Go source, and whether its parts may have more.
func findTexts(n ast.Node, isStaff bool, add func(string)) bool {
	if text, is := constantText(n); is {
		isSQL := !isStaff && strings.HasPrefix(text, "%")
		if forPeople.MatchString(text) && !headerName.MatchString(text) && !isSQL {
			add(text)
		}
		return false
	}
	call, is := n.(*ast.CallExpr)
	if !is || len(call.Args) == 0 {
		return true
	}
	name := types.ExprString(call.Fun)
	if text, is := constantText(call.Args[0]); is {
		isForBuyers := strings.HasSuffix(name, ".Words.T")
		if slices.Contains(labelNames, name) || isStaff && strings.HasSuffix(name, ".T") && !isForBuyers {
			add(text)
		}
	}
	if text, is := constantText(call.Args[len(call.Args)-1]); is && isStaff && countCall.MatchString(name) {
		add(bothNumbers(text))
	}
	return !notForPeople.MatchString(name)
}

func constantText(n ast.Node) (string, bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return text, err == nil && n.Kind == token.STRING
	case *ast.BinaryExpr:
		left, isLeft := constantText(n.X)
		right, isRight := constantText(n.Y)
		return left + right, isLeft && isRight
	}
	return "", false
}

// The test prints what is missing in the form of a language's file. German and French must be complete, and what
// another language lacks is printed with -v. A text that ends or begins with a space is joined with +, and needs %s
// instead.
func TestEveryTextIsTranslated(t *testing.T) {
	texts := englishTexts(t)
	for _, lang := range []string{"en", "de", "fr"} {
		texts[string(i18n.LanguageOf(lang).Label())] = "the list of languages"
	}
	for _, lang := range i18n.Languages[1:] {
		missing := map[string][]string{}
		for english, file := range texts {
			if i18n.LanguageOf(lang).Staff[english] == "" {
				missing[file] = append(missing[file], english+"\n=\n")
			}
		}
		report := t.Logf
		if lang == "de" || lang == "fr" {
			report = t.Errorf
		}
		for _, file := range slices.Sorted(maps.Keys(missing)) {
			slices.Sort(missing[file])
			report("%s has texts that base/i18n/languages/%s.txt lacks:\n%s", file, lang, strings.Join(missing[file], ""))
		}
	}
}

// A new language would be missing from such a list. The demo's shows are written in three languages.
func TestNoSourceListsTheLanguagesByHand(t *testing.T) {
	german := regexp.MustCompile(`"de"[:)}>]|(==|!=|case|"en",) "de"|\w[_:]de\b|/language/de|Deutsch\b`)
	for _, suffix := range []string{".go", ".html"} {
		root, files := shopFiles(t, suffix)
		for _, file := range files {
			if strings.HasPrefix(file, "demo/") || strings.HasPrefix(file, "tests/") {
				continue
			}
			if found := german.Find(must(os.ReadFile(filepath.Join(root, file)))); found != nil {
				t.Errorf("%s has %s: use i18n.Languages, or AllLanguages in a template", file, found)
			}
		}
	}
}

func TestEnglishStaysAsItIsWritten(t *testing.T) {
	v := &Visit{Words: i18n.In("en", time.UTC)}
	for english := range i18n.LanguageOf("de").Staff {
		if got := v.Translate(i18n.Label(english)); got != cmp.Or(i18n.LanguageOf("en").Staff[english], english) {
			t.Errorf("%q becomes %q", english, got)
		}
	}
}

func TestTheTextsOfServicesAreFound(t *testing.T) {
	found := englishTexts(t)
	for _, english := range []string{
		"Places chosen", "Mail sent: %s", "Net at %s", "Came", "is in %s, and has to be in %s", "History",
	} {
		if found[english] == "" {
			t.Errorf("%q is not found", english)
		}
	}
}

// The message of fmt.Errorf is finished English, so the translation of its format would never be used.
func TestTranslatedErrorsKeepTheirValuesApart(t *testing.T) {
	verb := regexp.MustCompile(`%[sdqvw]`)
	german := i18n.LanguageOf("de").Staff
	eachDeclaration(t, func(file string, d ast.Decl) {
		ast.Inspect(d, func(n ast.Node) bool {
			if call, is := n.(*ast.CallExpr); is && types.ExprString(call.Fun) == "fmt.Errorf" {
				format, _ := constantText(call.Args[0])
				if strings.Contains(verb.ReplaceAllString(format, ""), "e") &&
					german[format]+german[verb.ReplaceAllString(format, "%s")] != "" {
					t.Errorf("%s: use words.NewText for %q", file, format)
				}
			}
			return true
		})
	})
}

func TestTranslationsHaveTheValuesAndMarksOfTheirEnglish(t *testing.T) {
	marks := regexp.MustCompile(`\x00\d|</?\w+>|\{\w+\}|"`)
	marksOf := func(text string) string {
		found := marks.FindAllString(i18n.Fill(text, strings.Fields("\x001 \x002 \x003 \x004 \x005 \x006 \x007")), -1)
		return fmt.Sprint(slices.Sorted(slices.Values(found)))
	}
	for _, lang := range i18n.Languages {
		for section, texts := range i18n.LanguageOf(lang).StaffSections {
			for english, text := range texts {
				bars := strings.Count(english, "|") * (len(i18n.LanguageOf(lang).Plurals()) - 1)
				if marksOf(text) != marksOf(english) || strings.Count(text, "|") != bars {
					t.Errorf("%s.txt, [staff: %s]: %q does not fit %q", lang, section, text, english)
				}
			}
		}
	}
}

func TestEveryPageIsATemplateInEveryLanguage(t *testing.T) {
	areas := append(must(filepath.Glob("../*/routes.go")), "../routes.go")
	for _, area := range areas {
		for _, parse := range listTemplates(os.DirFS(filepath.Dir(area))) {
			parse() // panics if it is no template
		}
	}
	if len(areas) < 2 {
		t.Errorf("the areas are %q", areas)
	}
}

func TestATemplateIsTranslatedTextByText(t *testing.T) {
	german := map[string]string{
		"%s of <strong>%s</strong> are sold.": "Von <strong>%[2]s</strong> sind %[1]s verkauft.",
		"Nobody":                              "Niemand", "Seat %s": "Platz %s", "since %s": "seit %s",
	}
	source := `<p{{if gt .A 1}} title="Seat {{.N}}"{{end}}>{{.A}} of <strong>{{or .B "Nobody"}}</strong>
are sold.{{with .C}} · since {{.}}{{end}}</p><code>make shop</code>`
	want := `<p{{if gt .A 1}} title="Platz {{.N}}"{{end}}>Von <strong>{{or .B "Niemand"}}</strong> sind {{.A}} verkauft.` +
		`{{with .C}} · seit {{.}}{{end}}</p><code>make shop</code>`
	if got := translateSource(source, func(english string) string { return german[english] }); got != want {
		t.Error(got)
	}
}

func TestMessagesAreTranslatedWithTheirValues(t *testing.T) {
	v := &Visit{Words: i18n.In("de", time.UTC)}
	_, err := typed.Whole("1.000")
	got := v.T("%s %s.", i18n.Label("“How many”"), err)
	if want := "„Anzahl“ kann zwei Zahlen bedeuten: Schreiben Sie 1000 oder 1."; got != want {
		t.Error(got)
	}
	_, err = bankfile.Read([]byte("Date,Amount,Currency\n2027-03-01,-5,CHF\n2027-03-01,Total,CHF\n"))
	line, is := errors.AsType[*bankfile.LineError](err)
	if !is || !strings.HasSuffix(v.Translate(line.Err), "Betrag „Total“") {
		t.Error(err)
	}
	if got := v.Count(1, "order") + ", " + v.Count(int64(2), "order"); got != "1 Bestellung, 2 Bestellungen" {
		t.Error(got)
	}
}
