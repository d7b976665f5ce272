package archive

import "time"

// logTimes say when a cluster has run, as far as the names of its objects tell. A zero time is unknown.
type logTimes struct{ oldest, began, newest time.Time }

// Oldest returns the earliest log time to which all partitions can be restored. For a restored cluster whose first
// snapshot is still kept, that is where it has left the former cluster's log. It is zero if the archive has the whole
// log, and known only if FindAll has found several clusters.
func (c Cluster) Oldest() time.Time { return c.times.oldest }

// Began returns the log time of the first object after the cluster's oldest state. So the cluster ran by then, whereas
// a restored cluster's oldest state has a time of the former cluster. It is zero if there is no such object, and known
// only if FindAll has found several clusters.
func (c Cluster) Began() time.Time { return c.times.began }

// add takes one more partition into account.
func (t *logTimes) add(p *Partition) {
	if _, end := p.End(); end.After(t.newest) {
		t.newest = end
	}

	spans := p.Spans()
	if len(spans) == 0 {
		return
	}
	oldest := spans[0].From
	if oldest.After(t.oldest) {
		t.oldest = oldest
	}

	note := func(at time.Time) {
		if at.After(oldest) && (t.began.IsZero() || at.Before(t.began)) {
			t.began = at
		}
	}
	for _, s := range p.segments {
		note(moment(s.end.millis))
	}
	for _, s := range p.snapshots {
		note(moment(s.millis))
	}
}
