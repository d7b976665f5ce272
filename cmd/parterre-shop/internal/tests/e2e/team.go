package e2e

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// MailIsDown is what the sign-in page says while the mail server fails.
const MailIsDown = "cannot send email at the moment"

// Two valid bank accounts.
const (
	HouseIBAN  = "CH93 0076 2011 6238 5295 7"
	SecondIBAN = "CH56 0483 5012 3456 7800 9"
)

// The pages about a team, and the end of its mail addresses.
const (
	TeamPath   = "/staff/people"
	InvitePath = TeamPath + "/new/"
	TeamDomain = "@house.test"
)

// These find what a person signs in with.
var (
	SignInLink = regexp.MustCompile(`http://[\w.:]+/staff/link/\w+`)
	signInCode = regexp.MustCompile(`\b\d{4} \d{4}\b`)
	PersonsKey = regexp.MustCompile(`staff-[a-z2-7]{16}`)
)

// Team is a shop whose first admin, Olga, has signed in.
type Team struct {
	*Street
	T    *testing.T
	DB   *store.Store
	Olga *PlainBrowser
}

// OtherCode returns a code with another last digit.
func OtherCode(code string) string { return code[:8] + string(code[8]^1) }

// OpenTeam opens a shop whose first admin is Olga.
func OpenTeam(t *testing.T) *Team { return TeamOf(t, Open(t)) }

// TeamOf makes Olga the first admin of a shop.
func TeamOf(t *testing.T, s *Street) *Team {
	m := &Team{Street: s, T: t, DB: s.OpenBooks(t)}
	m.Olga = m.UseFirstRun(m.FirstRun(), "Olga")
	return m
}

// PersonForm returns the form for a member of the staff.
func PersonForm(name string, roles ...string) url.Values {
	return url.Values{"name": {name + " Muster"}, "mail": {name + TeamDomain}, "role": roles}
}

// ByMail signs a person in with the link of a mail.
func (m *Team) ByMail(name string) *PlainBrowser {
	m.T.Helper()
	m.NewBrowser(m.T).Get(m.Shop+"/staff/sign-in").Send("Email me", url.Values{"mail": {name + TeamDomain}})
	link, _ := m.LastMail()
	b := m.NewBrowser(m.T)
	b.Get(link)
	b.Press("Sign in")
	return b
}

// Settings returns the flags and variables with which a command works on the shop.
func (m *Team) Settings() (flags []string, variables map[string]string) {
	m.Revoke("command")
	flags = []string{
		"--url", m.Shop, "--endpoints", m.Node, "--database", m.Database, "--keys", m.Keys,
		"--stripe", m.Provider.(*stripe.Client).URL,
	}
	return flags, map[string]string{
		stripe.KeyVariable: "sk_test", stripe.WebhookVariable: "whsec_test", app.MailVariable: m.MailServer,
		cli.KeyVariable: m.Key(m.T, "command", "box_office", "planner"),
	}
}

// FirstRun makes a first-run link, as setup does.
func (m *Team) FirstRun() string {
	m.Revoke(staffaccounts.FirstRunKey)
	link, err := staffaccounts.FirstRunLink(m.DB, m.Shop, m.Key(m.T, staffaccounts.FirstRunKey, "operator"))
	Succeeds(m.T, err)
	return link
}

// Revoke deletes a key in the cluster.
func (m *Team) Revoke(key string) {
	_, err := m.Core.DeleteKey(m.T.Context(), key)
	Succeeds(m.T, err)
}

// UseFirstRun signs a new admin in with a first-run link.
func (m *Team) UseFirstRun(link, name string) *PlainBrowser {
	b := m.NewBrowser(m.T)
	b.Get(link)
	b.Fill("Name", name+" Muster")
	b.Fill("Email", name+TeamDomain)
	b.Press("Sign in")
	return b
}

// Invite returns the name of the new key, and the link that the page offers for copying.
func (b *PlainBrowser) Invite(name string, roles ...string) (key, link string) {
	b.T.Helper()
	b.Get(b.Shop+InvitePath).Send("Roles", PersonForm(name, roles...))
	return PersonsKey.FindString(b.At.Path), SignInLink.FindString(b.Page)
}

// Use signs in with a link, in a new browser.
func (m *Team) Use(link string) *PlainBrowser {
	m.T.Helper()
	b := m.NewBrowser(m.T)
	b.Get(link)
	b.Press("Sign in")
	b.Says("Sign out")
	return b
}

// Hire invites a person, who then signs in.
func (m *Team) Hire(name string, roles ...string) (key string, b *PlainBrowser) {
	m.T.Helper()
	key, link := m.Olga.Invite(name, roles...)
	return key, m.Use(link)
}

// Edit lets Olga change a person's name and roles.
func (m *Team) Edit(key, name string, roles ...string) {
	m.T.Helper()
	m.Olga.Get(m.Shop+TeamPath+"/"+key).Send("Roles", PersonForm(name, roles...)).Says("Saved.")
}

// Remove lets Olga remove a person.
func (m *Team) Remove(key string) {
	m.T.Helper()
	m.Olga.Open(TeamPath + "/" + key)
	m.Olga.Press("Remove")
	m.Olga.Press("Remove")
	m.Olga.Says("The person is removed.")
}

// StaffKeys returns the cluster's keys of people.
func (m *Team) StaffKeys() []client.Key {
	keys, err := m.Core.Keys(m.T.Context())
	Succeeds(m.T, err)
	return slices.DeleteFunc(keys, func(k client.Key) bool { return !PersonsKey.MatchString(k.Key) })
}

// Count counts the rows of a table, whose name a condition may follow.
func (m *Team) Count(rows string) (count int) {
	Succeeds(m.T, m.DB.QueryRow(`select count(*) from `+rows).Scan(&count))
	return count
}

// Age lets time pass for links, invitations and sessions.
func (m *Team) Age(by time.Duration) {
	for _, statement := range []string{
		`update staff_links set created = created - $1, until = until - $1`,
		`update staff_people set invited = invited - $1`, `update staff_sessions set until = until - $1`,
	} {
		Succeeds(m.T, m.DB.ExecTx(statement, by.Milliseconds()))
	}
}

// SignInMails waits until no mail is queued, and returns those for signing in.
func (m *Team) SignInMails() []*fakesmtp.Mail {
	poll.For(m.T, "the mails are sent", func() bool { return m.Count(`staff_links where due is not null`) == 0 })
	isOther := func(mail *fakesmtp.Mail) bool { return !strings.HasPrefix(mail.Subject, "Sign in") }
	return slices.DeleteFunc(slices.Clone(m.Box.Mails()), isOther)
}

// Ask asks for a mail on the way to the orders, and returns the browser with the form for its code.
func (m *Team) Ask(name string) *PlainBrowser {
	b := m.NewBrowser(m.T)
	b.Open("/staff/orders")
	b.Fill("Email", name+TeamDomain)
	b.Press("Email me a link and a code")
	return b
}

// LastMail returns the link and the code of the newest sign-in mail.
func (m *Team) LastMail() (link, code string) {
	all := m.SignInMails()
	return SignInLink.FindString(all[len(all)-1].Text), signInCode.FindString(all[len(all)-1].Text)
}

// IsSignedOut checks that the staff's pages ask to sign in.
func (b *PlainBrowser) IsSignedOut() {
	b.T.Helper()
	b.Open("/staff/")
	if b.At.Path != "/staff/sign-in" {
		b.T.Errorf("the browser is still signed in, at %s", b.At)
	}
}
