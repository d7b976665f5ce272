package mailer

import (
	"io"
	"testing"
	"time"
)

func TestTheQueueHurriesOnlyWhileTheServerTakesMails(t *testing.T) {
	p := &Post{Server: &Server{}}
	q := p.Queue()
	for _, outcome := range []error{nil, &Failure{Kind: Unavailable, Err: io.EOF}, nil} {
		p.Server.pause.note(time.Now(), outcome)
		if q.IsEager() != (outcome == nil) {
			t.Errorf("after the outcome %v, the queue is eager: %t", outcome, q.IsEager())
		}
	}
}
