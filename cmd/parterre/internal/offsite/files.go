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

// Add adds a file or an empty directory under a name. A link is replaced by its target.
func (c *Copy) Add(name, file string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	size := info.Size()
	for _, f := range c.Files {
		size += int64(len(f.Content))
	}
	if size > MaxFilesBytes {
		return fmt.Errorf("with %s, the settings have more than %d MiB: move large files elsewhere", file, MaxFilesBytes>>20)
	}
	owner := osuser.Of(info)
	f := File{Name: name, User: owner.Name(), Mode: info.Mode()}
	if group, err := user.LookupGroupId(strconv.Itoa(owner.Group)); err == nil {
		f.Group = group.Name
	}
	if info.Mode().IsRegular() {
		f.Content, err = os.ReadFile(file)
	} else if !info.IsDir() {
		return nil // a socket or a pipe has no content
	}
	c.Files = append(c.Files, f)
	return err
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
		file := filepath.Join(dir, name)
		if err != nil {
			return err
		}
		if name == "." || skips(file) {
			return nil
		}
		if target, err := os.Stat(file); err == nil && target.IsDir() && !entry.IsDir() {
			c.LinkedDirectories = append(c.LinkedDirectories, file)
		}
		if err := c.Add(SettingsFolder+name, file); !errors.Is(err, fs.ErrNotExist) { // as for a broken link
			return err
		}
		return nil
	})
}

// WriteSettings writes the copy's settings below a directory, except for the files that skips names.
func (c *Copy) WriteSettings(dir string, skips func(file string) bool) error {
	for _, f := range c.Files {
		name, isSetting := strings.CutPrefix(f.Name, SettingsFolder)
		if file := filepath.Join(dir, name); isSetting && !skips(file) {
			if err := f.write(file); err != nil {
				return err
			}
		}
	}
	return nil
}

// write creates the file. Root stands in for a user or a group that this server lacks. Root follows the node's settings
// and the links in directories, so their former owner may only read them.
func (f *File) write(file string) error {
	owner, _ := osuser.Find(f.User)
	mode := f.Mode.Perm() &^ 0o022
	if owner.ID != 0 && (f.Mode.IsDir() || file == server.NodeSettings) {
		owner.ID = 0
		mode |= (mode & 0o500) >> 3
	} else if group, err := user.LookupGroup(f.Group); err == nil {
		owner.Group, _ = strconv.Atoi(group.Gid)
	} else {
		owner.Group = 0
	}
	if f.Mode.IsDir() {
		return errors.Join(os.MkdirAll(file, 0o700), os.Chown(file, owner.ID, owner.Group), os.Chmod(file, mode))
	}
	return server.Write(file, string(f.Content), owner, mode)
}
