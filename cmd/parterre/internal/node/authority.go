package node

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/internal/authority"
)

// This file lets a node with --authority sign and renew the TLS certificates of its peer port and API itself.

// certificateSigner says how a node with --authority signs a port's certificate. The authority is the cluster's own
// certificate authority: every node has its private key, and so needs nobody to issue or renew its certificates.
type certificateSigner struct {
	node      string
	hosts     []string
	authority atomic.Pointer[authority.Authority] // the file's last valid content
}

// addOwnCertificates adds the ports whose certificates the node signs itself.
func (c *Config) addOwnCertificates(ports map[string]*certificates) error {
	switch {
	case c.HTTPPlain && ports["http"] != nil:
		return FlagError("http-plain", "cannot be combined with --http-cert: remove one of them")
	case c.Authority == "":
		return nil
	case ports["peer"] != nil:
		return FlagError("authority", "cannot be combined with --peer-cert, --peer-key and --peer-ca: "+
			"a node signs its own certificate, or is given one")
	}

	node := c.Node
	if c.joinsItself {
		node = string(cluster.RoleGateway) // such a gateway has a new name at each start, so its role is certified
	}

	for _, port := range []string{"peer", "http"} {
		if port == "http" && (c.HTTPPlain || ports[port] != nil) {
			continue // the operator wants no TLS for the API, or has given it a certificate
		}
		signer := &certificateSigner{node: node, hosts: c.ownHosts()}
		if port == "http" { // at the peer port, a further name could stand for another node
			names, _ := ReadHTTPNames(c.HTTPNames) // Validate reports the error
			signer.hosts = append(signer.hosts, names...)
		}
		ports[port] = &certificates{portName: port, files: []string{c.Authority}, signer: signer}
		if _, err := ports[port].renew(time.Now()); err != nil {
			return markTemporary(err)
		}
	}
	return nil
}

// exposedAuthority returns a warning if the mode of the authority's file lets all users read or change it.
func (c *Config) exposedAuthority() []string {
	const readOrWriteByOthers = 0o006
	file, err := os.Stat(c.Authority)
	if err != nil {
		return nil
	}
	if file.Mode()&readOrWriteByOthers == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s is open to all users of this machine, and lets them act as any node: "+
		"give it the group of the node's user, and the mode 0640", c.Authority)}
}

// ownHosts returns the names and addresses at which settings and data say that this node is reached.
func (c *Config) ownHosts() []string {
	addresses := []string{c.Peer, c.Advertise, c.HTTP, c.AdvertiseHTTP, cluster.KnownAddress(c.Data, c.Node)}
	founders, _ := c.foundingMembers() // Validate reports the error
	for _, m := range founders {
		if m.Node == c.Node {
			addresses = append(addresses, m.Peer)
		}
	}

	hosts := []string{"localhost", "127.0.0.1", "::1"}
	for _, address := range addresses {
		if host, _, err := net.SplitHostPort(address); err == nil {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// renew signs a new certificate if the authority's file has changed, or the certificate is due. While the file is
// invalid, it returns an error and goes on renewing with the last valid authority. So changed can be true beside an
// error.
func (c *certificates) renew(now time.Time) (changed bool, err error) {
	inUse := c.signer.authority.Load() // nil at the start
	// Partial result: switched is false after an error, which is reported only after the renewal below.
	switched, err := c.switchAuthority(inUse, now)
	if switched {
		return true, nil
	}

	// The file is unchanged, or err says why it cannot be used. In both cases the certificate must not expire.
	if inUse != nil && authority.IsDue(c.leaf(), now) {
		signErr := c.signWith(inUse, now)
		changed = signErr == nil
		err = errors.Join(err, signErr)
	}
	if err != nil {
		return changed, FlagError("authority", "%w", err)
	}
	return changed, nil
}

// switchAuthority reads the authority's file, and signs a new certificate if the file differs from inUse.
func (c *certificates) switchAuthority(inUse *authority.Authority, now time.Time) (switched bool, _ error) {
	inFile, err := authority.Load(c.sourceFile())
	if err != nil {
		return false, err
	}
	if inUse != nil && bytes.Equal(inFile.PEM(), inUse.PEM()) {
		return false, nil
	}

	if err := c.signWith(inFile, now); err != nil {
		return false, err
	}
	return true, nil
}

// signWith puts a new certificate into use. It refuses a change to an authority that the peers would reject.
func (c *certificates) signWith(a *authority.Authority, now time.Time) error {
	config, err := a.Sign(c.signer.node, c.signer.hosts, now)
	if err != nil {
		return err
	}
	if inUse := c.signer.authority.Load(); inUse != nil && inUse != a {
		if err := errors.Join(a.CheckFollows(inUse), checkAcceptable(config)); err != nil {
			return err
		}
	}

	c.signer.authority.Store(a)
	c.current.Store(config)
	return nil
}
