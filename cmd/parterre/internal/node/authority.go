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

// ownCertificate says how a node with --authority signs a port's certificate.
type ownCertificate struct {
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
		node = string(cluster.RoleGateway)
	}
	for _, port := range []string{"peer", "http"} {
		if port == "http" && (c.HTTPPlain || ports[port] != nil) {
			continue
		}
		own := &ownCertificate{node: node, hosts: c.ownHosts()}
		ports[port] = &certificates{port: port, files: []string{c.Authority}, own: own}
		if _, err := ports[port].renew(time.Now()); err != nil {
			return mayPass(err)
		}
	}
	return nil
}

// exposedAuthority returns a warning if the mode of the authority's file lets all users read or change it.
func (c *Config) exposedAuthority() []string {
	const readOrWriteByOthers = 0o006
	if file, err := os.Stat(c.Authority); err != nil || file.Mode()&readOrWriteByOthers == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s is open to all users of this machine, and lets them act as any node: "+
		"give it the group of the node's user, and the mode 0640", c.Authority)}
}

// ownHosts returns the names and addresses at which settings and data say that this node is reached.
func (c *Config) ownHosts() []string {
	addresses := []string{c.Peer, c.Advertise, c.HTTP, c.AdvertiseHTTP, cluster.KnownAddress(c.Data, c.Node)}
	founders, _ := c.members() // validate reports the error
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
// invalid, it returns an error and goes on renewing with the last valid authority.
func (c *certificates) renew(now time.Time) (changed bool, err error) {
	used := c.own.authority.Load()
	read, err := authority.Load(c.files[0])
	if err == nil && (used == nil || !bytes.Equal(read.PEM(), used.PEM())) {
		if err = c.signWith(read, now); err == nil {
			return true, nil
		}
	}
	if used != nil && authority.IsDue(c.current.Load().Certificates[0].Leaf, now) {
		failure := c.signWith(used, now)
		changed, err = failure == nil, errors.Join(err, failure)
	}
	if err != nil {
		return changed, FlagError("authority", "%w", err)
	}
	return changed, nil
}

// signWith puts a new certificate into use. It refuses a change to an authority that the peers would reject.
func (c *certificates) signWith(a *authority.Authority, now time.Time) error {
	config, err := a.Sign(c.own.node, c.own.hosts, now)
	if used := c.own.authority.Load(); err == nil && used != nil && used != a {
		err = errors.Join(a.CheckFollows(used), doubt(config))
	}
	if err != nil {
		return err
	}
	c.own.authority.Store(a)
	c.current.Store(config)
	return nil
}
