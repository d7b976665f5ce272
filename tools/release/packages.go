package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
	"github.com/goreleaser/nfpm/v2/rpm"
)

var (
	packagers      = map[string]nfpm.Packager{"deb": deb.Default, "rpm": rpm.DefaultRPM}
	packageVersion = regexp.MustCompile(`^[0-9][0-9A-Za-z.+~-]*$`)
)

// writePackages writes a .deb and an .rpm for each processor.
func (r *release) writePackages() error {
	if !packageVersion.MatchString(r.version) {
		return fmt.Errorf("a package cannot have the version %q: give one like PACKAGE_VERSION=1.0.0", r.version)
	}
	platforms, err := r.linux()
	if err != nil {
		return err
	}

	for _, p := range platforms {
		for _, format := range sortedKeys(packagers) {
			err = errors.Join(err, r.writePackage(p, format))
		}
	}
	return err
}

// writeTestDeb writes the first platform's .deb without compression, which takes most of the time.
func (r *release) writeTestDeb() error {
	r.debCompression = "none"
	return r.writePackage(r.platforms[0], "deb")
}

func (r *release) writePackage(p platform, format string) error {
	info, err := readPackage(format)
	if err != nil {
		return err
	}
	info.Arch, info.Version, info.MTime = p.arch, versionIn(format, r.version), r.date
	info.Deb.Compression = cmp.Or(r.debCompression, info.Deb.Compression)

	dir, err := os.MkdirTemp("", "package") // nfpm reads only files
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	made := tree{"/usr/share/doc/parterre/" + noticesFile: r.legal[noticesFile]}
	made.put("/usr/bin", p.programs)
	for name, f := range made {
		source := filepath.Join(dir, filepath.Base(name))
		if err := os.WriteFile(source, f.data, 0o600); err != nil {
			return err
		}
		info.Contents = append(info.Contents, &files.Content{
			Source: source, Destination: name, FileInfo: &files.ContentFileInfo{Mode: fs.FileMode(f.mode)},
		})
	}
	var out bytes.Buffer
	if err := packagers[format].Package(info, &out); err != nil {
		return err
	}
	return r.write(r.name(p.arch+"."+format), out.Bytes())
}

// versionIn returns a version as dpkg or rpm needs it: 1.0.0-rc.1 must sort before 1.0.0, and 1.0.0-2 after it.
func versionIn(format, version string) string {
	version = strings.NewReplacer("-alpha", "~alpha", "-beta", "~beta", "-rc", "~rc").Replace(version)
	if format == "rpm" { // its versions have no hyphen
		return strings.ReplaceAll(version, "-", "+")
	}
	return version
}

// readPackage reads nfpm.yaml, and gives a fixed mode to each file that has none there.
func readPackage(format string) (*nfpm.Info, error) {
	config, err := nfpm.ParseFile("deploy/packages/nfpm.yaml")
	if err != nil {
		return nil, err
	}
	info, err := config.Get(format)
	if err != nil {
		return nil, err
	}
	for _, c := range info.Contents {
		if c.FileInfo == nil {
			c.FileInfo = &files.ContentFileInfo{}
		}
		if c.Source == "" || c.Type == files.TypeSymlink || c.FileInfo.Mode != 0 {
			continue
		}
		c.FileInfo.Mode = 0o644 // also for a pattern
		if stat, err := os.Stat(c.Source); err == nil && !stat.IsDir() {
			c.FileInfo.Mode = fixedMode(stat.Mode())
		}
	}
	return info, nil
}
