package raftlog

import "testing"

func TestAStatusHasItsRetiredLead(t *testing.T) {
	s := newStage(t, DefaultLogStore, func(int, *Config) {})
	if status := s.nodes[s.leader()].group.Status(); status.Lead != status.Leadership || status.Lead.Term == 0 {
		t.Errorf("%+v", status)
	}
}
