package process

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
)

// Ports are chosen below Linux's range for outgoing connections (from 32,768). Otherwise such a connection could take a
// process's port before it listens, or while it is down.
const firstPort, ports, portTries = 20_000, 12_000, 100

// reserved maps each address that FreeAddress has returned to its UDP socket, which stays open until the program ends.
var reserved sync.Map

// FreeAddress returns a loopback address on which nothing listens. While this program runs, no other call returns the
// same address, here or in another program. So a node of another cluster never answers for a node that is down.
func FreeAddress() (string, error) {
	var err error
	for range portTries {
		address := "127.0.0.1:" + strconv.Itoa(firstPort+rand.IntN(ports))
		if err = reserve(address); err == nil {
			return address, nil
		}
	}
	return "", fmt.Errorf("no free port: %w", err)
}

// reserve marks a free TCP port as taken by binding the UDP port of the same number. Other programs see that mark, and
// the TCP port stays free for its owner.
func reserve(address string) error {
	mark, err := net.ListenPacket("udp", address)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		_ = mark.Close() // it was never used
		return err
	}
	reserved.Store(address, mark)
	stopListening(l)
	return l.Close()
}
