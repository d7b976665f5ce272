package staffaccounts

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"database/sql"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
)

// answerTime is the least time for an answer about an address. A known address needs a write, which would betray it.
const answerTime = 150 * time.Millisecond

var (
	eightDigits  = regexp.MustCompile(`^\d{8}$`)
	errWrongCode = i18n.NewText("This code is wrong or has expired. After five tries, use the email’s link.").At("code")
)

func answerLate(ctx context.Context, began time.Time) {
	_ = jobs.Sleep(ctx, answerTime-time.Since(began)) // nobody waits for the answer any more
}

// AskForMail queues a mail with a link and a code, if the address is a person's and has not had too many. The result
// does not say so. to is the page that the link leads to.
func (s *People) AskForMail(ctx context.Context, address, to, language string, from Network) error {
	if err := s.admitRequest(from); err != nil {
		return err
	}

	defer answerLate(ctx, time.Now())
	p, err := s.byMail(ctx, address)
	if err != nil {
		return err
	}
	if p == nil || !s.HasMail() {
		return nil
	}

	const recent = `select count(*) from staff_links where person = $1 and kind = 'sign-in' and created > $2`
	since := jobs.Now() - signInTime.Milliseconds()
	var sent int
	if err := s.Store.QueryRowContext(ctx, recent, p.ID, since).Scan(&sent); err != nil {
		return err
	}
	if sent >= maxMails {
		return nil // a flood causes no writes
	}

	code, err := rand.Int(rand.Reader, big.NewInt(1e8))
	if err != nil {
		return err
	}
	l := newLink(SignIn, p.ID, linkContent{Code: fmt.Sprintf("%08d", code), To: to, Language: language})
	return s.Store.Tx(func(tx *sql.Tx) error {
		// The row's lock makes concurrent requests count one after the other.
		if err := lockRow(p)(tx); err != nil {
			return err
		}
		if err := tx.QueryRow(recent, p.ID, since).Scan(&sent); err != nil {
			return err
		}
		if sent >= maxMails {
			return nil
		}
		if !s.admitsMail(from, p) {
			return nil
		}
		return l.insert(s.Store, true)(tx)
	})
}

// UseCode signs a person in with the code of a mail, and returns the session's secret. Wrong codes do not end the
// mail's link, so a stranger cannot lock the person out.
func (s *People) UseCode(ctx context.Context, address, code string) (string, error) {
	code = strings.Join(strings.Fields(code), "")
	if !eightDigits.MatchString(code) {
		return "", i18n.NewText("Type the 8 digits from the email.").At("code")
	}

	defer answerLate(ctx, time.Now())
	p, err := s.byMail(ctx, address)
	if err != nil {
		return "", err
	}
	if p == nil {
		return "", errWrongCode
	}

	l, err := s.guess(ctx, p, code)
	if err != nil {
		return "", err
	}
	if l == nil {
		return "", errWrongCode
	}

	hasExpired, err := s.hasExpired(ctx, p)
	if err != nil {
		return "", err
	}
	if hasExpired {
		return "", errWrongCode
	}

	secret, err := s.begin(ctx, p, session.ByCode, "", l.spend())
	if errors.Is(err, ErrGone) {
		return "", errWrongCode
	}
	return secret, err
}

// guess returns a person's link with a code; nil = there is none. Each comparison is counted before it is made.
// Concurrent tries can exceed the daily limit only by those that the open mails have left.
func (s *People) guess(ctx context.Context, p *Person, code string) (*Link, error) {
	var wrong int
	err := s.Store.QueryRowContext(ctx, `select coalesce(sum(daily_guesses), 0) from staff_links
		where person = $1 and created > $2`, p.ID, max(p.Seen, jobs.Now()-guessTime.Milliseconds())).Scan(&wrong)
	if err != nil {
		return nil, err
	}
	if wrong >= maxDailyGuesses {
		return nil, nil
	}

	links, err := s.links(ctx, `kind = 'sign-in' and person = $2`, p.ID)
	if err != nil {
		return nil, err
	}

	daily := 1 // the try counts once towards the daily limit, however many mails are open
	for _, l := range links {
		isCounted, err := s.Store.ChangeTx(`update staff_links set guesses = guesses + 1, daily_guesses = daily_guesses + $3
			where link = $1 and guesses < $2`, l.id(), maxGuesses, daily)
		if err != nil {
			return nil, err
		}
		if !isCounted {
			continue
		}
		daily = 0
		if subtle.ConstantTimeCompare([]byte(l.Code), []byte(code)) == 1 {
			return l, nil
		}
	}
	return nil, nil
}
