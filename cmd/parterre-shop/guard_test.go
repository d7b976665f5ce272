package main

import (
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const (
	houseIBAN  = "CH93 0076 2011 6238 5295 7"
	secondIBAN = "CH56 0483 5012 3456 7800 9"
)

// pressDenied works like pressRefused, for a refusal that has a page of its own.
func (b *plainBrowser) pressDenied(button string, status int, why string) {
	b.t.Helper()
	b.refusedWith = status
	b.press(button)
	b.refusedWith = 0
	b.says(why)
}

// givePasskey adds a passkey, and returns a function that signs in with it.
func (m *team) givePasskey(b *plainBrowser) (signIn func() *plainBrowser) {
	public, private, err := ed25519.GenerateKey(nil)
	succeeds(m.t, err)
	device := &givenByVenue{Passkey: private, PasskeyUser: readChallenge(b, passkeysPath+"/challenge").Options.User.ID}
	b.take(b.http.PostForm(m.shop+passkeysPath, m.passkeyWith(b, public)))
	b.says("The passkey is added.")
	return func() *plainBrowser { return device.signInWithPasskey(m.newBrowser(m.t)) }
}

// byMail signs a person in with the link of a mail.
func (m *team) byMail(name string) *plainBrowser {
	m.t.Helper()
	m.newBrowser(m.t).get(m.shop+"/staff/sign-in").send("Email me", url.Values{"mail": {name + teamDomain}})
	link, _ := m.lastMail()
	b := m.newBrowser(m.t)
	b.get(link)
	b.press("Sign in")
	return b
}

// isReportedTo checks that exactly these people, in the order of the alphabet, have got a security notice with a text.
func (m *team) isReportedTo(text string, names ...string) {
	m.t.Helper()
	poll.For(m.t, "the notices are sent", func() bool { return m.count(`audit_mails where due is not null`) == 0 })
	var got []string
	for _, mail := range m.box.Mails() {
		if strings.HasPrefix(mail.Subject, "Security notice") && strings.Contains(mail.Text, text) {
			got = append(got, strings.TrimSuffix(mail.To, teamDomain))
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, names) {
		m.t.Errorf("%q was reported to %v, want %v", text, got, names)
	}
}

// isStoppedByGuard checks that each guarded route asks a user to sign in again, with a text.
func (m *team) isStoppedByGuard(b *plainBrowser, text string) {
	m.t.Helper()
	for _, route := range staff.AllRoutes() {
		method, pattern := split(route.Pattern)
		to := m.shop + fillWildcards(pattern, map[string][]string{"{$}": {""}})[0]
		switch {
		case route.Guard == "":
		case method == http.MethodGet:
			b.get(to).says(text)
		default:
			b.isRefused(to, nil, http.StatusUnauthorized, text)
		}
	}
}

func TestGuardOnlyAnAdminChangesThePayeeOrClosesTheBooks(t *testing.T) {
	m := openTeam(t)
	_, adam := m.hire("Adam", "operator")
	_, paula := m.hire("Paula", "planner", "box_office")
	paula.sets("/staff/organisation", playhouse...) // no invoice names this seller yet
	adam.savesAccount(houseIBAN, "CH")
	adam.savesAccount(secondIBAN, "CH")
	adam.savesAccount(secondIBAN, "CH")
	change := fmt.Sprintf("IBAN: changed from “%s” to “%s”", houseIBAN, secondIBAN)
	m.isReportedTo(change, "Adam", "Olga")
	m.olga.open("/staff/")
	m.olga.press("See the security log")
	m.olga.says(change, "Changed by Adam Muster (signed in with: Invitation)", "emailed to: Adam Muster, Olga Muster")

	for _, path := range []string{"/staff/account", "/staff/reports/books/close"} {
		paula.isRefused(m.shop+path, nil, http.StatusForbidden, "needs the role Admin")
	}
	adam.isRefused(m.shop+"/staff/reports/books/close", nil, http.StatusForbidden, "needs the role Box office")
	paula.get(m.shop + "/staff/reports/books").says("Only an admin can close")
	paula.sets("/staff/organisation", "Contact", "Call us")
	paula.says("Saved.", "Theater am See", "only an admin can change it").lacks(securitylog.Path)
	if got := m.count(`audit_entries where subject = 'account'`); got != 2 {
		t.Errorf("two changes have made %d entries", got)
	}

	key, otto := m.hire("Otto", "planner", "operator")
	for _, field := range []string{"Legal name", "Second line", "Tax number"} {
		tab := otto.tab(m.street, "/staff/organisation")
		tab.fill(field, "Pay Eve")
		m.key(t, key, "planner")
		tab.pressDenied("Save", http.StatusForbidden, "needs the role Admin")
		m.key(t, key, "planner", "operator")
	}
	otto.sets("/staff/organisation", "Legal name", "<b>New</b>")
	m.isReportedTo("Account holder: changed from “Theater am See” to “<b>New</b>”", "Adam", "Olga", "Otto")
	otto.get(m.shop + securitylog.Path).lacks("<b>New</b>")
	m.age(time.Hour)
	otto.open("/staff/organisation")
	otto.fill("Legal name", "Pay Eve")
	otto.pressDenied("Save", http.StatusUnauthorized, "last 15 minutes")
	otto.get(m.shop + "/staff/organisation").lacks("Pay Eve")
}

func TestGuardAChangeThatCannotBeRecordedIsNotMade(t *testing.T) {
	m := openTeam(t)
	m.olga.savesAccount(houseIBAN, "CH")
	succeeds(t, m.db.ExecTx(`drop table audit_entries`))
	m.olga.fill("IBAN", secondIBAN)
	m.olga.pressRefused("Save the account", http.StatusServiceUnavailable, "Try again")
	m.olga.get(m.shop + "/staff/account").says(houseIBAN)
}

func TestGuardRecordsARouteWhoseHandlerDoesNot(t *testing.T) {
	m := openTeam(t)
	parts, err := m.build(m.db)
	succeeds(t, err)
	save := func(v *desk.Visit) error { return v.GoTo(m.shop + securitylog.Path) }
	route := desk.Submit(desk.Operator, desk.OfShop, "/staff/new", form.Small, save).Guarded(securitylog.Payments)
	front := httptest.NewServer(parts.office.Serve(desk.Area(fstest.MapFS{}, route)))
	defer front.Close()
	m.olga.take(m.olga.http.PostForm(front.URL+"/staff/new", nil))
	m.isReportedTo("The form at /staff/new was saved.", "Olga")
	if parts.House.Save(t.Context(), shopsettings.Values{shopsettings.MailHost: "mail.test:25"}) == nil {
		t.Error("a mail server was saved without the guard")
	}
}

func TestGuardAMailboxDoesNotOutrankAPasskey(t *testing.T) {
	m := openTeamWithPasskeys(t)
	key, adam := m.hire("Adam", "operator", "box_office")
	earlier := m.byMail("Adam")
	withPasskey := m.givePasskey(adam)
	m.isStoppedByGuard(earlier, "passkey, ")
	later := m.byMail("Adam")
	m.isStoppedByGuard(later, "passkey, ")
	later.get(m.shop + "/staff/orders").says("Sign out")
	succeeds(t, m.db.ExecTx(`update staff_sessions set proof = ''`)) // as release 0.4.0 began them
	adam.get(m.shop + teamPath).says("with your passkey")
	adam = withPasskey()
	adam.savesAccount(houseIBAN, "CH")
	m.isReportedTo("(signed in with: Passkey)", "Adam", "Olga")
	m.age(15 * time.Minute)
	adam.get(m.shop + teamPath).says("with your passkey")

	olga := m.byMail("Olga")
	olga.get(m.shop+teamPath+"/"+key).says("Phone", "Last used")
	olga.press("Reset the passkeys")
	olga.press("Reset the passkeys")
	olga.says("has no passkey")
	m.isReportedTo("were reset", "Adam", "Olga")
	later.isSignedOut()
	m.byMail("Adam").get(m.shop + teamPath).says("Invite someone")

	m.givePasskey(olga)
	m.useFirstRun(m.firstRun(), "Olga").get(m.shop + teamPath).says("Invite someone")
	m.isReportedTo("through a link from setup", "Adam", "Olga")
}

func TestGuardAPastedKeyDoesNotOutrankItsPersonsPasskey(t *testing.T) {
	m := openTeamWithPasskeys(t)
	secret := m.key(t, "ada", "operator", "reader")
	ada := m.use(m.command(newInvite, secret, m.shop, "ada"+teamDomain))
	m.isReportedTo("By a command on the server", "Olga")
	m.givePasskey(ada)
	m.signIn(t, teamPath, secret).says("with your passkey")
	m.revoke("ada")
	m.signIn(t, teamPath, m.key(t, "ada", "operator")).says("Invite someone")
}

func TestGuardReportsChangesOfPeople(t *testing.T) {
	m := openTeamWithPasskeys(t)
	adam, _ := m.hire("Adam", "operator")
	bea, _ := m.hire("Bea", "operator")
	_, carla := m.hire("Carla", "gate")
	m.isReportedTo("Role given: Check-in", "Adam", "Bea", "Olga")
	m.edit(adam, "Adam", "reader")
	m.isReportedTo("Role taken away: Admin", "Adam", "Bea", "Olga")
	m.remove(bea)
	m.isReportedTo("(Bea@house.test) was removed", "Bea", "Olga")
	m.givePasskey(carla)
	m.isReportedTo("added the passkey “Phone”", "Carla", "Olga")
	carla.press("Remove: Phone")
	m.isReportedTo("removed the passkey “Phone”", "Carla", "Olga")
	m.olga.get(m.shop + "/language/de?to=" + securitylog.Path).says("Rolle entzogen: Admin").lacks(staffaccounts.LinkPath)
}

func TestGuardANewMailServerCannotSwallowItsNotice(t *testing.T) {
	s := openBareWithEvent(t)
	m := teamOf(t, s.street)
	s.admin.get(s.shop + securitylog.Path).says("has no mail server")
	s.setMail()
	s.setPayments("online", liveKey)
	m.isReportedTo("A new key for Stripe", "Olga")
	s.setPayments("offline", "")
	m.isReportedTo("turned off", "Olga")
	succeeds(t, m.db.ExecTx(`update audit_mails set step = 'send', due = $1
		where created = (select max(created) from audit_mails)`, time.Now().Add(time.Hour).UnixMilli())) // it is pending

	other, port := &fakesmtp.Mailbox{Password: mailPassword, TLS: s.box.TLS}, listen(t)
	go func() { _ = other.Serve(port) }()
	former := s.mailHost
	s.mailHost = port.Addr().String()
	s.setMail()
	succeeds(t, m.db.ExecTx(`delete from audit_mails`))
	var texts string
	for _, mail := range s.box.Mails() {
		texts += mail.Text
	}
	if !strings.Contains(texts, "to “"+s.mailHost) || strings.Count(texts, "turned off") != 2 {
		t.Errorf("the former server has got: %s", texts)
	}
	hasNoSecret(t, "a notice", texts+s.admin.get(s.shop+securitylog.Path).page, []string{liveKey, mailPassword, "whsec_"})

	other.Set(fakesmtp.Closing) // a broken server does not prevent its replacement
	s.mailHost = former
	s.setMail()
	s.admin.says("Saved.")
}

func TestGuardAShopThatWasNeverClosedRefusesATestKey(t *testing.T) {
	s := openBareWithEvent(t)
	for _, key := range []string{"sk_test_1", "rk_test_1"} {
		s.admin.open("/staff/payments")
		s.admin.fill(keyLabel, key)
		s.admin.refusesAt("Save", keyLabel, "Paste the live key")
		s.setPayments("online", liveKey)
	}
}

func TestGuardAnOrganiserNeedsBothRoles(t *testing.T) {
	o := openOrganisers(t)
	m := &team{street: o.city, t: t}
	for _, role := range []string{"planner", "box_office", "operator"} {
		key, err := m.core.PutKey(t.Context(), "only-"+role, client.KeySettings{
			Roles: []string{role, "reader"}, Events: []string{"tour:*"}, Charts: []string{"city-*"},
		})
		succeeds(t, err)
		m.signIn(t, "/staff/", key.Secret).isRefused(m.shop+"/staff/account", nil, http.StatusForbidden, "both roles")
	}
	file := filepath.Join(o.directory, "city.yaml")
	for name, events := range map[string]string{"anna": "tour:*", "ben": shoptest.Event} {
		m.command(newInvite, m.hallKey(t, name, events, "city-*"), m.shop, name+teamDomain, "--shops", file)
	}
	cora := m.signIn(t, "/staff/", m.hallKey(t, "cora", "tour:*", "city-*"))
	cora.savesAccount(houseIBAN, "CH")
	m.mail(t, "anna"+teamDomain, "Security notice: Bank account")
	cora.get(m.shop+securitylog.Path).says(houseIBAN, "emailed to: anna</p>", "cora (signed in with: API key)")
}

func TestGuardAnOrganisersPagesNameNoAdmin(t *testing.T) {
	s := openOrganisers(t).city
	signInAs := func(role string) *plainBrowser {
		key, err := s.core.PutKey(t.Context(), "only-"+role, client.KeySettings{
			Roles: []string{role}, Events: []string{"tour:*"}, Charts: []string{"city-*"},
		})
		succeeds(t, err)
		return s.signIn(t, "/staff/", key.Secret)
	}
	s.signIn(t, "/staff/", s.hallKey(t, "cora", "tour:*", "city-*")).savesAccount(houseIBAN, "CH")
	const needed = "both roles box_office and planner"
	signInAs("box_office").get(s.shop + "/staff/reports/books").says(needed).lacks("an admin")
	signInAs("planner").get(s.shop + "/staff/organisation").says(needed).lacks("an admin")
}

func TestGuardAPlannerCannotPostAnotherPayee(t *testing.T) {
	m := openTeam(t)
	_, paula := m.hire("Paula", "planner")
	m.olga.savesAccount(houseIBAN, "CH")
	page := m.shop + "/staff/organisation"
	paula.get(page).lacks(`name="to_name"`)
	paula.isRefused(page, url.Values{
		"version": {paula.fieldOf("version")}, "name": {"Theatre"}, "time-zone": {"UTC"},
		"to_name": {"Eve"}, "to_postcode": {"8000"}, "to_town": {"Zürich"}, "to_country": {"CH"},
	}, http.StatusForbidden, "needs the role Admin")
	seller, err := sale.ReadSeller(t.Context(), m.db)
	succeeds(t, err)
	if seller.Holder != "" || seller.Payee().Name != "Theater am See" {
		t.Errorf("the seller is %+v, want the former name and no holder", seller)
	}
}

func TestGuardTheBooksCloseOnlyWithTheirEntry(t *testing.T) {
	m := openTeam(t)
	m.olga.open("/staff/reports/books")
	m.olga.fill("Close the books up to", "31 January 2020")
	m.olga.press("Close the books")
	m.olga.press("Yes, close them")
	m.isReportedTo("closed up to 2020-01-31", "Olga")

	succeeds(t, m.db.ExecTx(`drop table audit_entries`))
	m.olga.fill("Close the books up to", "29 February 2020")
	m.olga.press("Close the books")
	m.olga.pressDenied("Yes, close them", http.StatusServiceUnavailable, "Try again")
	m.olga.get(m.shop + "/staff/reports/books").says("closed up to 2020-01-31")
}

func TestGuardAnAdminWithoutOtherRolesIsWarnedToo(t *testing.T) {
	m := openTeam(t)
	_, adam := m.hire("Adam", "operator")
	adam.get(m.shop + "/staff/").says("Invite someone")
	m.olga.savesAccount(houseIBAN, "CH")
	adam.get(m.shop + "/staff/").says("Somebody else has changed bank account")
}
