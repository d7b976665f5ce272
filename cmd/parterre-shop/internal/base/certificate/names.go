package certificate

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"golang.org/x/net/idna"
)

// HostOf returns the host of a shop's address as a certificate names it.
func HostOf(address string) (string, error) {
	u, err := url.Parse(address)
	if err != nil || !strings.EqualFold(strings.TrimRight(address, "/"), "https://"+u.Host) {
		return "", fmt.Errorf("%q is no address such as https://tickets.example", address)
	}
	host, err := idna.Registration.ToASCII(strings.ToLower(u.Hostname()))
	if err != nil || !strings.Contains(host, ".") || strings.HasSuffix(host, ".") || net.ParseIP(host) != nil {
		return "", fmt.Errorf("%q can get no certificate: use a public name such as tickets.example", u.Hostname())
	}
	return host, nil
}

// ReadDirectory parses the address of an authority's directory.
func ReadDirectory(address string) (*url.URL, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" {
		return nil, fmt.Errorf("%q is no address such as %s", address, LetsEncrypt)
	}
	return u, nil
}
