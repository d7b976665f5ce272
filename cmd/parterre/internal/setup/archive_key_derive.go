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
		prefix  = "age-secret-key-"
		letters = "qpzry9x8gf2tvdw0s3jn54khce6mua7l" // one for each value of five bits
	)

	values := fiveBitValues(secret)
	checksum := bech32Checksum(prefix, values)

	text := []byte(prefix + "1")
	for _, value := range slices.Concat(values, checksum) {
		text = append(text, letters[value])
	}
	return strings.ToUpper(string(text))
}

// fiveBitValues regroups bits by fives, the highest bit first, and pads the last value with zeros. For example, the
// byte 10110011 becomes 10110 and 01100.
func fiveBitValues(data []byte) []byte {
	values := make([]byte, (8*len(data)+4)/5)
	for bit := range 8 * len(data) {
		digit := data[bit/8] >> (7 - bit%8) & 1
		values[bit/5] |= digit << (4 - bit%5)
	}
	return values
}

// bech32Checksum returns six values of five bits, as the function bech32_create_checksum of BIP 173 does.
func bech32Checksum(prefix string, values []byte) []byte {
	const checkValues = 6

	// The checksum also covers the prefix: first the high bits of all its letters, and then the low bits.
	var high, low []byte
	for _, letter := range []byte(prefix) {
		high, low = append(high, letter>>5), append(low, letter&31)
	}
	sum := bech32Polymod(slices.Concat(high, []byte{0}, low, values, make([]byte, checkValues))) ^ 1

	checksum := make([]byte, checkValues)
	for i := range checksum {
		shift := 5 * (checkValues - 1 - i) // the highest bits come first
		checksum[i] = byte(sum >> shift & 31)
	}
	return checksum
}

// bech32Polymod computes the function bech32_polymod of BIP 173, with its constants. The result has 30 bits.
func bech32Polymod(values []byte) uint32 {
	sum := uint32(1)
	for _, value := range values {
		top := sum >> 25
		sum = (sum&0x1ffffff)<<5 ^ uint32(value)
		for i, term := range []uint32{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3} {
			sum ^= (top >> i & 1) * term
		}
	}
	return sum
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
