package access

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestGuardAnUnusedInvitationEndsWithItsKey(t *testing.T) {
	m := e2e.OpenTeam(t)
	for name, dismiss := range map[string]func(key string){
		"revoked": m.Revoke,
		"demoted": func(key string) { m.Key(t, key, "reader") },
		"replaced": func(key string) {
			m.Revoke(key)
			m.Key(t, key, "operator")
		},
	} {
		admin := m.SignIn(t, e2e.TeamPath, m.Key(t, name, "operator"))
		_, used := admin.Invite(name+"Joined", "reader")
		key, copied := admin.Invite(name, "operator")
		admin.Send("Sign out", url.Values{})
		m.Use(used)
		asked := m.Ask(name)
		link, code := m.LastMail()
		dismiss(name)
		isGone(m, copied)
		isGone(m, link)
		codeIsRefused(asked, code)
		m.ByMail(name + "Joined").Says("Sign out")
		m.Olga.Get(m.Shop + e2e.TeamPath).Says("The invitation has expired")
		m.Olga.Open(e2e.TeamPath + "/" + key)
		m.Olga.Press("Invite again")
		m.Use(e2e.SignInLink.FindString(m.Olga.Page))
	}
}

func TestGuardAnInvitationOfAnEarlierReleaseLastsAsLongAsItsKey(t *testing.T) {
	s := e2e.Open(t)
	m := &e2e.Team{Street: s, T: t, DB: s.OpenBooks(t)}
	admin := m.SignIn(t, e2e.TeamPath, m.Key(t, "ada", "operator"))
	var link string
	for _, role := range []string{"gate", "operator"} {
		var key string
		key, link = admin.Invite(role, role)
		ids, err := m.DB.Texts(t.Context(), `select link from staff_links where person = $1`, key)
		e2e.Succeeds(t, err)
		content := m.DB.Seal(fmt.Sprintf(`{"token": %q}`, filepath.Base(link)), "staff link", ids[0])
		e2e.Succeeds(t, m.DB.ExecTx(`update staff_links set content = $2 where link = $1`, ids[0], content))
		e2e.NewBuyer(t).Get(link).Says("signs you in")
	}
	m.Revoke("ada")
	isGone(m, link)
}

func TestGuardAnInvitationEndsWithAProvidersRole(t *testing.T) {
	provider := signintest.Start(t)
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	m := e2e.TeamOf(t, e2e.OpenAt(t, shoptest.StartNode(t, verifier.Check), func(c *app.Config) {
		c.Staff.Issuer, c.Staff.Client = provider.URL, "parterre"
	}))
	provider.Say(time.Minute, map[string]any{"roles": []string{"operator"}, "auth_time": time.Now().Unix()})
	quinn := m.NewBrowser(t)
	quinn.Get(m.Shop + "/staff/sign-in/provider")
	_, link := quinn.Invite("Eve", "operator")
	quinn.Says("only while you stay signed in")
	isReportedTo(m, "Sign-in provider", "Olga")
	m.Mail(t, "Eve"+e2e.TeamDomain, "Your invitation")
	e2e.NewBuyer(t).Get(link)
	provider.Say(time.Minute, map[string]any{"roles": []string{"reader"}}) // the next renewal has it
	isGone(m, link)
}

func TestGuardPreviewsAndStewardsCodesEndWithTheirMaker(t *testing.T) {
	s := e2e.OpenClosed(t, shoptest.StartNode(t))
	m := &e2e.Team{Street: s.Street, T: t}
	for name, dismiss := range map[string]func(key string){
		"revoked": m.Revoke,
		"demoted": func(key string) { m.Key(t, key, "gate") },
	} {
		paula := s.SignIn(t, e2e.GatePath+"/stewards", s.Key(t, name, "planner", "gate"))
		paula.Press("Show a code")
		code := s.Shop + e2e.StewardsLink.FindString(paula.Page)
		e2e.NewBuyer(t).Get(code).Says("Your name")
		paula.Get(s.Shop + "/staff/preview").Lacks("Tickets soon")
		dismiss(name)
		paula.Get(s.Shop + "/").Says("Tickets soon")
		e2e.NewBuyer(t).IsRefused(code, url.Values{"name": {"Sam"}}, http.StatusNotFound, "This code has ended")
	}
}

func TestGuardAnAdminHandsOverALinkWhileMailIsDown(t *testing.T) {
	m := e2e.OpenTeamWithPasskeys(t)
	key, _ := m.Hire("Carla", "box_office", "operator")
	m.Box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool {
		return strings.Contains(m.Ask("Carla").Page, e2e.MailIsDown)
	})
	m.Olga.Open(e2e.TeamPath + "/" + key)
	m.Olga.Press("Invite again")
	m.Olga.Says("hand it over yourself")
	carla := m.Use(e2e.SignInLink.FindString(m.Olga.Page))
	carla.Holds("1")
	isStoppedByGuard(m, carla, "last 15 minutes") // Olga could have used the link
	m.Box.Set(0)
	isReportedTo(m, "to be handed over", "Carla", "Olga")
}

func TestGuardAnOutageShowsBeforeAnyMailHasFailed(t *testing.T) {
	m := e2e.OpenTeam(t)
	m.Box.Set(fakesmtp.Closing)
	m.Ask("Nobody").Says(e2e.MailIsDown).Lacks("on its way")
}

func TestGuardAWrongCodeCountsOnce(t *testing.T) {
	m := e2e.OpenTeam(t)
	e2e.Succeeds(t, m.DB.ExecTx(`update staff_people set seen = 1`))
	for _, mails := range []int{3, 3, 1, 1, 1} {
		var till *e2e.PlainBrowser
		for range mails {
			till = m.Ask("Olga")
		}
		for range 5 {
			codeIsRefused(till, "00000000")
		}
		m.SignInMails()
		m.Age(16 * time.Minute)
	}
	till := m.Ask("Olga")
	_, code := m.LastMail()
	for range 4 {
		codeIsRefused(till, e2e.OtherCode(code))
	}
	till.Fill("Code", code) // the thirtieth try
	till.Press("Sign in")
	till.Says("Sign out")
}

func TestGuardANetworkCausesFewSignInMails(t *testing.T) {
	m := e2e.TeamOf(t, e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.AddressHeader = "X-Real-IP" }))
	ask := func(from, name string) int {
		request := "X-Real-IP: " + from + "\r\n" + wholeForm("mail="+name+e2e.TeamDomain)
		status, _ := sendAsItIs(e2e.NewBuyer(t), http.MethodPost, m.Shop+"/staff/sign-in/mail", request, false)
		return status
	}
	hasQueued := func(want int) {
		t.Helper()
		if got := m.Count(`staff_links where kind = 'sign-in'`); got != want {
			t.Errorf("%d mails were queued, want %d", got, want)
		}
	}
	for i := range 12 {
		ask(fmt.Sprint("2001:db8::", i), "olga")
		m.Age(15 * time.Minute)
	}
	hasQueued(10)
	poll.For(t, "the network is refused", func() bool {
		return ask("2001:db8::1", "nobody") == http.StatusTooManyRequests
	})
	ask("192.0.2.1", "olga")
	hasQueued(11)
}
