package node

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/peerport"
)

// This file finds "obstacles": mistakes in the settings that may keep other nodes or clients from reaching this node,
// such as a wrong peer address or a certificate that lacks a name. They are reported as warnings. A node that "joins
// itself" is a gateway without --node, which has a new name at each start.

// obstacles returns the reasons why others may not reach this node as they know it. `config check`, the start and
// every reload call it. It dials nothing, and no obstacle prevents a start: settings do not show NAT and proxies.
func (c *Config) obstacles(ports map[string]*certificates) (found []string) {
	if obstacle := c.addressObstacle(c.knownAs()); obstacle != "" {
		found = append(found, obstacle)
	}

	for _, port := range portsWithCertificate(ports) {
		config := port.current.Load()
		if err := checkAcceptable(config); err != nil {
			found = append(found, fmt.Sprintf("clients or peers will refuse %s: %v", port.sourceFile(), err))
		}
		if port.portName == "http" && c.AdvertiseHTTP == "" {
			continue // clients may know this node by any name
		}
		for _, name := range c.missingNames(port.portName, leafOf(config)) {
			found = append(found, fmt.Sprintf("the certificate from %s lacks %s: add that to its subjectAltName",
				port.sourceFile(), name))
		}
	}
	return found
}

// knownPeer is the peer address at which the other nodes look for this node.
type knownPeer struct {
	address string
	source  string   // the setting or list that has the address
	others  []string // the other nodes' addresses
}

// knownAs returns the address at which the other nodes look for this node. It comes from the member list in the data
// directory, or from the settings if the node has no data yet.
func (c *Config) knownAs() knownPeer {
	known := knownPeer{source: "the member list"}
	members := cluster.KnownMembers(c.Data)
	switch {
	case members != nil && !c.joinsItself: // the member list overrides the settings
	case c.Join != "":
		joins, _ := c.joinAddresses() // Validate reports the error
		return knownPeer{address: cmp.Or(c.Advertise, c.Peer), source: "--advertise, else --peer", others: joins}
	default:
		known.source = "--cluster"
		members, _ = c.foundingMembers() // Validate reports the error
	}

	for _, m := range members {
		if m.Node == c.Node {
			known.address = m.Peer
		} else {
			known.others = append(known.others, m.Peer)
		}
	}
	return known
}

// isDialled reports whether other nodes dial the address, which they do not in a cluster of one node.
func (k knownPeer) isDialled() bool { return k.address != "" && len(k.others) > 0 }

// addressObstacle returns the reason why the known address may not lead to the peer port, or "".
func (c *Config) addressObstacle(known knownPeer) string {
	if !known.isDialled() {
		return ""
	}

	at := endpointOf(known.address)
	listener := endpointOf(c.Peer)
	isRemote := func(address string) bool { return !endpointOf(address).isLoopback() }
	lookFor := fmt.Sprintf("the other nodes look for %s at %s (%s), but ", c.Node, known.address, known.source)

	switch {
	case (at.isLoopback() || at.isAny()) && slices.ContainsFunc(known.others, isRemote):
		return lookFor + "other machines cannot dial that address: name one of this machine's network addresses"
	case listener.isLoopback() && !at.isLoopback():
		return lookFor + fmt.Sprintf("with --peer %s it listens only on loopback: set --peer to that address", c.Peer)
	case listener.accepts(at):
		return ""
	case endpointOf(c.HTTP).accepts(at):
		return lookFor + fmt.Sprintf("that is the port of --http: name the port of --peer %s there", c.Peer)
	case c.Admin != "" && endpointOf(c.Admin).accepts(at):
		return lookFor + fmt.Sprintf("that is the port of --admin: name the port of --peer %s there", c.Peer)
	case endpointOf(c.Advertise) == at: // the operator says that NAT or a proxy leads from there to the peer port
		return ""
	}
	return lookFor + fmt.Sprintf("it listens at --peer %s: correct one of them. If NAT or a proxy connects them, "+
		"--advertise %s ends this warning", c.Peer, known.address)
}

// endpoint is a host:port in parts.
type endpoint struct {
	host string
	port int
}

// endpointOf splits an address. It ignores errors, which Validate reports.
func endpointOf(address string) endpoint {
	host, service, _ := net.SplitHostPort(address)
	port, _ := net.LookupPort("tcp", service)
	host, _, _ = strings.Cut(host, "%") // certificates name no IPv6 zone
	return endpoint{host: strings.ToLower(host), port: port}
}

func (e endpoint) isLoopback() bool { return e.host == "localhost" || net.ParseIP(e.host).IsLoopback() }

// isAny reports whether the host stands for all addresses of a machine, as 0.0.0.0 does.
func (e endpoint) isAny() bool { return e.host == "" || net.ParseIP(e.host).IsUnspecified() }

// accepts reports whether a listener at e may get the connections to an address. A name may stand for any IP address.
func (e endpoint) accepts(dialled endpoint) bool {
	own := net.ParseIP(e.host)
	other := net.ParseIP(dialled.host)
	eitherIsName := own == nil || other == nil
	return e.port == dialled.port && (e.isAny() || eitherIsName || own.Equal(other))
}

// missingNames returns the names that others expect in a port's certificate and do not find, each with its reason.
func (c *Config) missingNames(port string, leaf *x509.Certificate) (missing []string) {
	expect := func(address, reason string) {
		if at := endpointOf(address); !at.isAny() && leaf.VerifyHostname(at.host) != nil {
			missing = append(missing, at.host+", "+reason)
		}
	}

	if port == "http" {
		expect(cmp.Or(c.AdvertiseHTTP, c.HTTP), "where clients look for this node (--advertise-http, else --http)")
	}

	if known := c.knownAs(); port == "peer" && known.isDialled() {
		expect(known.address, "where the other nodes look for this node ("+known.source+")")

		name := c.Node
		if c.joinsItself {
			name = string(cluster.RoleGateway) // its name changes at each start, so the certificate names its role
		}
		if c.PeerNames == string(peerport.NamesOn) && !peerport.Certifies(leaf.DNSNames, name) {
			missing = append(missing, name+", this node's name (--peer-names on)")
		}
	}
	return missing
}

// checkRenewal refuses a new certificate that drops a name which others expect. A name that the certificate in use
// lacks too is no reason to let that certificate expire.
func (c *Config) checkRenewal(port string, inUse, renewed *x509.Certificate) error {
	before := c.missingNames(port, inUse)
	for _, name := range c.missingNames(port, renewed) {
		if !slices.Contains(before, name) {
			return fmt.Errorf("the certificate lacks %s", name)
		}
	}
	return nil
}

// dataObstacles returns the reason why the next start would refuse the data directory, if there is one.
func (c *Config) dataObstacles() []string {
	config := cluster.Config{Node: c.Node, Dir: c.Data, LogStore: c.LogStore}
	if c.joinsItself { // such a gateway has a new name at each start, so there is no name to compare the data with
		return nil
	}
	if err := c.setMembers(&config); err != nil {
		return nil // Validate reports the error
	}

	if err := cluster.CheckData(config); err != nil {
		return []string{"the node will not start: " + err.Error()}
	}
	return nil
}
