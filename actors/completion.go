package actors

import "sync/atomic"

// This file lets the apply goroutine, which applies the log's entries, send messages to several actors and wait until
// all have handled them. It works like a sync.WaitGroup, but the wait also ends for an actor that has panicked and will
// never handle its message.

// completion counts the messages that were sent together and are not handled yet.
type completion struct {
	pending atomic.Int32
	done    chan struct{} // gets one signal when pending reaches zero
	failed  chan struct{} // gets a signal when an actor has failed, and so may never complete its message
}

func newCompletion() *completion {
	return &completion{done: make(chan struct{}, 1), failed: make(chan struct{}, 1)}
}

// pendingMessage is the part of a message for which the apply goroutine waits.
type pendingMessage struct {
	event      *Event
	completion *completion // counts this message and those that were sent with it
	completed  atomic.Bool
}

// awaitable is a message that embeds a pendingMessage.
type awaitable interface{ message() *pendingMessage }

func (m *pendingMessage) message() *pendingMessage { return m }

// reset prepares the message to be sent to e's actor, and to be counted in sentWith.
func (m *pendingMessage) reset(e *Event, sentWith *completion) {
	m.event = e
	m.completion = sentWith
	m.completed.Store(false)
}

// complete signals that the actor is done with the message. The actor must not touch the message afterwards.
func (m *pendingMessage) complete() {
	// Both the actor and await may complete the message of a failed actor. Only the first call counts.
	if m.completed.Swap(true) {
		return
	}
	if m.completion.pending.Add(-1) == 0 {
		m.completion.done <- struct{}{}
	}
}

// noteFailure wakes the apply goroutine, which then completes the messages of failed actors.
func (c *completion) noteFailure() {
	select {
	case c.failed <- struct{}{}:
	default:
	}
}

// await returns once no actor can touch any of the messages again. A failed actor's mailbox is suspended for ever,
// so its message counts as completed.
func await[M awaitable](c *completion, messages []M) {
	for {
		select {
		case <-c.done:
			return
		case <-c.failed:
			for _, m := range messages {
				if pending := m.message(); pending.event.failed.Load() {
					pending.complete()
				}
			}
		}
	}
}
