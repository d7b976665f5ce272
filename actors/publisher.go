package actors

import "time"

// publisher makes sure that an event's last change gets into a view even if no command follows. An actor publishes
// views only at intervals. If its event changes too soon after the last view, it schedules the next view here, and one
// goroutine per partition asks the actor for it at that time. While nothing is scheduled, the goroutine sleeps without
// a timer, so an idle partition costs nothing.
type publisher struct {
	started time.Time
	due     schedule // by uptime in nanoseconds
	wake    chan struct{}
	publish func(*Event) // asks the event's actor for a view
}

func newPublisher(publish func(*Event)) *publisher {
	return &publisher{started: time.Now(), wake: make(chan struct{}, 1), publish: publish}
}

// uptime returns the monotonic time since the publisher started.
func (p *publisher) uptime() time.Duration { return time.Since(p.started) }

// publishAt schedules a view for the given uptime. e is the event's entry in the schedule. Actors call it, and it never
// waits.
func (p *publisher) publishAt(e *scheduleEntry, at time.Duration) {
	p.due.set(e, int64(at))

	// The goroutine needs a new timer only if this is the earliest entry.
	if first, _ := p.due.next(); first == int64(at) {
		select {
		case p.wake <- struct{}{}:
		default:
		}
	}
}

// run asks actors for their views when they are due, until ended is closed.
func (p *publisher) run(ended <-chan struct{}) {
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		var alarm <-chan time.Time // nil while nothing is scheduled
		if first, ok := p.due.next(); ok {
			timer.Reset(time.Duration(first) - p.uptime())
			alarm = timer.C
		}

		select {
		case <-ended:
			return
		case <-p.wake:
		case <-alarm:
			now := int64(p.uptime())
			for e := p.due.take(now); e != nil; e = p.due.take(now) {
				p.publish(e)
			}
		}
	}
}
