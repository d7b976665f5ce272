package ctl

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestALongLogKeepsItsEndAlsoOnStandardInput(t *testing.T) {
	line := strings.Repeat("x", 999) + "\n"
	log := append(bytes.Repeat([]byte(line), maxLogBytes/len(line)+2_000), "the end\n"...)
	want := log[2_000*len(line):]

	name := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(name, log, 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	stdin := os.Stdin
	os.Stdin = file
	defer func() { os.Stdin = stdin }()

	for _, source := range []string{"-", name} {
		got, err := readLog(source)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, want) {
			t.Errorf("--log %s: got %d bytes, want the last %d", source, len(got), len(want))
		}
	}
}

func TestALogIsCutOnlyBetweenLines(t *testing.T) {
	const log = "one\ntwo\nend"
	for maxBytes, want := range map[int]string{12: log, 11: log, 10: "two\nend", 7: "two\nend", 6: "end", 2: ""} {
		got, err := readLastLines(strings.NewReader(log), maxBytes)
		if err != nil || string(got) != want {
			t.Errorf("%d bytes: got %q, %v; want %q", maxBytes, got, err, want)
		}
	}
}
