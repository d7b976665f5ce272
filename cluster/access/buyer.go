package access

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/binary"
	"hash"
	"slices"
	"strings"
	"sync"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// BuyerPrefix begins the text of a buyer token.
const BuyerPrefix = "ptb_"

const (
	buyerVersion     = 1
	allottedVersion  = 2    // version of a token that names allotments
	perHoldBit       = 0x80 // in the version of a token that IsPerHold
	issuerAt         = 1 + 4
	expiresAt        = issuerAt + idBytes
	placesAt         = expiresAt + 4
	nonceAt          = placesAt + 2
	eventAt          = nonceAt + 8 // offset of the event's length, which the event follows
	signatureBytes   = 16
	maxAllotmentText = 255
	maxBuyerRawBytes = eventAt + 2 + command.MaxEventKeyBytes + maxAllotmentText + seatmap.MaxBuyerBytes + signatureBytes
)

var buyerEncoding = base64.RawURLEncoding.Strict()

// BuyerToken is the content of a buyer token. Its bearer may view the event and hold places there as that buyer.
type BuyerToken struct {
	Event, Buyer []byte
	// Allotments lists the allotments from which places may be taken, separated by commas; empty = open places.
	Allotments []byte
	// Issuer is the grant of the key that requested the token; nil if no key was needed.
	Issuer        *Grant
	ExpiresMillis int64  // in whole seconds
	Places        uint16 // most places that the buyer may hold at once; 0 = the event's limit
	IsPerHold     bool   // Places also replaces the event's limit for one hold
	Nonce         uint64 // names the cluster that issued the token; its random bits are never read
}

// Buffer lets CheckBuyer decode a token without allocating. The returned token aliases it.
type Buffer struct {
	text [(maxBuyerRawBytes*4 + 2) / 3]byte
	raw  [maxBuyerRawBytes]byte
	sum  [sha256.Size]byte
}

// signer signs with one token key.
type signer struct {
	number     uint32
	madeMillis int64
	macs       sync.Pool // of hash.Hash: reusing the prepared key halves the time
}

func newSigner(k *TokenKey) *signer {
	return &signer{
		number: k.Number, madeMillis: k.MadeMillis,
		macs: sync.Pool{New: func() any { return hmac.New(sha256.New, k.Secret) }},
	}
}

// sign appends the signature of b to it.
func (s *signer) sign(to, b []byte) []byte {
	mac := s.macs.Get().(hash.Hash)
	defer s.macs.Put(mac)
	mac.Reset()
	_, _ = mac.Write(b) // never fails
	return mac.Sum(to)[:len(to)+signatureBytes]
}

// signer returns the newest key that every node knows, or the only key, or nil.
func (t *Table) signer(nowMillis int64) *signer {
	for i, s := range slices.Backward(t.signers) {
		if i == 0 || s.madeMillis+pass.ActivationMillis <= nowMillis {
			return s
		}
	}
	return nil
}

// SignBuyer returns a token's signed text, with a new Nonce. It returns an *Error for an invalid token, and
// ErrNoTokenKey if no signing key exists yet.
func (t *Table) SignBuyer(b BuyerToken, nowMillis int64) (string, error) {
	switch {
	case len(b.Event) == 0 || len(b.Event) > command.MaxEventKeyBytes:
		return "", invalid("event", "must have 1 to %d bytes", command.MaxEventKeyBytes)
	case len(b.Buyer) == 0 || !seatmap.FitsChars(string(b.Buyer), seatmap.MaxBuyerChars):
		return "", invalid("buyer", "must have 1 to %d characters", seatmap.MaxBuyerChars)
	case len(b.Allotments) > maxAllotmentText:
		return "", invalid("allotments", "must have at most %d bytes together", maxAllotmentText)
	}
	key := t.signer(nowMillis)
	if key == nil {
		return "", ErrNoTokenKey
	}
	version := byte(buyerVersion)
	if len(b.Allotments) > 0 {
		version = allottedVersion
	}
	raw := binary.BigEndian.AppendUint32([]byte{version}, key.number)
	if b.IsPerHold {
		raw[0] |= perHoldBit
	}
	var issuer [idBytes]byte
	if b.Issuer != nil {
		copy(issuer[:], b.Issuer.ID)
	}
	raw = append(raw, issuer[:]...)
	raw = binary.BigEndian.AppendUint32(raw, uint32(b.ExpiresMillis/1000))
	raw = binary.BigEndian.AppendUint16(raw, b.Places)
	var random [2]byte
	_, _ = rand.Read(random[:]) // never fails
	raw = binary.BigEndian.AppendUint64(raw, namedNonce(t.Cluster(), binary.BigEndian.Uint16(random[:])))
	raw = append(raw, byte(len(b.Event)))
	raw = append(raw, b.Event...)
	if version == allottedVersion {
		raw = append(append(raw, byte(len(b.Allotments))), b.Allotments...)
	}
	raw = append(raw, b.Buyer...)
	return BuyerPrefix + buyerEncoding.EncodeToString(key.sign(raw, raw)), nil
}

// CheckBuyer verifies and decodes a token for that event. Errors: ErrNotKnown, ErrMalformed, ErrForged,
// ErrOtherCluster, ErrExpired, ErrForeign, and ErrUnknownKey if the issuing key was revoked. After an error the token's
// content must not be trusted.
func (t *Table) CheckBuyer(text, event string, nowMillis int64, buffer *Buffer) (BuyerToken, error) {
	if !t.Known {
		return BuyerToken{}, ErrNotKnown
	}
	raw := buffer.decode(text)
	if raw == nil {
		return BuyerToken{}, ErrMalformed
	}
	body, signature := raw[:len(raw)-signatureBytes], raw[len(raw)-signatureBytes:]
	number := binary.BigEndian.Uint32(body[1:])
	at := slices.IndexFunc(t.signers, func(s *signer) bool { return s.number == number })
	if at < 0 || subtle.ConstantTimeCompare(t.signers[at].sign(buffer.sum[:0], body), signature) != 1 {
		return BuyerToken{}, ErrForged
	}
	b := readBuyer(body)
	var err error
	if id := body[issuerAt:expiresAt]; id[0] != 0 {
		b.Issuer = t.grants[string(id)]
		err = issuerError(b.Issuer, nowMillis)
	}
	switch {
	case !t.AcceptsCluster(clusterOfNonce(b.Nonce)):
		err = ErrOtherCluster
	case nowMillis >= b.ExpiresMillis:
		err = ErrExpired
	case string(b.Event) != event:
		err = ErrForeign
	}
	return b, err
}

func issuerError(issuer *Grant, nowMillis int64) error {
	if issuer == nil || issuer.Expired(nowMillis) {
		return ErrUnknownKey
	}
	return nil
}

// decode returns a token's bytes, or nil if the text is not a token of a known version.
func (b *Buffer) decode(text string) []byte {
	encoded, ok := strings.CutPrefix(text, BuyerPrefix)
	if !ok || len(encoded) > len(b.text) {
		return nil
	}
	in := b.text[:copy(b.text[:], encoded)]
	n, err := buyerEncoding.Decode(b.raw[:], in)
	if err != nil || buyerEncoding.EncodedLen(n) != len(in) { // the decoder skips line ends, which makes n smaller
		return nil
	}
	raw, version := b.raw[:n], b.raw[0]&^perHoldBit
	if n <= eventAt+signatureBytes || version != buyerVersion && version != allottedVersion ||
		eventAt+1+int(raw[eventAt])+signatureBytes > n {
		return nil
	}
	return raw
}

func readBuyer(body []byte) BuyerToken {
	event := body[eventAt+1:][:body[eventAt]]
	rest, allotments := body[eventAt+1+len(event):], []byte(nil)
	if body[0]&^perHoldBit == allottedVersion {
		length := int(rest[0])
		allotments, rest = rest[1:1+length], rest[1+length:]
	}
	return BuyerToken{
		Event: event, Buyer: rest, Allotments: allotments, IsPerHold: body[0]&perHoldBit != 0,
		ExpiresMillis: int64(binary.BigEndian.Uint32(body[expiresAt:])) * 1000,
		Places:        binary.BigEndian.Uint16(body[placesAt:]),
		Nonce:         binary.BigEndian.Uint64(body[nonceAt:]),
	}
}
