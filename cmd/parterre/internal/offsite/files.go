package offsite

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/internal/osuser"
)

// This file reads a server's files into a copy, and writes them back at a restore.

// Add adds a file or an empty directory under a name. A link is replaced by its target. After an error, the copy is
// unchanged.
func (c *Copy) Add(name, file string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	if c.contentBytes()+info.Size() > MaxFilesBytes {
		return fmt.Errorf("with %s, the settings have more than %d MiB: move large files elsewhere", file, MaxFilesBytes>>20)
	}
	if !info.Mode().IsRegular() && !info.IsDir() {
		return nil // a socket or a pipe has no content
	}

	owner := osuser.Of(info)
	f := File{Name: name, User: owner.Name(), Mode: info.Mode()}
	if group, err := user.LookupGroupId(strconv.Itoa(owner.Group)); err == nil {
		f.Group = group.Name
	}
	if info.Mode().IsRegular() {
		if f.Content, err = os.ReadFile(file); err != nil {
			return err
		}
	}
	c.Files = append(c.Files, f)
	return nil
}

func (c *Copy) contentBytes() (total int64) {
	for _, f := range c.Files {
		total += int64(len(f.Content))
	}
	return total
}

// AddAs works like Add with a user's rights. It is for paths that the user, or a restored copy, could choose.
func (c *Copy) AddAs(userName, name, file string) error {
	reader, err := osuser.Find(userName)
	if err != nil {
		return err
	}
	return reader.Do(func() error { return c.Add(name, file) })
}

// AddSettings adds all that is below a directory, except for the files that skips names.
func (c *Copy) AddSettings(dir string, skips func(file string) bool) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		file := filepath.Join(dir, name)
		if name == "." || skips(file) {
			return nil
		}

		// WalkDir does not follow a link to a directory, so the copy lacks the files below it.
		if target, err := os.Stat(file); err == nil && target.IsDir() && !entry.IsDir() {
			c.LinkedDirectories = append(c.LinkedDirectories, file)
		}

		err = c.Add(SettingsFolder+name, file)
		if errors.Is(err, fs.ErrNotExist) { // as for a broken link
			return nil
		}
		return err
	})
}

// WriteSettings writes the copy's settings below a directory, except for the files that skips names.
func (c *Copy) WriteSettings(dir string, skips func(file string) bool) error {
	for _, f := range c.Files {
		name, isSetting := strings.CutPrefix(f.Name, SettingsFolder)
		file := filepath.Join(dir, name)
		if !isSetting || skips(file) {
			continue
		}
		if err := f.write(file); err != nil {
			return err
		}
	}
	return nil
}

// write creates the file or directory at a path.
func (f *File) write(file string) error {
	owner, mode := f.ownerAndMode(file)
	if f.Mode.IsDir() {
		return errors.Join(os.MkdirAll(file, 0o700), os.Chown(file, owner.ID, owner.Group), os.Chmod(file, mode))
	}
	return server.Write(file, string(f.Content), owner, mode)
}

// ownerAndMode returns the owner and the permissions that the file gets at a path on this server.
func (f *File) ownerAndMode(file string) (osuser.User, fs.FileMode) {
	const (
		root                = 0
		groupAndOthersWrite = 0o022
		ownerReadAndExecute = 0o500
	)
	owner, _ := osuser.Find(f.User) // root stands in for a user that this server lacks
	mode := f.Mode.Perm() &^ groupAndOthersWrite

	// Root follows the node's settings, and the links in directories. So root takes those over, and their former owner
	// may only read them, through that owner's group.
	isTrustedByRoot := f.Mode.IsDir() || file == server.NodeSettings
	if isTrustedByRoot && owner.ID != root {
		groupRights := (mode & ownerReadAndExecute) >> 3
		return osuser.User{ID: root, Group: owner.Group}, mode | groupRights
	}

	owner.Group = root // it stands in for a group that this server lacks
	if group, err := user.LookupGroup(f.Group); err == nil {
		owner.Group, _ = strconv.Atoi(group.Gid)
	}
	return owner, mode
}
