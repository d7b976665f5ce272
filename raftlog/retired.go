package raftlog

import "github.com/parterre/parterre/raftlog/disk"

// This file keeps deprecated names, so that programs that use them still compile.

// Deprecated: use Leadership.
type Lead = Leadership

// Lead calls Leadership.
//
// Deprecated: use Leadership.
func (g *Group) Lead() Leadership { return g.Leadership() }

// LeadChanged calls LeadershipChanged.
//
// Deprecated: use LeadershipChanged.
func (g *Group) LeadChanged() <-chan struct{} { return g.LeadershipChanged() }

// NotifyLead calls NotifyLeadership.
//
// Deprecated: use NotifyLeadership.
func (s *Simulated) NotifyLead(gained bool) { s.NotifyLeadership(gained) }

// Deprecated: use disk.Wrap.
type DiskWrap = disk.Wrap

// HasState calls disk.HasState.
//
// Deprecated: call Bootstrap, which returns ErrHasState.
func HasState(dir string) (bool, error) { return disk.HasState(dir) }
