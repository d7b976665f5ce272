package main

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/released"
	"github.com/parterre/parterre/internal/testing/poll"
)

// changedOnPurpose has today's answers, by the label of the request, where they differ from those of 6faf4ee. Each has
// its row in docs/reference/corrections.md. An entry with a status replaces the whole answer.
var changedOnPurpose = map[string]map[string]any{
	"foreign-page":       {"status": 403.0, "body.code": "cross_origin"},
	"no-key":             {"status": 401.0, "body.code": "key_required"},
	"admin-name-profile": {"status": 403.0},
	"dots":               {"status": 422.0, "body.errors.0.field": "event"},
	"no-buyer":           {"status": 422.0, "body.errors.0.field": "buyer"},
	"together":           {"body.together": true},
	"repeated-sale":      {"body.state": "cancelled"},
	"before-opening":     {"body.state": "pre_queue"},
}

// Today's node answers each recorded request as the release did. With -v the test prints the answers to the labelled ones.
func TestReleasedRequestsGetTheSameAnswers(t *testing.T) {
	t.Parallel()
	released.Each(t, "requests.jsonl", func(t *testing.T, file string) {
		session := newSession(t, os.Args[0])
		for _, e := range released.ReadExchanges(t, file) {
			want := maps.Clone(e.Answer)
			if changed := changedOnPurpose[e.Label]; changed["status"] != nil {
				want = changed
			} else {
				maps.Copy(want, changed)
			}
			got := askUntil(t, session, e.Request, want)
			if e.Label != "" && e.Label != "refused" {
				t.Logf("%-20s was %v, is %v: %.90s", e.Label, e.Answer["status"], got["status"], e.Request)
			}
		}
	})
}

// askUntil fails the test if an answer differs from a recorded one. Reads are repeated, since views follow the log.
func askUntil(t *testing.T, session *released.Session, request string, want map[string]any) map[string]any {
	t.Helper()
	want = maps.Clone(want)
	var got map[string]any
	var differences []string
	poll.ComesTrue(func() bool {
		got = session.Ask(t, request)
		if left, _ := got[countdown].(float64); left > 0 && want[countdown] != nil && isVisitor(request) {
			want[countdown] = left
		}
		differences = released.Differences(want, got)
		return len(differences) == 0 || !isRead(request) || t.Failed()
	})
	if len(differences) > 0 {
		t.Errorf("%s\n%s\n%v", request, strings.Join(differences, "\n"), got["body.detail"])
	}
	return got
}

// countdown is the time that a called visitor has left. Its recorded value depends on how fast the recording was.
const countdown = "body.enter_within_seconds"

var (
	isRead    = regexp.MustCompile(`^(GET|ADMIN|parterre) `).MatchString
	isVisitor = regexp.MustCompile(`^GET \S+/room/visitors/me`).MatchString
)

// newSession starts a node, and waits until it decides at its newest feature level.
func newSession(t *testing.T, binary string) *released.Session {
	t.Helper()
	return sessionOf(t, released.StartProgram(t, binary))
}

func sessionOf(t *testing.T, node *nodes.Node) *released.Session {
	t.Helper()
	s := &released.Session{
		HTTP: "http://" + node.HTTP, Admin: "http://" + node.Admin, Binary: node.Binary(), Seen: map[string]string{},
	}
	poll.Until(t, func() error {
		waits, _ := s.Ask(t, "GET /v1/cluster")["body.feature_level_waits"].(string)
		return poll.Expect(waits == "", "the feature level waits: %s", waits)
	})
	return s
}

// notPromised matches the fields whose values may change: texts for people, estimates, and a node's momentary state.
var notPromised = regexp.MustCompile(`^ETag$|\.(title|detail|reason|version|feature_level|checks\..*|hash_index|state_hash|` +
	`applied|committed|term|clock_offset_ms|poll_after_seconds|wait_\w*seconds|rate_per_minute|pressure_permille|` +
	`layout|next|request_id)$`)

// isSampled reports whether a field of a pulse depends on the second of the request, or on what a node has in memory.
var isSampled = regexp.MustCompile(`^body\.(series|marks|refused|cluster\.nodes)\.|^body\.at$|\.sell_out_`).MatchString

// until matches the header with which a script says when a view has followed the log. Nodes ignore it.
var until = regexp.MustCompile(`\| Until: (\S+) (\S+)`)

// only matches the header with which a script keeps just the status, and the fields that begin with a prefix.
var only = regexp.MustCompile(`\| Only: (\S+)`)

// askAsRecorded returns a release's answer to a request, and whether it is to be kept.
func askAsRecorded(t *testing.T, session *released.Session, e released.Exchange) (answer map[string]any, keep bool) {
	answer = session.Ask(t, e.Request)
	if wanted := until.FindStringSubmatch(e.Request); wanted != nil {
		poll.Until(t, func() error {
			if fmt.Sprint(answer[wanted[1]]) != wanted[2] {
				answer = session.Ask(t, e.Request)
			}
			return poll.Expect(fmt.Sprint(answer[wanted[1]]) == wanted[2],
				"%s: the field stays %v", e.Request, answer[wanted[1]])
		})
	}
	status, _ := answer["status"].(float64)
	if exit, _ := answer["exit"].(float64); (status >= 300 || exit != 0) != (e.Label == "refused") {
		t.Logf("not recorded: %v %v %v: %.100s", status, answer["body.code"], answer["body.errors.0.reason"], e.Request)
		return nil, false
	}

	kept := only.FindStringSubmatch(e.Request)
	for path := range answer {
		isLeftOut := kept != nil && path != "status" && !strings.HasPrefix(path, kept[1])
		if isLeftOut || strings.Contains(path, ".checks.") || path == "body" || isSampled(path) {
			delete(answer, path)
		} else if notPromised.MatchString(path) {
			answer[path] = released.Varies
		}
	}
	return answer, true
}

// TestRecordReleaseRequests sends testdata/requests.txt to two nodes of the release. Values that differ between them
// are marked as varying.
func TestRecordReleaseRequests(t *testing.T) {
	released.Recording(t)
	script := released.ReadScript(t, "testdata/requests.txt")
	first := newSession(t, released.Program("parterre"))
	var kept []released.Exchange
	for _, e := range script {
		var keep bool
		if e.Answer, keep = askAsRecorded(t, first, e); keep {
			kept = append(kept, e)
		}
	}
	second := newSession(t, released.Program("parterre"))
	for _, e := range kept {
		again, keep := askAsRecorded(t, second, e)
		if !keep {
			t.Fatalf("the second node does not answer as the first: %s", e.Request)
		}
		for path, value := range e.Answer {
			if other, isThere := again[path]; !isThere {
				delete(e.Answer, path)
			} else if other != value || isJoin(e.Request) && path != "status" && !isOwnOfVisitor(path) {
				e.Answer[path] = released.Varies
			}
		}
	}
	released.Save(t, "requests.jsonl", released.WriteExchanges(t, kept))
}

// The answer to a join may come from a view older than the join, except for these fields.
var (
	isJoin         = regexp.MustCompile(`^POST \S+/(room|rooms/[^/]+)/visitors( |$)`).MatchString
	isOwnOfVisitor = regexp.MustCompile(`^body\.(event|number|lane|lane_index)$`).MatchString
)
