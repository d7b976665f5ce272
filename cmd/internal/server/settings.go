package server

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
	"github.com/parterre/parterre/internal/osuser"
)

// Settings has the values of a node's or a shop's file, by name.
type Settings map[string]string

// ReadSettings reads a file of settings.
func ReadSettings(path string) (Settings, error) {
	lines, err := settingsfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s := Settings{}
	for _, line := range lines {
		s[line.Name] = line.Value
	}
	return s, nil
}

// Set changes settings in a file, all at once. An empty value removes its setting. The file keeps its other lines, its
// owner and its rights. If the result would not have exactly the wanted values, the file stays as it is.
func Set(path string, changes Settings) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	want, err := ReadSettings(path)
	if err != nil {
		return err
	}
	before, err := typed.ReadFile(path)
	if err != nil {
		return err
	}
	text := string(before)
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		value := changes[name]
		if want[name] == value {
			continue
		}
		text = withSetting(text, name, value)
		want[name] = value
		if value == "" {
			delete(want, name)
		}
	}
	file, err := os.Stat(path)
	if err != nil {
		return err
	}
	if text == string(before) {
		return nil
	}
	if err := checkReadsAs(path, text, want); err != nil {
		return err
	}
	return Write(path, text, osuser.Of(file), file.Mode())
}

// checkReadsAs returns an error unless a new text for a file has the wanted settings.
func checkReadsAs(path, text string, want Settings) error {
	trial, err := createPartial(path)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(trial.Name()) }()
	_, err = trial.WriteString(text)
	if err := errors.Join(err, trial.Close()); err != nil {
		return err
	}
	if got, err := ReadSettings(trial.Name()); err != nil || !maps.Equal(got, want) {
		return fmt.Errorf("%s cannot be changed safely: write each setting as name: value, at the start of a line", path)
	}
	return nil
}

// plainValue matches the values that need no quotation marks.
var plainValue = regexp.MustCompile(`^[\w/]([\w/.,:=?&-]*[\w/])?$`)

// withSetting returns a file's text with a setting replaced, added at the end, or removed.
func withSetting(text, name, value string) string {
	line := ""
	if plainValue.MatchString(value) {
		line = name + ": " + value + "\n"
	} else if value != "" {
		line = name + ": " + strconv.Quote(value) + "\n"
	}
	if !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	// A list goes on in lines that are indented, or begin with a dash.
	old := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(name) + ` *:.*\n(?:(?: +[^\s#]|- ).*\n)*`)
	if old.MatchString(text) {
		return old.ReplaceAllLiteralString(text, line)
	}
	return text + line
}
