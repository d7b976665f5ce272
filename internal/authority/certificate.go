package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net/netip"
	"slices"
	"time"
)

const (
	// Backdating is how long before its signing a certificate is valid. Nodes whose clocks differ by more cannot connect.
	Backdating = 24 * time.Hour
	life       = 30 * 24 * time.Hour
	renewAfter = 24 * time.Hour
)

// Sign returns a TLS configuration that trusts the authority, with a new key and certificate for a node. The
// certificate is for the node's name and the hosts, as server and as client. It never outlives the authority.
func (a *Authority) Sign(node string, hosts []string, now time.Time) (*tls.Config, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificate(rand.Reader, a.template(node, hosts, now), a.signer, key.Public(), a.key)
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	// The chain includes the authority, since a new host knows only its fingerprint.
	own := tls.Certificate{Certificate: [][]byte{der, a.signer.Raw}, PrivateKey: key, Leaf: leaf}
	config := &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{own}, RootCAs: x509.NewCertPool()}
	for _, c := range a.trusted {
		config.RootCAs.AddCert(c)
	}
	return config, nil
}

func (a *Authority) template(node string, hosts []string, now time.Time) *x509.Certificate {
	c := &x509.Certificate{
		Subject: pkix.Name{CommonName: node}, DNSNames: []string{node},
		NotBefore: now.Add(-Backdating), NotAfter: now.Add(life),
		KeyUsage: x509.KeyUsageDigitalSignature, BasicConstraintsValid: true,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if c.NotAfter.After(a.NotAfter()) {
		c.NotAfter = a.NotAfter()
	}

	for _, host := range slices.Compact(slices.Sorted(slices.Values(hosts))) {
		if host == "" || host == node {
			continue
		}
		switch address, err := netip.ParseAddr(host); {
		case err != nil:
			c.DNSNames = append(c.DNSNames, host)
		case !address.IsUnspecified():
			c.IPAddresses = append(c.IPAddresses, address.AsSlice())
		}
	}
	return c
}

// IsDue reports whether a certificate from Sign must be renewed: it is a day old, or the clock was set back to before
// its signing.
func IsDue(leaf *x509.Certificate, now time.Time) bool {
	age := now.Sub(leaf.NotBefore.Add(Backdating))
	return age < 0 || age >= renewAfter
}

// HasSigned reports whether the authority with that fingerprint is in a chain, and has signed the chain's first
// certificate. It ignores times and names: every holder of such a certificate has the authority's key anyway.
func HasSigned(fingerprint [sha256.Size]byte, chain []*x509.Certificate) bool {
	return slices.ContainsFunc(chain, func(c *x509.Certificate) bool {
		return fingerprintOf(c) == fingerprint && chain[0].CheckSignatureFrom(c) == nil
	})
}
