package waitroom

import (
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

func TestTheAdviceForAnOpeningThatIsOverFitsAPartialChange(t *testing.T) {
	for level, want := range map[uint8]string{
		feature.KeptDraws - 1: "is over: leave it out to open at once",
		feature.KeptDraws:     "is over: name the present time to open now",
	} {
		s := &randomRun{room: New(), now: day, config: newRandomRun(1).config}
		s.room.At(level)
		s.config.PreQueueOpensMillis, s.config.OpensMillis = 0, day+time.Hour.Milliseconds()
		s.ask(Request{Op: OpPut, Config: &s.config})

		past := &Config{OpensMillis: s.now - 2*lateMillis}
		refusal := s.ask(Request{Op: OpPut, Set: SetOpens, Config: past})
		if refusal.Code != CodeInvalid || refusal.Field != "opens_at" || refusal.Reason != want {
			t.Errorf("level %d answers %+v", level, refusal)
		}

		present := &Config{OpensMillis: s.now}
		if a := s.ask(Request{Op: OpPut, Set: SetOpens, Config: present}); a.Code != CodeOK || !s.room.opened {
			t.Errorf("level %d: the present time opened no room: %+v", level, a)
		}
	}
}
