package report

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAHiddenAimIsOnlyInTheJSONUntilAnotherFileNamesIt(t *testing.T) {
	aim := AtLeast("our own wish", "f", 1, "×", SpreadOf(0.5))
	limits := &Run{Version: Version, Aims: []Aim{aim}}
	aim.Hidden = true
	measured := &Run{Version: Version, Aims: []Aim{aim}, Headline: &Headline{}, Published: &Headline{}}
	for visible, run := range map[bool]*Run{false: measured, true: Merge(measured, limits)} {
		dir := t.TempDir()
		if err := Write(dir, run); err != nil {
			t.Fatal(err)
		}
		if read, err := ReadFile(filepath.Join(dir, "run.json")); err != nil || len(read.shownAims()) > 0 != visible ||
			len(read.Aims) != 1 {
			t.Errorf("visible %t: the JSON has %+v, %v", visible, read, err)
		}
		page, err := os.ReadFile(filepath.Join(dir, PageFile))
		if err != nil {
			t.Fatal(err)
		}
		for _, words := range []string{aim.Work, "aims met"} {
			if strings.Contains(string(page), words) != visible {
				t.Errorf("visible %t: the page is wrong about %q", visible, words)
			}
		}
		for _, write := range []func(io.Writer, *Run) error{WriteText, WriteHeadline} {
			var text strings.Builder
			if err := write(&text, run); err != nil || strings.Contains(text.String(), "VERDICT") != visible {
				t.Errorf("visible %t: %v\n%s", visible, err, &text)
			}
		}
	}
}
