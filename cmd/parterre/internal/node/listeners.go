package node

import (
	"fmt"
	"net"

	"github.com/parterre/parterre/internal/httpserver"
)

// listeners are a node's three ports, bound before anything else so that a port in use is reported at once.
type listeners struct {
	http, peer, admin net.Listener
	files             nodeFiles // how the process's limit on open files is divided
}

// listen binds the ports that have an address, and divides the limit on open files among them.
func (c *Config) listen() (*listeners, error) {
	budget, err := httpserver.OpenFiles()
	if err != nil {
		return nil, err
	}

	l := &listeners{files: divideFiles(budget)}
	ports := []struct {
		flag, addr string
		into       *net.Listener
	}{{"http", c.HTTP, &l.http}, {"peer", c.Peer, &l.peer}, {"admin", c.Admin, &l.admin}}
	for _, port := range ports {
		if port.addr == "" {
			continue
		}
		listener, err := net.Listen("tcp", port.addr)
		if err != nil {
			l.close()
			return nil, fmt.Errorf("--%s: %w", port.flag, err)
		}
		*port.into = listener
	}
	return l, nil
}

func (l *listeners) close() {
	for _, listener := range []net.Listener{l.http, l.peer, l.admin} {
		if listener != nil {
			_ = listener.Close()
		}
	}
}
