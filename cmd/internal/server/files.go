package server

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parterre/parterre/internal/osuser"
)

// The files of a server.
const (
	NodeSettings = "/etc/parterre/parterre.yaml"
	ShopSettings = "/etc/parterre/shop.yaml"
	// Environment has the variables of the node's service, such as the archive's credentials.
	Environment = "/etc/parterre/environment"
	// Authority has the certificate and the key with which the nodes sign their own certificates.
	Authority = "/etc/parterre/authority.pem"
	// TrustedAuthority has that certificate without the key, for clients.
	TrustedAuthority = "/etc/parterre/ca.crt"
	// UnfinishedSetup names the task of `parterre setup`, from the task's first change until its last.
	UnfinishedSetup = "/etc/parterre/node-setup-is-unfinished"

	NodeData = "/var/lib/parterre"
	ShopData = "/var/lib/parterre-shop"
	Backups  = "/var/lib/parterre-backup"
)

// HasFiles reports whether a directory exists, and has more in it than a new file system has.
func HasFiles(dir string) (bool, error) {
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return slices.ContainsFunc(files, func(f fs.DirEntry) bool { return f.Name() != "lost+found" }), err
}

// Exists reports whether a file may exist: a file that cannot be looked at counts.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// Write replaces a file as a whole, and durably.
func Write(path, text string, owner osuser.User, mode fs.FileMode) error {
	return WriteFrom(path, strings.NewReader(text), owner, mode)
}

// WriteFrom works like Write, for content that may be large.
func WriteFrom(path string, content io.Reader, owner osuser.User, mode fs.FileMode) error {
	file, err := createPartial(path)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(file.Name()) }()
	_, err = io.Copy(file, content)
	if err := errors.Join(err, file.Chown(owner.ID, owner.Group), file.Chmod(mode), file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// createPartial creates the private file that will replace another. It never opens an existing file, which could be a
// link that a service has left in its own directory.
func createPartial(path string) (*os.File, error) {
	if err := os.Remove(path + ".partial"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return os.OpenFile(path+".partial", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
}
