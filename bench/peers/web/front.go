package web

import (
	"github.com/parterre/parterre/bench/internal/certificate"
	"github.com/parterre/parterre/bench/peers"
)

// Front starts the web servers in front of one database. A peer's server embeds it, and is then a peers.Fronted. The
// zero value serves plain HTTP, with a node's share of the processors.
type Front struct {
	log           func(process, line string)
	certificate   certificate.Files
	allProcessors bool
}

// NewFront returns the front of a peer. With TLS, it makes a certificate below the peer's directory.
func NewFront(setup peers.Setup, tls peers.TLS) (Front, error) {
	f := Front{log: setup.Log}
	if tls == peers.NoTLS {
		return f, nil
	}
	dir, err := peers.MakeDir(setup.Dir, "web", nil)
	if err != nil {
		return f, err
	}
	f.certificate, err = certificate.Write(dir)
	return f, err
}

// SetWebProcessors gives later web servers all processors, or a node's share of them.
func (f *Front) SetWebProcessors(all bool) { f.allProcessors = all }
