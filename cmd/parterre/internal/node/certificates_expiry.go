package node

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"slices"
	"time"
)

// This file decides when a node warns that a TLS certificate will expire. An authority above the certificate
// can expire first, so the whole chain is checked.

const (
	// certificateNotice is how long before its end a certificate causes a warning.
	certificateNotice = 14 * 24 * time.Hour
	// A short-lived certificate is taken to be renewed by a program, and the usual notice would warn about it all the
	// time. Short-lived means a whole life under shortLife, or under renewedShortLife once the node has seen such a
	// certificate renewed. Both have a day to spare, since issuers backdate certificates.
	shortLife        = 11 * 24 * time.Hour
	renewedShortLife = 15 * 24 * time.Hour
	// shortNoticeDivisor makes such a certificate cause a warning only in the last twentieth of its life. Some programs
	// renew very late.
	shortNoticeDivisor = 20
)

// portsWithCertificate returns the ports whose certificates could be read, in the order of their names.
func portsWithCertificate(ports map[string]*certificates) (used []*certificates) {
	for _, name := range slices.Sorted(maps.Keys(ports)) {
		if ports[name].current.Load() != nil {
			used = append(used, ports[name])
		}
	}
	return used
}

// verifiedChain caches the result of chain, since verifying is slow.
type verifiedChain struct {
	config *tls.Config
	chain  []*x509.Certificate
}

// chain returns the port's certificate and the authorities above it. If there are several such chains, it returns the
// one that stays valid longest. A chain is valid until any of its certificates expires.
func (c *certificates) chain() []*x509.Certificate {
	config := c.current.Load()
	if cached := c.verified.Load(); cached != nil && cached.config == config {
		return cached.chain
	}

	chain := slices.MaxFunc(chainsOf(config), func(a, b []*x509.Certificate) int {
		return byExpiry(slices.MinFunc(a, byExpiry), slices.MinFunc(b, byExpiry))
	})
	c.verified.Store(&verifiedChain{config: config, chain: chain})
	return chain
}

// firstToExpire returns the port's certificate, or the authority above it that ends earlier.
func (c *certificates) firstToExpire() *x509.Certificate { return slices.MinFunc(c.chain(), byExpiry) }

// firstOverdue returns the certificate of the chain that should have been replaced by now, or nil. Of several, it
// returns the first to end.
func (c *certificates) firstOverdue(now time.Time) *x509.Certificate {
	for _, certificate := range slices.SortedStableFunc(slices.Values(c.chain()), byExpiry) {
		if certificate.NotAfter.Sub(now) <= c.noticeFor(certificate) {
			return certificate
		}
	}
	return nil
}

// noticeFor returns how long before its end a certificate causes a warning.
func (c *certificates) noticeFor(certificate *x509.Certificate) time.Duration {
	life := lifeOf(certificate)
	isRenewedByProgram := life < shortLife || (life < renewedShortLife && c.renewedShort.Load())
	if c.signer == nil && isRenewedByProgram {
		return life / shortNoticeDivisor
	}
	return certificateNotice
}

// recordRenewal records whether a short-lived certificate is being replaced by a certificate that ends later.
func (c *certificates) recordRenewal(renewed *tls.Config) {
	inUse := c.current.Load()
	if inUse != nil && byExpiry(leafOf(renewed), leafOf(inUse)) > 0 {
		c.renewedShort.Store(lifeOf(leafOf(inUse)) < renewedShortLife)
	}
}

func lifeOf(c *x509.Certificate) time.Duration { return c.NotAfter.Sub(c.NotBefore) }

// byExpiry orders certificates by the time at which they expire.
func byExpiry(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// chainsOf returns the chains by which others can verify a certificate. If their authorities are unknown, it returns
// the certificate and its issuer: clients may not need the rest of the file.
func chainsOf(config *tls.Config) [][]*x509.Certificate {
	presented, intermediates := presentedChain(config)
	if config.RootCAs != nil {
		// A chain with an expired certificate does not verify now. So the second try is for the moment at which the
		// port's certificate became valid.
		for _, at := range []time.Time{time.Now(), presented[0].NotBefore} {
			options := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: intermediates, CurrentTime: at}
			if chains, err := presented[0].Verify(options); err == nil {
				return chains
			}
		}
	}
	return [][]*x509.Certificate{presented[:min(2, len(presented))]}
}

// presentedChain returns the certificates that a port shows, its own first, and a pool of the others.
func presentedChain(config *tls.Config) (presented []*x509.Certificate, intermediates *x509.CertPool) {
	presented = []*x509.Certificate{leafOf(config)}
	intermediates = x509.NewCertPool()
	for _, der := range config.Certificates[0].Certificate[1:] {
		if certificate, err := x509.ParseCertificate(der); err == nil {
			presented = append(presented, certificate)
			intermediates.AddCert(certificate)
		}
	}
	return presented, intermediates
}
