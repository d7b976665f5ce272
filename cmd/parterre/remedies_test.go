package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/testing/poll"
)

// The test runs the commands that the error message suggests, so the message cannot name a command that fails.
func TestTheRemedyForADamagedSnapshotWorksAsItIsWritten(t *testing.T) {
	p := startProcesses(t)
	p.makeEvent(t, "opening", 10)
	damaged := p.Nodes[2]
	snapshot := filepath.Join(cluster.PartitionDir(damaged.Dir, 0), "snapshots", "99-999999-1") // beyond its log
	if err := damaged.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(snapshot, 0o700); err != nil {
		t.Fatal(err)
	}
	p.wantRefused(t, damaged, "snapshot is damaged", "under a new name")
	p.mu.Lock()
	refusal := regexp.MustCompile("cannot be opened.*").FindString(strings.Join(p.log, "\n"))
	p.mu.Unlock()
	commands := regexp.MustCompile("`parterre (member [^`]+)`").FindAllStringSubmatch(refusal, -1)
	if len(commands) != 3 {
		t.Fatalf("the refusal names the commands %v", commands)
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	fresh, err := p.PlanJoin("n4", damaged, []string{p.Nodes[0].Peer})
	if err != nil {
		t.Fatal(err)
	}
	say := func(command string) {
		args := strings.Fields(strings.NewReplacer("NEW", fresh.Name, "HOST:PORT", fresh.Peer).Replace(command))
		poll.Until(t, func() error {
			var out strings.Builder
			code := run(ctx, append(args, "--data", p.Nodes[0].Dir), cli.Streams{Out: &out, Err: &out})
			if code != cli.ExitOK && !strings.Contains(out.String(), "ready") { // the others may still be electing
				t.Fatalf("%s: %s", command, &out)
			}
			return poll.Expect(code == cli.ExitOK, "%s: %s", command, &out)
		}, poll.Every(100*time.Millisecond))
	}
	say(commands[0][1])
	say(commands[1][1])
	if err := fresh.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = fresh.Kill() }()
	if err := fresh.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	say(commands[2][1])
	if err := p.Nodes[1].Kill(); err != nil {
		t.Fatal(err)
	}
	p.makeEvent(t, "with-the-new-vote", 10)
}
