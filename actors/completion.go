package actors

import "sync/atomic"

// completion lets the apply goroutine wait: it has one counter for all messages that were sent together.
type completion struct {
	pending atomic.Int32
	all     chan struct{} // one token when pending reaches zero
	failed  chan struct{} // a token when an actor failed: some messages may never be completed
}

func newCompletion() *completion {
	return &completion{all: make(chan struct{}, 1), failed: make(chan struct{}, 1)}
}

// pendingMessage is the part of a message for which the apply goroutine waits.
type pendingMessage struct {
	event     *Event
	group     *completion
	completed atomic.Bool
}

// awaitable is a message that embeds a pendingMessage.
type awaitable interface{ message() *pendingMessage }

func (m *pendingMessage) message() *pendingMessage { return m }

func (m *pendingMessage) reset(e *Event, group *completion) {
	m.event = e
	m.group = group
	m.completed.Store(false)
}

// complete signals that the actor is done with the message. The actor must not touch the message afterwards.
func (m *pendingMessage) complete() {
	// Both the actor and await may complete the message of a failed actor. Only the first call counts.
	if m.completed.Swap(true) {
		return
	}
	if m.group.pending.Add(-1) == 0 {
		m.group.all <- struct{}{}
	}
}

// noteFailure wakes the apply goroutine, which then completes the messages of failed actors.
func (g *completion) noteFailure() {
	select {
	case g.failed <- struct{}{}:
	default:
	}
}

// await returns once no actor can touch any of the messages again. A failed actor's mailbox is suspended for ever,
// so its message counts as completed.
func await[M awaitable](g *completion, messages []M) {
	for {
		select {
		case <-g.all:
			return
		case <-g.failed:
			for _, m := range messages {
				if m := m.message(); m.event.failed.Load() {
					m.complete()
				}
			}
		}
	}
}
