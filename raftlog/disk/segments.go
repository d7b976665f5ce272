package disk

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"

	"github.com/coreos/etcd/pkg/fileutil"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"

	"github.com/parterre/parterre/internal/nofile"
)

// segmentFiles are raft-wal's files. An append is a direct write where that is possible. Otherwise it uses fdatasync: a
// segment is preallocated, and syncing its modification time would cost a second write each time.
type segmentFiles struct {
	*walfs.FS
	direct *directWriter
}

// segmentName is how raft-wal names its files (segment/filer.go).
var segmentName = regexp.MustCompile(`^\d{20}-[0-9a-f]{16}\.wal$`)

// ListDir omits foreign files. raft-wal would report a corrupt log if such a file had its extension.
func (s segmentFiles) ListDir(dir string) ([]string, error) {
	names, err := s.FS.ListDir(dir)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(names, func(name string) bool { return !segmentName.MatchString(name) }), nil
}

func (s segmentFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	made, err := nofile.Retry(func() (types.WritableFile, error) { return s.FS.Create(dir, name, size) })
	if err != nil {
		return nil, err
	}
	if file, ok := made.(*walfs.File); ok {
		return &segmentFile{WritableFile: made, file: &file.File, direct: s.direct}, nil
	}
	return made, nil
}

func (s segmentFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	opened, err := s.FS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	if file, ok := opened.(*os.File); ok {
		return &segmentFile{WritableFile: opened, file: file, direct: s.direct}, nil
	}
	return opened, nil
}

// segmentFile is a segment that is open for writing.
type segmentFile struct {
	types.WritableFile
	file   *os.File
	direct *directWriter
	named  bool // the file's metadata and name were fsynced once
	dirty  bool // the page cache has bytes that are not fsynced
}

// WriteAt appends. The first append goes through the page cache, since its fsync also makes the file's name durable.
func (f *segmentFile) WriteAt(b []byte, at int64) (int, error) {
	if f.named && !f.dirty {
		switch written, err := f.direct.append(f, b, at); {
		case err != nil:
			return 0, err
		case written:
			f.direct.metrics.directAppends.Inc()
			return len(b), nil
		}
	}
	f.dirty = true
	f.direct.metrics.cachedAppends.Inc()
	return f.WritableFile.WriteAt(b, at)
}

func (f *segmentFile) Sync() (err error) {
	switch {
	case !f.named:
		if err = f.WritableFile.Sync(); nofile.Is(err) { // the file is fsynced, but its directory could not be opened
			err = SyncDir(filepath.Dir(f.file.Name()))
		}
	case f.dirty:
		for err = syscall.EINTR; errors.Is(err, syscall.EINTR); { // as os.File.Sync does
			err = fileutil.Fdatasync(f.file)
		}
	}
	if err == nil {
		f.named, f.dirty = true, false
	}
	return err
}
