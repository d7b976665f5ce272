// Package testcert makes certificate authorities and certificates for tests, as an operator would bring them.
package testcert

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Authority signs certificates for one test.
type Authority struct {
	Certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// NewAuthority creates an authority that is valid for an hour.
func NewAuthority(t *testing.T) *Authority {
	t.Helper()
	return NewAuthorityFor(t, time.Hour)
}

// NewAuthorityFor creates an authority that ends after some time.
func NewAuthorityFor(t *testing.T, life time.Duration) *Authority {
	t.Helper()
	a := &Authority{Certificate: &x509.Certificate{
		Subject: pkix.Name{CommonName: t.Name()},
		IsCA:    true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}}
	a.Certificate, a.key = a.sign(t, a.Certificate, life)
	return a
}

// PEM returns the authority's own certificate.
func (a *Authority) PEM() string { return PEM("CERTIFICATE", a.Certificate.Raw) }

// Issue writes a certificate for a node at loopback into NODE.crt, and its key into NODE.key.
func (a *Authority) Issue(t *testing.T, dir, node string, life time.Duration) {
	t.Helper()
	a.write(t, filepath.Join(dir, node), life, &x509.Certificate{
		DNSNames: []string{node, "localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	})
}

// IssueFor writes the same files as Issue, with a certificate that has only some names and is valid for an hour.
func (a *Authority) IssueFor(t *testing.T, dir, node string, names ...string) {
	t.Helper()
	a.write(t, filepath.Join(dir, node), time.Hour, &x509.Certificate{DNSNames: names})
}

// write signs a certificate, and writes PATH.key and PATH.crt.
func (a *Authority) write(t *testing.T, path string, life time.Duration, template *x509.Certificate) {
	t.Helper()
	certificate, key := a.sign(t, template, life)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}

	err = errors.Join(
		os.WriteFile(path+".key", []byte(PEM("PRIVATE KEY", der)), 0o600),
		os.WriteFile(path+".crt", []byte(PEM("CERTIFICATE", certificate.Raw)), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

// sign signs a certificate with a new key. The first call creates the authority's own certificate.
func (a *Authority) sign(t *testing.T, c *x509.Certificate, life time.Duration) (*x509.Certificate, *ecdsa.PrivateKey) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	signer := a.key
	if signer == nil {
		signer = key
	}

	c.SerialNumber = big.NewInt(time.Now().UnixNano())
	c.NotBefore, c.NotAfter = time.Now().Add(-2*time.Hour), time.Now().Add(life)
	der, err := x509.CreateCertificate(rand.Reader, c, a.Certificate, &key.PublicKey, signer)
	if err != nil {
		t.Fatal(err)
	}

	signed, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return signed, key
}

// PEM encodes one block, such as a "CERTIFICATE".
func PEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}
