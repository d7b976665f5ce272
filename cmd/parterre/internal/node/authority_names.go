package node

import (
	"errors"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/cli"
)

// This file reads --http-names: further names for the certificate that a node signs for its API.

// HTTPNamesSetting is the name of that setting, and of the flag with which `parterre setup` writes it.
const HTTPNamesSetting = "http-names"

const (
	maxHTTPNames    = 64
	maxDNSNameBytes = 253
)

// dnsName matches a host name, which may begin with "*.". Its last label is no number, so that a mistyped IP address is
// no name.
var dnsName = regexp.MustCompile(`^(\*\.)?([\w-]+\.)*[\w-]*[a-z][\w-]*$`)

// ReadHTTPNames returns the names and IP addresses of a list with commas, each once, and in one spelling.
func ReadHTTPNames(list string) (names []string, _ error) {
	for _, name := range cli.List(strings.ToLower(list)) {
		if address, err := netip.ParseAddr(name); err == nil {
			name = address.Unmap().String()
		}
		if name == "" || slices.Contains(names, name) {
			continue
		}
		if err := checkHTTPName(name); err != nil {
			return nil, FlagError(HTTPNamesSetting, "%q %w", name, err)
		}
		names = append(names, name)
	}

	if len(names) > maxHTTPNames {
		return nil, FlagError(HTTPNamesSetting, "%d names, but at most %d are allowed", len(names), maxHTTPNames)
	}
	return names, nil
}

func checkHTTPName(name string) error {
	if len(name) <= maxDNSNameBytes && dnsName.MatchString(name) {
		return nil
	}

	address, err := netip.ParseAddr(name)
	if err != nil {
		return errors.New("is no DNS name or IP address: write one such as tickets.example, without https:// or a port")
	}
	if address.IsUnspecified() || address.Zone() != "" {
		return errors.New("cannot be in a certificate: name each address to which clients connect")
	}
	return nil
}

// checkHTTPNames returns an error if --http-names has a malformed name, or contradicts another setting.
func (c *Config) checkHTTPNames() error {
	names, err := ReadHTTPNames(c.HTTPNames)
	if err != nil {
		return err
	}
	if len(names) > 0 && (c.HTTPPlain || c.HTTPCert != "") {
		return FlagError(HTTPNamesSetting, "cannot be combined with --http-cert or --http-plain: remove one of them")
	}
	return nil
}
