package access

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
)

func codeIsRefused(b *e2e.PlainBrowser, code string) {
	b.T.Helper()
	b.Fill("Code", code)
	b.PressRefused("Sign in", http.StatusUnprocessableEntity, "This code is wrong")
}

func TestTeamALinkWorksOnceAndExpires(t *testing.T) {
	m := e2e.OpenTeam(t)
	for _, c := range []struct {
		lasts time.Duration
		make  func(name string) string
	}{
		{7 * 24 * time.Hour, func(name string) string { _, link := m.Olga.Invite(name, "gate"); return link }},
		{24 * time.Hour, func(string) string { return m.FirstRun() }},
		{15 * time.Minute, func(string) string { m.Ask("Olga"); link, _ := m.LastMail(); return link }},
	} {
		link, filter := c.make("Carla"), m.NewBrowser(t)
		filter.Get(link).Get(link)
		filter.IsSignedOut()
		if n := postAtOnce(m, 6, link, func(i int) url.Values { return e2e.PersonForm(fmt.Sprint("Adam", i)) }); n != 1 {
			t.Errorf("a link for %s was used %d times", c.lasts, n)
		}
		isGone(m, link)
		link = c.make("Late")
		m.Age(c.lasts - 3*time.Minute)
		filter.Get(link)
		m.Age(3 * time.Minute)
		isGone(m, link)
	}
	m.Ask("Late")
	if len(m.SignInMails()) != 2 || len(m.StaffKeys()) != 4 {
		t.Errorf("there are %d mails and the keys %v", len(m.SignInMails()), m.StaffKeys())
	}
	older := m.FirstRun()
	m.FirstRun()
	isGone(m, older)
	isGone(m, m.Shop+staffaccounts.LinkPath+"unknown")
}

func TestTeamACodeHasFiveTries(t *testing.T) {
	m := e2e.OpenTeam(t)
	m.Hire("Carla", "gate")
	stranger, till := m.Ask("Nobody"), m.Ask("Olga")
	areAlike := func() {
		t.Helper()
		if strings.ReplaceAll(stranger.Page, "Nobody", "Olga") != till.Page || len(m.SignInMails()) != 1 {
			t.Errorf("%d mails, and the pages\n%s\n%s", len(m.SignInMails()), stranger.Page, till.Page)
		}
	}
	areAlike()
	link, code := m.LastMail()
	codeIsRefused(stranger, e2e.OtherCode(code))
	codeIsRefused(till, e2e.OtherCode(code))
	areAlike()
	stranger.Fill("Email", "Carla"+e2e.TeamDomain)
	codeIsRefused(stranger, code)
	guess := func(times int) {
		form := url.Values{"mail": {"olga" + e2e.TeamDomain}, "code": {e2e.OtherCode(code)}}
		postAtOnce(m, times, m.Shop+"/staff/sign-in/code", func(int) url.Values { return form })
	}
	guess(3)
	till.Fill("Code", code)
	till.Press("Sign in")
	if till.At.Path != "/staff/orders" {
		t.Errorf("the fifth try leads to %s", till.At)
	}
	isGone(m, link)
	stranger.Fill("Email", "Olga"+e2e.TeamDomain)
	codeIsRefused(stranger, code)

	till = m.Ask("Olga")
	link, code = m.LastMail()
	guess(5)
	codeIsRefused(till, code)
	if at := m.Use(link).At; at.Path != "/staff/orders" { // a guesser locks nobody out
		t.Errorf("the link leads to %s", at)
	}
	till = m.Ask("Olga")
	_, code = m.LastMail()
	m.Age(15 * time.Minute)
	codeIsRefused(till, code)
}

func TestTeamAnAddressGetsThreeMailsInFifteenMinutes(t *testing.T) {
	m := e2e.OpenTeam(t)
	form := func(int) url.Values {
		return url.Values{"mail": {"olga" + e2e.TeamDomain}, "to": {"//other.test/staff/"}}
	}
	for _, want := range []int{3, 6} {
		m.Age(15 * time.Minute)
		if n := postAtOnce(m, 12, m.Shop+"/staff/sign-in/mail", form); n != 12 || len(m.SignInMails()) != want {
			t.Errorf("%d pages and %d mails, want %d mails", n, len(m.SignInMails()), want)
		}
	}
	link, _ := m.LastMail()
	b := e2e.NewBuyer(t)
	b.HTTP.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	answer, err := b.HTTP.PostForm(link, nil)
	if b.Status(answer, err) != http.StatusSeeOther || answer.Header.Get("Location") != "/staff/" {
		t.Errorf("the link leads elsewhere: %v", answer)
	}
}

func TestTeamAdminsPagesNeedARecentSignIn(t *testing.T) {
	m := e2e.OpenTeam(t)
	byKey := m.SignIn(t, e2e.TeamPath, m.Key(t, "ada", "operator", "reader"))
	byKey.Says("Olga Muster").IsRefused(m.Shop+"/staff/passkeys", nil, http.StatusForbidden, "who were invited")
	m.Age(15 * time.Minute)
	byKey.Get(m.Shop + e2e.TeamPath).Says("last 15 minutes")
	for _, route := range staff.AllRoutes() {
		method, pattern := split(route.Pattern)
		switch to := m.Shop + e2e.FillWildcards(pattern, map[string][]string{"{$}": {""}})[0]; {
		case route.Guard == "":
		case method == http.MethodGet:
			m.Olga.Get(to).Says("last 15 minutes")
		default:
			m.Olga.IsRefused(to, e2e.PersonForm("Eve", "operator"), http.StatusUnauthorized, "last 15 minutes")
		}
	}
	m.Olga.Get(m.Shop + "/staff/orders").Says("Sign out")
	m.Olga.Get(m.Shop+e2e.TeamPath).Send("Email me", e2e.PersonForm("Olga"))
	_, code := m.LastMail()
	m.Olga.Fill("Code", code)
	m.Olga.Press("Sign in")
	m.Olga.Says("Invite someone", "Email code").Lacks("Eve Muster")
}

func TestTeamAProvidersAdminInvitesAndIsAskedAgain(t *testing.T) {
	provider := signintest.Start(t)
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	m := e2e.TeamOf(t, e2e.OpenAt(t, shoptest.StartNode(t, verifier.Check), func(c *app.Config) {
		c.Staff.Issuer, c.Staff.Client = provider.URL, "parterre"
	}))
	quinn, now := m.NewBrowser(t), time.Now().Unix()
	for i, c := range []struct {
		prompt   string // follows from the case before
		authTime any
		isRecent bool
	}{{"", nil, false}, {"login", now - 900, false}, {"login", nil, true}, {"", now - 60, true}} {
		provider.Say(time.Minute, map[string]any{"roles": []string{"operator"}, "auth_time": c.authTime}) // is renewed
		quinn.Get(m.Shop + "/staff/sign-in/provider").Get(m.Shop + e2e.TeamPath)
		if asked, _ := provider.Asked(); asked.Get("prompt") != c.prompt || c.isRecent != (quinn.At.Path == e2e.TeamPath) {
			t.Errorf("case %d: the prompt %q leads to %s", i, asked.Get("prompt"), quinn.At)
		}
	}
	_, link := quinn.Invite("Carla", "gate")
	m.Use(link)
	m.Age(15 * time.Minute)
	quinn.Get(m.Shop + e2e.TeamPath).Says("last 15 minutes")

	stored, err := m.DB.UnsealAll(t.Context(), "token", `select session, token from staff_sessions where person = ''`)
	e2e.Succeeds(t, err)
	var token struct{ ID string }
	e2e.Succeeds(t, json.Unmarshal([]byte(stored[0].Text), &token))
	e2e.NewBuyer(t).IsRefused(m.Shop+"/staff/sign-in", url.Values{"key": {token.ID}}, http.StatusUnauthorized, "not know")
}

func TestTeamWithoutAMailServer(t *testing.T) {
	m := e2e.TeamOf(t, e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.MailServer = "" }))
	key, adam := m.Hire("Adam", "operator", "reader")
	m.Olga.Says("Copy the link, and hand it over")
	m.Age(time.Hour)
	adam.Get(m.Shop+e2e.TeamPath).Says("last 15 minutes", "Ask an admin").Lacks("Email me")
	m.Olga.Get(m.Shop+e2e.TeamPath+"/"+key).Send("Invite again", url.Values{})
	m.Use(e2e.SignInLink.FindString(m.Olga.Page)).Get(m.Shop + e2e.TeamPath).Says("Invite someone")
	m.Age(11 * time.Hour)
	m.Olga.IsSignedOut()
}

func TestTeamNoSecretIsInALogATraceAPageOrTheDatabase(t *testing.T) {
	log, spans := e2e.NewLogFile(t), tracetest.NewInMemoryExporter()
	e := &app.Exporter{Tracer: sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("")}
	m := e2e.TeamOf(t, e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) {
		c.Exporter, c.Log = e, slog.New(slog.NewJSONHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}))
	key, refused := m.Olga.Invite("unknown", "gate")
	m.Olga.Sees("did not take the last email")
	till := m.Ask("Olga")
	link, code := m.LastMail()
	m.Box.Set(fakesmtp.Closing)
	_, queued := m.Olga.Invite("Carla", "gate")
	secrets := []string{"ptk_", code, strings.ReplaceAll(code, " ", "")}
	for _, link := range []string{refused, link, queued, m.FirstRun()} {
		secrets = append(secrets, path.Base(link))
		if answer, _ := m.Fetch(t, link[len(m.Shop):]); answer.Header.Get("Referrer-Policy") != "strict-origin" {
			t.Errorf("a link's page has the headers %v", answer.Header)
		}
		b := e2e.NewBuyer(t).Get(link)
		b.Get(b.Link("/language/de"))
	}
	e2e.HasNoSecret(t, "a page", till.Page+m.Olga.Get(m.Shop+e2e.TeamPath).Page, secrets)
	e2e.HasNoSecret(t, "a person's page", m.Olga.Get(m.Shop+e2e.TeamPath+"/"+key).Page, secrets[:1])
	dump := fmt.Sprint(allRows(t, m.DB))
	till.Fill("Code", code)
	till.Press("Sign in")
	m.Use(queued)
	traced, err := json.Marshal(spans.GetSpans())
	if err != nil || !strings.Contains(string(traced), "/staff/") || !strings.Contains(log.String(), "has signed in") {
		t.Errorf("%v: %s\n%s", err, traced, log)
	}
	secrets = append(secrets, "Muster", e2e.TeamDomain)
	for _, secret := range secrets { // a dump has bytes in hexadecimal
		secrets = append(secrets, hex.EncodeToString([]byte(secret)), fmt.Sprintf("%X", secret))
	}
	e2e.HasNoSecret(t, "the log", log.String(), secrets)
	e2e.HasNoSecret(t, "a trace", string(traced), secrets)
	e2e.HasNoSecret(t, "the database", dump, secrets)
	e2e.HasNoSecret(t, "the cluster", fmt.Sprint(m.StaffKeys()), secrets)
}

// An admin's session has an operator's key, which the map's route sends to a node.
func TestTeamTheMapPassesNoOtherPathOn(t *testing.T) {
	m := e2e.OpenTeam(t)
	const event = "events/" + shoptest.Event
	route := m.Shop + "/staff/" + event + "/map/open/v1/"
	m.Olga.Get(route + event)
	for _, path := range []string{"keys", "me", "cluster", event + "%2F..%2F..%2Fkeys", event + "/orders"} {
		if got := m.Olga.Status(m.Olga.HTTP.Get(route + path)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
}

func TestTeamGuessingCodesEndsForTheDay(t *testing.T) {
	m := e2e.OpenTeam(t)
	pass := func(by time.Duration) {
		m.Age(by)
		e2e.Succeeds(t, m.DB.ExecTx(`update staff_people set seen = seen - $1`, by.Milliseconds()))
	}
	form := func(int) url.Values { return url.Values{"mail": {"olga" + e2e.TeamDomain}, "code": {"00000000"}} }
	for _, reset := range []func(string){func(link string) { m.Use(link) }, func(string) { pass(24 * time.Hour) }} {
		for range 6 {
			pass(time.Hour)
			postAtOnce(m, 1, m.Shop+"/staff/sign-in/mail", form)
			postAtOnce(m, 5, m.Shop+"/staff/sign-in/code", form)
		}
		pass(time.Hour)
		m.SignInMails()
		till := m.Ask("Olga")
		link, code := m.LastMail()
		codeIsRefused(till, code)
		reset(link)
		till = m.Ask("Olga")
		_, code = m.LastMail()
		till.Fill("Code", code)
		till.Press("Sign in")
		till.Says("Sign out")
	}
}

func TestTeamAnotherSiteOrHostGetsNoLink(t *testing.T) {
	m := e2e.OpenTeam(t)
	for site, want := range map[string]int{"cross-site": 403, "same-site": 403, "same-origin": 200} {
		r, err := http.NewRequest(http.MethodPost, m.Shop+"/staff/sign-in/mail?mail=olga"+e2e.TeamDomain, nil)
		e2e.Succeeds(t, err)
		r.Host, r.Header = "other.test", http.Header{"Sec-Fetch-Site": {site}, "X-Forwarded-Host": {"other.test"}}
		if got := m.Olga.Status(m.Olga.HTTP.Do(r)); got != want {
			t.Errorf("%s: status %d", site, got)
		}
	}
	if link, _ := m.LastMail(); len(m.SignInMails()) != 1 || !strings.HasPrefix(link, m.Shop+"/") {
		t.Errorf("%d mails, the last with %s", len(m.SignInMails()), link)
	}
}
