package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"
)

// tree holds files by their paths. A directory's path ends with a slash.
type tree map[string]file

type file struct {
	data  []byte
	mode  int64
	owner int // user and group
}

func plain(data []byte) file { return file{data: data, mode: 0o644} }

// fixedMode returns a mode that does not depend on the umask of the checkout.
func fixedMode(mode fs.FileMode) fs.FileMode {
	if mode&0o100 != 0 {
		return 0o755
	}
	return 0o644
}

// put adds other trees below a directory.
func (t tree) put(dir string, others ...tree) {
	for _, other := range others {
		for name, f := range other {
			t[dir+"/"+name] = f
		}
	}
}

// withParents returns a copy with all missing directories.
func (t tree) withParents() tree {
	all := tree{}
	for name := range t {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			all[dir+"/"] = file{mode: 0o755}
		}
	}
	maps.Copy(all, t)
	return all
}

// tar returns an archive whose entries are sorted, and all have one date.
func (t tree) tar(date time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range sortedKeys(t) {
		f := t[name]
		h := &tar.Header{Name: name, Size: int64(len(f.data)), Mode: f.mode, Uid: f.owner, Gid: f.owner, ModTime: date}
		if strings.HasSuffix(name, "/") {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return out.Bytes(), err
}

func compress(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.ModTime = time.Unix(0, 0) // none
	_, _ = w.Write(data)        // a buffer takes all
	_ = w.Close()
	return out.Bytes()
}

func (r *release) writeTarGz(name string, files tree) error {
	data, err := files.tar(r.date)
	if err != nil {
		return err
	}
	return r.write(name, compress(data))
}

// ownImage matches the image in manifests and compose file. An archive's copies name the image of their release.
var ownImage = regexp.MustCompile(`\bparterre:\d+\.\d+\.\d+`)

// writeArchives writes an archive for each platform, with programs, notices and the directory deploy.
func (r *release) writeArchives() error {
	deploy := tree{}
	err := fs.WalkDir(os.DirFS("."), "deploy", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || path.Ext(name) == ".go" {
			return nil
		}

		info, err := os.Stat(name)
		if err != nil {
			return err
		}
		data, err := os.ReadFile(name)
		if err != nil {
			return err
		}

		if path.Ext(name) == ".yaml" {
			data = ownImage.ReplaceAllLiteral(data, []byte("parterre:"+r.version))
		}
		deploy[name] = file{data: data, mode: int64(fixedMode(info.Mode()))}
		return nil
	})
	if err != nil {
		return err
	}

	for _, p := range r.platforms {
		name := r.name(p.system + "_" + p.arch)
		files := tree{}
		files.put(name, p.programs, r.legal, deploy)
		err = errors.Join(err, r.writeTarGz(name+".tar.gz", files.withParents()))
	}
	return err
}
