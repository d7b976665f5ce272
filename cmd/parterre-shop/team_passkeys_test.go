package main

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-webauthn/webauthn/protocol/webauthncbor"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

const passkeysPath = "/staff/passkeys"

// openTeamWithPasskeys opens a shop at localhost, where passkeys need no certificate.
func openTeamWithPasskeys(t *testing.T) *team {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.url = strings.Replace(c.url, "127.0.0.1", "localhost", 1) })
	s.shop = s.url
	return teamOf(t, s)
}

// newPasskey returns the form with which a device adds a passkey (Web Authentication, 6.5).
func (m *team) newPasskey(b *plainBrowser) url.Values {
	public, _, err := ed25519.GenerateKey(nil)
	succeeds(m.t, err)
	return m.passkeyWith(b, public)
}

// passkeyWith works like newPasskey for a given key, which is also the credential's id.
func (m *team) passkeyWith(b *plainBrowser, public ed25519.PublicKey) url.Values {
	asked := readChallenge(b, passkeysPath+"/challenge")
	key, err := webauthncbor.Marshal(map[int]any{1: 1, 3: -8, -1: 6, -2: public}) // Ed25519 in COSE
	succeeds(m.t, err)
	host, flags, counterAndModel, id := sha256.Sum256([]byte("localhost")), []byte{0x45}, make([]byte, 20), []byte(public)
	data := slices.Concat(host[:], flags, counterAndModel, []byte{0, byte(len(id))}, id, key)
	object, err := webauthncbor.Marshal(map[string]any{"fmt": "none", "attStmt": struct{}{}, "authData": data})
	succeeds(m.t, err)
	client := fmt.Appendf(nil, `{"type":"webauthn.create","challenge":%q,"origin":%q}`, asked.Options.Challenge, m.shop)
	text := base64.RawURLEncoding.EncodeToString
	return url.Values{"name": {"Phone"}, "state": {asked.State}, "answer": {fmt.Sprintf(
		`{"id":%q,"rawId":%[1]q,"type":"public-key","response":{"clientDataJSON":%q,"attestationObject":%q}}`,
		text(id), text(client), text(object))}}
}

func TestTeamASlowFormOfAnEndedSessionChangesNoPasskey(t *testing.T) {
	m := openTeamWithPasskeys(t)
	for _, path := range []string{passkeysPath, passkeysPath + "/remove"} {
		key, carla := m.hire(fmt.Sprint("Carla", len(path)), "gate")
		isRead, isEnded, status := make(chan struct{}), make(chan struct{}), make(chan int, 1)
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
			Got100Continue: func() { close(isRead); <-isEnded },
		})
		form := url.Values{"passkey": {"any"}}
		if path == passkeysPath {
			form = m.newPasskey(carla)
		}
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, m.shop+path, strings.NewReader(form.Encode()))
		succeeds(t, err)
		r.Header = http.Header{"Expect": {"100-continue"}, "Content-Type": {"application/x-www-form-urlencoded"}}
		carla.http.Transport = &http.Transport{ExpectContinueTimeout: time.Hour, DisableKeepAlives: true}
		go func() { status <- carla.status(carla.http.Do(r)) }()
		select {
		case <-isRead:
		case got := <-status:
			t.Fatalf("%s is answered with %d before its form is read", path, got)
		}
		m.revoke(key)
		m.edit(key, "Carla", "gate")
		close(isEnded)
		if got, count := <-status, m.count(`staff_passkeys`); got != http.StatusUnauthorized || count != 0 {
			t.Errorf("%s: status %d, and %d passkeys", path, got, count)
		}
	}
}

func TestTeamRecoveringADatabaseEndsItsPasskeys(t *testing.T) {
	m := openTeamWithPasskeys(t)
	m.olga.take(m.olga.http.PostForm(m.shop+passkeysPath, m.newPasskey(m.olga)))
	for _, c := range []struct {
		flags string
		left  int
	}{{"", 1}, {"--yes --database-is-current", 1}, {"--yes", 0}} {
		m.command(newRecover, "", "Check Settings, People", strings.Fields(c.flags)...)
		if got := m.count(`staff_passkeys`); got != c.left {
			t.Errorf("recover %s leaves %d passkeys", c.flags, got)
		}
	}
}
