package node

import (
	"crypto/tls"
	"io"
	"testing"
)

// OwnCertificate returns the file of a new authority, and the API's certificate that a node makes with it.
func OwnCertificate(t *testing.T) (authorityPath string, config *tls.Config) {
	t.Helper()
	path, _ := authorityFile(t)
	r := reloads(t, io.Discard, "--node", "n1", "--authority", path)
	return path, r.certificates["http"].current.Load()
}
