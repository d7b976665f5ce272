package store

import (
	"errors"
	"testing"
	"time"
)

func TestAProxyIsAPoolerOnlyIfItSharesSessions(t *testing.T) {
	for name, c := range map[string]struct {
		newSessions int64
		isKept      bool
		want        error
	}{
		"a proxy that only invents ids":  {100, true, nil},
		"a pooler with one session":      {1, true, ErrPooler},
		"a pooler that is growing":       {5, true, ErrPooler},
		"a session for each transaction": {100, false, ErrPooler},
	} {
		var second int64
		err := refuseSharedSessions(func() (backend, error) {
			second++
			startedAt := time.Unix(min(second, c.newSessions), 0)
			return backend{isKept: c.isKept, startedAt: startedAt, answeredAt: time.Unix(second, 1)}, nil
		})
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
