package report

import (
	"strings"
	"testing"
)

func TestTheHeadlineSaysHowAndWhyAMachineDiffers(t *testing.T) {
	line := func(median float64) []Line {
		return []Line{{Work: "HTTP", System: "Parterre", Unit: "orders/s", Measured: *SpreadOf(median)}}
	}
	theirs := Machine{CPU: "A", Cores: 2, Disk: "ext4", FsyncMicros: 100}
	published := &Headline{Machine: theirs, Lines: line(800)}
	for want, m := range map[string]Machine{
		"is like the published one":   theirs,
		"Cores: 8 here":               {CPU: "A", Cores: 8, Disk: "ext4", FsyncMicros: 100},
		"Processor: B here":           {CPU: "B", Cores: 2, Disk: "ext4", FsyncMicros: 100},
		"can sell at most 800 orders": {CPU: "A", Cores: 2, Disk: "ext4", FsyncMicros: 40_000},
		"no system is durable":        {CPU: "A", Cores: 2, Disk: "tmpfs", FsyncMicros: 100},
		"a thread waits":              {CPU: "A", Cores: 2, Disk: "btrfs", FsyncMicros: 100},
		"used 40 % of the processors": {CPU: "A", Cores: 2, Disk: "ext4", FsyncMicros: 100, Busy: 0.4},
	} {
		run := &Run{Version: Version, Headline: &Headline{Machine: m, Lines: line(400)}, Published: published}
		var text strings.Builder
		if err := WriteHeadline(&text, run); err != nil {
			t.Fatal(err)
		}
		if got := text.String(); !strings.Contains(got, want) || !strings.Contains(got, "0.50") {
			t.Errorf("want %q and the ratio 0.50 in:\n%s", want, got)
		}
		if err := Write(t.TempDir(), run); err != nil {
			t.Error(err)
		}
	}
}

func TestFiguresUnderOtherConditionsAreNotCompared(t *testing.T) {
	under := func(conditions string, median float64) *Headline {
		return &Headline{Conditions: conditions, Lines: []Line{{Work: "HTTP", Measured: *SpreadOf(median)}}}
	}
	var text strings.Builder
	err := WriteHeadline(&text, &Run{Headline: under("TLS.", 400), Published: under("No TLS.", 800)})
	if got := text.String(); err != nil || strings.Contains(got, "800") || !strings.Contains(got, "Published: No TLS.") {
		t.Errorf("%v:\n%s", err, got)
	}
}
