package enrol

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/internal/authority"
)

const tokenPrefix = "ptj1_"

var tokenForm = regexp.MustCompile(`(ptj\d+_)([\w-]*)`)

// Token lets hosts join a cluster. It is as secret as the authority's key, until it ends.
type Token struct {
	Peers       []string          // the voters' peer addresses
	Fingerprint [sha256.Size]byte // of the authority
	Key         string            // an API key of the role join
	seal        [authority.SealBytes]byte
}

// String returns the text that ParseToken reads.
func (t Token) String() string {
	raw := slices.Concat(t.Fingerprint[:], t.seal[:], []byte(t.Key+" "+strings.Join(t.Peers, " ")))
	raw = binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw))
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(raw)
}

// KeyName returns the name under which the token's key is listed and revoked. It is not secret.
func (t Token) KeyName() string {
	id, _, _ := strings.Cut(strings.TrimPrefix(t.Key, access.KeyPrefix), "_")
	return "join-" + id
}

// ParseToken reads a token as people paste it: with line breaks, in quotes, or with the command before it. Its errors
// never repeat the text.
func ParseToken(pasted string) (Token, error) {
	found := tokenForm.FindStringSubmatch(strings.Map(dropWrapping, pasted))
	if found == nil {
		return Token{}, errNoToken
	}
	if found[1] != tokenPrefix {
		return Token{}, errNewerToken
	}

	raw, err := base64.RawURLEncoding.Strict().DecodeString(found[2])
	if err != nil {
		return Token{}, errDamaged
	}

	const sealAt = sha256.Size
	const wordsAt = sealAt + authority.SealBytes
	sumAt := len(raw) - crc32.Size
	if sumAt < wordsAt || binary.BigEndian.Uint32(raw[sumAt:]) != crc32.ChecksumIEEE(raw[:sumAt]) {
		return Token{}, errDamaged
	}

	words := strings.Fields(string(raw[wordsAt:sumAt]))
	if len(words) < 2 {
		return Token{}, errDamaged
	}
	return Token{
		Fingerprint: [sha256.Size]byte(raw), seal: [authority.SealBytes]byte(raw[sealAt:]), Key: words[0], Peers: words[1:],
	}, nil
}

// dropWrapping drops the characters that terminals, shells and mail programs put into a long line.
func dropWrapping(r rune) rune {
	if unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || r == '\\' || r == '>' {
		return -1
	}
	return r
}
