package setup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/parterre/parterre/cmd/internal/server"
)

// This file checks that systemd lets the node's service run as `parterre setup` arranges it. A drop-in is a file with
// which an operator changes a systemd unit.

// These patterns find the paths to which a drop-in lets the service write. unitWord matches one path of such a line,
// with or without quotes.
var (
	writablePathsLine = regexp.MustCompile(`(?m)^\s*ReadWritePaths *=(.*)`)
	unitWord          = regexp.MustCompile(`"[^"]*"|\S+`)
)

// isWithin reports whether path is dir itself, or lies below it.
func isWithin(path, dir string) bool {
	return strings.HasPrefix(filepath.Clean(path)+"/", filepath.Clean(dir)+"/")
}

// checkServiceSees returns an error if the unit's ProtectHome or PrivateTmp hides the data directory.
func checkServiceSees(data string) error {
	for _, hidden := range []string{"/home", "/root", "/run/user", "/tmp", "/var/tmp"} {
		if isWithin(data, hidden) {
			return fmt.Errorf("systemd hides %s from the service: set data to another directory, such as /srv/parterre", data)
		}
	}
	return nil
}

// checkServiceMayWrite returns an error if systemd would keep the node from writing its data directory.
func checkServiceMayWrite(data string) error {
	if isWithin(data, server.NodeData) {
		return nil
	}

	for _, file := range dropInsOf(server.NodeUnit) {
		text, _ := os.ReadFile(file) // an unreadable file allows nothing
		for _, line := range writablePathsLine.FindAllStringSubmatch(string(text), -1) {
			for _, word := range unitWord.FindAllString(line[1], -1) {
				dir := strings.TrimLeft(strings.Trim(word, `"`), "-+") // systemd allows these prefixes
				if isWithin(data, dir) && server.Exists(dir) {
					return nil
				}
			}
		}
	}

	return fmt.Errorf("the service may not write to its data directory %s: create that directory for the "+
		"user %s, and add `ReadWritePaths=%[1]s` below [Service] with `systemctl edit parterre`",
		data, server.NodeUser)
}

// dropInsOf returns the files with which an operator has changed a unit.
func dropInsOf(unit string) []string {
	files, _ := filepath.Glob("/etc/systemd/system/" + unit + ".d/*.conf") // the pattern is valid
	return files
}

// overridingLine matches the lines of the service's environment and drop-ins that would win over a setup's settings.
var overridingLine = regexp.MustCompile(
	`(?m)^[^#\n]*\b(ExecStart|PARTERRE_(?:NODE|DATA|ARCHIVE|HTTP|HTTP_PLAIN|PEER|` +
		`PEER_CERT|ADVERTISE|CLUSTER|JOIN|ROLE|AUTH|AUTHORITY))=`)

// checkNoOverrides returns an error for each file that has a match of the pattern line. It reads the unit's drop-ins
// and the given files. The pattern's first group is the name of the setting, for the message.
func checkNoOverrides(line *regexp.Regexp, unit string, files ...string) (err error) {
	for _, file := range append(dropInsOf(unit), files...) {
		text, _ := os.ReadFile(file) // a missing file sets nothing
		if found := line.FindSubmatch(text); found != nil {
			err = errors.Join(err, fmt.Errorf("%s sets %s: take that out, or %s", file, found[1], setUpByHand))
		}
	}
	return err
}
