package mailer

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"strings"
	"sync"
	"time"
)

// Kind says what follows from a mail that was not taken. Its values are labels of a metric.
type Kind string

// The kinds of failures.
const (
	Refused     Kind = "refused"     // this mail must not be sent again (RFC 5321, 4.2.1)
	Deferred    Kind = "deferred"    // this mail is sent again later
	Blocked     Kind = "blocked"     // the server refuses the shop's account, and says so at this mail
	Unavailable Kind = "unavailable" // the server is away, or refuses the shop before it hears of any recipient
)

// Failure says why the mail server did not take a mail. Its text does not name the recipient.
type Failure struct {
	Kind Kind
	Err  error

	isOfText    bool // the recipient was taken
	mayBeStored bool // the whole text went out, and no answer came
}

func (f *Failure) Error() string {
	if reply, is := errors.AsType[*textproto.Error](f.Err); is {
		return fmt.Sprintf("%d %s", reply.Code, strings.Join(strings.Fields(reply.Msg), " "))
	}
	return f.Err.Error()
}

func (f *Failure) Unwrap() error { return f.Err }

// IsOutage reports whether an error means that the server takes no mail from the shop, whoever the recipient is.
func IsOutage(err error) bool {
	f, is := errors.AsType[*Failure](err)
	return is && (f.Kind == Unavailable || f.Kind == Blocked)
}

// IsAboutMailbox reports whether the server finds fault with the recipient's mailbox, such as a full one.
func (f *Failure) IsAboutMailbox() bool {
	reply, is := errors.AsType[*textproto.Error](f.Err)
	return is && aboutMailbox.MatchString(reply.Msg)
}

// code returns the three digits of the server's reply; 0 = there was none.
func (f *Failure) code() int {
	if reply, is := errors.AsType[*textproto.Error](f.Err); is {
		return reply.Code
	}
	return 0
}

var (
	// aboutMailbox matches the status codes of RFC 3463 for a recipient's address (X.1.1 to X.1.6, X.1.10), for a
	// mailbox (X.2.1 to X.2.3), and for a mail that is too large (X.3.4).
	aboutMailbox = regexp.MustCompile(`^[45]\.(1\.([1-6]|10)|2\.[1-3]|3\.4)\b`)
	// aboutAccount matches what servers answer to a recipient or a text although they mean the shop, such as "554 5.7.1
	// Relay access denied", "553 5.7.1 Sender address rejected" and "550 5.4.5 Daily sending quota exceeded".
	aboutAccount = regexp.MustCompile(`(?i)^5\.(1\.[78]|4\.5|7\.8)\b|relay|sender|sending|authenticat|client host|` +
		`not verified|suspended|rate limit|your .*(quota|limit)`)
)

// maxReply is how much of a reply is kept.
const maxReply = 300

// secretInLink matches the long parts of a path. A spam filter may quote a link that signs in or opens an order.
var secretInLink = regexp.MustCompile(`/[\w.-]{20,}`)

// classify returns the Failure for the server's reply to a recipient or to a mail's text; nil for nil. Not every 5yz
// is about the recipient: if all of them ended their mails, a quota that is used up would cost every buyer the tickets.
func classify(err error, to string) error {
	reply, is := errors.AsType[*textproto.Error](err)
	if err == nil {
		return nil
	}
	if !is {
		return &Failure{Kind: Deferred, Err: err}
	}
	text := regexp.MustCompile(`(?i)`+regexp.QuoteMeta(strings.ToValidUTF8(to, ""))).ReplaceAllString(reply.Msg, "…")
	text = secretInLink.ReplaceAllString(text, "/…")
	text = strings.ToValidUTF8(text[:min(len(text), maxReply)], "")
	f := &Failure{Kind: Refused, Err: &textproto.Error{Code: reply.Code, Msg: text}}
	const closing, loginNeeded = 421, 530
	switch {
	case reply.Code == closing || reply.Code == loginNeeded:
		f.Kind = Blocked
	case !aboutMailbox.MatchString(text) && aboutAccount.MatchString(text):
		f.Kind = Blocked
	case reply.Code < 500:
		f.Kind = Deferred
	}
	return f
}

// pause holds all mails back while the server takes none, and lets a single mail through now and then. Providers block
// accounts that try a wrong password for each of a thousand mails.
type pause struct {
	mu     sync.Mutex
	why    error // nil = there is no pause
	length time.Duration
	since  time.Time // the last failure that made it longer
	until  time.Time
}

const (
	firstPause         = time.Second
	longestWhenAway    = 30 * time.Second
	longestWhenRefused = 5 * time.Minute
)

// admit returns how long a mail has to wait; 0 = it may be sent now.
func (p *pause) admit() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.why == nil {
		return 0
	}
	if rest := time.Until(p.until); rest > 0 {
		return rest
	}
	p.until = time.Now().Add(p.length)
	return 0
}

// note takes the outcome of a conversation, and returns how long the pause is now.
func (p *pause) note(began time.Time, err error) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	f, is := errors.AsType[*Failure](err)
	switch {
	case !is || f.Kind == Refused || f.Kind == Deferred && f.code() != 0:
		p.why, p.length = nil, 0
	case p.why == nil || !began.Before(p.since): // mails that fail together count once
		longest := longestWhenAway
		if f.code() >= 500 {
			longest = longestWhenRefused
		}
		p.why, p.length, p.since = f, min(max(2*p.length, firstPause), longest), time.Now()
		p.until = p.since.Add(p.length)
	}
	return p.length
}

func (p *pause) reason() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.why
}
