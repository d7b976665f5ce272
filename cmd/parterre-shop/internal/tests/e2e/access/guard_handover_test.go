package access

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

func openTeamWithoutMail(t *testing.T) *e2e.Team {
	s := e2e.OpenBare(t, shoptest.StartNode(t), e2e.AllowPasskeys)
	s.Shop = s.URL
	return e2e.TeamOf(t, s.Street)
}

// handOver returns a new link that signs in as a person.
func handOver(b *e2e.PlainBrowser, key string) string {
	b.T.Helper()
	b.Open(e2e.TeamPath + "/" + key)
	b.Press("Invite again")
	return e2e.SignInLink.FindString(b.Page)
}

func TestGuardAHandedOverSessionEndsWithItsSender(t *testing.T) {
	m := openTeamWithoutMail(t)
	for name, dismiss := range map[string]func(key string){
		"revoked": m.Revoke,
		"removed": m.Remove,
		"demoted": func(key string) { m.Key(t, key, "reader") },
	} {
		adamsKey, adam := m.Hire(name, "operator")
		beasKey, invitation := adam.Invite(name+"Bea", "operator", "reader")
		bea := m.Use(invitation)
		asBea := m.Use(handOver(adam, beasKey))
		asBea.SavesAccount(e2e.HouseIBAN, "CH")
		_, unused := asBea.Invite(name+"Eve", "operator")
		asBeaAgain := m.Use(handOver(asBea, beasKey))
		m.GivePasskey(asBea)

		dismiss(adamsKey)
		asBea.IsSignedOut()
		asBeaAgain.IsSignedOut()
		isGone(m, unused)
		bea.Get(m.Shop + "/staff/").Says("Sign out")
		m.Olga.Get(m.Shop+securitylog.Path).Says("added the passkey", name+"Bea Muster (signed in with: Link from an admin)")
		m.Use(handOver(m.Olga, beasKey))
	}
}

func TestGuardASessionFromAnOutageEndsWithItsSender(t *testing.T) {
	m := e2e.OpenTeam(t)
	adamsKey, adam := m.Hire("Adam", "operator")
	carlasKey, _ := m.Hire("Carla", "box_office")
	m.Box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool {
		return strings.Contains(m.Ask("Carla").Page, e2e.MailIsDown)
	})
	asCarla := m.Use(handOver(adam, carlasKey))
	m.Revoke(adamsKey)
	asCarla.IsSignedOut()
}

func TestGuardAnAdminIsNotLockedOutByDismissingTheSender(t *testing.T) {
	m := openTeamWithoutMail(t)
	adamsKey, adam := m.Hire("Adam", "operator")
	beasKey, _ := m.Hire("Bea", "operator")
	bea := m.Use(handOver(adam, beasKey))
	adamsPage := m.Shop + e2e.TeamPath + "/" + adamsKey
	bea.Get(adamsPage)
	demotion := url.Values{"version": {bea.FieldOf("version")}, "name": {"Adam"}, "role": {"reader"}}
	bea.IsRefused(adamsPage, demotion, http.StatusConflict, "would sign you out")
	bea.Press("Remove")
	pressDenied(bea, "Remove", http.StatusConflict, "would sign you out")

	withPasskey := m.GivePasskey(bea)
	bea = withPasskey()
	bea.Get(adamsPage)
	bea.Press("Remove")
	bea.Press("Remove")
	bea.Says("The person is removed.")
}
