package commands

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
)

func TestARushRefusesWrongFlags(t *testing.T) {
	for args, want := range map[string]string{
		"--purchases 0":             "--purchases must be",
		"--purchases 5 --minutes 1": "not both",
		"--buyers 10000":            "--buyers must be",
		"--provider-limit none":     "usual or raised",
		"--json missing/rush.json":  "--json: ",
		"--earlier-purchases -1":    "--earlier-purchases must be",
		"--past-events 1000000":     "--past-events must be",
		"--waiting 100001":          "--waiting must be",
		"--streams proxy":           "nodes or shop",
		"--stay 2h":                 "--stay must be",
		"--provider-delay -1s":      "--provider-delay must be",
		"--mail-delay 1m":           "--mail-delay must be",
		"--mail-workers 101":        "--mail-workers must be",
		"--rounds 3":                "needs --beside",
		"--beside old --rounds 0":   "--rounds must be",
		"--beside old --postgres x": "not both",
		"--seats 2":                 "--seats must be",
		"--seats 100 --minutes 10":  "give more --seats",
	} {
		var said strings.Builder
		std := cli.Streams{Out: &said, Err: &said}
		code := cli.Run(t.Context(), NewRoot(std), append([]string{"rush"}, strings.Fields(args)...), std)
		if code == 0 || !strings.Contains(said.String(), want) {
			t.Errorf("%s: exit code %d, %q", args, code, &said)
		}
	}
}
