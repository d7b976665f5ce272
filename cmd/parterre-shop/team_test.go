package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const (
	teamPath   = "/staff/people"
	invitePath = teamPath + "/new/"
	teamDomain = "@house.test"
)

var (
	signInLink = regexp.MustCompile(`http://[\w.:]+/staff/link/\w+`)
	signInCode = regexp.MustCompile(`\b\d{4} \d{4}\b`)
	personsKey = regexp.MustCompile(`staff-[a-z2-7]{16}`)
)

// team is a shop whose first admin, Olga, has signed in.
type team struct {
	*street
	t    *testing.T
	db   *store.Store
	olga *plainBrowser
}

func openTeam(t *testing.T) *team { return teamOf(t, open(t)) }

func teamOf(t *testing.T, s *street) *team {
	m := &team{street: s, t: t, db: s.openBooks(t)}
	m.olga = m.useFirstRun(m.firstRun(), "Olga")
	return m
}

// firstRun makes a first-run link, as setup does.
func (m *team) firstRun() string {
	m.revoke(staffaccounts.FirstRunKey)
	link, err := staffaccounts.FirstRunLink(m.db, m.shop, m.key(m.t, staffaccounts.FirstRunKey, "operator"))
	succeeds(m.t, err)
	return link
}

func (m *team) revoke(key string) {
	_, err := m.core.DeleteKey(m.t.Context(), key)
	succeeds(m.t, err)
}

func (m *team) useFirstRun(link, name string) *plainBrowser {
	b := m.newBrowser(m.t)
	b.get(link)
	b.fill("Name", name+" Muster")
	b.fill("Email", name+teamDomain)
	b.press("Sign in")
	return b
}

func personForm(name string, roles ...string) url.Values {
	return url.Values{"name": {name + " Muster"}, "mail": {name + teamDomain}, "role": roles}
}

// invite returns the name of the new key, and the link that the page offers for copying.
func (b *plainBrowser) invite(name string, roles ...string) (key, link string) {
	b.t.Helper()
	b.get(b.shop+invitePath).send("Roles", personForm(name, roles...))
	return personsKey.FindString(b.at.Path), signInLink.FindString(b.page)
}

func (m *team) use(link string) *plainBrowser {
	m.t.Helper()
	b := m.newBrowser(m.t)
	b.get(link)
	b.press("Sign in")
	b.says("Sign out")
	return b
}

func (m *team) hire(name string, roles ...string) (key string, b *plainBrowser) {
	m.t.Helper()
	key, link := m.olga.invite(name, roles...)
	return key, m.use(link)
}

func (m *team) edit(key, name string, roles ...string) {
	m.t.Helper()
	m.olga.get(m.shop+teamPath+"/"+key).send("Roles", personForm(name, roles...)).says("Saved.")
}

func (m *team) remove(key string) {
	m.t.Helper()
	m.olga.open(teamPath + "/" + key)
	m.olga.press("Remove")
	m.olga.press("Remove")
	m.olga.says("The person is removed.")
}

// staffKeys returns the cluster's keys of people.
func (m *team) staffKeys() []client.Key {
	keys, err := m.core.Keys(m.t.Context())
	succeeds(m.t, err)
	return slices.DeleteFunc(keys, func(k client.Key) bool { return !personsKey.MatchString(k.Key) })
}

func (m *team) count(rows string) (count int) {
	succeeds(m.t, m.db.QueryRow(`select count(*) from `+rows).Scan(&count))
	return count
}

// age lets time pass for links, invitations and sessions.
func (m *team) age(by time.Duration) {
	for _, statement := range []string{
		`update staff_links set created = created - $1, until = until - $1`,
		`update staff_people set invited = invited - $1`, `update staff_sessions set until = until - $1`,
	} {
		succeeds(m.t, m.db.ExecTx(statement, by.Milliseconds()))
	}
}

// signInMails waits until no mail is queued, and returns those for signing in.
func (m *team) signInMails() []*fakesmtp.Mail {
	poll.For(m.t, "the mails are sent", func() bool { return m.count(`staff_links where due is not null`) == 0 })
	isOther := func(mail *fakesmtp.Mail) bool { return !strings.HasPrefix(mail.Subject, "Sign in") }
	return slices.DeleteFunc(slices.Clone(m.box.Mails()), isOther)
}

// ask asks for a mail on the way to the orders, and returns the browser with the form for its code.
func (m *team) ask(name string) *plainBrowser {
	b := m.newBrowser(m.t)
	b.open("/staff/orders")
	b.fill("Email", name+teamDomain)
	b.press("Email me a link and a code")
	return b
}

func (m *team) lastMail() (link, code string) {
	all := m.signInMails()
	return signInLink.FindString(all[len(all)-1].Text), signInCode.FindString(all[len(all)-1].Text)
}

func (m *team) isGone(link string) {
	m.t.Helper()
	b := newBuyer(m.t)
	if got := b.status(b.http.Get(link)); got != http.StatusGone {
		m.t.Errorf("the link is answered with %d", got)
	}
	b.isRefused(link, personForm("Eve"), http.StatusGone, "a new one. If no admin can sign in, run “sudo parterre-shop")
}

func (b *plainBrowser) isSignedOut() {
	b.t.Helper()
	if b.open("/staff/"); b.at.Path != "/staff/sign-in" {
		b.t.Errorf("the browser is still signed in, at %s", b.at)
	}
}

// postAtOnce sends a form from many browsers, and returns how many got a page without a refusal.
func (m *team) postAtOnce(count int, to string, form func(i int) url.Values) int {
	var all sync.WaitGroup
	var taken atomic.Int32
	for i := range count {
		b := newBuyer(m.t)
		all.Go(func() {
			if got := b.status(b.http.PostForm(to, form(i))); got == http.StatusOK {
				taken.Add(1)
			} else if got >= http.StatusInternalServerError {
				m.t.Errorf("status %d", got)
			}
		})
	}
	all.Wait()
	return int(taken.Load())
}

func TestTeamACashierSellsUntilSheIsRemoved(t *testing.T) {
	m := openTeam(t)
	key, link := m.olga.invite("Carla", "box_office")
	if mail := m.mail(t, "Carla"+teamDomain, "Your invitation"); signInLink.FindString(mail.Text) != link {
		t.Errorf("the page has %s, and the mail: %s", link, mail.Text)
	}
	made, err := m.core.Key(t.Context(), key)
	if err != nil || !personsKey.MatchString(made.CreatedBy) {
		t.Errorf("the admin's own key did not make %+v: %v", made, err)
	}
	carla, prices := m.use(link), m.shop+"/staff/events/"+shoptest.Event+"/prices"
	purchase := carla.holds("1")
	carla.press("Cash")
	carla.isRefused(prices, nil, http.StatusForbidden, "Carla Muster does not have")
	carla.isRefused(m.shop+invitePath, personForm("Eve", "gate"), http.StatusForbidden, "needs the role Admin")
	m.edit(key, "Carla", "box_office", "planner")
	carla.get(prices).says("Set the prices")
	m.edit(key, "Carla", "box_office")
	carla.isRefused(prices, nil, http.StatusForbidden, "needs the role Events")

	m.remove(key)
	carla.isSignedOut()
	if m.olga.lacks("Carla"); len(m.staffKeys()) != 1 {
		t.Errorf("the keys are %v", m.staffKeys())
	}
	for _, path := range []string{"/staff/orders/" + purchase, "/staff/till"} {
		if m.olga.get(m.shop + path).says("Carla Muster"); personsKey.MatchString(m.olga.page) {
			t.Errorf("%s shows the name of a key", path)
		}
	}
	m.hire("Carla", "gate") // she comes back
}

func TestTeamARevokedKeyStaysRevokedUntilAnAdminDecides(t *testing.T) {
	m := openTeam(t)
	key, carla := m.hire("Carla", "box_office")
	asked := m.ask("Carla")
	link, code := m.lastMail()
	m.olga.open(teamPath + "/" + key)
	m.revoke(key)
	carla.isSignedOut()
	m.isGone(link)
	asked.codeIsRefused(code)
	if m.ask("Carla"); len(m.signInMails()) != 1 {
		t.Error("she got another mail")
	}
	m.olga.pressRefused("Save", http.StatusConflict, "changed by others")
	m.olga.get(m.shop + teamPath).says("No access")

	m.edit(key, "Carla", "gate")
	carla.isSignedOut()
	m.isGone(link)
	m.use(signInLink.FindString(m.olga.get(m.shop + teamPath + "/" + key).page))
}

func TestTeamIsToldToRemoveALostAddress(t *testing.T) {
	const notice = "If a mailbox is lost"
	m := openTeam(t)
	lost := m.staffKeys()[0].Key
	m.olga.invite("Carla", "box_office")
	m.useFirstRun(m.firstRun(), "Olga").lacks(notice)
	b := m.useFirstRun(m.firstRun(), "Olga2")
	b.says(notice, "Olga"+teamDomain)
	b.open(teamPath + "/" + lost)
	b.press("Remove")
	b.says("Remove Olga Muster?", "Olga"+teamDomain)
}

func TestTeamNobodyDropsTheirOwnAdmin(t *testing.T) {
	m := openTeam(t)
	own := m.staffKeys()[0].Key
	page, why := m.shop+teamPath+"/"+own, "Only another admin"
	m.olga.isRefused(page, personForm("Olga", "planner"), http.StatusUnprocessableEntity, why)
	m.olga.isRefused(page, personForm("Olga", "gate"), http.StatusUnprocessableEntity, `value="operator" aria-invalid`)
	m.olga.isRefused(page+"/remove", url.Values{"sure": {"yes"}, "asked_on": {page}}, http.StatusUnprocessableEntity, why)
	_, copied := m.olga.invite("Carla", "box_office")
	_, adam := m.hire("Adam", "operator")
	adam.get(page).send("Roles", personForm("Olga", "planner"))
	m.olga.isRefused(m.shop+invitePath, personForm("Eve", "gate"), http.StatusForbidden, "needs the role Admin")
	m.isGone(copied)

	m.useFirstRun(m.firstRun(), "OLGA").open(teamPath) // the way back in
	m.revoke(own)
	m.useFirstRun(m.firstRun(), "olga").open(teamPath)
	if rows, keys := m.count(`staff_people`), m.staffKeys(); rows != 3 || len(keys) != 3 {
		t.Errorf("%d people have the keys %v", rows, keys)
	}
}

func TestTeamAnAdminCannotActInAColleaguesName(t *testing.T) {
	m := openTeam(t)
	_, adam := m.hire("Adam", "operator", "reader")
	key, first := m.olga.invite("Carla", "box_office")
	adam.get(m.shop + teamPath + "/" + key).lacks(staffaccounts.LinkPath)
	adam.press("Invite again")
	m.isGone(first)
	m.use(signInLink.FindString(adam.page))
	adam.pressRefused("Invite again", http.StatusUnprocessableEntity, "cannot get a new invitation")
	m.ask("Carla")
	adam.get(m.shop + teamPath + "/" + key).lacks(staffaccounts.LinkPath)
	adam.send("Roles", personForm("Eve", "box_office")).says("Carla" + teamDomain)
}

func TestTeamEditingKeepsAKeysBounds(t *testing.T) {
	m := openTeam(t)
	key, _ := m.olga.invite("Carla", "gate")
	m.keyFor(t, key, []string{"tour:*"}, "gate", "seller")
	m.edit(key, "Carla", "reader")
	got, err := m.core.Key(t.Context(), key)
	succeeds(t, err)
	if slices.Sort(got.Roles); fmt.Sprint(got.Roles, got.Events) != "[reader seller] [tour:*]" {
		t.Errorf("%+v", got)
	}
}

func TestTeamBadInputChangesNothing(t *testing.T) {
	m := openTeam(t)
	m.olga.get(m.shop+invitePath).send("Roles", url.Values{"name": {"Jo"}, "mail": {"jo@bühne.test"}, "role": {"gate"}})
	for _, c := range [][3]string{
		{"name", " ", "Type a name"},
		{"name", strings.Repeat("ä", 101), "Type a name"},
		{"mail", "eve", "Nothing can be sent"},
		{"mail", "OLGA@House.test", "has this address already"},
		{"mail", "jo@xn--bhne-0ra.test", "has this address already"},
		{"role", "", "Choose at least one"},
		{"role", "gateway", "Choose at least one"},
	} {
		form := personForm("Eve", "gate")
		form.Set(c[0], c[1])
		m.olga.isRefused(m.shop+invitePath, form, http.StatusUnprocessableEntity, c[2])
	}
	for _, path := range []string{"/shop", "/shop/remove", "/shop/invitation"} { // a key that is no person
		m.olga.isRefused(m.shop+teamPath+path, personForm("Eve", "operator"), http.StatusNotFound, "no such person")
	}
	link := m.firstRun()
	newBuyer(t).isRefused(link, personForm("two words"), http.StatusUnprocessableEntity, "Nothing can")
	newBuyer(t).isRefused(link, url.Values{"mail": {"eve" + teamDomain}}, http.StatusUnprocessableEntity, "Type a name")
	newBuyer(t).get(link)

	for i := range 197 {
		id := fmt.Sprint("other-", i)
		succeeds(t, m.db.ExecTx(`insert into staff_people (person, name, mail_hash) values ($1, $2, $3)`,
			id, m.db.Seal(id, "staff name", id), []byte(id)))
	}
	m.olga.invite("Last", "gate")
	m.olga.isRefused(m.shop+invitePath, personForm("Eve", "gate"), http.StatusUnprocessableEntity, "can have 200 people")
	if rows, keys := m.count(`staff_people`), m.staffKeys(); rows != 200 || len(keys) != 3 {
		t.Errorf("%d people have the keys %v", rows, keys)
	}
}
