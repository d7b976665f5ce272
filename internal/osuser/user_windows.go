package osuser

import (
	"errors"
	"io/fs"
	"os/exec"
)

// Of returns the owner of a file.
func Of(fs.FileInfo) User { return User{} }

// Become fails: Windows has no root.
func (User) Become() error { return errors.ErrUnsupported }

// Do fails: Windows has no root.
func (User) Do(func() error) error { return errors.ErrUnsupported }

// Assign makes the command fail to start: Windows has no root.
func (User) Assign(command *exec.Cmd) { command.Err = errors.ErrUnsupported }
