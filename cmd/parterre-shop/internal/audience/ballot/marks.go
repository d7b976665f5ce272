package ballot

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// mark is the count and the round of a closed ballot, as the name of an empty allotment at each of its dates. Without
// it, a database from before the closing would look like an outage, and give a second draw.
type mark struct{ count, round uint64 }

// nameOf returns the allotment of a mark. The name is signed, so that a planner cannot make one.
func (s *Ballots) nameOf(m mark, event string) string {
	name := fmt.Sprintf("ballot-%d-%d", m.count, m.round)
	return fmt.Sprintf("%s-%.12x", name, sha256.Sum256([]byte(s.Post.Store.Link("ballot's mark", event+" "+name))))
}

// readMarks returns the mark with the latest round at some dates, and the marks of each date that the cluster has.
func (s *Ballots) readMarks(ctx context.Context, events []string) (latest mark, at map[string][]mark, err error) {
	at = map[string][]mark{}
	for _, event := range events {
		all, err := s.Post.Tickets.Catalog.Core.Allotments(ctx, event, client.Strong())
		if client.CodeOf(err) == client.CodeUnknownEvent {
			continue
		}
		if err != nil {
			return mark{}, nil, err
		}
		at[event] = nil
		for i := range all.Allotments {
			m, name := mark{}, all.Allotments[i].Allotment
			if _, err := fmt.Sscanf(name, "ballot-%d-%d", &m.count, &m.round); err != nil || name != s.nameOf(m, event) {
				continue
			}
			at[event] = append(at[event], m)
			if m.round > latest.round {
				latest = m
			}
		}
	}
	return latest, at, nil
}

// writeMark gives a mark to the dates that lack it, and deletes their earlier marks. An empty ballot needs none.
func (s *Ballots) writeMark(ctx context.Context, m mark, at map[string][]mark) (err error) {
	core := s.Post.Tickets.Catalog.Core
	for event, has := range at {
		if err == nil && m.count > 0 && !slices.Contains(has, m) {
			_, err = core.PutAllotment(ctx, event, s.nameOf(m, event), client.AllotmentRequest{})
		}
		for _, earlier := range has {
			if err == nil && earlier.round < m.round {
				_ = core.DeleteAllotment(ctx, event, s.nameOf(earlier, event)) // only the latest counts
			}
		}
	}
	return err
}
