package e2e

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// LettersPage finds the link to a reader's page in a newsletter.
var LettersPage = regexp.MustCompile(`http\S+/letters/\S+`)

// Inbox reads the mails of a shop, each of them once.
type Inbox struct {
	*Street
	Books *store.Store
	Read  map[string]int // by address
}

// MailSays checks that a mail has some texts.
func MailSays(t *testing.T, m *fakesmtp.Mail, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(m.Text, text) {
			t.Errorf("%q does not say %q: %s", m.Subject, text, m.Text)
		}
	}
}

// LinkIn returns a mail's first link that has a kind, such as "o", in its path.
func LinkIn(m *fakesmtp.Mail, kind string) string {
	return regexp.MustCompile(`http\S+/` + kind + `/\S+`).FindString(m.Text)
}

// Push waits for the n-th message to the phone.
func (s *Street) Push(t *testing.T, n int) string {
	t.Helper()
	poll.For(t, fmt.Sprint("message ", n), func() bool { return len(s.Device.Got()) >= n })
	return s.Device.Got()[n-1]
}

// BuyWithLetters buys a ticket, and ticks that letters are wanted.
func (s *Street) BuyWithLetters(t *testing.T, name string) {
	t.Helper()
	fields := Who(name)
	fields.Set("letters", "1")
	NewBuyer(t).Choose(s, "1").Send("checkout", fields).Send("card", url.Values{"card": {fakestripe.Good}}).
		Sees("Your tickets")
}

// Write writes a letter to some readers, up to the page that shows it.
func (b *PlainBrowser) Write(to, subject string) *PlainBrowser {
	b.T.Helper()
	b.Open("/staff/letters")
	b.Fill("To", to)
	b.Fill("Of the event", b.OptionWith("Opening night"))
	b.Fill("Subject", subject)
	b.Fill("Text", "Dear friends,\n\nthe spring begins.")
	b.Press("Preview")
	return b
}

// OpenPresale delays an event's sale except for members, who have a row and a price of their own.
func (s *Street) OpenPresale(t *testing.T) {
	t.Helper()
	later, before, price := time.Now().AddDate(0, 0, 7), time.Now().Add(-time.Hour), int64(2000)
	_, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{
		SaleOpensAt: &later, TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "member", Price: &price}},
	})
	if err == nil {
		_, err = s.Core.PutAllotment(t.Context(), shoptest.Event, "members", client.AllotmentRequest{
			Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-7"}}}, OpensAt: &client.Moment{Time: before},
		})
	}
	if err == nil { // as docs/how-to/staff/members.md says
		_, err = s.Core.PutKey(t.Context(), "shop", client.KeySettings{
			Roles: []string{"seller"}, Allotments: []string{"members", "open"},
		})
	}
	if err == nil {
		_, err = s.Core.SetAccess(t.Context(), "on")
	}
	if err != nil {
		t.Fatal(err)
	}
}

// NewInbox returns an inbox in which no mail has been read.
func (s *Street) NewInbox(t *testing.T) *Inbox { return &Inbox{s, s.OpenBooks(t), map[string]int{}} }

// Mail waits for a mail whose subject begins with a text.
func (s *Street) Mail(t *testing.T, to, subject string) *fakesmtp.Mail {
	t.Helper()
	var found *fakesmtp.Mail
	poll.Until(t, func() error {
		for _, m := range s.Box.Mails() {
			if m.To == to && strings.HasPrefix(m.Subject, subject) {
				found = m
				return nil
			}
		}
		return fmt.Errorf("no mail to %s about %q came", to, subject)
	})
	return found
}
