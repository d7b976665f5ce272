package osuser

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
)

// User is an account of the server. The zero value is root.
type User struct{ ID, Group int }

// Find returns the user of one of the package's services.
func Find(name string) (User, error) {
	found, err := user.Lookup(name)
	if err != nil {
		return User{}, fmt.Errorf("%w: run systemd-sysusers, or install the package again", err)
	}
	id, err := strconv.Atoi(found.Uid)
	group, failed := strconv.Atoi(found.Gid)
	return User{id, group}, errors.Join(err, failed)
}

// OwnerOf returns the first user other than root who owns the directory of one of the files, or the file itself. It
// returns root if there is no such user.
func OwnerOf(files ...string) User {
	for _, file := range files {
		for _, path := range []string{filepath.Dir(file), file} {
			if found, err := os.Stat(path); err == nil && Of(found).ID != 0 {
				return Of(found)
			}
		}
	}
	return User{}
}

// Name returns the user's name, or its number if it has none.
func (u User) Name() string {
	if found, err := user.LookupId(strconv.Itoa(u.ID)); err == nil {
		return found.Username
	}
	return strconv.Itoa(u.ID)
}

// groups returns all groups of the user, as a service of that user has them.
func (u User) groups() []int {
	all := []int{u.Group}
	if found, err := user.LookupId(strconv.Itoa(u.ID)); err == nil {
		names, _ := found.GroupIds() // without them the user has fewer rights
		for _, name := range names {
			if group, err := strconv.Atoi(name); err == nil {
				all = append(all, group)
			}
		}
	}
	return all
}
