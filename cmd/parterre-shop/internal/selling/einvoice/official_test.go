//go:build en16931

package einvoice_test

import (
	"cmp"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

func TestFilesPassTheStandardsOwnSchemaAndRules(t *testing.T) {
	artefacts := os.Getenv("EN16931")
	if artefacts == "" {
		t.Fatal("EN16931 must name a copy of github.com/ConnectingEurope/eInvoicing-EN16931")
	}
	papers := withRandomPapers(300)
	for first := 'A'; first <= 'Z'; first++ {
		for second := 'A'; second <= 'Z'; second++ {
			code := string([]rune{first, second})
			i := paper(func(i *ticket.Invoice) { i.To.Country, i.To.VATNumber = code, code+"123456789" }, seats(1, 100, 700))
			if i.WhyNoXML() == nil {
				papers["country "+code] = i
			}
		}
	}
	schema := "cii/schema/D16B SCRDM (Subset)/uncoupled clm/CII/uncefact/data/standard/CrossIndustryInvoice_100pD16B.xsd"
	files, reports := fitSchema(t, filepath.Join(artefacts, schema), papers), t.TempDir()
	for rule, file := range planted() {
		save(t, files, rule, []byte(file))
	}
	out, err := exec.CommandContext(t.Context(), "java", "-XX:TieredStopAtLevel=1",
		"-cp", cmp.Or(os.Getenv("SAXON"), "/usr/share/java/Saxon-HE.jar"), "net.sf.saxon.Transform", "-s:"+files,
		"-o:"+reports, "-xsl:"+filepath.Join(artefacts, "cii/xslt/EN16931-CII-validation.xslt")).CombinedOutput()
	if err != nil {
		t.Fatalf("Saxon, of libsaxonhe-java: %v: %.3000s", err, out)
	}
	// broken returns the rules that a file breaks, also those that only warn.
	broken := func(name string) (rules []string) {
		var report struct {
			Fired  []struct{} `xml:"fired-rule"`
			Failed []struct {
				ID string `xml:"id,attr"`
			} `xml:"failed-assert"`
		}
		text, err := os.ReadFile(filepath.Join(reports, strings.ReplaceAll(name, " ", "_")+".xml"))
		if err != nil || xml.Unmarshal(text, &report) != nil || len(report.Fired) == 0 {
			t.Fatalf("%s has no report: %v", name, err)
		}
		for _, failed := range report.Failed {
			rules = append(rules, failed.ID)
		}
		return rules
	}
	for name := range papers {
		if rules := broken(name); len(rules) > 0 {
			t.Errorf("%s breaks %v", name, rules)
		}
	}
	for rule := range planted() {
		if rules := broken(rule); !slices.Contains(rules, rule) {
			t.Errorf("the fault against %s breaks %v", rule, rules)
		}
	}
	t.Logf("%d papers, and %d with planted faults", len(papers), len(planted()))
}
