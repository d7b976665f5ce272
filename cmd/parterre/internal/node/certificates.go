package node

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors/typed"
)

// This file loads the TLS certificates of a node's three ports, and reloads them when their files change.

// certificates holds one port's TLS files and their last valid content. The files are reloaded while the port serves.
// If they are invalid, the port keeps its current certificate.
type certificates struct {
	portName string // http, admin or peer: the prefix of its flags
	settings *Config
	files    []string // certificate, key and, for the peer port, CA; or only the file of --authority
	content  [][]byte // the files' content that is in use
	current  atomic.Pointer[tls.Config]
	verified atomic.Pointer[verifiedChain] // caches the last verified chain, since verifying is slow
	signer   *certificateSigner            // nil unless the node signs the certificate itself

	renewedShort atomic.Bool // the certificate in use has replaced a short-lived one
}

// sourceFile returns the file that has the port's certificate, or the authority with which the node signs it.
func (c *certificates) sourceFile() string { return c.files[0] }

// leaf returns the port's certificate that is in use.
func (c *certificates) leaf() *x509.Certificate { return leafOf(c.current.Load()) }

func leafOf(config *tls.Config) *x509.Certificate { return config.Certificates[0].Leaf }

// certificateFlags are the suffixes of a port's TLS flags.
var certificateFlags = [...]string{"cert", "key", "ca"}

// loadCertificates reads the files of every port that has any.
func (c *Config) loadCertificates() (map[string]*certificates, error) {
	ports := map[string]*certificates{}
	var errs []error
	filesByPort := map[string][]string{
		"http":  {c.HTTPCert, c.HTTPKey},
		"admin": {c.AdminCert, c.AdminKey},
		"peer":  {c.PeerCert, c.PeerKey, c.PeerCA},
	}
	for port, files := range filesByPort {
		if strings.Join(files, "") == "" {
			continue
		}

		ports[port] = &certificates{portName: port, files: files, settings: c}
		_, err := ports[port].reload()
		// A missing flag is a wrong setting. But a bad file may be mended soon, so its error counts as temporary.
		if !slices.Contains(files, "") {
			err = markTemporary(err)
		}
		errs = append(errs, err)
	}

	errs = append(errs, c.addOwnCertificates(ports))
	return ports, errors.Join(errs...)
}

// reload reads the files and reports whether the certificates in use have changed.
func (c *certificates) reload() (changed bool, err error) {
	if c.signer != nil {
		return c.renew(time.Now())
	}
	if slices.Contains(c.files, "") {
		return false, fmt.Errorf("%s: TLS needs all of these flags", c.flagNames())
	}

	content := make([][]byte, len(c.files))
	for i, file := range c.files {
		if content[i], err = typed.ReadFile(file); err != nil {
			return false, fmt.Errorf("--%s-%s: %w", c.portName, certificateFlags[i], err)
		}
	}
	if slices.EqualFunc(content, c.content, bytes.Equal) {
		return false, nil
	}

	config, err := c.parseAndCheck(content)
	if err != nil {
		return false, fmt.Errorf("%s: %s: %w", c.flagNames(), strings.Join(c.files, ", "), err)
	}

	c.content = content
	c.recordRenewal(config)
	c.current.Store(config)
	return true, nil
}

// parseAndCheck parses the files' content. It refuses a replacement that clients or peers would reject. At the start
// it accepts such a certificate, since the port has no other.
func (c *certificates) parseAndCheck(content [][]byte) (*tls.Config, error) {
	config, err := parseCertificates(content)
	if err != nil {
		return nil, err
	}
	inUse := c.current.Load()
	if inUse == nil {
		return config, nil
	}

	if err := checkAcceptable(config); err != nil {
		return nil, err
	}
	if err := c.settings.checkRenewal(c.portName, leafOf(inUse), leafOf(config)); err != nil {
		return nil, err
	}
	return config, nil
}

// flagNames returns the names of the port's flags.
func (c *certificates) flagNames() string {
	var names []string
	for i := range c.files {
		names = append(names, "--"+c.portName+"-"+certificateFlags[i])
	}
	return strings.Join(names, ", ")
}

// parseCertificates parses a certificate with its chain, its key and, if there is a third file, the peers' authorities.
func parseCertificates(content [][]byte) (*tls.Config, error) {
	pair, err := tls.X509KeyPair(content[0], content[1])
	if err != nil {
		return nil, err
	}

	config := &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}}
	if len(content) > 2 {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(content[2]) {
			return nil, errors.New("the file has no CA certificate")
		}
	}
	return config, nil
}

// checkAcceptable returns the reason why others will reject a certificate: it is not valid now, or the shared
// authorities did not sign it for both server and client use.
func checkAcceptable(config *tls.Config) error {
	leaf := leafOf(config)
	if time.Now().After(leaf.NotAfter) {
		return fmt.Errorf("the certificate expired at %s", leaf.NotAfter.Format(time.RFC3339))
	}
	if time.Now().Before(leaf.NotBefore) {
		return fmt.Errorf("the certificate is not valid before %s", leaf.NotBefore.Format(time.RFC3339))
	}

	if config.RootCAs == nil {
		return nil // not the peer port: the clients' authorities are unknown
	}
	_, chain := presentedChain(config)
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		options := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: chain, KeyUsages: []x509.ExtKeyUsage{usage}}
		if _, err := leaf.Verify(options); err != nil {
			return err
		}
	}
	return nil
}

// serverTLS returns the configuration for an HTTP server, or nil if the port has no certificate.
func (c *certificates) serverTLS() *tls.Config {
	if c == nil {
		return nil
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		// HTTP/2 comes first, although HTTP/1.1 costs a node less. A browser opens only six HTTP/1.1 connections to one
		// host, so it could have only six live streams.
		NextProtos: []string{"h2", "http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return &c.current.Load().Certificates[0], nil
		},
	}
}

// expiryMetric returns a metric with the time at which the certificate expires.
func (c *certificates) expiryMetric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_tls_not_after_seconds", Help: "When the port's certificate expires, in Unix time.",
		ConstLabels: prometheus.Labels{"port": c.portName},
	}, func() float64 { return float64(c.leaf().NotAfter.Unix()) })
}
