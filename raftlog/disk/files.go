package disk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/parterre/parterre/internal/nofile"
)

// Names in a group's directory.
const (
	lockFile     = "lock"      // flock'd while open; holds the owner's pid
	kindFile     = "kind"      // which log store wrote the directory
	keyFile      = "key.age"   // this directory's key, if it is encrypted: see Keys
	stableFile   = "stable.db" // term and vote, bbolt
	logFile      = "log.db"    // the log of KindBolt
	walDir       = "wal"       // the log of KindWAL
	snapshotsDir = "snapshots" // raft.FileSnapshotStore
	damagedDir   = "damaged"   // snapshots that the open guard put aside
	tmpSuffix    = ".tmp"      // unfinished snapshot
	newSuffix    = ".new"      // file being made
	stateFile    = "state.bin" // a snapshot's content
	touchFile    = "permTest"  // raft.FileSnapshotStore creates it to test the directory
	dirMode      = fs.FileMode(0o750)
	fileMode     = fs.FileMode(0o640)
	// encryptedSuffix follows the kind in an encrypted directory, so that older versions refuse it.
	encryptedSuffix = "-encrypted"
)

// Lock locks a directory until the returned file is closed or the process dies. It returns ErrLocked if another process
// holds the lock, after waiting briefly in case that process is exiting.
func Lock(dir string) (*os.File, error) {
	file, err := openLock(dir, os.O_CREATE|os.O_RDWR, syscall.LOCK_EX)
	if err != nil {
		return nil, err
	}
	if err := writePid(file); err != nil {
		return nil, errors.Join(fmt.Errorf("disk: writing %s: %w", file.Name(), err), file.Close())
	}
	return file, nil
}

// LockShared prevents Lock until the returned file is closed, and writes nothing. It returns ErrLocked if a process
// holds the exclusive lock.
func LockShared(dir string) (*os.File, error) { return openLock(dir, os.O_RDONLY, syscall.LOCK_SH) }

func openLock(dir string, flag, how int) (*os.File, error) {
	path := filepath.Join(dir, lockFile)
	file, err := os.OpenFile(path, flag, fileMode)
	if err != nil {
		return nil, fmt.Errorf("disk: %w", err)
	}
	const poll = 50 * time.Millisecond
	for deadline := time.Now().Add(lockWait); ; time.Sleep(poll) {
		err = syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB)
		if err == nil || !errors.Is(err, syscall.EWOULDBLOCK) || time.Now().After(deadline) {
			break
		}
	}
	if err != nil {
		owner, _ := os.ReadFile(path)
		err = fmt.Errorf("%w: %s is held by process %s; a data folder belongs to one running node (%w)",
			ErrLocked, dir, strings.TrimSpace(string(owner)), err)
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

func writePid(file *os.File) error {
	if err := file.Truncate(0); err != nil {
		return err
	}
	_, err := file.WriteAt(fmt.Appendf(nil, "%d\n", os.Getpid()), 0)
	return err
}

// readKind returns the kind of log store that wrote the directory, or "" for a new directory.
func readKind(dir string) (string, error) {
	content, err := os.ReadFile(filepath.Join(dir, kindFile))
	if err == nil {
		kind := strings.TrimSuffix(strings.TrimSpace(string(content)), encryptedSuffix)
		if kind != KindBolt && kind != KindWAL {
			return "", fmt.Errorf("%w: %s says %q: written by a newer version?", ErrKind, filepath.Join(dir, kindFile), kind)
		}
		return kind, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("disk: %w", err)
	}
	// The kind is written before anything else, so data without it was assembled by hand.
	for _, name := range []string{stableFile, logFile, walDir, snapshotsDir} {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return "", fmt.Errorf("%w: %s has %s but no file %q; files were removed or changed by another program",
				ErrKind, dir, name, kindFile)
		}
	}
	return "", nil
}

// markKind checks the kind of an existing directory, or marks a new one. It returns the directory's key.
func markKind(dir, kind string, keys *Keys) (*Key, error) {
	written, err := readKind(dir)
	if err != nil {
		return nil, err
	}
	key, err := keys.Open(dir, written == "")
	if err != nil {
		return nil, err
	}
	if written == kind {
		return key, nil
	}
	if written != "" {
		return nil, fmt.Errorf("%w: %s was written by log store %q and cannot be opened as %q; start with --log-store %s",
			ErrKind, dir, written, kind, written)
	}
	if key != nil {
		kind += encryptedSuffix
	}
	return key, makeFile(filepath.Join(dir, kindFile), func(tmp string) error {
		file, err := os.OpenFile(tmp, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, fileMode)
		if err != nil {
			return err
		}
		_, err = file.WriteString(kind + "\n")
		return errors.Join(err, file.Sync(), file.Close())
	})
}

// makeFile writes a file under a temporary name and renames it, so that a crash leaves all of it or nothing.
func makeFile(path string, write func(tmp string) error) error {
	tmp := path + newSuffix
	if err := os.RemoveAll(tmp); err != nil {
		return fmt.Errorf("disk: %w", err)
	}
	if err := write(tmp); err != nil {
		return fmt.Errorf("disk: making %s: %w", path, err)
	}
	if err := os.Rename(tmp, path); err != nil {
		return fmt.Errorf("disk: %w", err)
	}
	return SyncDir(filepath.Dir(path))
}

// makeDir creates the directory and makes its name durable.
func makeDir(path string) error {
	if err := os.MkdirAll(path, dirMode); err != nil {
		return fmt.Errorf("disk: %w", err)
	}
	return SyncDir(filepath.Dir(path))
}

// SyncDir fsyncs a directory: its names, not the files in it.
func SyncDir(path string) error { return syncDir(path, openWhenFree) }

// openWhenFree opens a file for reading. It waits some seconds if no file is free.
func openWhenFree(path string) (*os.File, error) {
	return nofile.Retry(func() (*os.File, error) { return os.Open(path) })
}

func syncDir(path string, open func(string) (*os.File, error)) error {
	dir, err := open(path)
	if err != nil {
		return fmt.Errorf("disk: %w", err)
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return fmt.Errorf("disk: fsync of folder %s: %w", path, err)
	}
	return nil
}
