package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

const root = "testdata/released"

var (
	recording = flag.String("record", "", "write fixtures under this release's name; see make release-fixtures")
	programs  = flag.String("programs", "", "with -record: the directory of that release's programs")
	source    = flag.String("source", "", "with -record: the directory of that release's source")
)

// nearest looks for a folder in the test's directory, and then in those above it within the module. Without one, it
// returns the folder's path in the test's directory.
func nearest(folder string) string {
	dir, _ := os.Getwd()
	for up := "."; dir != filepath.Dir(dir); dir, up = filepath.Dir(dir), filepath.Join(up, "..") {
		if _, err := os.Stat(filepath.Join(up, folder)); err == nil {
			return filepath.Join(up, folder)
		}
		if _, err := os.Stat(filepath.Join(up, "go.mod")); err == nil {
			break
		}
	}
	return folder
}

// Program returns the path of a program of the release that is being recorded.
func Program(name string) string { return filepath.Join(*programs, name) }

// Source returns the path of a source file of the release that is being recorded.
func Source(name string) string { return filepath.Join(*source, name) }

// Recording returns the name of the release that is being recorded. Without the flag -record it skips the test.
func Recording(t *testing.T) string {
	t.Helper()
	if *recording == "" {
		t.Skip("this test checks nothing: it writes fixtures for a release, see make release-fixtures")
	}
	return *recording
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Files returns the fixtures of a name, one for each release that has it. At least one release must have it.
func Files(t *testing.T, name string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(nearest(root), "*", name))
	must(t, err)
	if len(files) == 0 {
		t.Fatalf("no release has the fixture %s", name)
	}
	return files
}

// Each runs a parallel subtest for each of a name's [Files].
func Each(t *testing.T, name string, test func(t *testing.T, file string)) {
	t.Helper()
	for _, file := range Files(t, name) {
		t.Run(Release(file), func(t *testing.T) {
			t.Parallel()
			test(t, file)
		})
	}
}

// Save writes a fixture of the release that is being recorded. It refuses to replace one.
func Save(t *testing.T, name string, content []byte) {
	t.Helper()
	if t.Failed() {
		t.Fatalf("%s is not saved, since its recording failed", name)
	}
	path := filepath.Join(nearest(root), Recording(t), name)
	if _, err := os.Stat(path); err == nil {
		t.Fatalf("%s exists, and fixtures are never changed: record under a new release's name", path)
	}
	must(t, os.MkdirAll(filepath.Dir(path), 0o750))
	must(t, os.WriteFile(path, content, 0o600))
}

// Pack returns the files below a directory as a tar.gz.
func Pack(t *testing.T, dir string) []byte {
	t.Helper()
	var packed bytes.Buffer
	zipped, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	must(t, err)
	files := tar.NewWriter(zipped)
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		header, content := &tar.Header{Name: name, Typeflag: tar.TypeDir, Mode: 0o700}, []byte(nil)
		if !entry.IsDir() {
			content = Read(t, filepath.Join(dir, name))
			header = &tar.Header{Name: name, Mode: 0o600, Size: int64(len(content))}
		}
		must(t, files.WriteHeader(header))
		_, err = files.Write(content)
		return err
	}))
	must(t, files.Close())
	must(t, zipped.Close())
	return packed.Bytes()
}

// Unpack writes the files of a tar.gz into a new temporary directory, and returns it.
func Unpack(t *testing.T, file string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	zipped, err := gzip.NewReader(bytes.NewReader(Read(t, file)))
	must(t, err)
	for files := tar.NewReader(zipped); ; {
		header, err := files.Next()
		if err == io.EOF {
			return dir
		}
		must(t, err)
		path := filepath.Join(dir, header.Name)
		if header.Typeflag == tar.TypeDir {
			must(t, os.MkdirAll(path, 0o700))
			continue
		}
		content, err := io.ReadAll(files)
		must(t, err)
		// A log segment ends in many zeros, which need not be written.
		must(t, os.WriteFile(path, bytes.TrimRight(content, "\x00"), 0o600))
		must(t, os.Truncate(path, header.Size))
	}
}

// Read returns a file's content.
func Read(t *testing.T, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	must(t, err)
	return content
}

// ReadJSON reads a file into a value.
func ReadJSON(t *testing.T, file string, value any) {
	t.Helper()
	must(t, json.Unmarshal(Read(t, file), value))
}

// WriteJSON writes a value into a file.
func WriteJSON(t *testing.T, file string, value any) {
	t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	must(t, err)
	must(t, os.WriteFile(file, append(text, '\n'), 0o600))
}

// Release returns the name of a fixture's release.
func Release(file string) string { return filepath.Base(filepath.Dir(file)) }
