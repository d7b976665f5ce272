//go:build peers

package operations

import (
	"fmt"
	"net/http"
	"path"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestTeamAShopThatIsKilledWhileItInvitesLeavesOnePersonAndOneKey(t *testing.T) {
	m := e2e.OpenTeam(t)
	m.Stop()
	var isArmed atomic.Bool
	asked, killed := make(chan string), make(chan struct{})
	m.Node = e2e.Proxy(t, m.Node, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPut || !isArmed.Swap(false) {
			return false
		}
		asked <- path.Base(r.URL.Path)
		<-killed
		return true
	})
	address, err := process.FreeAddress()
	e2e.Succeeds(t, err)
	m.Shop, m.Olga.Shop = "http://"+address, "http://"+address
	flags, variables := m.Settings()
	s := &storm{t: t, args: append([]string{"serve"}, flags...), env: []string{asShop + "=1"}}
	for name, value := range variables {
		s.env = append(s.env, name+"="+value)
	}
	s.shops[0].address = address
	s.openLog(filepath.Join(t.ArtifactDir(), "shop.log"))
	start := func() {
		s.startShop(0)
		poll.For(t, "the shop serves", func() bool { return answerHas(http.Get(m.Shop + "/staff/"))("API key") })
	}
	start()
	t.Cleanup(func() { s.shops[0].Kill() })
	for i, isKeyMade := range []bool{false, true} {
		name := fmt.Sprint("Carla", i)
		isArmed.Store(true)
		answered := make(chan bool)
		go func() {
			answered <- answerHas(m.Olga.HTTP.PostForm(m.Shop+e2e.InvitePath, e2e.PersonForm(name, "gate")))(name)
		}()
		select {
		case key := <-asked:
			if isKeyMade {
				m.Key(t, key, "gate")
			}
		case <-answered:
			t.Fatal("the shop asked for no key")
		}
		s.shops[0].Kill()
		killed <- struct{}{}
		<-answered
		start()
		m.Olga.Get(m.Shop+e2e.TeamPath).Says(name, "No access")
		m.Hire(name, "gate")
		m.Olga.IsRefused(m.Shop+e2e.InvitePath, e2e.PersonForm(name, "gate"), http.StatusUnprocessableEntity,
			"address already")
		if rows, keys := m.Count(`staff_people`), m.StaffKeys(); rows != i+2 || len(keys) != rows {
			t.Errorf("%d people have the keys %v", rows, keys)
		}
	}
}
