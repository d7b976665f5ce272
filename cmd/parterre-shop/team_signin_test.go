package main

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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
)

func (b *plainBrowser) codeIsRefused(code string) {
	b.t.Helper()
	b.fill("Code", code)
	b.pressRefused("Sign in", http.StatusUnprocessableEntity, "This code is wrong")
}

// otherCode returns a code with another last digit.
func otherCode(code string) string { return code[:8] + string(code[8]^1) }

func TestTeamALinkWorksOnceAndExpires(t *testing.T) {
	m := openTeam(t)
	for _, c := range []struct {
		lasts time.Duration
		make  func(name string) string
	}{
		{7 * 24 * time.Hour, func(name string) string { _, link := m.olga.invite(name, "gate"); return link }},
		{24 * time.Hour, func(string) string { return m.firstRun() }},
		{15 * time.Minute, func(string) string { m.ask("Olga"); link, _ := m.lastMail(); return link }},
	} {
		link, filter := c.make("Carla"), m.newBrowser(t)
		filter.get(link).get(link)
		filter.isSignedOut()
		if n := m.postAtOnce(6, link, func(i int) url.Values { return personForm(fmt.Sprint("Adam", i)) }); n != 1 {
			t.Errorf("a link for %s was used %d times", c.lasts, n)
		}
		m.isGone(link)
		link = c.make("Late")
		m.age(c.lasts - 3*time.Minute)
		filter.get(link)
		m.age(3 * time.Minute)
		m.isGone(link)
	}
	if m.ask("Late"); len(m.signInMails()) != 2 || len(m.staffKeys()) != 4 {
		t.Errorf("there are %d mails and the keys %v", len(m.signInMails()), m.staffKeys())
	}
	older := m.firstRun()
	m.firstRun()
	m.isGone(older)
	m.isGone(m.shop + staffaccounts.LinkPath + "unknown")
}

func TestTeamACodeHasFiveTries(t *testing.T) {
	m := openTeam(t)
	m.hire("Carla", "gate")
	stranger, till := m.ask("Nobody"), m.ask("Olga")
	areAlike := func() {
		t.Helper()
		if strings.ReplaceAll(stranger.page, "Nobody", "Olga") != till.page || len(m.signInMails()) != 1 {
			t.Errorf("%d mails, and the pages\n%s\n%s", len(m.signInMails()), stranger.page, till.page)
		}
	}
	areAlike()
	link, code := m.lastMail()
	stranger.codeIsRefused(otherCode(code))
	till.codeIsRefused(otherCode(code))
	areAlike()
	stranger.fill("Email", "Carla"+teamDomain)
	stranger.codeIsRefused(code)
	guess := func(times int) {
		form := url.Values{"mail": {"olga" + teamDomain}, "code": {otherCode(code)}}
		m.postAtOnce(times, m.shop+"/staff/sign-in/code", func(int) url.Values { return form })
	}
	guess(3)
	till.fill("Code", code)
	if till.press("Sign in"); till.at.Path != "/staff/orders" {
		t.Errorf("the fifth try leads to %s", till.at)
	}
	m.isGone(link)
	stranger.fill("Email", "Olga"+teamDomain)
	stranger.codeIsRefused(code)

	till = m.ask("Olga")
	link, code = m.lastMail()
	guess(5)
	till.codeIsRefused(code)
	if at := m.use(link).at; at.Path != "/staff/orders" { // a guesser locks nobody out
		t.Errorf("the link leads to %s", at)
	}
	till = m.ask("Olga")
	_, code = m.lastMail()
	m.age(15 * time.Minute)
	till.codeIsRefused(code)
}

func TestTeamAnAddressGetsThreeMailsInFifteenMinutes(t *testing.T) {
	m := openTeam(t)
	form := func(int) url.Values { return url.Values{"mail": {"olga" + teamDomain}, "to": {"//other.test/staff/"}} }
	for _, want := range []int{3, 6} {
		m.age(15 * time.Minute)
		if n := m.postAtOnce(12, m.shop+"/staff/sign-in/mail", form); n != 12 || len(m.signInMails()) != want {
			t.Errorf("%d pages and %d mails, want %d mails", n, len(m.signInMails()), want)
		}
	}
	link, _ := m.lastMail()
	b := newBuyer(t)
	b.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	answer, err := b.http.PostForm(link, nil)
	if b.status(answer, err) != http.StatusSeeOther || answer.Header.Get("Location") != "/staff/" {
		t.Errorf("the link leads elsewhere: %v", answer)
	}
}

func TestTeamAdminsPagesNeedARecentSignIn(t *testing.T) {
	m := openTeam(t)
	byKey := m.signIn(t, teamPath, m.key(t, "ada", "operator", "reader"))
	byKey.says("Olga Muster").isRefused(m.shop+"/staff/passkeys", nil, http.StatusForbidden, "who were invited")
	m.age(15 * time.Minute)
	byKey.get(m.shop + teamPath).says("last 15 minutes")
	for _, route := range staff.AllRoutes() {
		method, pattern := split(route.Pattern)
		switch to := m.shop + fillWildcards(pattern, map[string][]string{"{$}": {""}})[0]; {
		case route.Guard == "":
		case method == http.MethodGet:
			m.olga.get(to).says("last 15 minutes")
		default:
			m.olga.isRefused(to, personForm("Eve", "operator"), http.StatusUnauthorized, "last 15 minutes")
		}
	}
	m.olga.get(m.shop + "/staff/orders").says("Sign out")
	m.olga.get(m.shop+teamPath).send("Email me", personForm("Olga"))
	_, code := m.lastMail()
	m.olga.fill("Code", code)
	m.olga.press("Sign in")
	m.olga.says("Invite someone", "Email code").lacks("Eve Muster")
}

func TestTeamAProvidersAdminInvitesAndIsAskedAgain(t *testing.T) {
	provider := signintest.Start(t)
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	m := teamOf(t, openAt(t, shoptest.StartNode(t, verifier.Check), func(c *config) {
		c.staff.Issuer, c.staff.Client = provider.URL, "parterre"
	}))
	quinn, now := m.newBrowser(t), time.Now().Unix()
	for i, c := range []struct {
		prompt   string // follows from the case before
		authTime any
		isRecent bool
	}{{"", nil, false}, {"login", now - 900, false}, {"login", nil, true}, {"", now - 60, true}} {
		provider.Say(time.Minute, map[string]any{"roles": []string{"operator"}, "auth_time": c.authTime}) // is renewed
		quinn.get(m.shop + "/staff/sign-in/provider").get(m.shop + teamPath)
		if asked, _ := provider.Asked(); asked.Get("prompt") != c.prompt || c.isRecent != (quinn.at.Path == teamPath) {
			t.Errorf("case %d: the prompt %q leads to %s", i, asked.Get("prompt"), quinn.at)
		}
	}
	_, link := quinn.invite("Carla", "gate")
	m.use(link)
	m.age(15 * time.Minute)
	quinn.get(m.shop + teamPath).says("last 15 minutes")

	stored, err := m.db.UnsealAll(t.Context(), "token", `select session, token from staff_sessions where person = ''`)
	succeeds(t, err)
	var token struct{ ID string }
	succeeds(t, json.Unmarshal([]byte(stored[0].Text), &token))
	newBuyer(t).isRefused(m.shop+"/staff/sign-in", url.Values{"key": {token.ID}}, http.StatusUnauthorized, "not know")
}

func TestTeamWithoutAMailServer(t *testing.T) {
	m := teamOf(t, openAt(t, shoptest.StartNode(t), func(c *config) { c.mailServer = "" }))
	key, adam := m.hire("Adam", "operator", "reader")
	m.olga.says("Copy the link, and hand it over")
	m.age(time.Hour)
	adam.get(m.shop+teamPath).says("last 15 minutes", "Ask an admin").lacks("Email me")
	m.olga.get(m.shop+teamPath+"/"+key).send("Invite again", url.Values{})
	m.use(signInLink.FindString(m.olga.page)).get(m.shop + teamPath).says("Invite someone")
	m.age(11 * time.Hour)
	m.olga.isSignedOut()
}

func TestTeamNoSecretIsInALogATraceAPageOrTheDatabase(t *testing.T) {
	log, spans := newLogFile(t), tracetest.NewInMemoryExporter()
	e := &exporter{tracer: sdk.NewTracerProvider(sdk.WithSyncer(spans)).Tracer("")}
	m := teamOf(t, openAt(t, shoptest.StartNode(t), func(c *config) {
		c.exporter, c.log = e, slog.New(slog.NewJSONHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}))
	key, refused := m.olga.invite("unknown", "gate")
	m.olga.sees("did not take the last email")
	till := m.ask("Olga")
	link, code := m.lastMail()
	m.box.Set(fakesmtp.Closing)
	_, queued := m.olga.invite("Carla", "gate")
	secrets := []string{"ptk_", code, strings.ReplaceAll(code, " ", "")}
	for _, link := range []string{refused, link, queued, m.firstRun()} {
		secrets = append(secrets, path.Base(link))
		if answer, _ := m.fetch(t, link[len(m.shop):]); answer.Header.Get("Referrer-Policy") != "strict-origin" {
			t.Errorf("a link's page has the headers %v", answer.Header)
		}
		b := newBuyer(t).get(link)
		b.get(b.link("/language/de"))
	}
	hasNoSecret(t, "a page", till.page+m.olga.get(m.shop+teamPath).page, secrets)
	hasNoSecret(t, "a person's page", m.olga.get(m.shop+teamPath+"/"+key).page, secrets[:1])
	dump := fmt.Sprint(allRows(t, m.db))
	till.fill("Code", code)
	till.press("Sign in")
	m.use(queued)
	traced, err := json.Marshal(spans.GetSpans())
	if err != nil || !strings.Contains(string(traced), "/staff/") || !strings.Contains(log.String(), "has signed in") {
		t.Errorf("%v: %s\n%s", err, traced, log)
	}
	secrets = append(secrets, "Muster", teamDomain)
	for _, secret := range secrets { // a dump has bytes in hexadecimal
		secrets = append(secrets, hex.EncodeToString([]byte(secret)), fmt.Sprintf("%X", secret))
	}
	hasNoSecret(t, "the log", log.String(), secrets)
	hasNoSecret(t, "a trace", string(traced), secrets)
	hasNoSecret(t, "the database", dump, secrets)
	hasNoSecret(t, "the cluster", fmt.Sprint(m.staffKeys()), secrets)
}

// An admin's session has an operator's key, which the map's route sends to a node.
func TestTeamTheMapPassesNoOtherPathOn(t *testing.T) {
	m := openTeam(t)
	const event = "events/" + shoptest.Event
	route := m.shop + "/staff/" + event + "/map/open/v1/"
	m.olga.get(route + event)
	for _, path := range []string{"keys", "me", "cluster", event + "%2F..%2F..%2Fkeys", event + "/orders"} {
		if got := m.olga.status(m.olga.http.Get(route + path)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
}

func TestTeamGuessingCodesEndsForTheDay(t *testing.T) {
	m := openTeam(t)
	pass := func(by time.Duration) {
		m.age(by)
		succeeds(t, m.db.ExecTx(`update staff_people set seen = seen - $1`, by.Milliseconds()))
	}
	form := func(int) url.Values { return url.Values{"mail": {"olga" + teamDomain}, "code": {"00000000"}} }
	for _, reset := range []func(string){func(link string) { m.use(link) }, func(string) { pass(24 * time.Hour) }} {
		for range 6 {
			pass(time.Hour)
			m.postAtOnce(1, m.shop+"/staff/sign-in/mail", form)
			m.postAtOnce(5, m.shop+"/staff/sign-in/code", form)
		}
		pass(time.Hour)
		m.signInMails()
		till := m.ask("Olga")
		link, code := m.lastMail()
		till.codeIsRefused(code)
		reset(link)
		till = m.ask("Olga")
		_, code = m.lastMail()
		till.fill("Code", code)
		till.press("Sign in")
		till.says("Sign out")
	}
}

func TestTeamAnotherSiteOrHostGetsNoLink(t *testing.T) {
	m := openTeam(t)
	for site, want := range map[string]int{"cross-site": 403, "same-site": 403, "same-origin": 200} {
		r, err := http.NewRequest(http.MethodPost, m.shop+"/staff/sign-in/mail?mail=olga"+teamDomain, nil)
		succeeds(t, err)
		r.Host, r.Header = "other.test", http.Header{"Sec-Fetch-Site": {site}, "X-Forwarded-Host": {"other.test"}}
		if got := m.olga.status(m.olga.http.Do(r)); got != want {
			t.Errorf("%s: status %d", site, got)
		}
	}
	if link, _ := m.lastMail(); len(m.signInMails()) != 1 || !strings.HasPrefix(link, m.shop+"/") {
		t.Errorf("%d mails, the last with %s", len(m.signInMails()), link)
	}
}
