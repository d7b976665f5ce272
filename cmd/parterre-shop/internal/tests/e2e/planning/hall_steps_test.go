package planning

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Two open pages take a step at once. The slower one must not resume a sale that the other has left paused.
func TestTheStepsOfAChangeOfTheHallTakeTurns(t *testing.T) {
	var holdsNextMove atomic.Bool
	isHeld, goOn := make(chan struct{}), make(chan struct{})
	node := e2e.Proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/move") && holdsNextMove.CompareAndSwap(true, false) {
			close(isHeld)
			<-goOn
		}
		return false
	})

	s, ctx := e2e.OpenAt(t, node, func(*app.Config) {}), t.Context()
	for name, drawing := range map[string]string{
		"club": e2e.ClubHall, "renamed": strings.Replace(e2e.ClubHall, `"A"`, `"B"`, 1),
	} {
		_, err := s.Core.PutChart(ctx, name, client.Drawing(drawing))
		e2e.Succeeds(t, err)
	}
	m := &houseManager{PlainBrowser: s.SignIn(t, "/staff/", s.Key(t, "olga", "planner")), Street: s}
	m.opensClub(t, "gig", 30, 0)

	// The new hall has no name for the blocked seat. A cart keeps the change waiting.
	_, err := s.Core.Block(ctx, "gig", client.Selection{Seats: []string{"A-1-1"}})
	e2e.Succeeds(t, err)
	cart, err := s.Core.Hold(ctx, "gig", e2e.SeatsNamed("A-1-2"))
	e2e.Succeeds(t, err)
	m.Open("/staff/events/gig/hall?chart=renamed")
	m.Press("Move the event")
	m.Press("Pause the sale and go on")
	e2e.Succeeds(t, s.Core.Release(ctx, "gig", cart.Hold))

	step := func() {
		answer, err := m.HTTP.PostForm(s.Shop+"/staff/events/gig/hall/step", nil)
		if err != nil {
			t.Error(err)
			return
		}
		_ = answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			t.Errorf("a step gets %s", answer.Status)
		}
	}

	var steps sync.WaitGroup
	holdsNextMove.Store(true)
	steps.Go(step)
	select {
	case <-isHeld:
	case <-time.After(e2e.Patience):
		t.Fatal("the first step tries no move")
	}

	hasOvertaken := make(chan struct{})
	steps.Go(func() {
		defer close(hasOvertaken)
		step()
	})
	select {
	case <-hasOvertaken:
		t.Error("the second step has not waited for the first")
	case <-time.After(time.Second): // nothing shows that a step waits
	}
	close(goOn)
	steps.Wait()

	e, err := s.Core.Event(ctx, "gig", client.Strong())
	e2e.Succeeds(t, err)
	if e.Chart != "renamed" || e.State != "paused" {
		t.Errorf("the event is %s in the chart %s", e.State, e.Chart)
	}
}
