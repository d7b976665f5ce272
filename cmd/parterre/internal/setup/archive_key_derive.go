package setup

import (
	"crypto/hkdf"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// This file derives the key that encrypts the archive from the public half of the recovery key. It also tells a key
// file that `parterre setup` has written from one that the operator has chosen, which a setup must not replace.

// derivedKeyFile returns the content of a key file: a comment with the key's checksum, and the key. If an operator
// replaces the key but keeps the comment, the checksum shows that, even without the recovery key.
func derivedKeyFile(key string) string {
	sum := sha256.Sum256([]byte(key))
	return fmt.Sprintf("# parterre setup derives this key from recovery.pub. It opens the archive. Checksum: %x\n%s\n",
		sum[:4], key)
}

// deriveArchiveKey returns the content of the archive's key file for an installation. Every host has the recovery key's
// public half, and keeps it secret. So all hosts arrive at the same key, and no key must travel to a running host.
func deriveArchiveKey(recovery *age.X25519Recipient) (string, error) {
	const secretBytes = 32
	var noSalt []byte
	secret, err := hkdf.Key(sha256.New, []byte(recovery.String()), noSalt, "parterre archive key", secretBytes)
	if err != nil {
		return "", err
	}
	return derivedKeyFile(formatIdentity(secret)), nil
}

// formatIdentity writes a secret as age-keygen does, in Bech32 (BIP 173). The package age exports no such function.
func formatIdentity(secret []byte) string {
	const (
		prefix       = "age-secret-key-"
		letters      = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
		checkLetters = 6
	)

	// Each letter stands for five bits. So the secret's bits are regrouped by fives, the highest bit first.
	values := make([]byte, (8*len(secret)+4)/5)
	for bit := range 8 * len(secret) {
		digit := secret[bit/8] >> (7 - bit%8) & 1
		values[bit/5] |= digit << (4 - bit%5)
	}

	// The checksum also covers the prefix: first the high bits of all its letters, and then the low bits.
	var high, low []byte
	for _, letter := range []byte(prefix) {
		high, low = append(high, letter>>5), append(low, letter&31)
	}

	// This is the function bech32_polymod of BIP 173, with its constants.
	sum := uint32(1)
	for _, value := range slices.Concat(high, []byte{0}, low, values, make([]byte, checkLetters)) {
		top := sum >> 25
		sum = (sum&0x1ffffff)<<5 ^ uint32(value)
		for i, term := range []uint32{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3} {
			sum ^= (top >> i & 1) * term
		}
	}
	// The checksum has 30 bits. It is appended as six values, the highest first, with its last bit flipped.
	for i := range checkLetters {
		shift := 5 * (checkLetters - 1 - i)
		values = append(values, byte((sum^1)>>shift&31))
	}

	text := []byte(prefix + "1")
	for _, value := range values {
		text = append(text, letters[value])
	}
	return strings.ToUpper(string(text))
}

// hasCustomArchiveKey reports whether the operator, and no setup, has chosen the keys of a node's archive.
func hasCustomArchiveKey(settings server.Settings) bool {
	file := settings[node.ArchiveKeySetting]
	if file != server.ArchiveKey { // a setup writes only that file, so any other key is the operator's
		return settings.EncryptsArchive()
	}

	text, err := os.ReadFile(file)
	return err == nil && !isDerivedKeyFile(string(text))
}

// isDerivedKeyFile reports whether a key file is as a setup has written it, except for white space.
func isDerivedKeyFile(text string) bool {
	words := strings.Fields(text)
	// The key is the last word. The file is made again from it, and compared.
	return len(words) > 0 && slices.Equal(words, strings.Fields(derivedKeyFile(words[len(words)-1])))
}
