//go:build browser

package browser

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

// openTeamInBrowser opens a shop, and a phone that can keep a passkey.
func openTeamInBrowser(t *testing.T) (*e2e.Team, *phoneBrowser) {
	m := e2e.OpenTeamWithPasskeys(t)
	b := &phoneBrowser{newPhone(t), m.Shop}
	_, err := chromedp.Call(b.ctx, webauthn.Enable, webauthn.EnableParams{})
	e2e.Succeeds(t, err)
	_, err = chromedp.Call(b.ctx, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{
		Options: &webauthn.VirtualAuthenticatorOptions{
			Protocol: "ctap2", Transport: "internal", HasResidentKey: true, HasUserVerification: true,
			IsUserVerified: true, AutomaticPresenceSimulation: true,
		},
	})
	e2e.Succeeds(t, err)
	return m, b
}

func (b *phoneBrowser) awaitText(text string) {
	b.t.Helper()
	b.until(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

func (b *phoneBrowser) addPasskey() {
	b.t.Helper()
	b.Open("/staff/passkeys")
	b.Fill("Name of the device", "My phone")
	b.Press("Add a passkey")
	b.awaitText("The passkey is added.")
}

// passkeyAnswer returns the form that would sign in. change is script that alters the challenge's options.
func (b *phoneBrowser) passkeyAnswer(change string) url.Values {
	b.t.Helper()
	b.eval(`globalThis.made = null, fetch("/staff/sign-in/challenge").then(r => r.json())
	.then(async ({options, state}) => {
		` + change + `;
		const publicKey = PublicKeyCredential.parseRequestOptionsFromJSON(options);
		made = {state, answer: JSON.stringify(await navigator.credentials.get({publicKey}))};
	}), ""`)
	b.until(`made`)
	return url.Values{"state": {b.eval(`made.state`)}, "answer": {b.eval(`made.answer`)}}
}

func TestBrowserTeamsPagesFitAndAreAccessible(t *testing.T) {
	m, b := openTeamInBrowser(t)
	paulasKey, paula := m.Hire("Paula", "planner", "reader")
	m.GivePasskey(paula)
	key, _ := m.Hire("Sam", "gate")
	m.Revoke(key)
	b.do(chromedp.Navigate(m.FirstRun()))
	b.looksAt("first-run")
	b.Fill("Name", "Marc Exemple")
	b.Fill("Email", "marc"+e2e.TeamDomain)
	b.Press("Sign in")
	if from := b.eval(`document.referrer`); from != m.Shop+"/" {
		t.Errorf("the Referer after a link is %s", from)
	}
	b.Open(e2e.TeamPath)
	b.Press("Invite someone")
	b.check("invite")
	b.Fill("Name", "Tina Test")
	b.Fill("Email", "tina@accounts.test")
	b.Press("Send the invitation")
	b.looksAt("person")
	b.eval(`navigator.clipboard.writeText = async text => { globalThis.clip = text }, ""`)
	b.click("#copy")
	b.awaitText("Copied")
	link := b.eval(`clip`)
	b.addPasskey()
	b.looksAt("passkeys")
	b.Open("/language/de?to=" + e2e.TeamPath)
	b.looksAt("people")
	b.Open("/language/en?to=/staff/")
	b.do(chromedp.Navigate(link))
	b.check("invitation")
	m.Age(15 * time.Minute)
	b.Open("/staff/sign-in?again=yes&to=" + e2e.TeamPath + "#carl") // as a help desk names a buyer
	b.looksAt("sign-in-again")
	b.Fill("Email", "marc"+e2e.TeamDomain)
	b.Press("Email me a link and a code")
	_, code := m.LastMail()
	b.Fill("Code", e2e.OtherCode(code))
	b.Press("Sign in")
	b.looksAt("sign-in-code")
	b.Fill("Code", code)
	b.Press("Sign in")
	b.awaitText("with your passkey")
	b.looksAt("sign-in-passkey")
	b.Press("Sign in with a passkey")
	b.awaitText("Invite someone")
	if got := b.eval(`location.hash`); got != "#carl" {
		t.Errorf("after signing in, the address ends with %q", got)
	}
	m.ByMail("Olga").SavesAccount(e2e.HouseIBAN, "CH")
	b.Open(securitylog.Path)
	b.looksAt("security-log")
	m.Box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool {
		return strings.Contains(m.Ask("Paula").Page, e2e.MailIsDown)
	})
	b.Open(e2e.TeamPath + "/" + paulasKey)
	b.looksAt("person-passkeys")
}

func TestBrowserTeamSignsInWithAPasskey(t *testing.T) {
	m, b := openTeamInBrowser(t)
	key, link := m.Olga.Invite("Carla", "box_office")
	b.do(chromedp.Navigate(link))
	b.Press("Sign in")
	b.addPasskey()
	id := b.eval(`document.querySelector("[name=passkey]").value`)
	m.Olga.Take(m.Olga.HTTP.PostForm(m.Shop+"/staff/passkeys/remove", url.Values{"passkey": {id}})) // it is not hers
	b.Fill("Name of the device", "The same phone")
	b.click("[data-challenge] button")
	b.awaitText("may have one already")
	b.until(`!document.body.innerText.includes("The passkey is added")`)
	e2e.Succeeds(t, store.AddKey(m.Keys))
	_, err := personaldata.Reseal(t.Context(), m.OpenBooks(t))
	e2e.Succeeds(t, err)
	b.Press("Carla Muster")
	b.Press("Sign out")
	b.Open("/staff/passkeys")
	b.Press("Sign in with a passkey")
	b.awaitText("Last used")

	to, other := m.Shop+"/staff/sign-in/passkey", m.NewBrowser(t)
	isRefused := func(form url.Values) {
		t.Helper()
		e2e.NewBuyer(t).IsRefused(to, form, http.StatusUnprocessableEntity, "This passkey was not accepted")
	}
	isRefused(b.passkeyAnswer(`options.challenge = "A".repeat(43)`))
	good := b.passkeyAnswer("")
	isRefused(url.Values{"state": good["state"], "answer": {"{}"}})
	isRefused(url.Values{"answer": good["answer"]})
	isRefused(url.Values{"state": {expired(m, good.Get("state"))}, "answer": good["answer"]})
	var content []byte
	e2e.Succeeds(t, m.DB.QueryRow(`select content from staff_passkeys`).Scan(&content))
	other.Take(other.HTTP.PostForm(to, good))
	other.Says("Carla Muster")
	e2e.Succeeds(t, m.DB.ExecTx(`update staff_passkeys set content = $1`, content)) // most passkeys count no signatures
	isRefused(good)
	isRefused(b.passkeyAnswer(fmt.Sprintf(`options.userVerification = "discouraged";
		options.allowCredentials = [{type: "public-key", id: (%s).id}]`, good.Get("answer"))))
	otherOrigin := e2e.Proxy(t, m.Shop, func(http.ResponseWriter, *http.Request) bool { return false })
	b.do(chromedp.Navigate(strings.Replace(otherOrigin, "127.0.0.1", "localhost", 1) + "/staff/sign-in"))
	isRefused(b.passkeyAnswer(""))

	b.Open("/staff/passkeys")
	b.Press("Remove: My phone")
	other.IsSignedOut()
	isRefused(b.passkeyAnswer(""))
	for _, id := range strings.Split("123456789", "") {
		e2e.Succeeds(t, m.DB.ExecTx(`insert into staff_passkeys (passkey, person, content, created) values ($1, $2, $3, 1)`,
			id, key, m.DB.Seal(`{"credential": {"id": "AAAA"}}`, "passkey", id)))
	}
	b.addPasskey()
	tenth := b.passkeyAnswer("")
	b.eval(`(create => navigator.credentials.create = o => create({publicKey: {...o.publicKey, excludeCredentials: []}}))
		(navigator.credentials.create.bind(navigator.credentials)), ""`)
	b.Fill("Name of the device", "One too many")
	b.Press("Add a passkey")
	b.awaitText("can have 10 passkeys")
	m.Revoke(key)
	isRefused(tenth)
	m.Edit(key, "Carla", "box_office")
	isRefused(tenth)
}

// expired returns the state of a challenge whose time is up. Its passkey counts as unused, so nothing else refuses it.
func expired(m *e2e.Team, state string) string {
	sealed, err := base64.RawURLEncoding.DecodeString(state)
	e2e.Succeeds(m.T, err)
	text, err := m.DB.Unseal(sealed, "challenge", "")
	e2e.Succeeds(m.T, err)
	fields := map[string]any{}
	e2e.Succeeds(m.T, json.Unmarshal([]byte(text), &fields))
	fields["expires"] = time.Now()
	changed, err := json.Marshal(fields)
	e2e.Succeeds(m.T, err)
	e2e.Succeeds(m.T, m.DB.ExecTx(`update staff_passkeys set used = 0`))
	return base64.RawURLEncoding.EncodeToString(m.DB.Seal(string(changed), "challenge", ""))
}
