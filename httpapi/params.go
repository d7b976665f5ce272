package httpapi

import (
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/body"
)

// This file reads what a request has outside its body: names in the path, the query, and the idempotency key. It also
// generates keys and the ids of holds.

// event returns the event's key in the path.
func (r *request) event() string { return r.pathName("event", eventKeyReason) }

// pathName returns the name that a parameter of the path has. It refuses the request if reasonOf returns why that name
// is invalid.
func (r *request) pathName(param string, reasonOf func(string) string) string {
	name := r.Param(param)
	if reason := reasonOf(name); reason != "" {
		r.refuse(invalid(param, reason))
	}
	return name
}

// newPathName returns the name of a resource that may be new. It refuses names that clients and proxies remove from a
// path, however they are escaped (RFC 3986, 5.2.4). Existing resources with such names are still served.
func (r *request) newPathName(param string, reasonOf func(string) string) string {
	name := r.pathName(param, reasonOf)
	if dotSegment(name) {
		r.refuse(invalid(param, dotReason))
	}
	return name
}

const dotReason = "must not be . or .., which no path can name"

func dotSegment(name string) bool { return name == "." || name == ".." }

// eventKeyReason returns why an event's key, or an API key's name, is invalid, or "".
func eventKeyReason(key string) string {
	reason := eventKeyPartsReason(key)
	if reason == characterReason { // unlike other names, a key may also have a colon
		return reason + ", with at most one colon between them"
	}
	return reason
}

// eventKeyPartsReason checks the parts of a key, which is a name, or a group and a name with a colon between them.
func eventKeyPartsReason(key string) string {
	group, name, grouped := strings.Cut(key, ":")
	switch {
	case !grouped:
		return nameReason(key, command.MaxEventKeyBytes)
	case strings.Contains(name, ":"):
		return "must have at most one colon"
	case group == "" || name == "":
		return "must have something on both sides of its colon"
	case len(key) > command.MaxEventKeyBytes:
		return nameReason(key, command.MaxEventKeyBytes)
	}

	if reason := nameReason(group, command.MaxEventKeyBytes); reason != "" {
		return reason
	}
	return nameReason(name, command.MaxEventKeyBytes)
}

func chartNameReason(name string) string { return nameReason(name, command.MaxChartNameBytes) }

const characterReason = "must be made of A-Z, a-z, 0-9, '.', '_' and '-'"

// nameReason returns why a name is invalid, or "". Its text says 128, which is the limit of both events' keys and
// charts' names.
func nameReason(name string, limit int) string {
	if name == "" || len(name) > limit {
		return "must have 1 to 128 characters"
	}

	for i := range len(name) {
		switch c := name[i]; {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9', c == '.', c == '_', c == '-':
		default:
			return characterReason
		}
	}
	return ""
}

// query reads the parameters of a request. Unknown ones, and ones given twice, are refused like unknown fields of a
// body: a mistyped consistency must not become the default.
func (r *request) query(known ...string) url.Values {
	if r.Request.URL.RawQuery == "" {
		return nil
	}

	values, err := url.ParseQuery(r.Request.URL.RawQuery)
	if err != nil {
		r.refuse(&problem{code: codeMalformed, detail: "The query is malformed."})
		return nil
	}

	var fieldErrs []fieldError
	for name, given := range values {
		if !slices.Contains(known, name) {
			reason := "is not a known parameter" + body.Hint(name, known)
			fieldErrs = append(fieldErrs, fieldError{Field: name, Reason: reason})
		} else if len(given) != 1 {
			fieldErrs = append(fieldErrs, fieldError{Field: name, Reason: "must be given once"})
		}
		if len(fieldErrs) == body.MaxErrors {
			break
		}
	}

	if len(fieldErrs) > 0 {
		slices.SortFunc(fieldErrs, func(x, y fieldError) int { return strings.Compare(x.Field, y.Field) })
		r.refuse(&problem{code: codeInvalid, errors: fieldErrs})
	}
	return values
}

// freshness is how current a reader needs a view or decision to be.
type freshness struct {
	strong      bool // the read must see everything that was decided before it
	hasRevision bool // revision is set; even 0 means that the caller has seen the event
	revision    uint64
}

// freshness reads the parameters consistency and min_revision. further lists the other parameters that are allowed.
func (r *request) freshness(further ...string) (f freshness) {
	values := r.query(append(further, "consistency", "min_revision")...)
	f.strong = r.wantsStrong(values)

	f.hasRevision = values.Has("min_revision")
	if f.hasRevision {
		var err error
		// With 63 bits, the revision also fits into an int64.
		if f.revision, err = strconv.ParseUint(values.Get("min_revision"), 10, 63); err != nil {
			r.refuse(invalid("min_revision", "must be a whole number of at least 0"))
		}
	}
	return f
}

// wantsStrong reports whether the query has consistency=strong. It refuses the request for any other value.
func (r *request) wantsStrong(values url.Values) bool {
	strong := values.Has("consistency")
	if strong && values.Get("consistency") != "strong" {
		r.refuse(invalid("consistency", "must be strong, or left out"))
	}
	return strong
}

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
	var room [256]byte // avoids an allocation for nearly all keys
	sum := sha256.Sum256(append(who.appendAccount(room[:0]), text...))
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

// nowNanos returns the cluster's time for the id of a hold. The machine's clock supplies the finer digits.
func (a *api) nowNanos() int64 {
	now := time.Now()
	// off is how far the cluster's time is from this machine's. Correcting less than 500 ms would only shuffle ids.
	if off := a.nodeMillis() - now.UnixMilli(); max(off, -off) > 500 {
		now = now.Add(time.Duration(off) * time.Millisecond)
	}
	return now.UnixNano()
}

// holdIDAt returns an id for a hold made at that time. It is chosen before the proposal, so every replica and retry
// sees the same id. It is a UUIDv7 with the random bits of a generated key.
func holdIDAt(nanos int64) (id seatmap.ID) {
	const perMilli = 1_000_000

	// The layout is that of RFC 9562, 6.2, method 3, so that ids also sort by time within a millisecond. The first half
	// has 48 bits of milliseconds, 4 of the version, and 12 of the millisecond's fraction. The second half has 2 bits of
	// the variant, and 62 random bits.
	const version, variant = 0x7000, 0x8000_0000_0000_0000
	millis := uint64(nanos / perMilli)
	fraction := (uint64(nanos%perMilli) << 12) / perMilli
	binary.BigEndian.PutUint64(id[:8], millis<<16|version|fraction)
	binary.BigEndian.PutUint64(id[8:], variant|rand.Uint64()>>2)
	return id
}
