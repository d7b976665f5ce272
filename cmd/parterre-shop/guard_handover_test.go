package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/poll"
)

func openTeamWithoutMail(t *testing.T) *team {
	s := openBare(t, shoptest.StartNode(t), allowPasskeys)
	s.shop = s.url
	return teamOf(t, s.street)
}

// handOver returns a new link that signs in as a person.
func (b *plainBrowser) handOver(key string) string {
	b.t.Helper()
	b.open(teamPath + "/" + key)
	b.press("Invite again")
	return signInLink.FindString(b.page)
}

func TestGuardAHandedOverSessionEndsWithItsSender(t *testing.T) {
	m := openTeamWithoutMail(t)
	for name, dismiss := range map[string]func(key string){
		"revoked": m.revoke,
		"removed": m.remove,
		"demoted": func(key string) { m.key(t, key, "reader") },
	} {
		adamsKey, adam := m.hire(name, "operator")
		beasKey, invitation := adam.invite(name+"Bea", "operator", "reader")
		bea := m.use(invitation)
		asBea := m.use(adam.handOver(beasKey))
		asBea.savesAccount(houseIBAN, "CH")
		_, unused := asBea.invite(name+"Eve", "operator")
		asBeaAgain := m.use(asBea.handOver(beasKey))
		m.givePasskey(asBea)

		dismiss(adamsKey)
		asBea.isSignedOut()
		asBeaAgain.isSignedOut()
		m.isGone(unused)
		bea.get(m.shop + "/staff/").says("Sign out")
		m.olga.get(m.shop+securitylog.Path).says("added the passkey", name+"Bea Muster (signed in with: Link from an admin)")
		m.use(m.olga.handOver(beasKey))
	}
}

func TestGuardASessionFromAnOutageEndsWithItsSender(t *testing.T) {
	m := openTeam(t)
	adamsKey, adam := m.hire("Adam", "operator")
	carlasKey, _ := m.hire("Carla", "box_office")
	m.box.Set(fakesmtp.Closing)
	poll.For(t, "the shop knows of the outage", func() bool { return strings.Contains(m.ask("Carla").page, mailIsDown) })
	asCarla := m.use(adam.handOver(carlasKey))
	m.revoke(adamsKey)
	asCarla.isSignedOut()
}

func TestGuardAnAdminIsNotLockedOutByDismissingTheSender(t *testing.T) {
	m := openTeamWithoutMail(t)
	adamsKey, adam := m.hire("Adam", "operator")
	beasKey, _ := m.hire("Bea", "operator")
	bea := m.use(adam.handOver(beasKey))
	adamsPage := m.shop + teamPath + "/" + adamsKey
	bea.get(adamsPage)
	demotion := url.Values{"version": {bea.fieldOf("version")}, "name": {"Adam"}, "role": {"reader"}}
	bea.isRefused(adamsPage, demotion, http.StatusConflict, "would sign you out")
	bea.press("Remove")
	bea.pressDenied("Remove", http.StatusConflict, "would sign you out")

	withPasskey := m.givePasskey(bea)
	bea = withPasskey()
	bea.get(adamsPage)
	bea.press("Remove")
	bea.press("Remove")
	bea.says("The person is removed.")
}
