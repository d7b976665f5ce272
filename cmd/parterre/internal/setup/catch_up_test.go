package setup

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

// startingNode returns a client of a node that calls hasCaughtUp for each request for its readiness. The node stays
// unready for another reason. The test fails if anything else is asked before the node has caught up.
func startingNode(t *testing.T, hasCaughtUp func() bool) *client.Client {
	var isCurrent atomic.Bool
	starting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/readyz" {
			isCurrent.Store(hasCaughtUp())
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintf(w, `{"status": "unready", "checks": [{"check": "caught_up", "ok": %t}]}`, isCurrent.Load())
			return
		}
		if !isCurrent.Load() {
			t.Errorf("%s was read before the node had caught up", r.URL.Path)
		}
		fmt.Fprint(w, "{}")
	}))
	t.Cleanup(starting.Close)

	api, err := client.New(client.Options{Endpoints: []string{starting.URL}})
	mustSucceed(t, err)
	t.Cleanup(api.Close)
	return api
}

func TestNoCommandActsOnTheStatusOfANodeThatReplaysItsLog(t *testing.T) {
	var looks atomic.Int32
	onSecondLook := func() bool { return looks.Add(1)%2 == 0 }

	mustSucceed(t, new(backupConfig).awaitSnapshots(t.Context(), startingNode(t, onSecondLook), nil))

	s := &setupRun{out: &strings.Builder{}}
	s.api = startingNode(t, onSecondLook)
	_, err := s.readMembership(t.Context())
	mustSucceed(t, err)

	s.api = startingNode(t, onSecondLook)
	mustSucceed(t, s.checkOtherNodesCanEncrypt(t.Context()))
}

func TestEncryptingAtAnOlderLevelWarnsThatThereIsNoWayBack(t *testing.T) {
	var out strings.Builder
	s := &setupRun{out: &out, api: startingNode(t, func() bool { return true })} // its status has the level 0
	mustSucceed(t, s.checkOtherNodesCanEncrypt(t.Context()))
	if !strings.Contains(out.String(), "cannot go back to release 1.0.0") {
		t.Errorf("it prints %q", &out)
	}
}

func TestABackupFailsIfTheNodeDoesNotCatchUp(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	var looks atomic.Int32
	api := startingNode(t, func() bool {
		if looks.Add(1) == 2 {
			cancel()
		}
		return false
	})
	if err := new(backupConfig).awaitSnapshots(ctx, api, nil); !strings.Contains(fmt.Sprint(err), "has not caught up") {
		t.Error(err)
	}
}

func TestASetupRestartsNoNodeThatIsStillCatchingUp(t *testing.T) {
	s := &setupRun{}
	for name, check := range map[string]func(context.Context) error{
		"restart": s.checkMayRestartNode, "encryption": s.checkOtherNodesCanEncrypt, "growth": s.checkSingleNode,
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var looks atomic.Int32
		s.api = startingNode(t, func() bool {
			if looks.Add(1) == 2 {
				cancel()
			}
			return false
		})

		err := check(ctx)
		if !errors.Is(err, errNotCaughtUp) || strings.Contains(err.Error(), "does not answer") {
			t.Errorf("the check of the %s returns %v", name, err)
		}
		cancel()
	}
}
