package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/released"
)

// In the middle of an upgrade, a node forwards requests to a leader of the other version. Each must read all that the
// other sends. So this test sends the release's recorded requests, which have every kind of command and result, to the
// node that does not lead.
func TestAnUpgradeKeepsForwardedAnswersReadable(t *testing.T) {
	needRelease(t)
	t.Parallel()
	recorded := released.ReadExchanges(t, filepath.Join("testdata/released", oldRelease(t), "requests.jsonl"))
	for leader, name := range []string{"the release leads", "this version leads"} {
		t.Run(name, func(t *testing.T) {
			p := startNodes(t, 2, "--partitions", "1")
			sessionOf(t, p.Nodes[0]) // waits for the release's feature level
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			if err := errors.Join(p.Nodes[1].Stop(ctx), p.Nodes[1].Start(), p.WaitReady(ctx)); err != nil {
				t.Fatal(err)
			}
			session := &released.Session{HTTP: "http://" + p.Nodes[1-leader].HTTP, Seen: map[string]string{}}
			hasKeys := false
			for i, e := range recorded {
				if !isForLeader(e.Request) {
					continue
				}
				if !hasKeys && p.leaderIndex(t) != leader { // also after an election on a busy machine
					p.lead(t, p.Nodes[leader])
				}
				hasKeys = hasKeys || strings.HasPrefix(e.Request, "PUT /v1/keys/") // p.api has none
				askForwarded(t, session, e, fmt.Sprint("forwarded-", i))
				if t.Failed() {
					return // later requests depend on this one
				}
			}
		})
	}
}

// oldRelease returns the name that tools/with-old has given to the older program.
func oldRelease(t *testing.T) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), *oldVersion, "version").Output()
	words := strings.Fields(string(out))
	if err != nil || len(words) < 2 {
		t.Fatalf("the older program does not say its version: %v: %s", err, out)
	}
	return words[1]
}

var (
	// isForLeader leaves out the requests about one node or about the members, which were recorded with a single node.
	isForLeader = regexp.MustCompile(`^[A-Z]+ /v1/(charts|events|groups|batch|stream|keys)`).MatchString
	// keyable matches the start of a request whose answer is kept under an idempotency key.
	keyable = regexp.MustCompile(`^(POST|PATCH|DELETE) /v1/(events|groups)/[^/ ]+/(holds|orders|sales|tickets)\S*`)
)

// askForwarded checks that a request is answered as by one of the two versions alone. It repeats a successful write
// under its key, because the answer to a retry is built by other code.
func askForwarded(t *testing.T, session *released.Session, e released.Exchange, key string) {
	t.Helper()
	request := os.Expand(e.Request, func(name string) string { return session.Seen[name] })
	if !strings.Contains(request, "Idempotency-Key") {
		request = keyable.ReplaceAllString(request, "$0 | Idempotency-Key: "+key)
	}
	if changedOnPurpose[e.Label] != nil { // the answer depends on which of the two nodes has the change
		got := session.Ask(t, request)
		if status := got["status"]; status != e.Answer["status"] && status != changedOnPurpose[e.Label]["status"] {
			t.Errorf("%s: %v", request, got)
		}
		return
	}
	want := maps.Clone(e.Answer)
	maps.DeleteFunc(want, func(path string, _ any) bool { // the recording's only node answered and led
		return strings.HasSuffix(path, ".leader") || strings.HasSuffix(path, ".node")
	})
	status := askUntil(t, session, request, want)["status"].(float64)
	if keyable.MatchString(request) && status < 300 && !t.Failed() {
		if again := session.Ask(t, request); again["status"] != status {
			t.Errorf("%s: the status was %v, and a retry gets %v", request, status, again)
		}
	}
}
