package node

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// This file has the check of host names on the admin port, and opens the owner's socket: a Unix socket in the data
// directory, on which requests need no API key.

// guardHosts rejects requests whose Host is not a name of this node. This prevents DNS rebinding: a web page can point
// its own name at an address that only its visitor reaches, and then read the answers, but the browser sends that name
// as Host. IP addresses are allowed, since they cannot be rebound.
func guardHosts(listener net.Addr, names []string, next http.Handler) http.Handler {
	own, _ := os.Hostname()                                  // after an error it is "", which is allowed anyway
	names = append([]string{"", "localhost", own}, names...) // browsers always send a Host; some health checks do not
	address, isTCP := listener.(*net.TCPAddr)
	onLoopback := isTCP && address.IP.IsLoopback()

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := r.Host
		if name, _, err := net.SplitHostPort(host); err == nil {
			host = name
		}

		isOwnName := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, host) })
		isIP := net.ParseIP(strings.Trim(host, "[]")) != nil
		isLocalBrowser := onLoopback && fromBrowser(r)
		if isOwnName || isIP || (forMonitoring(r.URL.Path) && !isLocalBrowser) {
			next.ServeHTTP(w, r)
			return
		}

		reason := fmt.Sprintf("%q is not known as a name of this node: start it with --admin-hosts %s", host, host)
		http.Error(w, reason, http.StatusForbidden)
	})
}

// fromBrowser reports whether a browser may have sent a request. Browsers always send Accept-Language: a page can change
// its value, but cannot remove it.
func fromBrowser(r *http.Request) bool {
	return len(r.Header["Accept-Language"]) > 0 || strings.HasPrefix(r.UserAgent(), "Mozilla/")
}

// forMonitoring reports whether a path is served under any host name, since Prometheus knows nodes by many names. On
// loopback the exception applies to programs only, not to browsers.
func forMonitoring(path string) bool {
	return path == "/metrics" || path == "/healthz" || path == "/readyz"
}

// OwnerSocket is the name of the socket in the data directory.
const OwnerSocket = "admin.sock"

// listenForOwner opens the socket through which the data directory's owner sends requests without a key. This node has
// locked the directory, so an existing socket was left by a crash.
func listenForOwner(dir string) (net.Listener, error) {
	path := filepath.Join(dir, OwnerSocket)
	maxPathBytes := len(syscall.RawSockaddrUnix{}.Path) - 1 // the last byte is the terminating zero
	if len(path) > maxPathBytes {
		return nil, fmt.Errorf("the path of a socket may have %d bytes, and %s has %d: name a shorter --data",
			maxPathBytes, path, len(path))
	}

	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	listener, err := net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	return listener, nil
}
