package store

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
)

// Keys seal what is personal, and sign links and tickets. They come from a file with a secret in each line. New rows
// are sealed with the last one, and old ones stay readable; everything else uses the first.
type Keys struct {
	seals        []cipher.AEAD
	find, link   []byte
	push         *ecdh.PrivateKey
	TicketSigner ed25519.PrivateKey
	fingerprints []string
	path         string               // of the file; "" = none
	reread       atomic.Pointer[Keys] // the file with keys that were added later, for unsealing only
}

const (
	secretBytes = 32
	maxSecrets  = 255 // a sealed value begins with the number of its secret

	// A key file's first line names its version. A file without that line has version 1.
	keysHeader  = "parterre-shop-keys-"
	keysVersion = "1"
)

// NewSecret returns a new line for a key file.
func NewSecret() string {
	secret := make([]byte, secretBytes)
	_, _ = rand.Read(secret) // it never fails
	return base64.StdEncoding.EncodeToString(secret)
}

// ParseKeys reads the text of a key file.
func ParseKeys(text []byte) (*Keys, error) {
	lines := bytes.Fields(text)
	if len(lines) > 0 && bytes.HasPrefix(lines[0], []byte(keysHeader)) {
		if version := lines[0][len(keysHeader):]; string(version) != keysVersion {
			return nil, fmt.Errorf("it has version %q, and this program reads %s: run a newer one", version, keysVersion)
		}
		lines = lines[1:]
	}
	if len(lines) == 0 || len(lines) > maxSecrets {
		return nil, fmt.Errorf("it has %d keys, not 1 to %d", len(lines), maxSecrets)
	}
	k := &Keys{}
	for i, line := range lines {
		secret, err := base64.StdEncoding.DecodeString(string(line))
		if err != nil || len(secret) != secretBytes {
			return nil, fmt.Errorf("key %d is not %d bytes in base64", i+1, secretBytes)
		}
		seal, err := sealOf(secret)
		if err != nil {
			return nil, err
		}
		k.seals = append(k.seals, seal)
		k.fingerprints = append(k.fingerprints, fingerprintOf(secret))
		if i == 0 {
			k.find, k.link = derive(secret, "find by mail"), derive(secret, "links")
			k.TicketSigner = ed25519.NewKeyFromSeed(derive(secret, "tickets"))
			k.push = pushKey(secret)
		}
	}
	return k, nil
}

// derive makes a key for one purpose.
func derive(secret []byte, purpose string) []byte {
	key, err := hkdf.Key(sha256.New, secret, nil, "parterre-shop "+purpose, secretBytes)
	if err != nil {
		panic(err) // only for a length that SHA-256 does not give
	}
	return key
}

// pushKey returns the key by which push services know the shop. One secret in four billion needs another try.
func pushKey(secret []byte) *ecdh.PrivateKey {
	for purpose := "web push"; ; purpose += "+" {
		if key, err := ecdh.P256().NewPrivateKey(derive(secret, purpose)); err == nil {
			return key
		}
	}
}

// Push returns the private and the public key for push services (VAPID, RFC 8292), as browsers write them.
func (k *Keys) Push() (private, public string) {
	write := base64.RawURLEncoding.EncodeToString
	return write(k.push.Bytes()), write(k.push.PublicKey().Bytes())
}

func sealOf(secret []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(derive(secret, "personal data"))
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// Seal encrypts the value of a row's column.
func (k *Keys) Seal(value, column, row string) []byte {
	newest := len(k.seals) - 1
	return k.seals[newest].Seal([]byte{byte(newest)}, nil, []byte(value), []byte(column+"/"+row))
}

// Unseal decrypts a value that Seal made.
func (k *Keys) Unseal(sealed []byte, column, row string) (string, error) {
	if len(sealed) == 0 {
		return "", errors.New("store: a sealed value is empty")
	}
	keys := k.having(int(sealed[0]))
	if keys == nil {
		return "", k.lack(int(sealed[0]))
	}
	value, err := keys.seals[sealed[0]].Open(nil, nil, sealed[1:], []byte(column+"/"+row))
	if err != nil {
		return "", fmt.Errorf("store: %w", err)
	}
	return string(value), nil
}

// HashMail returns a keyed hash by which a mail address can be found.
func (k *Keys) HashMail(address string) []byte {
	return sign(k.find, strings.ToLower(strings.TrimSpace(address)))
}

// HashName returns a keyed hash by which the beginning of a word in a name can be found.
func (k *Keys) HashName(word string) []byte { return sign(k.find, "name "+word) }

// HashAddress returns a keyed hash of a client's address.
func (k *Keys) HashAddress(address string) []byte { return sign(k.find, "address "+address) }

// HashCode returns a keyed hash by which a code or a gift card can be found.
func (k *Keys) HashCode(code string) []byte { return sign(k.find, "code "+code) }

func sign(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

// linkBytes is how many bytes of a signature a link has.
const linkBytes = 16

// Shop names the shop that has these keys. It tells nothing about them.
func (k *Keys) Shop() string { return k.fingerprints[0] }

func fingerprintOf(secret []byte) string {
	return base64.RawURLEncoding.EncodeToString(sign(derive(secret, "links"), "shop")[:linkBytes])
}

// Count returns the number of keys.
func (k *Keys) Count() int { return len(k.seals) }

// Link returns an id with its signature. Many people know the id, but only the link's recipient has the signature.
func (k *Keys) Link(purpose, id string) string {
	return id + "." + base64.RawURLEncoding.EncodeToString(sign(k.link, purpose+" "+id)[:linkBytes])
}

// ReadLink returns the id in a link.
func (k *Keys) ReadLink(purpose, link string) (id string, valid bool) {
	id, _, _ = strings.Cut(link, ".")
	return id, hmac.Equal([]byte(link), []byte(k.Link(purpose, id)))
}
