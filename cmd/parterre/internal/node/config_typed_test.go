package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi"
)

func TestSettingsAreReadAsPeopleWriteThem(t *testing.T) {
	file := "\ufeffnode: 007\r\ndrain-delay: 0\r\nfast-fail: no\r\nconnections: 4,000\r\narchive-days: 010\r\n" +
		"changes-age:\u00a02 days\r\nsnapshot-bytes: 32 MiB\r\njoin: [a:1, b:2]\r\n"
	c, err := resolved(t, file, map[string]string{"PARTERRE_STREAMS": "010"})
	if err != nil || c.Node != "007" || c.DrainDelay != 0 || c.FastFail || c.Connections != 4000 ||
		c.ArchiveDays != 10 ||
		c.ChangesAge != 48*time.Hour || c.SnapshotBytes != 32<<20 || c.Join != "a:1,b:2" || c.Streams != 10 {
		t.Errorf("%+v %v", c, err)
	}
}

func TestSettingsInEveryFormOfYAMLKeepTheirMeaning(t *testing.T) {
	file := "%YAML 1.2\n---\n<<: {node: n1}\nadmin:\nhttp: \"\"\nstreams: &n 0x10\nconnections: *n\n" +
		"snapshot-bytes: 1.5e+3\nqueue-commands: 1_000\n" +
		"event-commands: 12.0\nauth: on\ncluster: >-\n  a=1:1,\n  b=2:2\n---\n"
	c, err := resolved(t, file, nil)
	if err != nil || c.Node != "n1" || c.Admin != DefaultConfig().Admin || c.HTTP != "" || c.Streams != 16 ||
		c.Connections != 16 || c.SnapshotBytes != 1500 || c.QueueCommands != 1000 || c.EventCommands != 12 ||
		c.Auth != "on" || c.Cluster != "a=1:1, b=2:2" {
		t.Errorf("%+v %v", c, err)
	}
}

func TestMistakesInTheFileOfSettingsNameTheirLine(t *testing.T) {
	for line, want := range map[string]string{
		"drain-delay: 7":      "line 2: drain-delay: it is not a duration with its unit",
		"connections: 4.000":  "line 2: connections: it could mean two numbers: write 4000 or 4",
		"drain_delay: 7s":     "line 2: drain_delay: unknown field: write drain-delay",
		"\tdata: x":           "indent with spaces",
		"fault-disk: x":       "line 2: fault-disk: unknown field",
		"---\ndata: x":        "line 2: --- begins a second YAML document",
		"---\n---\ndata: x":   "line 2: --- begins a second YAML document",
		"...\ndata: x":        "line 2: ... begins a second YAML document",
		"snapshot-bytes: 64M": "64MiB",
		"data: \"x":           "line 2: ",
	} {
		if _, err := resolved(t, "node: n1\n"+line+"\n", nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestAKeyFileIsReadAsPowerShellWritesIt(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(file, []byte("\xff\xfek\x00_\x001\x00\r\x00\n\x00"), 0o600); err != nil {
		t.Fatal(err)
	}
	key, err := ReadKey(file)
	if err != nil {
		t.Fatal(err)
	}
	if key != "k_1" {
		t.Errorf("%q", key)
	}
}

func TestEmptyDocumentsAroundTheSettingsAreHarmless(t *testing.T) {
	for _, file := range []string{
		"---\nnode: n7\n", "# a\n---\n# b\n---\nnode: n7 # c\n", "node: n7\n---\n# end\n", "---\nnode: n7\n...\n---\n",
	} {
		if c, err := resolved(t, file, nil); err != nil || c.Node != "n7" {
			t.Errorf("%q: %v", file, err)
		}
	}
}

func TestATildeIsTheHomeDirectoryUnlessThePathExistsAsWritten(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("~/old", 0o700); err != nil {
		t.Fatal(err)
	}
	c, err := resolved(t, "data: ~/new\n", map[string]string{"PARTERRE_PEER_CA": "~/ca.pem"})
	if err != nil || c.Data != filepath.Join(home, "new") || c.PeerCA != filepath.Join(home, "ca.pem") {
		t.Errorf("%+v %v", c, err)
	}
	if c, err := resolved(t, "data: ~/old\n", nil); err != nil || c.Data != "~/old" {
		t.Errorf("%+v %v", c, err)
	}
}

func TestRatesAreReadAsTheManualPrintsThem(t *testing.T) {
	for text, want := range map[string]httpapi.Rate{
		"1,000/s": {PerSecond: 1000, Burst: 1000}, "1,000/s, 4,000 at once": {PerSecond: 1000, Burst: 4000},
		"0.5/s": {PerSecond: 0.5, Burst: 1}, "1.000/s,400": {PerSecond: 1, Burst: 400},
	} {
		if got, err := parseRate("rate-new", text); err != nil || got != want {
			t.Errorf("%s: %+v %v", text, got, err)
		}
	}
}
