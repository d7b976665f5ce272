package process

import (
	"net"
	"syscall"
)

// stopListening frees the port of a TCP listener at once. Closing is not enough: a child that was just forked has a
// copy of the socket until it runs its program.
func stopListening(l net.Listener) {
	if socket, err := l.(*net.TCPListener).SyscallConn(); err == nil {
		// If this fails, closing frees the port a moment later.
		_ = socket.Control(func(fd uintptr) { _ = syscall.Shutdown(int(fd), syscall.SHUT_RDWR) })
	}
}
