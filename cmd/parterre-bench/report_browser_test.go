//go:build browser

package main

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

var (
	reportPicture = flag.String("report-picture", "", "file for a picture of a report's page")
	reportRun     = flag.String("report-run", "", "the run.json that the picture shows")
)

// reportTab returns a tab without nodes, and the run in a file.
func reportTab(t *testing.T, runFile string) (*deskTab, *report.Run) {
	d := &deskTab{T: t, tab: browsertest.New(t)}
	run, err := report.ReadFile(runFile)
	d.ok(err)
	return d, run
}

func (d *deskTab) openReport(run *report.Run) {
	dir := d.TempDir()
	d.ok(report.Write(dir, run))
	d.open("file://" + filepath.Join(dir, report.PageFile))
	d.look(1280, "light")
}

func TestBrowserReportOfFourSystemsHasItsFiguresOnOneScreen(t *testing.T) {
	d, run := reportTab(t, "../../bench/report/testdata/run.json")
	run.Aims, run.Comparisons = nil, nil
	first := &run.Replays[0]
	first.Sales, first.Errors = &report.Sales{Places: 29_876, Orders: 11_234}, &report.Errors{}
	first.ProcessorSeconds, first.Pressure.LateActions = 12, 92
	for _, name := range []string{"PostgreSQL", "Redis", "a-system-with-a-long-name"} {
		other := run.Replays[0]
		other.System = &report.System{Name: name}
		run.Replays = append(run.Replays, other)
	}
	d.openReport(run)
	if d.eval(`document.querySelector(".figures").getBoundingClientRect().bottom <= innerHeight`) != "true" {
		t.Error("table and curves end below the first screen")
	}
	d.eval(`document.querySelectorAll("details").forEach(folded => folded.open = true)`)
	d.inspect("report-unfolded")
}

func TestPictureOfAReport(t *testing.T) {
	if *reportPicture == "" {
		t.Skip("make report-picture runs it")
	}
	d, run := reportTab(t, *reportRun)
	d.openReport(run)
	d.useFont(*deskFont)
	d.do(chromedp.EmulateViewport(1280, 600, chromedp.EmulateScale(1.5)))
	d.save(*reportPicture, chromedp.FullScreenshot(100))
	d.inspect("report")
}
