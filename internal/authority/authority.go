package authority

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
)

// The types of PEM blocks.
const (
	certificateBlock = "CERTIFICATE"
	keyBlock         = "PRIVATE KEY"
)

// SealBytes is the length of a seal.
const SealBytes = 16

// Authority is the content of an authority's file.
type Authority struct {
	key     *ecdsa.PrivateKey
	keyDER  []byte // PKCS #8
	signer  *x509.Certificate
	trusted []*x509.Certificate // includes the signer
}

// New creates an authority that is valid from 2000 to 9999.
func New() (*Authority, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		// Some clients confuse two trusted authorities of the same name.
		Subject:   pkix.Name{CommonName: "Parterre " + rand.Text()[:8]},
		NotBefore: time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC),
		NotAfter:  time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC),
		KeyUsage:  x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
		IsCA:      true, BasicConstraintsValid: true, MaxPathLenZero: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return Parse(append(encode(certificateBlock, der), encode(keyBlock, keyDER)...))
}

// Load reads an authority's file.
func Load(file string) (*Authority, error) {
	text, err := typed.ReadFile(file)
	if err != nil {
		return nil, err
	}
	a, err := Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return a, nil
}

// Parse reads the content of an authority's file.
func Parse(text []byte) (*Authority, error) {
	a, blocks := new(Authority), 0
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		blocks++
		if err := a.read(block); err != nil {
			return nil, err
		}
	}
	if blocks != bytes.Count(text, []byte("-----BEGIN")) { // pem.Decode skips a damaged block
		return nil, errors.New("the file is cut off or damaged: copy it from another node")
	}
	if a.key == nil {
		return nil, errors.New("the file has no private key: it needs the authority's certificate and its key")
	}
	at := slices.IndexFunc(a.trusted, func(c *x509.Certificate) bool { return a.key.PublicKey.Equal(c.PublicKey) })
	if at < 0 || !a.trusted[at].IsCA {
		return nil, errors.New("the file has no authority's certificate for its first private key")
	}
	a.signer = a.trusted[at]
	return a, nil
}

// read adds one block of the file.
func (a *Authority) read(block *pem.Block) error {
	if block.Type == certificateBlock {
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return err
		}
		a.trusted = append(a.trusted, certificate)
		return nil
	}
	if a.key != nil || !strings.HasSuffix(block.Type, keyBlock) {
		return nil
	}

	const wantECDSA = "the private key must be an ECDSA key, such as P-256, in PKCS #8 and without a password"
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		return errors.New(wantECDSA)
	}
	key, isECDSA := parsed.(*ecdsa.PrivateKey)
	if !isECDSA {
		return errors.New(wantECDSA)
	}

	a.key = key
	a.keyDER = block.Bytes
	return nil
}

func encode(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// PEM returns the trusted certificates and the signing key. It leaves out all other keys of the file.
func (a *Authority) PEM() []byte { return append(a.CertificatesPEM(), encode(keyBlock, a.keyDER)...) }

// CertificatesPEM returns the certificates that clients must trust. They are not secret.
func (a *Authority) CertificatesPEM() (text []byte) {
	for _, c := range a.trusted {
		text = append(text, encode(certificateBlock, c.Raw)...)
	}
	return text
}

// Fingerprint returns the SHA-256 of the signing authority's public key.
func (a *Authority) Fingerprint() [sha256.Size]byte { return fingerprintOf(a.signer) }

func fingerprintOf(c *x509.Certificate) [sha256.Size]byte {
	return sha256.Sum256(c.RawSubjectPublicKeyInfo)
}

// NotAfter returns when the signing authority expires.
func (a *Authority) NotAfter() time.Time { return a.signer.NotAfter }

// CheckFollows returns an error unless a node with this file can connect to nodes that still have the previous file.
func (a *Authority) CheckFollows(previous *Authority) error {
	if slices.ContainsFunc(previous.trusted, a.signer.Equal) && slices.ContainsFunc(a.trusted, previous.signer.Equal) {
		return nil
	}
	return errors.New("the new file would cut this node off from nodes with the previous file: " +
		"replace the authority in three steps, or restart all nodes with the new file")
}

// Seal returns a code for a text that only a holder of the signing key can compute.
func (a *Authority) Seal(text string) [SealBytes]byte {
	mac := hmac.New(sha256.New, a.keyDER)
	_, _ = mac.Write([]byte(text)) // never fails
	return [SealBytes]byte(mac.Sum(nil))
}
