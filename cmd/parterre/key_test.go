package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestTheOwnerMakesTheFirstKeyWhichMakesTheOthers(t *testing.T) {
	p := startNodes(t, 2)
	p.waitLoggedTimes(t, "msg=serving", 2)
	directory := p.Nodes[0].Dir
	nodes := strings.Join(p.Endpoints(), ",")
	keyFile := filepath.Join(t.TempDir(), "key")
	// ask runs a command, checks its exit code, and returns its output.
	ask := func(want int, words string, flags ...string) (out, errs string) {
		t.Helper()
		code, out, errs := call(t, append(strings.Fields(words), flags...)...)
		if code != want {
			t.Fatalf("%s: exit code %d, want %d: %s%s", words, code, want, out, errs)
		}
		return out, errs
	}
	// wantStatus checks that every request for the status is allowed, and waits until it shows a healthy cluster.
	wantStatus := func(flags ...string) {
		t.Helper()
		poll.Until(t, func() error {
			code, out, errs := call(t, append([]string{"status"}, flags...)...)
			if code != cli.ExitOK && out == "" {
				t.Fatalf("status: exit code %d: %s", code, errs)
			}
			return poll.Expect(code == cli.ExitOK, "status: exit code %d: %s%s", code, out, errs)
		})
	}
	wantStatus("--endpoints", nodes)

	secret, _ := ask(cli.ExitOK, "key make boss --role operator", "--data", directory)
	if text := strings.TrimSuffix(secret, "\n"); !strings.HasPrefix(text, "ptk_") || strings.ContainsAny(text, " \n") {
		t.Fatalf("a script takes this for the secret: %q", secret)
	}
	if _, errs := ask(cli.ExitFailure, "status", "--endpoints", nodes); !strings.Contains(errs, "key_required") {
		t.Error(errs)
	}
	writeFile(t, keyFile, secret)
	asBoss := []string{"--endpoints", nodes, "--key-file", keyFile}
	wantStatus(asBoss...)
	ask(cli.ExitOK, "key make shop --role seller --events tour-2027:*,opening --expires 2099-12-31", asBoss...)
	out, errs := ask(cli.ExitOK, "key make shop --role reader --drop-limits", asBoss...)
	for _, part := range []string{
		"keeps its secret", "roles: seller → roles: reader", "events: tour-2027:*, opening → events: all", "--account shop",
	} {
		if out != "" || !strings.Contains(errs, part) {
			t.Errorf("%q is not said of a key that was there: %q, %s", part, out, errs)
		}
	}
	if out, _ := ask(cli.ExitOK, "key list --output json", asBoss...); !strings.Contains(out, `"origins": []`) ||
		!strings.Contains(out, `"personal_ids": false`) {
		t.Error(out)
	}
	if _, errs := ask(cli.ExitFailure, "key revoke shpo", asBoss...); !strings.Contains(errs, "no key shpo") {
		t.Error(errs)
	}
	if out, _ := ask(cli.ExitOK, "key list", asBoss...); strings.Count(out, "\n") != 3 || !strings.Contains(out, "reader") {
		t.Error(out)
	}
	for role, want := range map[string]string{"box_office": "allotments: all", "operator": "events: none"} {
		if _, errs := ask(cli.ExitOK, "key make "+role+" --role "+role, asBoss...); !strings.Contains(errs, want) {
			t.Errorf("%q is not said of a key with the role %s: %s", want, role, errs)
		}
	}
	if _, errs := ask(cli.ExitOK, "key rotate-tokens", asBoss...); !strings.Contains(errs, "previous key stays valid") {
		t.Error(errs)
	}

	ask(cli.ExitOK, "key revoke boss", asBoss...)
	if _, errs := ask(cli.ExitFailure, "key list", asBoss...); !strings.Contains(errs, "key_unknown") {
		t.Error(errs)
	}
	ask(cli.ExitOK, "access off", "--data", filepath.Dir(directory)) // as the directory of `parterre dev`
	wantStatus("--endpoints", nodes)
	ask(cli.ExitUsage, "access maybe")
	ask(cli.ExitUnreachable, "key list", "--data", t.TempDir())
}

func TestAccessShowsNodesThatDoNotGoByTheClustersMode(t *testing.T) {
	p := startNodes(t, 1, "--auth", "warn")
	p.waitLoggedTimes(t, "msg=serving", 1)
	nodes := []string{"--endpoints", p.Endpoints()[0]}
	const warning = "WARNING: access control is warn at n1"
	code, out, errs := call(t, append([]string{"access"}, nodes...)...)
	if code != cli.ExitOK || out != "cluster: on, keys: 0\nn1: warn\n" || !strings.Contains(errs, warning) {
		t.Errorf("%d %s%s", code, out, errs)
	}
	code, _, errs = call(t, append([]string{"access", "on"}, nodes...)...)
	if code != cli.ExitFailure || !strings.Contains(errs, "there is no key yet") {
		t.Errorf("%d %s", code, errs)
	}
	code, _, errs = call(t, append([]string{"access", "on", "--force"}, nodes...)...)
	if code != cli.ExitOK || !strings.Contains(errs, warning) {
		t.Errorf("%d %s", code, errs)
	}
}

func TestAKeyLosesItsLimitsOnlyOnRequest(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	ask := func(want int, words ...string) string {
		t.Helper()
		code, out, errs := call(t, append(strings.Fields(strings.Join(words, " ")), "--data", p.Nodes[0].Dir)...)
		if code != want {
			t.Fatalf("%s: exit code %d, want %d: %s%s", words, code, want, out, errs)
		}
		return out + errs
	}
	const makeKey = "key make shop-2 --role seller"
	limits := []string{
		"--events tour:*,gala", "--charts hall", "--allotments fans", "--addresses 203.0.113.0/24", "--account shop",
		"--expires 2099-12-31T18:00:00Z",
	}
	ask(cli.ExitOK, makeKey, strings.Join(limits, " "))
	before := ask(cli.ExitOK, "key list -o json")

	for i, omitted := range limits {
		others := strings.Join(slices.Concat(limits[:i], limits[i+1:]), " ")
		advice := "\n  " + strings.Replace(omitted, " ", " '", 1) + "'\n"
		if refusal := ask(cli.ExitFailure, makeKey, others); !strings.Contains(refusal, advice) {
			t.Errorf("the refusal lacks %q: %s", advice, refusal)
		}
	}
	if after := ask(cli.ExitOK, "key list -o json"); after != before {
		t.Errorf("a refused command has changed the key: %s", after)
	}

	ask(cli.ExitOK, makeKey, "--role gate", strings.Join(limits, " "))
	ask(cli.ExitOK, makeKey, "--events * --allotments open,fans --drop-limits")
	ask(cli.ExitOK, makeKey) // this key is no wider
}

func TestKeysWithWeakLimitsArePointedOut(t *testing.T) {
	const wide = `{"key": "old", "roles": ["seller"], "events": ["odeon:*"], "charts": []}`
	oldNode := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Path != "/v1/keys" {
			_, _ = w.Write([]byte(wide))
			return
		}
		_, _ = w.Write([]byte(`{"keys": [` + wide + `, {"key": "all", "roles": ["seller"]},
			{"key": "new", "roles": ["seller"], "events": ["rex:*"], "own_charts": true},
			{"key": "boss", "roles": ["operator"], "charts": ["rex.*"]}]}`))
	}))
	defer oldNode.Close()

	code, out, errs := call(t, "key", "list", "--endpoints", oldNode.URL)
	if code != cli.ExitOK || strings.Count(out, "all (wide)") != 1 || strings.Count(out, "its own") != 1 ||
		!strings.Contains(errs, "reach all charts: old.") || !strings.Contains(errs, "keys for everything: boss.") {
		t.Errorf("%d %s%s", code, out, errs)
	}

	code, _, errs = call(t, "key", "make", "old", "--role", "seller", "--events", "odeon:*", "--endpoints", oldNode.URL)
	if code != cli.ExitOK || !strings.Contains(errs, "WARNING: the key old is for some events, but reaches all charts") {
		t.Errorf("%d %s", code, errs)
	}
}

func TestAnEmptyValueDoesNotMeanEverything(t *testing.T) {
	for _, flag := range []string{"--role", "--events", "--charts", "--origins", "--addresses", "--account", "--expires"} {
		code, _, errs := call(t, "key", "make", "shop", "--role", "seller", flag, "", "--endpoints", "http://127.0.0.1:1")
		if code != cli.ExitUsage || !strings.Contains(errs, flag) {
			t.Errorf("%s: %d %s", flag, code, errs)
		}
	}
}

func TestTheLineEndBehindAKeyIsNotSent(t *testing.T) {
	t.Setenv(cli.KeyVariable, "ptk_x\n")
	got := ""
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r.Header.Get("Authorization")
		w.WriteHeader(http.StatusForbidden)
	}))
	defer node.Close()
	call(t, "key", "list", "--endpoints", node.URL)
	if got != "Bearer ptk_x" {
		t.Errorf("%q", got)
	}
}
