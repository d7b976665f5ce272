package signin

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/time/rate"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/internal/testing/poll"
)

// provider signs tokens, and can be away.
type provider struct {
	*httptest.Server
	documents atomic.Pointer[oidctest.Server]
	key       *ecdsa.PrivateKey
	keyID     string
	away      atomic.Bool
	asked     atomic.Int32 // for its signing keys
}

func startProvider(t testing.TB) *provider {
	t.Helper()
	p := &provider{}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/keys" {
			p.asked.Add(1)
		}
		if p.away.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		p.documents.Load().ServeHTTP(w, r)
	}))
	t.Cleanup(p.Close)
	p.rotate(t, "first")
	return p
}

// rotate makes the provider sign with a new key, and forget the one before.
func (p *provider) rotate(t testing.TB, id string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p.key, p.keyID = key, id
	documents := &oidctest.Server{
		Algorithms: []string{oidc.ES256},
		PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: id, Algorithm: oidc.ES256}},
	}
	documents.SetIssuer(p.URL)
	p.documents.Store(documents)
}

// token returns a valid token with the given changes.
func (p *provider) token(t testing.TB, changed map[string]any) string {
	t.Helper()
	said := map[string]any{
		"iss": p.URL, "aud": "parterre", "sub": "u-81", "exp": time.Now().Add(time.Hour).Unix(),
		"roles": []string{"operator"},
	}
	maps.Copy(said, changed)
	text, err := json.Marshal(said)
	if err != nil {
		t.Fatal(err)
	}
	return oidctest.SignIDToken(p.key, p.keyID, oidc.ES256, string(text))
}

// start makes a verifier that asks the provider, and does not wait for it.
func start(t testing.TB, p *provider, s Settings) *Verifier {
	t.Helper()
	s.Issuer, s.Audience, s.Logger = p.URL, "parterre", slog.New(slog.DiscardHandler)
	v := New(s)
	v.retryEvery = time.Millisecond
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		v.Run(ctx)
	}()
	t.Cleanup(func() {
		stop()
		<-done
	})
	return v
}

func (v *Verifier) waitReady(t testing.TB) {
	t.Helper()
	poll.For(t, "the provider to be found", func() bool { return v.tokens.Load() != nil })
}

func TestASignedInUserHasTheRolesOfTheToken(t *testing.T) {
	p := startProvider(t)
	for _, c := range []struct {
		settings Settings
		claims   map[string]any
		name     string // "" = refused
		roles    []string
	}{
		{Settings{}, nil, "oidc:u-81", []string{"operator"}},
		{Settings{}, map[string]any{"roles": "seller"}, "oidc:u-81", []string{"seller"}},
		{
			Settings{},
			map[string]any{"roles": []any{"seller", 7, "king", "reader", "seller"}},
			"oidc:u-81",
			[]string{"reader", "seller"},
		},
		{
			Settings{},
			map[string]any{"email": "anna@example.com", "email_verified": true},
			"oidc:anna@example.com",
			[]string{"operator"},
		},
		{Settings{}, map[string]any{"email": "anna@example.com"}, "oidc:u-81", []string{"operator"}},
		{Settings{}, map[string]any{"roles": []string{"king"}}, "", nil},
		{Settings{}, map[string]any{"roles": nil}, "", nil},
		{
			Settings{RolesClaim: "realm_access.roles"},
			map[string]any{"realm_access": map[string]any{"roles": []string{"planner"}}},
			"oidc:u-81",
			[]string{"planner"},
		},
		{
			Settings{RolesClaim: "access.box.office.roles"},
			map[string]any{"access": map[string]any{"box.office": map[string]any{"roles": "gate"}}},
			"oidc:u-81",
			[]string{"gate"},
		},
		{
			Settings{RolesClaim: "https://example.com/roles"},
			map[string]any{"https://example.com/roles": map[string]any{"gate": "an object, as Zitadel has it"}},
			"oidc:u-81",
			[]string{"gate"},
		},
		{
			Settings{RolesClaim: "groups", Roles: map[string]string{"Ticket Desk": "box_office"}},
			map[string]any{"groups": []string{"Ticket Desk", "operator"}},
			"oidc:u-81",
			[]string{"box_office"},
		},
		{
			Settings{RolesClaim: "email", Roles: map[string]string{"anna@example.com": "operator"}},
			map[string]any{"email": "anna@example.com", "email_verified": true},
			"oidc:anna@example.com",
			[]string{"operator"},
		},
		{
			Settings{RolesClaim: "email", Roles: map[string]string{"anna@example.com": "operator"}},
			map[string]any{"email": "anna@example.com"},
			"", nil,
		},
		{Settings{ACR: []string{"gold"}}, map[string]any{"acr": "gold"}, "oidc:u-81", []string{"operator"}},
		{Settings{ACR: []string{"gold"}}, map[string]any{"acr": "silver"}, "", nil},
		{
			Settings{AMR: []string{"mfa", "hwk"}},
			map[string]any{"amr": []string{"pwd", "mfa"}},
			"oidc:u-81",
			[]string{"operator"},
		},
		{Settings{AMR: []string{"mfa", "hwk"}}, map[string]any{"amr": []string{"pwd"}}, "", nil},
		{Settings{AMR: []string{"mfa"}}, nil, "", nil},
	} {
		v := start(t, p, c.settings)
		v.waitReady(t)
		grant, err := v.Check(t.Context(), p.token(t, c.claims))
		switch {
		case c.name == "":
			if !errors.As(err, new(*access.Error)) {
				t.Errorf("%+v %v: %+v, %v", c.settings, c.claims, grant, err)
			}
		case err != nil || grant.Name != c.name || !slices.Equal(grant.Key.Roles, c.roles):
			t.Errorf("%+v %v: %+v, %v", c.settings, c.claims, grant, err)
		}
	}
}

func TestATokenThatIsNotForUsIsRefused(t *testing.T) {
	p, other := startProvider(t), startProvider(t)
	v := start(t, p, Settings{})
	v.waitReady(t)
	v.asking.SetLimit(rate.Inf) // for keys, after each that has a wrong signature
	good := p.token(t, nil)
	claims, signature := strings.LastIndex(good, "."), good[strings.LastIndex(good, "."):]
	forged := p.token(t, map[string]any{"sub": "u-82"})
	for name, c := range map[string]struct {
		token string
		want  error
	}{
		"another audience":  {p.token(t, map[string]any{"aud": "wiki"}), access.ErrUnknownKey},
		"another issuer":    {p.token(t, map[string]any{"iss": other.URL}), access.ErrUnknownKey},
		"another signer":    {other.token(t, map[string]any{"iss": p.URL}), access.ErrUnknownKey},
		"another signature": {forged[:strings.LastIndex(forged, ".")] + signature, access.ErrUnknownKey},
		"no signature":      {good[:claims+1], access.ErrUnknownKey},
		"no token":          {"visitor", access.ErrUnknownKey},
		"not valid yet":     {p.token(t, map[string]any{"nbf": time.Now().Add(time.Hour).Unix()}), access.ErrUnknownKey},
		"expired":           {p.token(t, map[string]any{"exp": time.Now().Add(-2 * clockSkew).Unix()}), access.ErrExpired},
	} {
		if grant, err := v.Check(t.Context(), c.token); !errors.Is(err, c.want) {
			t.Errorf("%s: %+v, %v", name, grant, err)
		}
	}
	late := p.token(t, map[string]any{"exp": time.Now().Add(-clockSkew / 2).Unix()})
	if _, err := v.Check(t.Context(), late); err != nil {
		t.Errorf("expired by a clock that is a little late: %v", err)
	}
}

func TestATokenIsRememberedUntilItExpires(t *testing.T) {
	p := startProvider(t)
	v := start(t, p, Settings{})
	v.waitReady(t)
	token := p.token(t, nil)
	first, err := v.Check(t.Context(), token)
	if err != nil {
		t.Fatal(err)
	}
	p.away.Store(true)
	v.tokens.Store(nil) // nothing can be verified any more
	if again, err := v.Check(t.Context(), token); err != nil || again != first {
		t.Errorf("the second time: %+v, %v", again, err)
	}
	v.now = func() time.Time { return time.Now().Add(time.Hour + 2*clockSkew) }
	if _, err := v.Check(t.Context(), token); !errors.Is(err, access.ErrExpired) {
		t.Errorf("after its time: %v", err)
	}
}

// mustTake waits until a token is accepted: go-oidc briefly keeps using the keys that it has just fetched.
func (v *Verifier) mustTake(t *testing.T, token string) {
	t.Helper()
	v.asking.SetLimit(rate.Inf)
	poll.Until(t, func() error {
		_, err := v.Check(t.Context(), token)
		return err
	})
}

func TestANewSigningKeyIsFound(t *testing.T) {
	p := startProvider(t)
	v := start(t, p, Settings{})
	v.waitReady(t)
	v.mustTake(t, p.token(t, nil))
	p.rotate(t, "second")
	v.mustTake(t, p.token(t, nil))
}

func TestAProviderThatIsAwayIsAskedAgain(t *testing.T) {
	p := startProvider(t)
	p.away.Store(true)
	v := start(t, p, Settings{})
	token := p.token(t, nil)
	if _, err := v.Check(t.Context(), token); !errors.Is(err, access.ErrNotKnown) {
		t.Errorf("it never answered: %v", err)
	}
	p.away.Store(false)
	v.waitReady(t)
	p.away.Store(true)
	if _, err := v.Check(t.Context(), token); !errors.Is(err, access.ErrNotKnown) {
		t.Errorf("its keys are not known: %v", err)
	}
	p.away.Store(false)
	v.mustTake(t, token)
}

func TestMadeUpTokensDoNotFloodTheProvider(t *testing.T) {
	p, stranger := startProvider(t), startProvider(t)
	v := start(t, p, Settings{})
	v.waitReady(t)
	if _, err := v.Check(t.Context(), p.token(t, nil)); err != nil {
		t.Fatal(err)
	}
	stranger.keyID = "unknown"
	for range 100 {
		if _, err := v.Check(t.Context(), stranger.token(t, nil)); err == nil {
			t.Fatal("a stranger came in")
		}
	}
	if asked := p.asked.Load(); asked > 20 {
		t.Errorf("the provider was asked %d times", asked)
	}
	if _, err := v.Check(t.Context(), p.token(t, map[string]any{"sub": "u-82"})); err != nil {
		t.Errorf("a good token beside them: %v", err)
	}
}

func BenchmarkATokenThatWasSeenBefore(b *testing.B) {
	p := startProvider(b)
	v := start(b, p, Settings{})
	v.waitReady(b)
	token := p.token(b, nil)
	for b.Loop() {
		if _, err := v.Check(b.Context(), token); err != nil {
			b.Fatal(err)
		}
	}
}
