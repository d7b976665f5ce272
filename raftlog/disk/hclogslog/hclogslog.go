// Package hclogslog forwards the logs of HashiCorp's libraries to a slog.Logger.
package hclogslog

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// New returns a logger for a library that uses hclog. Records carry name as attribute "component". If a library's
// attribute has a reserved name, it gets name as a prefix, as in "raft_time". A nil logger discards everything.
//
// The same warning or error is logged at most once in five seconds, with the number of suppressed records as attribute
// "repeated": Raft logs every failed heartbeat while a peer is down. Messages that every restart of a node causes are
// logged at level info until they have lasted a minute.
func New(logger *slog.Logger, name string) hclog.Logger {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	bridge := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: name, Level: hclog.Off, Output: io.Discard})
	bridge.RegisterSink(&sink{logger: logger, troubles: map[string]*trouble{}})
	return bridge
}

type sink struct {
	logger *slog.Logger

	mu       sync.Mutex
	troubles map[string]*trouble
}

// Accept implements hclog.SinkAdapter.
func (s *sink) Accept(name string, level hclog.Level, msg string, args ...any) {
	to := slogLevel(level)
	if !s.logger.Enabled(context.Background(), to) {
		return
	}
	attrs := make([]any, 0, len(args)+4)
	attrs = append(attrs, "component", name)
	if to >= slog.LevelWarn {
		passing := isPassing(msg)
		key := name + " " + msg
		if passing {
			key += " " + peerOf(args)
		}
		repeats, lasted, quiet := s.repeated(key, time.Now())
		if quiet {
			return
		}
		if passing && lasted < lastingTrouble {
			to = slog.LevelInfo
		}
		if repeats > 0 {
			attrs = append(attrs, "repeated", repeats)
		}
	}
	for i, arg := range args {
		if i%2 == 0 && slices.Contains(taken, arg) {
			arg = fmt.Sprint(name, "_", arg)
		}
		attrs = append(attrs, plain(arg))
	}
	s.logger.Log(context.Background(), to, msg, attrs...) // Log checks the current level
}

// taken lists the reserved attribute names: slog's own and those that the node's logger adds.
var taken = []any{slog.TimeKey, slog.LevelKey, slog.MessageKey, "node", "partition", "component"}

// plain turns hclog's deferred formats into text: a slog handler does not know them.
func plain(arg any) any {
	format, ok := arg.(hclog.Format)
	if !ok || len(format) == 0 {
		return arg
	}
	layout, ok := format[0].(string)
	if !ok {
		return arg
	}
	return fmt.Sprintf(layout, format[1:]...)
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error:
		return slog.LevelError
	case hclog.Warn:
		return slog.LevelWarn
	case hclog.Info, hclog.NoLevel:
		return slog.LevelInfo
	default:
		return slog.LevelDebug
	}
}

const (
	// troubleInterval is how long a warning or error is suppressed after it was logged.
	troubleInterval = 5 * time.Second
	// maxTroubles bounds the distinct messages that are tracked. Further messages are never suppressed.
	maxTroubles = 1_024
	// lastingTrouble is how long a routine message must recur before it keeps its level. A silence of troubleGap restarts
	// that time: Raft retries a silent peer after at most ten seconds.
	lastingTrouble = time.Minute
	troubleGap     = 15 * time.Second
)

// passing lists prefixes of the routine warnings and errors that Raft and its transport log whenever a node stops,
// starts or transfers its leadership.
var passing = []string{
	"failed to heartbeat to", "failed to appendEntries to", "failed to contact", "failed to make requestVote RPC",
	"failed to decode incoming command", "failed to flush response",
	"heartbeat timeout reached", "Election timeout reached", "new leader elected", "peer has newer term",
	"rejecting vote request", "rejecting pre-vote request", "duplicate requestVote",
	"appendEntries rejected", "failed to get previous log", "previous log term mis-match", "clearing log suffix",
}

func isPassing(message string) bool {
	return slices.ContainsFunc(passing, func(begins string) bool { return strings.HasPrefix(message, begins) })
}

// peerOf returns the peer that a message names, or "".
func peerOf(args []any) string {
	for i := 0; i+1 < len(args); i += 2 {
		switch args[i] {
		case "peer", "server-id", "target", "from":
			return fmt.Sprint(args[i+1])
		}
	}
	return ""
}

// trouble is a warning or error that was logged.
type trouble struct {
	began, last, logged time.Time
	suppressed          int
}

// repeated reports whether a message must be suppressed. If not, it also returns how often the message was suppressed
// since it was last logged, and how long it has recurred.
func (s *sink) repeated(message string, now time.Time) (repeats int, lasted time.Duration, quiet bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.troubles[message]
	if t == nil {
		if len(s.troubles) == maxTroubles { // most are about peers that were removed
			maps.DeleteFunc(s.troubles, func(_ string, t *trouble) bool { return now.Sub(t.last) >= troubleGap })
		}
		if len(s.troubles) < maxTroubles {
			s.troubles[message] = &trouble{began: now, last: now, logged: now}
		}
		return 0, 0, false
	}
	if now.Sub(t.last) >= troubleGap {
		t.began = now
	}
	t.last = now
	if now.Sub(t.logged) < troubleInterval {
		t.suppressed++
		return 0, 0, true
	}
	repeats, t.logged, t.suppressed = t.suppressed, now, 0
	return repeats, now.Sub(t.began), false
}
