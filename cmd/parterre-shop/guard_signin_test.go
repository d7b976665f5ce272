package main

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
	"github.com/parterre/parterre/internal/poll"
)

const mailIsDown = "cannot send email at the moment"

func TestGuardAnUnusedInvitationEndsWithItsKey(t *testing.T) {
	m := openTeam(t)
	for name, dismiss := range map[string]func(key string){
		"revoked": m.revoke,
		"demoted": func(key string) { m.key(t, key, "reader") },
		"replaced": func(key string) {
			m.revoke(key)
			m.key(t, key, "operator")
		},
	} {
		admin := m.signIn(t, teamPath, m.key(t, name, "operator"))
		_, used := admin.invite(name+"Joined", "reader")
		key, copied := admin.invite(name, "operator")
		admin.send("Sign out", url.Values{})
		m.use(used)
		asked := m.ask(name)
		link, code := m.lastMail()
		dismiss(name)
		m.isGone(copied)
		m.isGone(link)
		asked.codeIsRefused(code)
		m.byMail(name + "Joined").says("Sign out")
		m.olga.get(m.shop + teamPath).says("The invitation has expired")
		m.olga.open(teamPath + "/" + key)
		m.olga.press("Invite again")
		m.use(signInLink.FindString(m.olga.page))
	}
}

func TestGuardAnInvitationOfAnEarlierReleaseLastsAsLongAsItsKey(t *testing.T) {
	s := open(t)
	m := &team{street: s, t: t, db: s.openBooks(t)}
	admin := m.signIn(t, teamPath, m.key(t, "ada", "operator"))
	var link string
	for _, role := range []string{"gate", "operator"} {
		var key string
		key, link = admin.invite(role, role)
		ids, err := m.db.Texts(t.Context(), `select link from staff_links where person = $1`, key)
		succeeds(t, err)
		content := m.db.Seal(fmt.Sprintf(`{"token": %q}`, filepath.Base(link)), "staff link", ids[0])
		succeeds(t, m.db.ExecTx(`update staff_links set content = $2 where link = $1`, ids[0], content))
		newBuyer(t).get(link).says("signs you in")
	}
	m.revoke("ada")
	m.isGone(link)
}

func TestGuardAnInvitationEndsWithAProvidersRole(t *testing.T) {
	provider := signintest.Start(t)
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	m := teamOf(t, openAt(t, shoptest.StartNode(t, verifier.Check), func(c *config) {
		c.staff.Issuer, c.staff.Client = provider.URL, "parterre"
	}))
	provider.Say(time.Minute, map[string]any{"roles": []string{"operator"}, "auth_time": time.Now().Unix()})
	quinn := m.newBrowser(t)
	quinn.get(m.shop + "/staff/sign-in/provider")
	_, link := quinn.invite("Eve", "operator")
	quinn.says("only while you stay signed in")
	m.isReportedTo("Sign-in provider", "Olga")
	m.mail(t, "Eve"+teamDomain, "Your invitation")
	newBuyer(t).get(link)
	provider.Say(time.Minute, map[string]any{"roles": []string{"reader"}}) // the next renewal has it
	m.isGone(link)
}

func TestGuardPreviewsAndStewardsCodesEndWithTheirMaker(t *testing.T) {
	s := openClosed(t, shoptest.StartNode(t))
	m := &team{street: s.street, t: t}
	for name, dismiss := range map[string]func(key string){
		"revoked": m.revoke,
		"demoted": func(key string) { m.key(t, key, "gate") },
	} {
		paula := s.signIn(t, gatePath+"/stewards", s.key(t, name, "planner", "gate"))
		paula.press("Show a code")
		code := s.shop + stewardsLink.FindString(paula.page)
		newBuyer(t).get(code).says("Your name")
		paula.get(s.shop + "/staff/preview").lacks("Tickets soon")
		dismiss(name)
		paula.get(s.shop + "/").says("Tickets soon")
		newBuyer(t).isRefused(code, url.Values{"name": {"Sam"}}, http.StatusNotFound, "This code has ended")
	}
}

func TestGuardAnAdminHandsOverALinkWhileMailIsDown(t *testing.T) {
	m := openTeamWithPasskeys(t)
	key, _ := m.hire("Carla", "box_office", "operator")
	m.box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool { return strings.Contains(m.ask("Carla").page, mailIsDown) })
	m.olga.open(teamPath + "/" + key)
	m.olga.press("Invite again")
	m.olga.says("hand it over yourself")
	carla := m.use(signInLink.FindString(m.olga.page))
	carla.holds("1")
	m.isStoppedByGuard(carla, "last 15 minutes") // Olga could have used the link
	m.box.Set(0)
	m.isReportedTo("to be handed over", "Carla", "Olga")
}

func TestGuardAnOutageShowsBeforeAnyMailHasFailed(t *testing.T) {
	m := openTeam(t)
	m.box.Set(fakesmtp.Closing)
	m.ask("Nobody").says(mailIsDown).lacks("on its way")
}

func TestGuardAWrongCodeCountsOnce(t *testing.T) {
	m := openTeam(t)
	succeeds(t, m.db.ExecTx(`update staff_people set seen = 1`))
	for _, mails := range []int{3, 3, 1, 1, 1} {
		var till *plainBrowser
		for range mails {
			till = m.ask("Olga")
		}
		for range 5 {
			till.codeIsRefused("00000000")
		}
		m.signInMails()
		m.age(16 * time.Minute)
	}
	till := m.ask("Olga")
	_, code := m.lastMail()
	for range 4 {
		till.codeIsRefused(otherCode(code))
	}
	till.fill("Code", code) // the thirtieth try
	till.press("Sign in")
	till.says("Sign out")
}

func TestGuardANetworkCausesFewSignInMails(t *testing.T) {
	m := teamOf(t, openAt(t, shoptest.StartNode(t), func(c *config) { c.addressHeader = "X-Real-IP" }))
	ask := func(from, name string) int {
		request := "X-Real-IP: " + from + "\r\n" + wholeForm("mail="+name+teamDomain)
		status, _ := newBuyer(t).sendAsItIs(http.MethodPost, m.shop+"/staff/sign-in/mail", request, false)
		return status
	}
	hasQueued := func(want int) {
		t.Helper()
		if got := m.count(`staff_links where kind = 'sign-in'`); got != want {
			t.Errorf("%d mails were queued, want %d", got, want)
		}
	}
	for i := range 12 {
		ask(fmt.Sprint("2001:db8::", i), "olga")
		m.age(15 * time.Minute)
	}
	hasQueued(10)
	poll.For(t, "the network is refused", func() bool {
		return ask("2001:db8::1", "nobody") == http.StatusTooManyRequests
	})
	ask("192.0.2.1", "olga")
	hasQueued(11)
}
