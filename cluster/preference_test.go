package cluster

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/raftlog"
)

func TestWhenAPreferredLeaderIsDue(t *testing.T) {
	const all, s = "n1 n2 n3", time.Second
	p, now := preference{returnAfter: returnAfter, probation: probation}, time.Now()
	for _, step := range []struct {
		name                           string
		after                          time.Duration
		eligible, leader, excused, due string
	}{
		{"the list is new", 0, all, "n3", "", ""},
		{"too early", 29 * s, all, "n3", "", ""},
		{"the first is steady", s, all, "n3", "", "n1"},
		{"it leads", s, all, "n1", "", "n1"},
		{"it is cut off", s, "n2 n3", "n3", "", "n2"},
		{"the repair", s, all, "n2", "", "n2"},
		{"too early again", 29 * s, all, "n2", "", "n2"},
		{"one failure costs no wait", s, all, "n2", "", "n1"},
		{"the leadership has returned", s, all, "n1", "", "n1"},
		{"the observer knows no leader", s, all, "", "", "n1"},
		{"it fails again", 9 * time.Minute, "n2 n3", "n3", "", "n2"},
		{"the second repair", s, all, "n2", "", "n2"},
		{"it waits", 598 * s, all, "n2", "", "n2"},
		{"it has waited", s, all, "n2", "", "n1"},
		{"the second return", s, all, "n1", "", "n1"},
		{"an operator stops it", s, "n2 n3", "n2", "n1", "n2"},
		{"it is started", s, all, "n2", "", "n2"},
		{"a restart is no failure", 30 * s, all, "n2", "", "n1"},
		{"no listed node is left", s, "n3", "n3", "", ""},
	} {
		now = now.Add(step.after)
		p.observe([]string{"n1", "n2"}, leaderView{
			eligible: strings.Fields(step.eligible), leaders: []string{step.leader}, excused: []string{step.excused},
		}, now)
		if due := p.dueLeader(now); due != step.due {
			t.Fatalf("%s: %q is due, want %q", step.name, due, step.due)
		}
	}
}

func TestAnOldMemberIsNamedWhenLeadersCannotBePreferred(t *testing.T) {
	const before = feature.PreferredLeaders - 1
	n := &Node{peerTable: newPeerTable(1)}
	n.activeMembers.Store(&activeMembers{
		memberList: &memberList{Level: before, InForce: before}, peers: []*peer{{member: raftlog.Member{Node: "n3"}}},
	})
	n.peerTable.noteAnswered(&report{Node: "n3", Level: before}, time.Now().Add(time.Hour), reading{})
	err := n.PreferLeaders(t.Context(), []string{"n1"})
	if level, is := errors.AsType[*LevelError](err); !is || level.Waits != "n3 must be upgraded first" {
		t.Error(err)
	}
}

func TestARecoveredClusterPrefersNoFormerMember(t *testing.T) {
	d := &memberList{Prefer: []string{"n2"}}
	if list := d.succeededBy(raftlog.Member{Node: "n1"}).Prefer; list != nil {
		t.Error(list)
	}
}

func TestAPreferredLeaderThatTakesNoTransferWaits(t *testing.T) {
	p, now := preference{returnAfter: returnAfter, probation: probation}, time.Now()
	list := []string{"n1", "n2"}
	offersWithin := func(span time.Duration, leader string) (offers int) {
		for end := now.Add(span); now.Before(end); now = now.Add(balanceInterval) {
			p.observe(list, leaderView{eligible: list, leaders: []string{leader}, excused: list}, now)
			if leader != "n1" && p.dueLeader(now) == "n1" && p.offer("n1", 0, now) {
				offers++
			}
		}
		return offers
	}
	if got := offersWithin(probation, "n3"); got != maxOffers || p.dueLeader(now) != "n2" {
		t.Errorf("%d transfers at first, and then %q is due", got, p.dueLeader(now))
	}
	if got := offersWithin(probation, "n2"); got != 1 {
		t.Errorf("%d transfers after the wait", got)
	}
	offersWithin(probation, "n1")
	if got := offersWithin(probation, "n2"); got != maxOffers {
		t.Errorf("%d transfers after it has led", got)
	}
}
