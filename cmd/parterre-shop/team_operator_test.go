package main

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// settings returns the flags and variables with which a command works on the shop.
func (m *team) settings() (flags []string, variables map[string]string) {
	m.revoke("command")
	flags = []string{
		"--url", m.shop, "--endpoints", m.node, "--database", m.database, "--keys", m.keys,
		"--stripe", m.provider.(*stripe.Client).URL,
	}
	return flags, map[string]string{
		stripe.KeyVariable: "sk_test", stripe.WebhookVariable: "whsec_test", mailVariable: m.mailServer,
		cli.KeyVariable: m.key(m.t, "command", "box_office", "planner"),
	}
}

// command runs a command with a text on its standard input, and checks that it prints another.
func (m *team) command(
	create func(cli.Streams, func(string) string) *cobra.Command, in, want string, args ...string,
) string {
	m.t.Helper()
	var out strings.Builder
	var flags []string
	var variables map[string]string
	if m.config != nil { // otherwise --shops has them
		flags, variables = m.settings()
	}
	std := cli.Streams{Out: &out, Err: &out}
	cmd := create(std, func(name string) string { return variables[name] })
	cmd.SetIn(strings.NewReader(strings.ReplaceAll(in, "$"+cli.KeyVariable, variables[cli.KeyVariable]) + "\n"))
	if cli.Run(m.t.Context(), cmd, append(args, flags...), std); !strings.Contains(out.String(), want) {
		m.t.Fatalf("%s does not say %q: %s", args, want, &out)
	}
	return strings.TrimSpace(out.String())
}

var teamTables = []string{"staff_people", "staff_links", "staff_passkeys", "staff_sessions"}

func TestTeamAnOlderDatabaseLetsNobodyBackIn(t *testing.T) {
	m := openTeam(t)
	removed, carla := m.hire("Carla", "box_office")
	renewed, _ := m.hire("Rita", "gate")
	_, invitation := m.olga.invite("Ivo", "gate")
	firstRun := m.firstRun()
	each := func(statement string) {
		for _, table := range teamTables {
			succeeds(t, m.db.ExecTx(fmt.Sprintf(statement, table)))
		}
	}
	each(`create table old_%[1]s as select * from %[1]s`)
	m.remove(removed)
	m.revoke(renewed)
	m.edit(renewed, "Rita", "gate")
	m.use(invitation)
	m.useFirstRun(firstRun, "Adam")
	each(`delete from %s`)
	each(`insert into %[1]s select * from old_%[1]s`)

	carla.isSignedOut()
	m.isGone(firstRun)
	if n := strings.Count(m.olga.get(m.shop+teamPath).page, "No access"); n != 2 {
		t.Errorf("%d people have no access, want Carla and Rita", n)
	}
	m.command(newRecover, "", "--yes ends all links")
	newBuyer(t).get(invitation)
	m.command(newRecover, "", "Check Settings, People", "--yes")
	m.isGone(invitation)
	m.olga.isSignedOut()
	if m.ask("Ivo"); len(m.signInMails()) != 1 {
		t.Error("an invited person cannot ask for a mail")
	}
}

func TestTeamAnOlderClusterLetsNoRemovedPersonBackIn(t *testing.T) {
	forgetful := proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodDelete { // the key stays, as in a backup
			r.URL.Path = personsKey.ReplaceAllString(r.URL.Path, "none")
		}
		return false
	})
	m := teamOf(t, openAt(t, forgetful, func(*config) {}))
	key, carla := m.hire("Carla", "planner", "gate")
	carla.open(gatePath + "/stewards")
	carla.press("Show a code")
	phone := m.newBrowser(t)
	phone.open(stewardsLink.FindString(carla.page))
	phone.fill("Your name", "Sam")
	phone.press("Begin to scan")
	m.olga.get(m.shop + gatePath + "/stewards").says("by a code of Carla Muster")
	m.ask("Carla")
	link, _ := m.lastMail()
	m.remove(key)
	m.olga.says(key) // among the API keys
	carla.isSignedOut()
	phone.isSignedOut()
	m.isGone(link)
}

func TestTeamIsResealedErasedAndForgotten(t *testing.T) {
	m := openTeam(t)
	key, link := m.olga.invite("Carla", "gate")
	left, _ := m.hire("Lea", "gate")
	m.remove(left)
	succeeds(t, store.AddKey(m.keys))
	_, err := personaldata.Reseal(t.Context(), m.openBooks(t))
	succeeds(t, err)
	carla := m.use(link)

	var out strings.Builder
	std := cli.Streams{Out: &out, Err: &out}
	cli.Run(t.Context(), newErase(std), []string{"carla" + teamDomain, "--keys", m.keys, "--database", m.database}, std)
	if !strings.Contains(out.String(), "parterre key revoke "+key) {
		t.Error(&out)
	}
	carla.isSignedOut()
	hasNoSecret(t, "the database", fmt.Sprint(allRows(t, m.db)), []string{key})
	for _, c := range []struct{ years, people int }{{10, 2}, {12, 1}} {
		succeeds(t, personaldata.Expire(t.Context(), m.db, time.Now().AddDate(c.years, 0, 0)))
		if people, links := m.count(`staff_people`), m.count(`staff_links`); people != c.people || links != 0 {
			t.Errorf("after %d years there are %d people and %d links", c.years, people, links)
		}
	}
}

func TestTeamInviteAttachesAKey(t *testing.T) {
	m := openTeam(t)
	const anna = "anna" + teamDomain
	first, second := m.key(t, "till-1", "box_office"), m.key(t, "till-2", "gate")
	m.command(newInvite, "", "has no key", anna)
	m.command(newInvite, "ptk_abcdefgh_x", "the person's key", anna)
	m.command(newInvite, "$"+cli.KeyVariable, "the shop's own key", anna)
	m.command(newInvite, first, "ADDRESS", "anna")
	m.command(newInvite, first, "--language", anna, "--language", "it")
	older := m.command(newInvite, first, m.shop, anna)
	m.use(m.command(newInvite, first, m.shop, anna, "Anna Muster")).says("Anna Muster")
	m.isGone(older)
	m.signIn(t, "/staff/", first).says("Sign out")
	m.command(newInvite, first, "another person's", "ben"+teamDomain)
	m.command(newInvite, second, "revoke that first", anna)
	m.revoke("till-1")
	m.use(m.command(newInvite, second, m.shop, anna))
}

func TestTeamOfOneOrganiserHasNoAdmin(t *testing.T) {
	o := openOrganisers(t)
	m, tour := &team{street: o.city, t: t}, []string{"tour:*"}
	args := []string{"anna" + teamDomain, "--language", "de", "--shops", filepath.Join(o.directory, "city.yaml")}
	operator := m.keyFor(t, "bound", tour, "operator", "box_office")
	m.signIn(t, "/staff/", operator).lacks(teamPath).
		isRefused(m.shop+invitePath, personForm("Eve", "box_office"), http.StatusForbidden, "needs the role operator")
	m.command(newInvite, operator, "reach all organisers", args...)
	m.command(newInvite, m.key(t, "all", "box_office"), "not for this shop alone", args...)
	link := m.command(newInvite, m.keyFor(t, "city-7", tour, "box_office"), m.shop, args...)
	m.mail(t, "anna"+teamDomain, "Ihre Einladung: The city")
	m.isGone(strings.Replace(link, m.shop, o.gala.shop, 1))
	m.use(link).says(shoptest.Event).lacks(ball).send("Sign out", url.Values{}).says("Email me a link")
}

func TestTeamTheWayBackInMakesNobodyElseAnAdmin(t *testing.T) {
	m := openTeam(t)
	shared := m.key(t, "till-1", "box_office")
	byLink, byKey := m.use(m.command(newInvite, shared, m.shop, "anna"+teamDomain)), m.signIn(t, "/staff/", shared)
	m.useFirstRun(m.firstRun(), "Anna").open(teamPath)
	byLink.isSignedOut()
	byKey.isSignedOut()
}

func TestTeamAnAttachedKeyThatWasMadeAgainGivesNoAccess(t *testing.T) {
	m := openTeam(t)
	m.command(newInvite, m.key(t, "ada", "operator"), m.shop, "ada"+teamDomain)
	m.revoke("ada")
	ada := m.signIn(t, teamPath, m.key(t, "ada", "operator"))
	ada.says("No access")
	page, form := m.shop+teamPath+"/ada", personForm("Ada", "operator")
	form.Set("version", (&staffaccounts.Person{Name: "ada"}).Version())
	ada.isRefused(page, form, http.StatusUnprocessableEntity, "cannot get a new invitation") // she would lose her key
	ada.get(page).says("Sign out")
}

func TestTeamAnInvitationEndsWithItsSendersRole(t *testing.T) {
	m := openTeam(t)
	for name, dismiss := range map[string]func(key string){
		"Revoked": m.revoke, "Removed": m.remove, "Demoted": func(key string) { m.key(t, key, "reader") },
		"Erased": func(string) {
			commandSays(t, cli.ExitOK, "revoke", "erase", "erased"+teamDomain, "--keys", m.keys, "--database", m.database)
		},
	} {
		key, admin := m.hire(name, "operator")
		_, copied := admin.invite(name+"Guest", "operator")
		newBuyer(t).get(copied)
		dismiss(key)
		m.isGone(copied)
	}
}

func TestTeamInviteTakesTheFileAndTheFlagsOfServe(t *testing.T) {
	m := openTeam(t)
	file := writeConfig(t, fmt.Sprintf("https: auto\nurl: %s\nendpoints: %s\ndatabase: %s\nkeys: %s\n%s: %s",
		m.shop, m.node, m.database, m.keys, cli.KeyVariable, m.key(t, "file", "box_office", "planner")))
	var out strings.Builder
	std := cli.Streams{Out: &out, Err: &out}
	root := newRoot(std)
	root.SetIn(strings.NewReader(m.key(t, "till-1", "gate")))
	args := []string{"invite", "anna" + teamDomain, "--config", file, "--https", "off"}
	if cli.Run(t.Context(), root, args, std) != cli.ExitOK {
		t.Fatal(&out)
	}
	m.use(strings.TrimSpace(out.String()))
}
