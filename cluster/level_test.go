package cluster

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

func TestALevelIsAgreedFirstAndInForceWhenAllHaveItOnDisk(t *testing.T) {
	const known = 3
	for name, c := range map[string]struct {
		survey         levelSurvey
		level, inForce uint8
		held           bool
		waited         time.Duration
		wantLevel      uint8 // 0 = no step
		wantInForce    uint8
	}{
		"a new cluster":              {levelSurvey{known: known, isNewCluster: true}, 0, 0, false, 0, known, 0},
		"just upgraded":              {levelSurvey{known: known}, 2, 2, false, levelDelay - 1, 0, 0},
		"upgraded long ago":          {levelSurvey{known: known, stored: 2}, 2, 2, false, levelDelay, known, 2},
		"held back":                  {levelSurvey{known: known, stored: 2}, 2, 2, true, levelDelay, 0, 0},
		"one does not know it":       {levelSurvey{known: 2, stored: 2}, 2, 2, false, levelDelay, 0, 0},
		"one has it not on disk yet": {levelSurvey{known: known, stored: 2}, known, 2, false, levelDelay, 0, 0},
		"all have it on disk":        {levelSurvey{known: known, stored: known}, known, 2, true, 0, known, known},
		"done":                       {levelSurvey{known: known, stored: known}, known, known, false, levelDelay, 0, 0},
	} {
		next := c.survey.next(&memberList{Level: c.level, InForce: c.inForce, Held: c.held}, c.waited)
		if next == nil {
			next = &memberList{}
		}
		if next.Level != c.wantLevel || next.InForce != c.wantInForce {
			t.Errorf("%s: agreed %d, in force %d, want %d, %d", name, next.Level, next.InForce, c.wantLevel, c.wantInForce)
		}
	}
}

// JoinAs returns the refusal for a joining node that knows that feature level, or "" if it may join.
func (n *Node) JoinAs(ctx context.Context, node string, level uint8) string {
	return n.answerJoin(ctx, joinRequest{Format: joinFormat, Node: node, Role: RoleVoter, Level: level}, n.port.Addr()).Error
}

func TestTheLevelAboveWhatThisVersionKnowsIsRefused(t *testing.T) {
	d := changedMemberList()
	d.Level = feature.Newest + 1
	if err := d.check(); err == nil || !strings.Contains(err.Error(), "run the version of the other members") {
		t.Error(err)
	}
}
