package install

import (
	"errors"
	"io/fs"
)

func ownerOf(fs.FileInfo) User { return User{} }

// Become fails: Windows has no root.
func (User) Become() error { return errors.ErrUnsupported }

// Do fails: Windows has no root.
func (User) Do(func() error) error { return errors.ErrUnsupported }

// Lock fails: Windows has no package.
func Lock() (unlock func(), err error) { return nil, errors.ErrUnsupported }
