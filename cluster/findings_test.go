package cluster

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/raftlog"
)

func TestFourFifthsOfALimitCauseAWarning(t *testing.T) {
	partition := actors.NewPartition(actors.Options{})
	defer partition.Stop()
	uses := partition.Limits()
	for percent, want := range map[int64]int{79: 0, 80: len(uses)} {
		for i := range uses {
			uses[i].Used, uses[i].Max = percent, 100
		}
		if got := nearLimits("partition 0", uses...); len(got) != want {
			t.Errorf("%d %%: %v", percent, got)
		}
	}
	if got := nearLimits("the cluster", actors.LimitUse{Name: "voters", Used: MaxMembers, Max: MaxMembers}); got != nil {
		t.Errorf("a limit that is used up on purpose: %v", got)
	}
}

func TestOnlyALastingDistanceNeedsALongerLease(t *testing.T) {
	n, now := &Node{peerTable: newPeerTable(1), meta: &meta{Node: "n1"}}, time.Now()
	n.activeMembers.Store(&activeMembers{memberList: foundingMembers([]raftlog.Member{{Node: "n1"}, {Node: "n2"}})})
	for _, step := range []struct {
		exchanges   int
		trip, lease time.Duration
		want        int
	}{
		{1, time.Second, 0, 0},
		{keptRoundTrips, 20 * time.Millisecond, 0, 1},
		{1, 20 * time.Millisecond, time.Second, 0},
		{1, 19 * time.Millisecond, 0, 0},
		{keptRoundTrips - 1, time.Second, 0, 0},
	} {
		for range step.exchanges {
			n.peerTable.noteAnswered(&report{Node: "n2"}, now,
				reading{latest: (step.trip + readingSlack).Milliseconds()})
		}
		n.cfg.Timing.LeaderLease = step.lease
		if got := n.distantVoters(now); len(got) != step.want {
			t.Errorf("%+v: %v", step, got)
		}
	}
}

func TestTheLogRepeatsOwnWarningsDaily(t *testing.T) {
	var log strings.Builder
	r := reminders{node: "n1", log: slog.New(slog.NewTextHandler(&log, nil)), logged: map[string]time.Time{}}
	s := Status{
		Warnings: []Warning{{"n1", "certificate", "peer"}, {"n1", "certificate", "http"}, {"n2", "disk", "slow"}},
		Notes:    []Warning{{"n1", "backup", "none"}},
	}
	began := time.Now()
	for hour := range time.Duration(72) {
		r.logDue(s, began.Add(hour*time.Hour))
	}
	if text := log.String(); strings.Count(text, "level=WARN") != 6 || strings.Count(text, "level=INFO") != 3 {
		t.Errorf("three days logged:\n%s", text)
	}
}

func TestAFounderWithAMistypedListMayEmptyItsFolderOnlyBeforeItServed(t *testing.T) {
	mistyped := Config{Node: "n1", Dir: t.TempDir(), Members: []raftlog.Member{{Node: "n1", Peer: "127.0.0.1:7008"}}}
	corrected := mistyped
	corrected.Members = []raftlog.Member{{Node: "n1", Peer: "127.0.0.1:7080"}}
	for reached, want := range map[stage]bool{stageBootstrapped: true, stageFormed: false} {
		if err := WriteStage(mistyped, string(reached)); err != nil {
			t.Fatal(err)
		}
		if err := CheckData(corrected); err == nil || strings.Contains(err.Error(), "empty the folder") != want {
			t.Errorf("%s: %v", reached, err)
		}
	}
}

func TestAFindingThatReturnsIsLoggedAtOnce(t *testing.T) {
	var log strings.Builder
	r := reminders{node: "n1", log: slog.New(slog.NewTextHandler(&log, nil)), logged: map[string]time.Time{}}
	now := time.Now()
	for _, node := range []string{"n1", "n2", "n1", "n1"} {
		now = now.Add(reminderInterval)
		r.logDue(Status{Warnings: []Warning{{node, "disk", "slow"}}}, now)
	}
	if strings.Count(log.String(), "level=WARN") != 2 {
		t.Errorf("want two warnings:\n%s", &log)
	}
}
