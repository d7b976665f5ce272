package setup

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/enrol"
)

// This file turns --http-address and --http-names into settings. They say where the API listens, if not at the address
// of the peer port, and for which further names its certificate is valid. api_change.go applies them to a running node.

type apiFlags struct {
	httpAddress  netip.Addr // invalid = not given
	httpNames    []string
	hasHTTPNames bool // the flag is given; an empty one removes the names
}

const httpAddressFlag = "http-address"

func (a *apiFlags) hasAPIFlags() bool { return a.httpAddress.IsValid() || a.hasHTTPNames }

func (a *apiFlags) define(f *pflag.FlagSet) {
	f.String(httpAddressFlag, "",
		"`IP` address at which the API listens, such as that of a second interface; 0.0.0.0 = all (default: --address)")
	f.StringSlice(node.HTTPNamesSetting, nil,
		"further host `names` and IP addresses for the API's certificate; a host that joins also gets the cluster's")
}

func (a *apiFlags) read(f *pflag.FlagSet) (err error) {
	names, _ := f.GetStringSlice(node.HTTPNamesSetting) // the flag exists
	a.hasHTTPNames = f.Changed(node.HTTPNamesSetting)
	if a.httpNames, err = node.ReadHTTPNames(strings.Join(names, ",")); err != nil {
		return err
	}

	if !f.Changed(httpAddressFlag) {
		return nil
	}
	text := f.Lookup(httpAddressFlag).Value.String()
	address, _ := netip.ParseAddr(text) // after an error it is invalid, and fails the check below
	a.httpAddress = address.Unmap()
	if !a.httpAddress.IsGlobalUnicast() && !a.httpAddress.IsUnspecified() {
		return notAnAddressError(httpAddressFlag, text)
	}
	return nil
}

// notAnAddressError returns the error for a flag's value that is no usable IP address.
func notAnAddressError(flag, text string) error {
	names, _ := node.ReadHTTPNames(text) // there are none after an error
	if len(names) == 1 && net.ParseIP(names[0]) == nil && names[0] != "localhost" {
		return node.FlagError(flag, "%q is a name: give this flag the host's IP address, and add --http-names %[1]s for "+
			"the clients that use the name", text)
	}
	return node.FlagError(flag,
		"%q is no IP address that other hosts can reach: give one such as 10.0.0.1, without a port", text)
}

// checkAPIFlags returns an error if the flags do not fit this host, whose node will have the given settings.
func (s *setupRun) checkAPIFlags(settings server.Settings, hasShop bool) error {
	if s.ownHTTPNames() != "" && (s.httpPlain || !signsForAPI(settings)) {
		return node.FlagError(node.HTTPNamesSetting, "with http-plain or http-cert, the node signs no certificate for "+
			"its API: leave the names out")
	}
	if !s.httpAddress.IsValid() || s.httpAddress.IsUnspecified() {
		return nil
	}

	host := s.httpAddress.String()
	if !server.HasAddress(host) {
		return node.FlagError(httpAddressFlag, "%s is no address of this host: give one that `ip address` shows, or "+
			"0.0.0.0. Behind NAT, add the public address to --http-names", host)
	}
	// All nodes trust the shop as a proxy at its host's address. From another address, it would count as one buyer.
	if hasShop && s.httpAddress != s.address && host != peerHost(settings) {
		return node.FlagError(httpAddressFlag, "this host's shop needs the API at the nodes' address: give 0.0.0.0, "+
			"and add %s to --http-names", host)
	}
	return nil
}

// apiSettings returns the settings of the API for a node that moves from its present settings to this host's address.
// A node from a setup keeps an address of its own for the API, if this host has that address.
func (s *setupRun) apiSettings(present server.Settings) server.Settings {
	host, port, _ := net.SplitHostPort(cmp.Or(present["http"], node.DefaultConfig().HTTP))
	if !hasOwnAPIAddress(present) || !server.HasAddress(host) {
		host = s.address.String()
	}

	settings := server.Settings{"http": net.JoinHostPort(host, port)}
	s.overrideAPI(settings)
	return settings
}

// hasOwnAPIAddress reports whether a node from a setup has its API at another IP address than its peer port, or at all.
func hasOwnAPIAddress(settings server.Settings) bool {
	host, _, _ := net.SplitHostPort(settings["http"])
	isAddress := net.ParseIP(host) != nil || listensEverywhere(settings["http"])
	return areFromSetup(settings) && isAddress && host != peerHost(settings)
}

// warnOfLostAPIAddress tells the operator of a restore if the API cannot keep an address of its own.
func (s *setupRun) warnOfLostAPIAddress(former server.Settings) {
	host, _, _ := net.SplitHostPort(former["http"])
	if hasOwnAPIAddress(former) && !server.HasAddress(host) && !s.httpAddress.IsValid() {
		fmt.Fprintf(s.out, "The former API listened at %s, which this host lacks. It will listen at %s: to change "+
			"that, now or later, use --http-address.\n", host, s.address)
	}
}

// overrideAPI changes settings as the flags ask. The API keeps its port.
func (a *apiFlags) overrideAPI(settings server.Settings) {
	if a.httpAddress.IsValid() {
		_, port, _ := net.SplitHostPort(cmp.Or(settings["http"], node.DefaultConfig().HTTP))
		settings["http"] = net.JoinHostPort(a.httpAddress.String(), port)
	}
	if a.hasHTTPNames {
		settings[node.HTTPNamesSetting] = strings.Join(a.httpNames, ",")
	}
}

// ownHTTPNames returns the names of the flag, or else those of this host's settings.
func (s *setupRun) ownHTTPNames() string { return s.wantedSettings()[node.HTTPNamesSetting] }

// inheritHTTPNames adds the names of a cluster's certificates to those of a joining host. So a name that leads to all
// nodes also works on a host that replaces a lost one.
func (s *setupRun) inheritHTTPNames(shared enrol.Shared) error {
	if servesPlainHTTP(shared.Settings) {
		const hasShop = false // the host's shop was checked before
		return s.checkAPIFlags(shared.Settings, hasShop)
	}
	if shared.HTTPNames == "" || s.settings["http-cert"] != "" {
		return nil
	}
	return s.addHTTPNames(shared.HTTPNames)
}

// addHTTPNames puts a list of names before the host's own, as if the flag had named all of them.
func (s *setupRun) addHTTPNames(list string) error {
	names, err := node.ReadHTTPNames(list + "," + s.ownHTTPNames())
	if err != nil {
		return fmt.Errorf("with the cluster's names: %w", err)
	}
	s.httpNames = names
	s.hasHTTPNames = true
	return nil
}

// apiAddress returns the host:port at which clients reach the API of a node with these settings.
func apiAddress(settings server.Settings) string {
	return reachableAddress(settings["http"], cmp.Or(settings["advertise"], settings["peer"]))
}

// reachableAddress returns a listener's address. If it listens at all addresses, the host is that of its peer port.
func reachableAddress(listener, peer string) string {
	if !listensEverywhere(listener) {
		return listener
	}
	_, port, _ := net.SplitHostPort(listener)
	host, _, _ := net.SplitHostPort(peer)
	return net.JoinHostPort(host, port)
}

func listensEverywhere(listener string) bool {
	host, _, err := net.SplitHostPort(listener)
	return err == nil && (host == "" || net.ParseIP(host).IsUnspecified())
}

// signsForAPI reports whether a node from a setup, with these settings, signs its API's certificate itself.
func signsForAPI(settings server.Settings) bool {
	return !servesPlainHTTP(settings) && settings["http-cert"] == ""
}
