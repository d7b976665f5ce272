//go:build !linux

package process

import "net"

// stopListening does nothing. On macOS a port may therefore stay in use for a moment; Windows does not fork.
func stopListening(net.Listener) {}
