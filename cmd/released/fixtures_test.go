package released

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	repository = "../.."
	sumsFile   = "fixtures.sha256" // as sha256sum writes it, with paths from the repository's root
)

// frozen matches the files that a release freezes: fixtures and schema migrations.
var frozen = regexp.MustCompile(`/testdata/(released|golden|v\d+)/|/testdata/[^/]+\.(hex|history|trace)$|` +
	`/testdata/(token-v\d+\.txt|keys-\w+\.txt|record-\d+\.json)$|/schema/\d+\.sql$`)

func sumLine(t *testing.T, path string) string {
	return fmt.Sprintf("%x  %s\n", sha256.Sum256(Read(t, filepath.Join(repository, path))), path)
}

// unlisted returns the files that a release freezes and the list does not have yet.
func unlisted(t *testing.T) (paths []string) {
	sums := Read(t, sumsFile)
	must(t, fs.WalkDir(os.DirFS(repository), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "node_modules"):
			return fs.SkipDir
		case !entry.IsDir() && frozen.MatchString(path) && !bytes.Contains(sums, []byte("  "+path+"\n")):
			paths = append(paths, path)
		}
		return nil
	}))
	return paths
}

func TestFixturesAreNeverChanged(t *testing.T) {
	for line := range strings.Lines(string(Read(t, sumsFile))) {
		_, path, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if sumLine(t, path) != line {
			t.Errorf("%s was changed, though users have stored what it stands for. Restore it, and add a new file", path)
		}
	}
	for _, path := range unlisted(t) {
		if strings.Contains(path, root) {
			t.Errorf("%s is not in %s: make release-fixtures adds it", path, sumsFile)
		}
	}
}

// TestListFrozenFiles adds newly frozen files to the list. It never changes a line.
func TestListFrozenFiles(t *testing.T) {
	Recording(t)
	sums := Read(t, sumsFile)
	for _, path := range unlisted(t) {
		sums = append(sums, sumLine(t, path)...)
	}
	must(t, os.WriteFile(sumsFile, sums, 0o600))
}
