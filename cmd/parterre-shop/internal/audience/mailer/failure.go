package mailer

import (
	"errors"
	"fmt"
	"net/textproto"
	"strings"
	"sync"
	"time"
)

// Kind says what follows from a mail that was not taken. Its values are labels of a metric.
type Kind string

// The kinds of failures.
const (
	Refused     Kind = "refused"     // the mailbox takes no mail, so this mail is given up
	Deferred    Kind = "deferred"    // this mail is sent again later
	Blocked     Kind = "blocked"     // the server refuses the shop's account, and says so at this mail
	Unavailable Kind = "unavailable" // the server is away, or refuses the shop before it hears of any recipient
)

// Failure says why the mail server did not take a mail. Its text does not name the recipient.
type Failure struct {
	Kind Kind
	Err  error

	isOfText    bool // the recipient was taken
	isOfMailbox bool
	isGuessed   bool // it is Blocked only because other mails were refused, too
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
func (f *Failure) IsAboutMailbox() bool { return f.isOfMailbox }

// IsUnexplained reports whether the server refuses for good, with an answer that blames neither mailbox nor shop.
func (f *Failure) IsUnexplained() bool { return f.Kind == Deferred && f.code() >= permanent }

// code returns the three digits of the server's reply; 0 = there was none.
func (f *Failure) code() int {
	if reply, is := errors.AsType[*textproto.Error](f.Err); is {
		return reply.Code
	}
	return 0
}

// pause holds all mails back while the server takes none, and lets a single mail through now and then. Providers block
// accounts that try a wrong password for each of a thousand mails.
type pause struct {
	mu     sync.Mutex
	why    error // nil = there is no pause
	length time.Duration
	since  time.Time // the last failure that made it longer
	until  time.Time

	lastTaken   time.Time // when the server last took a mail
	unexplained int       // mails that were refused since then without a known reason
}

const (
	firstPause          = time.Second
	maxPauseWhenAway    = 30 * time.Second
	maxPauseWhenRefused = 5 * time.Minute
)

// maxUnexplained is the number of mails in a row whose refusal shows that the server means the shop.
const maxUnexplained = 3

// weigh makes an unexplained refusal Blocked once several mails in a row have got one. A single mail that a filter
// dislikes must not hold up the others, however often it is tried.
func (p *pause) weigh(err error, isFirstTry bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch f, failed := errors.AsType[*Failure](err); {
	case !failed:
		p.lastTaken, p.unexplained = time.Now(), 0
	case f.IsUnexplained():
		if isFirstTry {
			p.unexplained++
		}
		if p.unexplained >= maxUnexplained {
			f.Kind, f.isGuessed = Blocked, true
		}
	}
}

// hasTakenWithin reports whether the server has taken a mail recently.
func (p *pause) hasTakenWithin(span time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.lastTaken) <= span
}

// admitAfter works like admit, for a mail that has had some tries. A guess holds no new mail back: a few wrong addresses
// may be its only cause.
func (p *pause) admitAfter(tries int) time.Duration {
	if f, isPaused := errors.AsType[*Failure](p.reason()); isPaused && f.isGuessed && tries == 0 {
		return 0
	}
	return p.admit()
}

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
		maxPause := maxPauseWhenAway
		if f.code() >= permanent {
			maxPause = maxPauseWhenRefused
		}
		p.why, p.length, p.since = f, min(max(2*p.length, firstPause), maxPause), time.Now()
		p.until = p.since.Add(p.length)
	}
	return p.length
}

func (p *pause) reason() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.why
}
