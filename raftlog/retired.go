package raftlog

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
