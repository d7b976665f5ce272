package node

import (
	"net"
	"regexp"
	"slices"

	"github.com/parterre/parterre/cmd/cli"
)

// This file reads --http-names: further names for the certificate that a node signs for its API.

var dnsName = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)

// httpNames returns the names and addresses of --http-names.
func (c *Config) httpNames() []string {
	return slices.DeleteFunc(cli.List(c.HTTPNames), func(name string) bool { return name == "" })
}

// checkHTTPNames returns an error if --http-names has a malformed name, or contradicts another setting.
func (c *Config) checkHTTPNames() error {
	names := c.httpNames()
	for _, name := range names {
		if !dnsName.MatchString(name) && net.ParseIP(name) == nil {
			return FlagError("http-names", "%q is neither a DNS name nor an IP address, without a port", name)
		}
	}

	if len(names) > 0 && (c.HTTPPlain || c.HTTPCert != "") {
		return FlagError("http-names", "cannot be combined with --http-cert or --http-plain: remove one of them")
	}
	return nil
}
