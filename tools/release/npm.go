package main

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"

	"github.com/klauspost/compress/gzip"
)

var (
	npmPackages = []string{"client", "seatmap"}
	npmVersion  = regexp.MustCompile(`(?m)^  "version": "[^"]*"`)
)

// writeNPM packs the files of `make npm` again, with the release's version. The bytes of npm's own archives depend on
// the umask and on the version of Node.js.
func (r *release) writeNPM() error {
	for _, name := range npmPackages {
		packed, _ := filepath.Glob("bin/parterre-" + name + "-*.tgz")
		if len(packed) != 1 {
			return fmt.Errorf("bin has %d packages of @parterre/%s: run make npm", len(packed), name)
		}
		files, err := readTarGz(packed[0])
		if err != nil {
			return err
		}
		for path, f := range files {
			if path != "package/LICENSE" && path != "package/package.json" && looksForeign(path, f.data) {
				return fmt.Errorf("%s of @parterre/%s looks like other people's work: make it a dependency", path, name)
			}
		}
		about := files["package/package.json"].data
		if !npmVersion.Match(about) {
			return fmt.Errorf("package.json of @parterre/%s needs its version on a line of its own", name)
		}
		files["package/package.json"] = plain(npmVersion.ReplaceAll(about, []byte(`  "version": "`+r.version+`"`)))
		if err := r.writeTarGz("parterre-"+name+"-"+r.version+".tgz", files); err != nil {
			return err
		}
	}
	return nil
}

func readTarGz(path string) (tree, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	files, archive := tree{}, tar.NewReader(unpacked)
	for {
		header, err := archive.Next()
		if err == io.EOF {
			return files, nil
		}
		if err == nil {
			data, err = io.ReadAll(archive)
		}
		if err != nil {
			return nil, err
		}
		files[header.Name] = plain(data)
	}
}
