package session

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// office has sessions on a real node.
type office struct {
	*Sessions
	t *testing.T
}

func newOffice(t *testing.T) *office {
	t.Parallel()
	cluster, err := client.New(client.Options{Endpoints: []string{shoptest.StartEmptyNode(t)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	o := &office{&Sessions{Store: storetest.Open(t, storetest.Database(t)), Cluster: cluster}, t}
	o.Cluster = cluster.As(o.putKey("boss", nil, "operator", "planner", "box_office", "gate"))
	return o
}

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// putKey makes or changes a key, and returns the secret of a new one.
func (o *office) putKey(name string, events []string, roles ...string) string {
	o.t.Helper()
	key, err := o.Cluster.PutKey(o.t.Context(), name, client.KeySettings{Roles: roles, Events: events})
	o.must(err)
	return key.Secret
}

func (o *office) begin(token oidc.Token) (secret string) {
	o.t.Helper()
	secret, err := o.Begin(o.t.Context(), &token)
	o.must(err)
	return secret
}

func (o *office) user(secret string) *User {
	o.t.Helper()
	user, err := o.User(o.t.Context(), secret)
	o.must(err)
	return user
}

func (o *office) isNobody(secret, why string) {
	o.t.Helper()
	if user, err := o.User(o.t.Context(), secret); !errors.Is(err, ErrNobody) || user != nil {
		o.t.Errorf("%s, and the user is %+v: %v", why, user, err)
	}
}

// phone signs a steward in at the gala with a new code of a manager.
func (o *office) phone(manager, name string) (secret string) {
	o.t.Helper()
	code, _, err := o.NewCode(o.t.Context(), o.user(manager), "gala")
	o.must(err)
	row, err := o.Code(o.t.Context(), code)
	o.must(err)
	secret, err = o.Join(*row, name)
	o.must(err)
	return secret
}

func TestASessionHasTheRightsThatItsKeyHasNow(t *testing.T) {
	o := newOffice(t)
	token := oidc.Token{ID: o.putKey("olga", nil, "planner")}
	first, second, third := o.begin(token), o.begin(token), o.begin(token)
	o.putKey("olga", nil, "gate")
	if u := o.user(first); !slices.Contains(u.Me.Roles, "gate") || slices.Contains(u.Me.Roles, "planner") {
		t.Errorf("she has the roles %v", u.Me.Roles)
	}
	o.isNobody(hashOf(first), "the table's key was taken for a secret")

	if ended, err := o.End(t.Context(), first); err != nil || ended.ID != token.ID {
		t.Errorf("the ended session had the token %v: %v", ended, err)
	}
	o.isNobody(first, "she has signed out")
	err := o.Store.ExecTx(`update staff_sessions set until = until - $2 where session = $1`,
		hashOf(second), Lifetime.Milliseconds())
	o.must(err)
	o.isNobody(second, "the session has expired")

	o.user(third)
	_, err = o.Cluster.DeleteKey(t.Context(), "olga")
	o.must(err)
	o.isNobody(third, "her key is deleted")
	if _, err := o.Begin(t.Context(), &token); !errors.Is(err, ErrNobody) {
		t.Errorf("a deleted key signs in: %v", err)
	}
}

func TestAKeyThatSeesOtherOrganisersIsRefused(t *testing.T) {
	o := newOffice(t)
	o.Events = []string{"city:*"}
	for name, events := range map[string][]string{"all": nil, "other": {"opera:*"}, "both": {"city:*", "opera:1"}} {
		_, err := o.Begin(t.Context(), &oidc.Token{ID: o.putKey(name, events, "reader")})
		if refused, is := errors.AsType[*i18n.Refusal](err); !is || refused.Status != http.StatusForbidden {
			t.Errorf("a key for %v: %v", events, err)
		}
	}
	secret := o.begin(oidc.Token{ID: o.putKey("own", []string{"city:1"}, "gate")})
	o.putKey("own", nil, "gate")
	if _, err := o.User(t.Context(), secret); err == nil {
		t.Error("a key that is for all events by now stays signed in")
	}
}

func TestAPartnersKeyCannotSignIn(t *testing.T) {
	o := newOffice(t)
	key, err := o.Cluster.PutKey(t.Context(), "agency-1", client.KeySettings{
		Roles: []string{"seller", "gate"}, Partner: true, Account: "agency", Allotments: []string{"open"},
	})
	o.must(err)
	_, err = o.Begin(t.Context(), &oidc.Token{ID: key.Secret})
	if refused, is := errors.AsType[*i18n.Refusal](err); !is || refused.Status != http.StatusForbidden {
		t.Error(err)
	}
}

func TestAStewardBorrowsOneGate(t *testing.T) {
	o := newOffice(t)
	manager := o.begin(oidc.Token{ID: o.putKey("olga", nil, "planner", "box_office", "gate")})
	sam, tom := o.phone(manager, "Sam"), o.phone(manager, "Tom")
	u := o.user(sam)
	if !slices.Equal(u.Me.Roles, []string{"gate"}) || !slices.Equal(u.Me.Events, []string{"gala"}) ||
		u.Credential != "" {
		t.Errorf("the steward is %+v with %+v", u, u.Me)
	}
	if _, _, err := o.NewCode(t.Context(), u, "gala"); !errors.Is(err, ErrNobody) {
		t.Errorf("a steward lends the key on: %v", err)
	}

	o.must(errors.Join(o.EndPhone("opera", hashOf(sam)), o.EndPhone("gala", hashOf(tom))))
	o.isNobody(tom, "the manager has signed the phone out")
	if phones, _, err := o.Phones(t.Context(), "gala"); err != nil || len(phones) != 1 || phones[0].Name != "Sam" {
		t.Errorf("the phones are %+v: %v", phones, err)
	}
	_, err := o.End(t.Context(), manager)
	o.must(err)
	o.user(sam)
	o.putKey("olga", []string{"opera"}, "gate")
	o.isNobody(sam, "the manager's key is for another event")
	o.putKey("olga", nil, "planner")
	o.isNobody(sam, "the manager may not scan")
}

func TestPhonesOfAProvidersTokenEndWithItsSession(t *testing.T) {
	o := newOffice(t)
	manager := o.begin(oidc.Token{ID: o.putKey("olga", nil, "gate", "planner"), ExpiresAt: time.Now().Add(time.Hour)})
	sam := o.phone(manager, "Sam")
	o.user(sam)
	_, err := o.End(t.Context(), manager)
	o.must(err)
	o.isNobody(sam, "the manager has signed out")
}

func TestACodeNeedsANameAndEnds(t *testing.T) {
	o := newOffice(t)
	manager := o.begin(oidc.Token{ID: o.putKey("olga", nil, "gate", "planner")})
	sam := o.phone(manager, "Sam")
	code, _, err := o.NewCode(t.Context(), o.user(manager), "gala")
	o.must(err)
	row, err := o.Code(t.Context(), code)
	o.must(err)
	for _, name := range []string{"", strings.Repeat("é", maxName+1)} {
		_, err := o.Join(*row, name)
		if refused, is := errors.AsType[*i18n.Refusal](err); !is || refused.Field != "name" {
			t.Errorf("the name %q: %v", name, err)
		}
	}
	o.must(o.EndCodes("gala"))
	for _, text := range []string{code, sam} {
		if _, err := o.Code(t.Context(), text); !errors.Is(err, ErrNoCode) {
			t.Errorf("%s is a code: %v", text, err)
		}
	}
	if phones, until, err := o.Phones(t.Context(), "gala"); err != nil || len(phones) != 1 || until != 0 {
		t.Errorf("%d phones, and a code until %d: %v", len(phones), until, err)
	}
}
