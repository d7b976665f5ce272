package chaos

import (
	"testing"

	"github.com/parterre/parterre/bench/history"
)

func TestARefusalThatTheLoadNeverDeservesIsAProblem(t *testing.T) {
	for _, c := range []struct {
		kind     history.Kind
		status   int
		code     string
		problems int
	}{
		{history.KindHold, 404, "unknown_event", 1},
		{history.KindReadOrder, 401, "key_required", 1},
		{history.KindReadMap, 409, "revision_not_reached", 1},
		{history.KindHold, 409, "seat_unavailable", 0},
		{history.KindReadHold, 404, "unknown_hold", 0},
		{history.KindReadMap, 429, "overloaded", 0},
		{history.KindReadMap, 503, "no_leader", 0},
	} {
		problems := 0
		s := shopper{load: &load{problem: func(string, ...any) { problems++ }}, log: history.New().NewLog()}
		s.answered(&call{op: history.Op{Kind: c.kind}}, c.status, []byte(`{"code":"`+c.code+`"}`), 0)
		if problems != c.problems {
			t.Errorf("%v answered with %s: %d problems, want %d", c.kind, c.code, problems, c.problems)
		}
	}
}

func TestOnlyTheStateAndTheRequestIDMayDifferUnderOneKey(t *testing.T) {
	if !sameAnswer([]byte(`{"code":"x","request_id":"a"}`), []byte(`{"code":"x","request_id":"b"}`)) {
		t.Error("the id of a request counts as a part of its answer")
	}
	first := `{"hold":"1","state":"held","total":5}`
	for again, want := range map[string]bool{
		first: true, `{"hold":"1","state":"expired","total":5}`: true, `{"hold":"1","state":"held","total":6}`: false,
	} {
		if sameAnswer([]byte(first), []byte(again)) != want {
			t.Errorf("%s after %s: want %t", again, first, want)
		}
	}
}

func TestTwoVersionsMayDifferInMessagesAndNewFields(t *testing.T) {
	first := `{"order":"1","detail":"old","places":[{"seat":"A-1"}],"revision":3}`
	for again, want := range map[string]bool{
		`{"order":"1","detail":"new","places":[{"seat":"A-1"}],"revision":3,"version":1}`: true,
		`{"order":"1","detail":"old","places":[{"seat":"A-2"}],"revision":3}`:             false,
		`{"order":"1","detail":"old","places":[{"seat":"A-1"}],"revision":4}`:             false,
		``: false,
	} {
		if sameDecision([]byte(first), []byte(again)) != want {
			t.Errorf("%s after %s: want %t", again, first, want)
		}
	}
}
