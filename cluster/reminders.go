package cluster

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"
)

// This file copies this node's "findings", the warnings and notes of `parterre status`, into its log, for operators who
// watch only the log. Each finding names the check that it comes from, such as "disk".

const (
	reminderInterval = time.Minute
	remindAfter      = 24 * time.Hour
)

// remind logs this node's warnings and notes when they appear, and daily while they last.
func (n *Node) remind() {
	r := reminders{node: n.meta.Node, log: n.log, logged: map[string]time.Time{}}
	for sleep(n.ctx, reminderInterval) && !n.Removed() {
		r.logDue(n.Status(), time.Now())
	}
}

// reminders remembers when each lasting finding was logged, by its check.
type reminders struct {
	node   string
	log    *slog.Logger
	logged map[string]time.Time
}

// logDue logs this node's findings that are new, or were last logged a day ago.
func (r *reminders) logDue(s Status, now time.Time) {
	// A finding that has ended is forgotten, so that it is logged at once if it returns.
	all := slices.Concat(s.Warnings, s.Notes)
	maps.DeleteFunc(r.logged, func(check string, _ time.Time) bool {
		return !slices.ContainsFunc(all, func(f Warning) bool { return f.Node == r.node && f.Check == check })
	})

	logAll := func(findings []Warning, level slog.Level, message string) {
		for _, f := range findings {
			// One check may have several findings. The first has just set the time, and the others are logged with it.
			last := r.logged[f.Check]
			due := last.Equal(now) || now.Sub(last) >= remindAfter
			if f.Node == r.node && due {
				r.logged[f.Check] = now
				r.log.Log(context.Background(), level, message, "check", f.Check, "detail", f.Detail)
			}
		}
	}
	logAll(s.Warnings, slog.LevelWarn, "parterre status has a warning")
	logAll(s.Notes, slog.LevelInfo, "parterre status has a note")
}
