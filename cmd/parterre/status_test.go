package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testcert"
)

// awaitCall repeats a command until it has the exit code and prints all texts.
func awaitCall(t *testing.T, command string, want int, texts ...string) {
	t.Helper()
	poll.Until(t, func() error {
		code, out, errs := call(t, strings.Fields(command)...)
		ok := code == want
		for _, text := range texts {
			ok = ok && strings.Contains(out+errs, text)
		}
		return poll.Expect(ok, "%s: want %d and %q, got %d\n%s%s", command, want, texts, code, out, errs)
	})
}

func TestStatusFailsForAnEndingCertificateAndNotForNotes(t *testing.T) {
	dir, ca := t.TempDir(), testcert.NewAuthorityFor(t, 365*24*time.Hour)
	ca.Issue(t, dir, "n1", 13*24*time.Hour)
	p := startNodes(t, 1, "--peer-cert", dir+"/n1.crt", "--peer-key", dir+"/n1.key", "--peer-ca", file(t, ca.PEM()))
	at := " --endpoints " + p.Endpoints()[0]
	awaitCall(t, "status"+at, cli.ExitFailure, "n1: certificate: the certificate in "+dir+"/n1.crt ends at")
	awaitCall(t, "status --ignore=limit"+at, cli.ExitFailure, "n1: certificate:")
	awaitCall(t, "status --ignore=limit,certificate"+at, cli.ExitOK, "note: n1: certificate:")
	awaitCall(t, "status --ignore=limits"+at, cli.ExitUsage, `--ignore: "limits"`)
	ca.Issue(t, dir, "n1", 15*24*time.Hour)
	if err := p.Nodes[0].Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	awaitCall(t, "status"+at, cli.ExitOK, "note: n1: backup: no backup address", "note: n1: voters:")
}

func TestLeadersArePreferredByACommand(t *testing.T) {
	at := " --endpoints " + startNodes(t, 1, "--archive", "none").Endpoints()[0]
	awaitCall(t, "member prefer"+at, cli.ExitUsage, "--none")
	awaitCall(t, "member prefer n1 --none"+at, cli.ExitUsage, "--none")
	awaitCall(t, "member prefer n1,n2"+at, cli.ExitFailure, "member is named n2")
	awaitCall(t, "member prefer n1"+at, cli.ExitOK, "Leaders return to n1.")
	awaitCall(t, "status"+at, cli.ExitOK, "preferred leaders: n1\n")
	awaitCall(t, "member prefer --none"+at, cli.ExitOK, "No leader is preferred.")
}

func TestAWaitingNodeSaysWhy(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	binary, err := os.Executable()
	must(err)
	c, err := nodes.Plan(nodes.Options{Binary: binary, Dir: t.TempDir(), Count: 3})
	must(err)
	defer c.Close()
	must(errors.Join(c.Nodes[0].Start(), c.Nodes[1].Start()))
	first := " --data " + c.Nodes[0].Dir
	awaitCall(t, "status"+first, cli.ExitFailure, "waiting for n3 (")
	must(c.Nodes[2].Start())
	awaitCall(t, "status"+first, cli.ExitOK, "TO n3")
	awaitCall(t, "config check --node n1 --peer :1"+first, cli.ExitOK, c.Nodes[0].Peer+" (the member list)")
	awaitCall(t, "config check --node n2"+first, cli.ExitOK, "will not start", "belongs to node n1")

	joiner, err := c.PlanJoin("n4", nil, []string{c.Nodes[0].Peer})
	must(err)
	c.Nodes = append(c.Nodes, joiner)
	must(joiner.Start())
	awaitCall(t, "status --data "+joiner.Dir, cli.ExitFailure, "parterre member add n4 --peer "+joiner.Peer)
	must(joiner.Kill())
	awaitCall(t, "member add n4 --peer "+joiner.HTTP+first, cli.ExitOK)
	awaitCall(t, "member list"+first, cli.ExitOK, "learner, lag unknown")
	awaitCall(t, "status"+first, cli.ExitFailure, "n4 is unreachable", "member remove n4", "member move n4")
	must(errors.Join(c.Nodes[1].Kill(), c.Nodes[2].Kill()))
	awaitCall(t, "status"+first, cli.ExitFailure, "n2 is unreachable. This node reaches no leader, and may itself be cut off")
}

func TestTheAccessLogIsReopenedAtSIGHUP(t *testing.T) {
	path := filepath.Join(t.TempDir(), "access.log")
	p := startNodes(t, 1, "--access-log", path)
	if err := errors.Join(os.Rename(path, path+".1"), p.Nodes[0].Signal(syscall.SIGHUP)); err != nil {
		t.Fatal(err)
	}
	poll.Until(t, func() error {
		_, err := p.api.Cluster(t.Context())
		text, _ := os.ReadFile(path)
		return poll.Expect(strings.Contains(string(text), "/v1/cluster"), "the new file has %q (%v)", text, err)
	})
}
