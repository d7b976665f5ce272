//go:build proxies

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

func TestTheShellExamplesOfASeasonAdmitAMember(t *testing.T) {
	dir := pasteGuides(t, "no-request", "season.md")
	for name, want := range map[string]string{
		"m01.csv":       `(?s),confirmed,ann,.*,cancelled,bob,.*,confirmed,cy,[^\n]*,Kop,terrace,0,`,
		"admitted.json": `"state":"inside".*"seat":"West-1-1"`,
		"credits.csv":   `^"fc:m02","\w{26}","ann","3000"\n$`,
	} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		noError(t, err)
		if !regexp.MustCompile(want).Match(text) {
			t.Errorf("%s does not match %s:\n%s", name, want, text)
		}
	}
}

func TestTheGuideOfASeasonPaysACreditOnlyForTheMembersOwnSeat(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	c := newClub(t, p, "fc", "m1")
	c.ok(c.api.PatchEvent(t.Context(), c.event("m1"), client.Settings{Offers: new(true)}))
	ann := c.sell("season", "ann", seatsNamed("A-1-1"))
	bob := c.sell("season", "bob", seatsNamed("A-1-2"))
	c.sync(2, 0, "--metadata", "credit=3000")

	// Ann keeps only her guest's seat, and Bob only his own.
	anns := c.orderFor("m1", ann)
	c.addGuest(ann, "A-1-8")
	c.resell(anns)
	c.resell(c.pass(c.addGuest(bob, "A-1-9"), "bob"))

	guide, err := os.ReadFile("../../docs/how-to/api/season.md")
	noError(t, err)
	payout := regexp.MustCompile(`order list fc:m02 (.*) \|\s+jq -r '([^']+)' >credits.csv`).FindStringSubmatch(string(guide))
	if payout == nil {
		t.Fatal("the guide lists no credits")
	}
	code, orders, errs := call(t, strings.Fields("order list fc:m1 --endpoints "+c.endpoint+" "+payout[1])...)
	if code != cli.ExitOK {
		t.Fatal(errs)
	}

	jq := exec.CommandContext(t.Context(), "jq", "-r", payout[2])
	jq.Stdin = strings.NewReader(orders)
	credits, err := jq.Output()
	noError(t, err)
	if want := fmt.Sprintf(`"fc:m1",%q,"ann","3000"`+"\n", anns.Order); string(credits) != want {
		t.Errorf("the credits are %q, want %q", credits, want)
	}
}
