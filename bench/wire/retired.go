package wire

import (
	"cmp"
	"errors"
	"net"
	"net/url"
	"strings"
)

// ErrEndpoint means that an endpoint is not the base address of a node.
//
// Deprecated: only Endpoint returns it.
var ErrEndpoint = errors.New("wire: an endpoint is host:port, http://host:port or https://host:port")

// Endpoint returns host:port of a node's base address, and whether the node speaks TLS. A bare host:port is http.
//
// Deprecated: use url.Parse.
func Endpoint(endpoint string) (addr string, secure bool, err error) {
	if !strings.Contains(endpoint, "://") {
		endpoint = "http://" + endpoint
	}
	u, err := url.Parse(endpoint)
	if err != nil {
		return "", false, err
	}
	port := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	if port == "" || u.Hostname() == "" || u.Path != "" && u.Path != "/" || u.RawQuery != "" {
		return "", false, ErrEndpoint
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port)), u.Scheme == "https", nil
}
