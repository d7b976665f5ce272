package httpapi

import (
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"strconv"

	"github.com/parterre/parterre/actors/seatmap"
)

// This file reads a request's idempotency key, or generates one. The log stores only a key's digest, which is a hash of
// the caller's account and the key's text.

const (
	headerKey      = "Idempotency-Key"
	headerReplayed = "Idempotent-Replayed"
)

// idempotencyKey is the idempotency key of one request: its text, which the caller knows or can be sent, and its
// digest.
type idempotencyKey struct {
	text   string
	digest seatmap.Key
	// fromCaller is true if the caller chose the key.
	fromCaller bool
}

// key reads or generates the request's idempotency key. A generated key is also text, so that a caller who gets it with
// a 504 can retry with it.
func (r *request) key() idempotencyKey {
	given, ok := r.Request.Header[headerKey]
	if !ok {
		r.refuseMisspeltKey()
		text := generateKey()
		return idempotencyKey{text: text, digest: r.who.digest(text)}
	}

	if len(given) != 1 {
		r.refuse(invalid(headerKey, "must be sent once"))
		return idempotencyKey{}
	}
	if reason := keyReason(given[0]); reason != "" {
		r.refuse(invalid(headerKey, reason))
	}

	return idempotencyKey{text: given[0], digest: r.who.digest(given[0]), fromCaller: true}
}

// keyReason returns why an idempotency key is invalid, or "".
func keyReason(key string) string {
	if key == "" || len(key) > maxIdempotency {
		return "must have 1 to 255 characters"
	}
	for i := range len(key) {
		if key[i] < 0x20 || key[i] > 0x7e { // outside the range from the space to '~'
			return "must be printable ASCII"
		}
	}
	return ""
}

// digest returns the log's form of the caller's idempotency key. The same text gives different keys for different
// accounts.
func (who *identity) digest(text string) seatmap.Key {
	var buffer [256]byte // avoids an allocation for nearly all keys
	sum := sha256.Sum256(append(who.appendAccount(buffer[:0]), text...))
	return seatmap.Key(sum[:len(seatmap.Key{})])
}

// digest returns the digest of a key without an account.
func digest(text string) seatmap.Key { return new(identity).digest(text) }

// generateKey returns 128 random bits as text.
func generateKey() string { return keySeed().String() }

// keySeed returns the bits of a generated key. The runtime's ChaCha8 is unpredictable and needs no system call.
func keySeed() (id seatmap.ID) {
	binary.BigEndian.PutUint64(id[:8], rand.Uint64())
	binary.BigEndian.PutUint64(id[8:], rand.Uint64())
	return id
}

// digestOfSeed returns the digest of a generated key, given its bits from keySeed. It is the same as the digest of that
// key's text.
func (who *identity) digestOfSeed(seed seatmap.ID) seatmap.Key {
	var text [seatmap.IDTextLength]byte
	return who.digest(string(seed.AppendText(text[:0])))
}

// digestOfIndex derives the key of one operation in a batch from the batch's key and the operation's index.
// It cannot collide with a caller's key, which has no zero byte.
func (who *identity) digestOfIndex(batchKey string, index int) seatmap.Key {
	return who.digest(batchKey + "\x00" + strconv.Itoa(index))
}

// hasKey reports whether the caller has sent an Idempotency-Key.
func (r *request) hasKey() bool { return len(r.Request.Header[headerKey]) > 0 }
