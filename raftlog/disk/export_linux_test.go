package disk

import (
	"os"
	"syscall"
)

// WriteRefused returns the error of the kernel's device if io_submit fails with errno.
func WriteRefused(errno syscall.Errno) error {
	defer func(kept func(*kernelDevice) syscall.Errno) { submit = kept }(submit)
	submit = func(*kernelDevice) syscall.Errno { return errno }
	return (&kernelDevice{file: os.Stdin}).write(make([]byte, blockBytes), 0) // the file only lends its name
}
