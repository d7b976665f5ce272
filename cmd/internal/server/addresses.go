package server

import (
	"errors"
	"fmt"
	"net"
	"strings"
	"syscall"
)

// HasAddress reports whether a program on this machine can listen at a host, which is an IP address or a name. It tries
// that, since the list of interfaces does not show all such addresses.
func HasAddress(host string) bool {
	listener, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return !errors.Is(err, syscall.EADDRNOTAVAIL) // another error says nothing about the address
	}
	_ = listener.Close()
	return true
}

// CheckAddresses returns an error if the node is to listen at an address that this machine does not have, as after a
// change of its IP address.
func (s Settings) CheckAddresses() error {
	var missing []string
	remedy := "correct the settings"
	for _, name := range []string{"http", "peer", "admin"} {
		host, _, _ := net.SplitHostPort(s[name]) // an unset or invalid address gives no host
		if host == "" || HasAddress(host) {
			continue
		}

		missing = append(missing, name+": "+s[name])
		if name == "peer" { // the cluster has stored that address
			remedy = `follow "To another address" on the manual's page "Move a node"`
		}
	}
	if len(missing) == 0 {
		return nil
	}

	return fmt.Errorf("the node cannot listen at an address that this host does not have (%s). If the host's IP address "+
		"has changed, give it the former address again, or %s", strings.Join(missing, ", "), remedy)
}
