package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/bench/compare"
	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/peers/parterre"
)

// The values of --tls.
const (
	noTLS      = "none"
	clientsTLS = "clients"
	fullTLS    = "all"
)

var tlsByName = map[string]peers.TLS{noTLS: peers.NoTLS, clientsTLS: peers.ClientsTLS, fullTLS: peers.FullTLS}

// checkTLS completes and validates --tls.
func (c *compareConfig) checkTLS() error {
	if c.tlsCost && c.headline {
		return errors.New("--tls-cost and --headline are two tables: choose one")
	}
	switch {
	case len(c.tls) > 0:
	case c.tlsCost:
		c.tls = []string{clientsTLS, noTLS, fullTLS}
	case c.headline:
		c.tls = []string{fullTLS, noTLS}
	default:
		c.tls = []string{noTLS}
	}
	for i, word := range c.tls {
		if _, ok := tlsByName[word]; !ok || slices.Contains(c.tls[:i], word) {
			return fmt.Errorf("--tls %s: want %s, %s or %s, each at most once", word, noTLS, clientsTLS, fullTLS)
		}
	}
	return nil
}

// commonTLS returns the setting that all systems have.
func (c *compareConfig) commonTLS() peers.TLS { return tlsByName[c.tls[0]] }

// otherTLS is a version of Parterre with a further value of --tls, which its name and title show.
type otherTLS struct {
	parterre.Peer
	word string
}

// Facts describes the version.
func (p otherTLS) Facts() peers.Facts {
	f := p.Peer.Facts()
	f.Name = nameWithTLS(f.Name, p.word)
	f.Title += ", " + p.TLS.String()
	return f
}

func nameWithTLS(peer, word string) string { return peer + "-tls-" + word }

// withOtherTLS returns the versions once for each further value of --tls.
func (c *compareConfig) withOtherTLS(versions []compare.System) (list []compare.System) {
	for _, word := range c.tls[1:] {
		for _, s := range versions {
			p := s.Peer.(parterre.Peer)
			p.TLS = tlsByName[word]
			s.Peer = otherTLS{p, word}
			s.Modes = slices.Clone(s.Modes)
			list = append(list, s)
		}
	}
	return list
}
