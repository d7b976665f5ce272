package commands

import (
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Staff may have signed these out since the backup. The shop has no people, and their key is still valid.
func TestRecoverSignsOutScannersAndUsersOfAPIKeys(t *testing.T) {
	s, ctx := stopAfterASale(t), t.Context()
	sessions := &session.Sessions{Store: s.db, Cluster: s.Core}
	browser, err := sessions.Begin(ctx, &oidc.Token{ID: s.Key(t, "door", "gate", "planner")})
	e2e.Succeeds(t, err)
	manager, err := sessions.User(ctx, browser)
	e2e.Succeeds(t, err)
	code, _, err := sessions.NewCode(ctx, manager, shoptest.Event)
	e2e.Succeeds(t, err)
	row, err := sessions.Code(ctx, code)
	e2e.Succeeds(t, err)
	phone, err := sessions.Join(*row, "Sam")
	e2e.Succeeds(t, err)

	usersGet := func(want error) {
		t.Helper()
		for name, secret := range map[string]string{"browser": browser, "phone": phone} {
			if _, err := sessions.User(ctx, secret); !errors.Is(err, want) {
				t.Errorf("the %s gets %v, want %v", name, err, want)
			}
		}
	}
	s.recovers("", "--yes ends all")
	s.recovers(confirmRecovery)
	usersGet(nil)

	s.recovers("--yes", "All staff and scanners are signed out")
	usersGet(session.ErrNobody)
	if _, err := sessions.Code(ctx, code); !errors.Is(err, session.ErrNoCode) {
		t.Errorf("the code gets %v", err)
	}
}
