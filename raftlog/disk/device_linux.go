package disk

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// kernelDevice hands writes to the kernel with io_submit(2), and waits in Go's poller until an eventfd signals the end.
type kernelDevice struct {
	file    *os.File // nil = no file is selected
	context uintptr  // handle from io_setup; 0 = not set up yet
	ended   *os.File // eventfd that signals a finished write
	poller  syscall.RawConn
	// The kernel reads and writes the following fields, so they must not be on a stack, which may move.
	request  request
	requests [1]*request
	result   struct{ data, request, bytes, more int64 } // Linux's struct io_event
	signals  uint64
}

// request is Linux's struct iocb. Its second and third field, whose order depends on the processor, stay zero.
type request struct {
	_               [2]uint64
	opcode          uint16
	_               int16
	file            uint32
	buffer, length  uint64
	offset          int64
	_               uint64
	flags, signalTo uint32
}

const (
	opcodeWrite = 1 // IOCB_CMD_PWRITE
	flagSignal  = 1 // IOCB_FLAG_RESFD
)

func newKernelDevice() device { return &kernelDevice{} }

func (d *kernelDevice) use(path string) error {
	if err := d.closeFile(); err != nil {
		return err
	}
	var system unix.Statfs_t
	err := unix.Statfs(path, &system)
	if err == nil && system.Type != unix.EXT4_SUPER_MAGIC && system.Type != unix.XFS_SUPER_MAGIC {
		err = errors.New("the file system is neither ext4 nor xfs")
	}
	if err == nil && d.context == 0 {
		err = d.setUp()
	}
	if err == nil {
		d.file, err = os.OpenFile(path, os.O_WRONLY|unix.O_DIRECT|unix.O_DSYNC, 0)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errNotDirect, err)
	}
	d.request.file = uint32(d.file.Fd())
	return nil
}

// setUp asks the kernel for a queue of one write. A filter of system calls or fs.aio-max-nr may refuse that.
func (d *kernelDevice) setUp() error {
	if _, _, errno := syscall.Syscall(unix.SYS_IO_SETUP, 1, uintptr(unsafe.Pointer(&d.context)), 0); errno != 0 {
		return os.NewSyscallError("io_setup", errno)
	}
	fd, err := unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK)
	if err != nil {
		return os.NewSyscallError("eventfd", err)
	}
	d.ended, d.requests[0] = os.NewFile(uintptr(fd), "eventfd"), &d.request
	d.request = request{opcode: opcodeWrite, flags: flagSignal, signalTo: uint32(fd)}
	d.poller, err = d.ended.SyscallConn()
	return err
}

func (d *kernelDevice) write(blocks []byte, at int64) error {
	for len(blocks) > 0 {
		n, err := d.writeSome(blocks, at)
		if errors.Is(err, syscall.EINVAL) { // the disk needs another alignment
			return fmt.Errorf("%w: %w", errNotDirect, err)
		}
		if err != nil {
			return &os.PathError{Op: "write", Path: d.file.Name(), Err: err}
		}
		blocks, at = blocks[n:], at+int64(n)
	}
	return nil
}

func (d *kernelDevice) writeSome(blocks []byte, at int64) (int, error) {
	d.request.buffer = uint64(uintptr(unsafe.Pointer(unsafe.SliceData(blocks))))
	d.request.length, d.request.offset = uint64(len(blocks)), at
	if err := retried(func() syscall.Errno { return submit(d) }); err != nil {
		return 0, notQueued(err)
	}
	if err := d.poller.Read(d.signalled); err != nil {
		return 0, err
	}
	// The kernel signals after it has queued the result, so this call does not wait.
	if err := retried(func() syscall.Errno {
		_, _, errno := syscall.RawSyscall6(unix.SYS_IO_GETEVENTS, d.context, 1, 1, uintptr(unsafe.Pointer(&d.result)), 0, 0)
		return errno
	}); err != nil {
		return 0, err
	}
	switch {
	case d.result.bytes < 0:
		return 0, syscall.Errno(-d.result.bytes)
	case d.result.bytes == 0:
		return 0, io.ErrShortWrite
	}
	return int(d.result.bytes), nil
}

// submit queues the device's request. Tests replace it.
var submit = func(d *kernelDevice) syscall.Errno {
	// io_submit may wait, for example for the file system's journal. So Go's scheduler must know of this call.
	_, _, errno := syscall.Syscall(unix.SYS_IO_SUBMIT, d.context, 1, uintptr(unsafe.Pointer(&d.requests)))
	return errno
}

// notQueued marks the errors of io_submit that say nothing about the disk. The kernel has queued no write then.
func notQueued(err error) error {
	switch err {
	case syscall.EAGAIN, syscall.ENOMEM:
		return fmt.Errorf("%w: %w", errDeviceBusy, err)
	case syscall.EPERM, syscall.EACCES, syscall.ENOSYS: // a filter of system calls, or a security module
		return fmt.Errorf("%w: %w", errNotDirect, os.NewSyscallError("io_submit", err))
	}
	return err
}

// retried makes a system call until no signal interrupts it.
func retried(call func() syscall.Errno) error {
	for {
		switch errno := call(); errno {
		case 0:
			return nil
		case syscall.EINTR:
		default:
			return errno
		}
	}
}

// signalled reports whether the kernel has signalled the end of the write, and resets the signal.
func (d *kernelDevice) signalled(fd uintptr) bool {
	_, _, errno := syscall.RawSyscall(unix.SYS_READ, fd, uintptr(unsafe.Pointer(&d.signals)), unsafe.Sizeof(d.signals))
	return errno == 0
}

func (d *kernelDevice) closeFile() error {
	file := d.file
	d.file = nil
	if file == nil {
		return nil
	}
	return file.Close()
}

func (d *kernelDevice) Close() error {
	err := d.closeFile()
	if d.context != 0 {
		_, _, _ = syscall.Syscall(unix.SYS_IO_DESTROY, d.context, 0, 0) // fails only for an unknown context
	}
	if d.ended != nil {
		err = errors.Join(err, d.ended.Close())
	}
	return err
}
