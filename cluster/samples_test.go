package cluster_test

import (
	"context"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// echo answers each question with itself, once the channel is closed.
type echo chan struct{}

func (echo) Tick() {}

func (e echo) Answer(question []byte) []byte {
	<-e
	return question
}

// A node without a sampler replies with an error, as an older version does.
func TestSamplesLackOlderAndSilentPeers(t *testing.T) {
	c, speaks := clustertest.Start(t, 3), make(echo)
	c.Node(1).StartSampler(speaks)
	ask := func() map[string][]byte {
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		return c.Node(0).AskForSamples(ctx, []byte(`{"a":1}`))
	}
	if answers := ask(); len(answers) != 0 {
		t.Errorf("%s", answers)
	}
	close(speaks)
	poll.Until(t, func() error {
		answers := ask()
		return poll.Expect(len(answers) == 1 && string(answers[c.Name(1)]) == `{"a":1}`, "%s", answers)
	})
}
