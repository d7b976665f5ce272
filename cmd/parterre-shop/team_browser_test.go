//go:build browser

package main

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
	"github.com/parterre/parterre/internal/poll"
)

// openTeamInBrowser opens a shop, and a phone that can keep a passkey.
func openTeamInBrowser(t *testing.T) (*team, *phoneBrowser) {
	m := openTeamWithPasskeys(t)
	b := &phoneBrowser{newPhone(t), m.shop}
	_, err := chromedp.Call(b.ctx, webauthn.Enable, webauthn.EnableParams{})
	succeeds(t, err)
	_, err = chromedp.Call(b.ctx, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{
		Options: &webauthn.VirtualAuthenticatorOptions{
			Protocol: "ctap2", Transport: "internal", HasResidentKey: true, HasUserVerification: true,
			IsUserVerified: true, AutomaticPresenceSimulation: true,
		},
	})
	succeeds(t, err)
	return m, b
}

func (b *phoneBrowser) awaitText(text string) {
	b.t.Helper()
	b.until(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

func (b *phoneBrowser) addPasskey() {
	b.t.Helper()
	b.open("/staff/passkeys")
	b.fill("Name of the device", "My phone")
	b.press("Add a passkey")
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
	paulasKey, paula := m.hire("Paula", "planner", "reader")
	m.givePasskey(paula)
	key, _ := m.hire("Sam", "gate")
	m.revoke(key)
	b.do(chromedp.Navigate(m.firstRun()))
	b.looksAt("first-run")
	b.fill("Name", "Marc Exemple")
	b.fill("Email", "marc"+teamDomain)
	b.press("Sign in")
	if from := b.eval(`document.referrer`); from != m.shop+"/" {
		t.Errorf("the Referer after a link is %s", from)
	}
	b.open(teamPath)
	b.press("Invite someone")
	b.check("invite")
	b.fill("Name", "Tina Test")
	b.fill("Email", "tina@accounts.test")
	b.press("Send the invitation")
	b.looksAt("person")
	b.eval(`navigator.clipboard.writeText = async text => { globalThis.clip = text }, ""`)
	b.click("#copy")
	b.awaitText("Copied")
	link := b.eval(`clip`)
	b.addPasskey()
	b.looksAt("passkeys")
	b.open("/language/de?to=" + teamPath)
	b.looksAt("people")
	b.open("/language/en?to=/staff/")
	b.do(chromedp.Navigate(link))
	b.check("invitation")
	m.age(15 * time.Minute)
	b.open("/staff/sign-in?again=yes&to=" + teamPath + "#carl") // as a help desk names a buyer
	b.looksAt("sign-in-again")
	b.fill("Email", "marc"+teamDomain)
	b.press("Email me a link and a code")
	_, code := m.lastMail()
	b.fill("Code", otherCode(code))
	b.press("Sign in")
	b.looksAt("sign-in-code")
	b.fill("Code", code)
	b.press("Sign in")
	b.awaitText("with your passkey")
	b.looksAt("sign-in-passkey")
	b.press("Sign in with a passkey")
	b.awaitText("Invite someone")
	if got := b.eval(`location.hash`); got != "#carl" {
		t.Errorf("after signing in, the address ends with %q", got)
	}
	m.byMail("Olga").savesAccount(houseIBAN, "CH")
	b.open(securitylog.Path)
	b.looksAt("security-log")
	m.box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool { return strings.Contains(m.ask("Paula").page, mailIsDown) })
	b.open(teamPath + "/" + paulasKey)
	b.looksAt("person-passkeys")
}

func TestBrowserTeamSignsInWithAPasskey(t *testing.T) {
	m, b := openTeamInBrowser(t)
	key, link := m.olga.invite("Carla", "box_office")
	b.do(chromedp.Navigate(link))
	b.press("Sign in")
	b.addPasskey()
	id := b.eval(`document.querySelector("[name=passkey]").value`)
	m.olga.take(m.olga.http.PostForm(m.shop+"/staff/passkeys/remove", url.Values{"passkey": {id}})) // it is not hers
	b.fill("Name of the device", "The same phone")
	b.click("[data-challenge] button")
	b.awaitText("may have one already")
	b.until(`!document.body.innerText.includes("The passkey is added")`)
	succeeds(t, store.AddKey(m.keys))
	_, err := personaldata.Reseal(t.Context(), m.openBooks(t))
	succeeds(t, err)
	b.press("Carla Muster")
	b.press("Sign out")
	b.open("/staff/passkeys")
	b.press("Sign in with a passkey")
	b.awaitText("Last used")

	to, other := m.shop+"/staff/sign-in/passkey", m.newBrowser(t)
	isRefused := func(form url.Values) {
		t.Helper()
		newBuyer(t).isRefused(to, form, http.StatusUnprocessableEntity, "This passkey was not accepted")
	}
	isRefused(b.passkeyAnswer(`options.challenge = "A".repeat(43)`))
	good := b.passkeyAnswer("")
	isRefused(url.Values{"state": good["state"], "answer": {"{}"}})
	isRefused(url.Values{"answer": good["answer"]})
	isRefused(url.Values{"state": {m.expired(good.Get("state"))}, "answer": good["answer"]})
	var content []byte
	succeeds(t, m.db.QueryRow(`select content from staff_passkeys`).Scan(&content))
	other.take(other.http.PostForm(to, good))
	other.says("Carla Muster")
	succeeds(t, m.db.ExecTx(`update staff_passkeys set content = $1`, content)) // most passkeys count no signatures
	isRefused(good)
	isRefused(b.passkeyAnswer(fmt.Sprintf(`options.userVerification = "discouraged";
		options.allowCredentials = [{type: "public-key", id: (%s).id}]`, good.Get("answer"))))
	otherOrigin := proxy(t, m.shop, func(http.ResponseWriter, *http.Request) bool { return false })
	b.do(chromedp.Navigate(strings.Replace(otherOrigin, "127.0.0.1", "localhost", 1) + "/staff/sign-in"))
	isRefused(b.passkeyAnswer(""))

	b.open("/staff/passkeys")
	b.press("Remove: My phone")
	other.isSignedOut()
	isRefused(b.passkeyAnswer(""))
	for _, id := range strings.Split("123456789", "") {
		succeeds(t, m.db.ExecTx(`insert into staff_passkeys (passkey, person, content, created) values ($1, $2, $3, 1)`,
			id, key, m.db.Seal(`{"credential": {"id": "AAAA"}}`, "passkey", id)))
	}
	b.addPasskey()
	tenth := b.passkeyAnswer("")
	b.eval(`(create => navigator.credentials.create = o => create({publicKey: {...o.publicKey, excludeCredentials: []}}))
		(navigator.credentials.create.bind(navigator.credentials)), ""`)
	b.fill("Name of the device", "One too many")
	b.press("Add a passkey")
	b.awaitText("can have 10 passkeys")
	m.revoke(key)
	isRefused(tenth)
	m.edit(key, "Carla", "box_office")
	isRefused(tenth)
}

// expired returns the state of a challenge whose time is up. Its passkey counts as unused, so nothing else refuses it.
func (m *team) expired(state string) string {
	sealed, err := base64.RawURLEncoding.DecodeString(state)
	succeeds(m.t, err)
	text, err := m.db.Unseal(sealed, "challenge", "")
	succeeds(m.t, err)
	fields := map[string]any{}
	succeeds(m.t, json.Unmarshal([]byte(text), &fields))
	fields["expires"] = time.Now()
	changed, err := json.Marshal(fields)
	succeeds(m.t, err)
	succeeds(m.t, m.db.ExecTx(`update staff_passkeys set used = 0`))
	return base64.RawURLEncoding.EncodeToString(m.db.Seal(string(changed), "challenge", ""))
}
