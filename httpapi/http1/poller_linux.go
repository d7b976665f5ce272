package http1

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// poller reports events on connections, with Linux's epoll. Its epoll file is itself watched by the network poller of
// Go's runtime, so waiting for an event blocks a goroutine and not a thread.
type poller struct {
	*os.File
	raw    syscall.RawConn
	fd     int
	events [256]unix.EpollEvent
}

func newPoller() (*poller, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, err
	}
	_ = unix.SetNonblock(fd, true) // else the file has no deadlines

	// Setting a deadline shows whether Go's poller has accepted the file.
	p := &poller{File: os.NewFile(uintptr(fd), "epoll"), fd: fd}
	if err := p.SetReadDeadline(time.Time{}); err != nil {
		return nil, err
	}

	p.raw, err = p.SyscallConn()
	if err != nil {
		return nil, err
	}
	return p, nil
}

// add watches a connection for input, for room to write and for the client's hang-up. Events are edge-triggered: each
// is reported once, so a connection needs no further call while a goroutine owns it.
func (p *poller) add(fd int) error {
	const what = unix.EPOLLIN | unix.EPOLLOUT | unix.EPOLLRDHUP | unix.EPOLLET
	return unix.EpollCtl(p.fd, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: what, Fd: int32(fd)})
}

func (p *poller) remove(fd int) { _ = unix.EpollCtl(p.fd, unix.EPOLL_CTL_DEL, fd, nil) }

// wait waits for events, and calls take once for each. Its argument ended is true if the client sends no more. An error
// means that the deadline from SetReadDeadline has passed.
func (p *poller) wait(take func(fd int, ended bool)) error {
	// With the timeout 0, EpollWait does not block. If it finds nothing, the callback returns false. Read then sleeps
	// until the file has events, and calls it again.
	n := 0
	err := p.raw.Read(func(fd uintptr) bool {
		n, _ = unix.EpollWait(int(fd), p.events[:], 0)
		return n != 0
	})

	for _, e := range p.events[:max(n, 0)] { // n is -1 after a signal
		ended := e.Events&(unix.EPOLLRDHUP|unix.EPOLLHUP|unix.EPOLLERR) != 0
		take(int(e.Fd), ended)
	}
	return err
}
