package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/released"
)

func TestReleasedCommandsAndFlagsStay(t *testing.T) {
	released.CheckCommands(t, newRoot(cli.Streams{Out: t.Output(), Err: t.Output()}))
}

// startedWith is a way to pass settings, and the output of a release's `parterre config print` for it.
type startedWith struct {
	Args, Variables []string
	File            string
	Printed         map[string]any
}

// print returns the settings that a program would serve with.
func (s *startedWith) print(t *testing.T, binary string) (settings map[string]any) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "parterre.yaml")
	if err := os.WriteFile(file, []byte(s.File), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), binary, append([]string{"config", "print", "--config", file}, s.Args...)...)
	cmd.Env, cmd.Stderr = append(os.Environ(), s.Variables...), t.Output()
	text, err := cmd.Output()
	if err == nil {
		err = yaml.Unmarshal(text, &settings)
	}
	if err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	for name, value := range settings {
		settings[name] = fmt.Sprint(value)
	}
	return settings
}

// otherDefaults lists the defaults that differ from 6faf4ee. docs/reference/corrections.md has a row for them.
var otherDefaults = map[string]any{"drain-delay": "7s", "partitions": "0", "log-store": ""}

// Every setting of a release means the same today as a flag, in a file and as a variable, and has the same default.
func TestReleasedSettingsMeanTheSame(t *testing.T) {
	t.Parallel()
	released.Each(t, "settings.json", func(t *testing.T, file string) {
		var ways map[string]*startedWith
		released.ReadJSON(t, file, &ways)
		maps.Copy(ways["defaults"].Printed, otherDefaults)
		for name, way := range ways {
			for _, difference := range released.Differences(way.Printed, way.print(t, os.Args[0])) {
				t.Errorf("%s: %s", name, difference)
			}
		}
	})
}

// TestRecordReleaseSettings gives each setting of the release a value that is not its default, in all three ways.
func TestRecordReleaseSettings(t *testing.T) {
	released.Recording(t)
	binary := released.Program("parterre")
	ways := map[string]*startedWith{"defaults": {File: "node: ''\n"}, "flags": {}, "file": {}, "variables": {}}
	ways["flags"].File, ways["variables"].File = ways["defaults"].File, ways["defaults"].File
	for name, usual := range ways["defaults"].print(t, binary) {
		value := otherValue(name, usual.(string))
		ways["flags"].Args = append(ways["flags"].Args, "--"+name+"="+value)
		ways["file"].File += name + ": " + value + "\n"
		variable := "PARTERRE_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		ways["variables"].Variables = append(ways["variables"].Variables, variable+"="+value)
	}
	for _, way := range ways {
		way.Printed = way.print(t, binary)
	}
	file := filepath.Join(t.TempDir(), "settings.json")
	released.WriteJSON(t, file, ways)
	released.Save(t, "settings.json", released.Read(t, file))
}

func otherValue(name, usual string) string {
	var number int64
	if duration, err := time.ParseDuration(usual); err == nil && usual != "0" {
		return (duration + time.Second).String()
	} else if _, err := fmt.Sscanf(usual+" .", "%d .", &number); err == nil {
		return fmt.Sprint(number + 2)
	}
	if usual == "true" || usual == "false" {
		return fmt.Sprint(usual == "false")
	}
	return "my-" + name
}
