//go:build !linux

package process

import "net"

// stopListening does nothing, since these systems cannot shut a listener down.
func stopListening(net.Listener) {}
