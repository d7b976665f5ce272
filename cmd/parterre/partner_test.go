package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestAPartnerIsMadeAndSettledOnTheCommandLine(t *testing.T) {
	p := startNodes(t, 1)
	p.makeEvent(t, "opening", 1_000)
	ask := func(want int, words string) string {
		t.Helper()
		code, out, errs := call(t, append(strings.Fields(words), "--data", p.Nodes[0].Dir)...)
		if code != want {
			t.Fatalf("%s: exit code %d, want %d: %s%s", words, code, want, out, errs)
		}
		return strings.TrimSpace(out)
	}
	for seat, key := range map[string]string{
		"A-1-1": "shop", "A-1-2": "agency-1 --partner --account agency --allotments open",
	} {
		api, err := client.New(client.Options{Endpoints: p.Endpoints(), Key: ask(cli.ExitOK, "key make --role seller "+key)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(api.Close)
		_, err = api.Sell(t.Context(), "opening", client.SaleRequest{Seats: []string{seat}})
		if err != nil {
			t.Fatal(err)
		}
	}
	file := ask(cli.ExitOK, "order list opening --account agency")
	if strings.Contains(file, "A-1-1") || !strings.Contains(file, "A-1-2") {
		t.Error(file)
	}
	if keys := ask(cli.ExitOK, "key list"); !strings.Contains(keys, " agency\n") {
		t.Error(keys)
	}
	ask(cli.ExitUsage, "order list opening --account=")
	ask(cli.ExitFailure, "key make agency-1 --role seller --drop-limits")
}

func TestRoomShowWarnsOfALimitThatBindsNoPerson(t *testing.T) {
	p := startNodes(t, 1)
	p.makeEvent(t, "opening", 1_000)
	ask := func(words string) (out, remarks string) {
		t.Helper()
		code, out, remarks := call(t, append(strings.Fields(words), "--data", p.Nodes[0].Dir)...)
		if code != cli.ExitOK {
			t.Fatalf("%s: exit code %d: %s%s", words, code, out, remarks)
		}
		return strings.TrimSpace(out), remarks
	}
	ask("allotment put opening fans --add A-1-2")
	room := client.RoomSettings{Mode: "fifo", Join: "anyone", Allotments: []string{"fans"}, MaxPlacesPerBuyer: 4}
	if _, err := p.api.PutRoom(t.Context(), "opening", room, client.InRoom("fans")); err != nil {
		t.Fatal(err)
	}
	if _, err := p.api.PutRoom(t.Context(), "opening", client.RoomSettings{Mode: "fifo", MaxPlacesPerBuyer: 4}); err != nil {
		t.Fatal(err)
	}
	ask("key make club-1 --role seller --partner --account club --allotments club")
	ask("key make abroad-1 --role seller --partner --account abroad --allotments fans --events abroad:*")
	ask("key make door-1 --role gate --partner --account door --allotments fans")

	if _, remarks := ask("room show opening --room fans"); !strings.Contains(remarks, "Anybody can join") {
		t.Errorf("a limit for anybody gets the remarks %q", remarks)
	}
	ask("room set opening --room fans join=invitation")
	if _, remarks := ask("room show opening --room fans"); remarks != "" {
		t.Errorf("a presale with one seller gets the remarks %q", remarks)
	}

	ask("key make agency-1 --role seller --partner --account agency --allotments fa*")
	ask("key make agency-2 --role seller --partner --account agency --allotments fans")
	if _, remarks := ask("room show opening --room fans"); !strings.Contains(remarks, "behind this room: agency.") {
		t.Errorf("a presale with two sellers gets the remarks %q", remarks)
	}

	ask("allotment put opening club --add A-1-1")
	if _, remarks := ask("room show opening"); !strings.Contains(remarks, "behind this room: club.") {
		t.Errorf("the general room gets the remarks %q", remarks)
	}

	for role, seesKeys := range map[string]bool{"operator": true, "reader": false} {
		secret, _ := ask("key make " + role + " --role planner --role " + role)
		keyFile := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(keyFile, []byte(secret), 0o600); err != nil {
			t.Fatal(err)
		}

		_, _, remarks := call(t, "room", "show", "opening", "--room", "fans", "--endpoints", p.Endpoints()[0],
			"--key-file", keyFile)
		if seesKeys != strings.Contains(remarks, "agency") || !seesKeys && remarks != "" {
			t.Errorf("a key with the role %s gets the remarks %q", role, remarks)
		}
	}
}

func TestCommandsWarnIfTheyDoLessThanTheySeemTo(t *testing.T) {
	p := startNodes(t, 1)
	for event, mode := range map[string]string{"opening": "fifo", "matinee": "open"} {
		p.makeEvent(t, event, 1_000)
		if _, err := p.api.PutRoom(t.Context(), event, client.RoomSettings{Mode: mode}); err != nil {
			t.Fatal(err)
		}

		// A node's view of a room follows its changes with a short delay.
		poll.Until(t, func() error {
			_, err := p.api.Room(t.Context(), event)
			return err
		})
	}

	const (
		noKey     = "by sending no key"
		oldOrders = "If another company ever had this account"
		stranded  = "Finish its pending payments"
		goesOn    = "does not end its sale"

		partner = " --role seller --partner --account agency --allotments open"
		limits  = " --events opening --charts hall --addresses 203.0.113.0/24 --expires 2099-12-31"
	)
	for _, step := range []struct {
		words, warning string
		isWarned       bool
	}{
		{"room close opening", "stops no sale", false},
		{"room close matinee", "stops no sale", true},

		{"order list opening", "removed from them", false},
		{"order list opening --state confirmed", "removed from them", true},

		{"key make odeon --role planner --events odeon:*,odeon:2027*,gala --charts odeon.*,*", "also matches", false},
		{"key make odeon --role planner --events odeon* --charts odeon.*", "odeon* also matches", true},
		{"key make odeon --role planner --events odeon:* --charts odeon*", "odeon* also matches", true},
		{"key make club1 --role seller --events club1*", "club1* also matches", true},

		{"access warn", noKey, false},
		{"key make shop --role seller", noKey, false},
		{"key make agency-1" + partner, noKey, true},
		{"access off", noKey, true},
		{"access on", noKey, false},
		{"key make agency-2" + partner, noKey, false},

		{"key revoke agency-1", oldOrders, false},
		{"key revoke agency-2", oldOrders, false},
		{"key make rival" + partner, oldOrders, true},
		{"key make rival" + partner + " --events opening", oldOrders, false},
		{"key make till --role seller", oldOrders, false},

		{"key make till --role seller --partner --account till --allotments open", stranded, true},
		{"key make till --role seller --partner --account till --allotments fans", stranded, false},
		{"key make till --role seller --partner --account kiosk --allotments fans", stranded, true},
		{"key make kiosk --role seller --partner --account kiosk --allotments fans", stranded, false},

		{"key make web --role seller" + limits, "inherit", false},
		{"key make web-2 --role seller --account web" + limits, "inherit", false},
		{"key make web-3 --role seller --account web", "inherit: --events, --charts, --addresses, --expires.", true},
		{"key make web-4 --role seller --account web --events gala", "inherit: --charts, --addresses, --expires.", true},
		{"key make app --role seller --account app", "inherit", false},

		{"allotment put opening agency --add A-1-1", goesOn, false},
		{"allotment put opening agency --releases 2037-03-01", goesOn, true},
		{"allotment put opening agency --releases never", goesOn, false},
	} {
		code, out, remarks := call(t, append(strings.Fields(step.words), "--data", p.Nodes[0].Dir)...)
		if code != cli.ExitOK || strings.Contains(remarks, step.warning) != step.isWarned {
			t.Errorf("%s: exit code %d: %s%s", step.words, code, out, remarks)
		}
	}
}
