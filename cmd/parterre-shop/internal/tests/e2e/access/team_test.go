package access

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func isGone(m *e2e.Team, link string) {
	m.T.Helper()
	b := e2e.NewBuyer(m.T)
	if got := b.Status(b.HTTP.Get(link)); got != http.StatusGone {
		m.T.Errorf("the link is answered with %d", got)
	}
	b.IsRefused(link, e2e.PersonForm("Eve"), http.StatusGone,
		"a new one. If no admin can sign in, run “sudo parterre-shop")
}

// postAtOnce sends a form from many browsers, and returns how many got a page without a refusal.
func postAtOnce(m *e2e.Team, count int, to string, form func(i int) url.Values) int {
	var all sync.WaitGroup
	var taken atomic.Int32
	for i := range count {
		b := e2e.NewBuyer(m.T)
		all.Go(func() {
			if got := b.Status(b.HTTP.PostForm(to, form(i))); got == http.StatusOK {
				taken.Add(1)
			} else if got >= http.StatusInternalServerError {
				m.T.Errorf("status %d", got)
			}
		})
	}
	all.Wait()
	return int(taken.Load())
}

func TestTeamACashierSellsUntilSheIsRemoved(t *testing.T) {
	m := e2e.OpenTeam(t)
	key, link := m.Olga.Invite("Carla", "box_office")
	if mail := m.Mail(t, "Carla"+e2e.TeamDomain, "Your invitation"); e2e.SignInLink.FindString(mail.Text) != link {
		t.Errorf("the page has %s, and the mail: %s", link, mail.Text)
	}
	made, err := m.Core.Key(t.Context(), key)
	if err != nil || !e2e.PersonsKey.MatchString(made.CreatedBy) {
		t.Errorf("the admin's own key did not make %+v: %v", made, err)
	}
	carla, prices := m.Use(link), m.Shop+"/staff/events/"+shoptest.Event+"/prices"
	purchase := carla.Holds("1")
	carla.Press("Cash")
	carla.IsRefused(prices, nil, http.StatusForbidden, "Carla Muster does not have")
	carla.IsRefused(m.Shop+e2e.InvitePath, e2e.PersonForm("Eve", "gate"), http.StatusForbidden, "needs the role Admin")
	m.Edit(key, "Carla", "box_office", "planner")
	carla.Get(prices).Says("Set the prices")
	m.Edit(key, "Carla", "box_office")
	carla.IsRefused(prices, nil, http.StatusForbidden, "needs the role Events")

	m.Remove(key)
	carla.IsSignedOut()
	m.Olga.Lacks("Carla")
	if len(m.StaffKeys()) != 1 {
		t.Errorf("the keys are %v", m.StaffKeys())
	}
	for _, path := range []string{"/staff/orders/" + purchase, "/staff/till"} {
		m.Olga.Get(m.Shop + path).Says("Carla Muster")
		if e2e.PersonsKey.MatchString(m.Olga.Page) {
			t.Errorf("%s shows the name of a key", path)
		}
	}
	m.Hire("Carla", "gate") // she comes back
}

func TestTeamARevokedKeyStaysRevokedUntilAnAdminDecides(t *testing.T) {
	m := e2e.OpenTeam(t)
	key, carla := m.Hire("Carla", "box_office")
	asked := m.Ask("Carla")
	link, code := m.LastMail()
	m.Olga.Open(e2e.TeamPath + "/" + key)
	m.Revoke(key)
	carla.IsSignedOut()
	isGone(m, link)
	codeIsRefused(asked, code)
	m.Ask("Carla")
	if len(m.SignInMails()) != 1 {
		t.Error("she got another mail")
	}
	m.Olga.PressRefused("Save", http.StatusConflict, "changed by others")
	m.Olga.Get(m.Shop + e2e.TeamPath).Says("No access")

	m.Edit(key, "Carla", "gate")
	carla.IsSignedOut()
	isGone(m, link)
	m.Use(e2e.SignInLink.FindString(m.Olga.Get(m.Shop + e2e.TeamPath + "/" + key).Page))
}

func TestTeamIsToldToRemoveALostAddress(t *testing.T) {
	const notice = "If a mailbox is lost"
	m := e2e.OpenTeam(t)
	lost := m.StaffKeys()[0].Key
	m.Olga.Invite("Carla", "box_office")
	m.UseFirstRun(m.FirstRun(), "Olga").Lacks(notice)
	b := m.UseFirstRun(m.FirstRun(), "Olga2")
	b.Says(notice, "Olga"+e2e.TeamDomain)
	b.Open(e2e.TeamPath + "/" + lost)
	b.Press("Remove")
	b.Says("Remove Olga Muster?", "Olga"+e2e.TeamDomain)
}

func TestTeamNobodyDropsTheirOwnAdmin(t *testing.T) {
	m := e2e.OpenTeam(t)
	own := m.StaffKeys()[0].Key
	page, why := m.Shop+e2e.TeamPath+"/"+own, "Only another admin"
	m.Olga.IsRefused(page, e2e.PersonForm("Olga", "planner"), http.StatusUnprocessableEntity, why)
	m.Olga.IsRefused(page, e2e.PersonForm("Olga", "gate"), http.StatusUnprocessableEntity, `value="operator" aria-invalid`)
	m.Olga.IsRefused(page+"/remove", url.Values{"sure": {"yes"}, "asked_on": {page}}, http.StatusUnprocessableEntity, why)
	_, copied := m.Olga.Invite("Carla", "box_office")
	_, adam := m.Hire("Adam", "operator")
	adam.Get(page).Send("Roles", e2e.PersonForm("Olga", "planner"))
	m.Olga.IsRefused(m.Shop+e2e.InvitePath, e2e.PersonForm("Eve", "gate"), http.StatusForbidden, "needs the role Admin")
	isGone(m, copied)

	m.UseFirstRun(m.FirstRun(), "OLGA").Open(e2e.TeamPath) // the way back in
	m.Revoke(own)
	m.UseFirstRun(m.FirstRun(), "olga").Open(e2e.TeamPath)
	if rows, keys := m.Count(`staff_people`), m.StaffKeys(); rows != 3 || len(keys) != 3 {
		t.Errorf("%d people have the keys %v", rows, keys)
	}
}

func TestTeamAnAdminCannotActInAColleaguesName(t *testing.T) {
	m := e2e.OpenTeam(t)
	_, adam := m.Hire("Adam", "operator", "reader")
	key, first := m.Olga.Invite("Carla", "box_office")
	adam.Get(m.Shop + e2e.TeamPath + "/" + key).Lacks(staffaccounts.LinkPath)
	adam.Press("Invite again")
	isGone(m, first)
	m.Use(e2e.SignInLink.FindString(adam.Page))
	adam.PressRefused("Invite again", http.StatusUnprocessableEntity, "cannot get a new invitation")
	m.Ask("Carla")
	adam.Get(m.Shop + e2e.TeamPath + "/" + key).Lacks(staffaccounts.LinkPath)
	adam.Send("Roles", e2e.PersonForm("Eve", "box_office")).Says("Carla" + e2e.TeamDomain)
}

func TestTeamEditingKeepsAKeysBounds(t *testing.T) {
	m := e2e.OpenTeam(t)
	key, _ := m.Olga.Invite("Carla", "gate")
	m.KeyFor(t, key, []string{"tour:*"}, "gate", "seller")
	m.Edit(key, "Carla", "reader")
	got, err := m.Core.Key(t.Context(), key)
	e2e.Succeeds(t, err)
	slices.Sort(got.Roles)
	if fmt.Sprint(got.Roles, got.Events) != "[reader seller] [tour:*]" {
		t.Errorf("%+v", got)
	}
}

func TestTeamBadInputChangesNothing(t *testing.T) {
	m := e2e.OpenTeam(t)
	m.Olga.Get(m.Shop+e2e.InvitePath).
		Send("Roles", url.Values{"name": {"Jo"}, "mail": {"jo@bühne.test"}, "role": {"gate"}})
	for _, c := range [][3]string{
		{"name", " ", "Type a name"},
		{"name", strings.Repeat("ä", 101), "Type a name"},
		{"mail", "eve", "Nothing can be sent"},
		{"mail", "OLGA@House.test", "has this address already"},
		{"mail", "jo@xn--bhne-0ra.test", "has this address already"},
		{"role", "", "Choose at least one"},
		{"role", "gateway", "Choose at least one"},
	} {
		form := e2e.PersonForm("Eve", "gate")
		form.Set(c[0], c[1])
		m.Olga.IsRefused(m.Shop+e2e.InvitePath, form, http.StatusUnprocessableEntity, c[2])
	}
	for _, path := range []string{"/shop", "/shop/remove", "/shop/invitation"} { // a key that is no person
		m.Olga.IsRefused(m.Shop+e2e.TeamPath+path, e2e.PersonForm("Eve", "operator"), http.StatusNotFound, "no such person")
	}
	link := m.FirstRun()
	e2e.NewBuyer(t).IsRefused(link, e2e.PersonForm("two words"), http.StatusUnprocessableEntity, "Nothing can")
	e2e.NewBuyer(t).IsRefused(link, url.Values{"mail": {"eve" + e2e.TeamDomain}}, http.StatusUnprocessableEntity,
		"Type a name")
	e2e.NewBuyer(t).Get(link)

	for i := range 197 {
		id := fmt.Sprint("other-", i)
		e2e.Succeeds(t, m.DB.ExecTx(`insert into staff_people (person, name, mail_hash) values ($1, $2, $3)`,
			id, m.DB.Seal(id, "staff name", id), []byte(id)))
	}
	m.Olga.Invite("Last", "gate")
	m.Olga.IsRefused(m.Shop+e2e.InvitePath, e2e.PersonForm("Eve", "gate"), http.StatusUnprocessableEntity,
		"can have 200 people")
	if rows, keys := m.Count(`staff_people`), m.StaffKeys(); rows != 200 || len(keys) != 3 {
		t.Errorf("%d people have the keys %v", rows, keys)
	}
}
