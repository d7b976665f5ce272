package cluster

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/parterre/parterre/raftlog/disk"
)

// giveToOwner makes the user who owns the data directory dir the owner of path, and of all that is below it. An
// operator's command may run as root, and the node must still be able to read what that command writes.
func giveToOwner(dir, path string) error {
	owner, err := os.Stat(dir)
	if err != nil {
		return err
	}
	return filepath.WalkDir(path, func(each string, _ fs.DirEntry, err error) error {
		_ = disk.GiveTo(owner, each) // if this fails, the node reports the problem when it starts
		return err
	})
}
