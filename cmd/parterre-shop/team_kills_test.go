//go:build peers

package main

import (
	"fmt"
	"net/http"
	"path"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/poll"
)

func TestTeamAShopThatIsKilledWhileItInvitesLeavesOnePersonAndOneKey(t *testing.T) {
	m := openTeam(t)
	m.stop()
	var isArmed atomic.Bool
	asked, killed := make(chan string), make(chan struct{})
	m.node = proxy(t, m.node, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPut || !isArmed.Swap(false) {
			return false
		}
		asked <- path.Base(r.URL.Path)
		<-killed
		return true
	})
	address, err := process.FreeAddress()
	succeeds(t, err)
	m.shop, m.olga.shop = "http://"+address, "http://"+address
	flags, variables := m.settings()
	s := &storm{t: t, args: append([]string{"serve"}, flags...), env: []string{asShop + "=1"}}
	for name, value := range variables {
		s.env = append(s.env, name+"="+value)
	}
	s.shops[0].address = address
	s.openLog(filepath.Join(t.ArtifactDir(), "shop.log"))
	start := func() {
		s.startShop(0)
		poll.For(t, "the shop serves", func() bool { return answerHas(http.Get(m.shop + "/staff/"))("API key") })
	}
	start()
	t.Cleanup(func() { s.shops[0].Kill() })
	for i, isKeyMade := range []bool{false, true} {
		name := fmt.Sprint("Carla", i)
		isArmed.Store(true)
		answered := make(chan bool)
		go func() { answered <- answerHas(m.olga.http.PostForm(m.shop+invitePath, personForm(name, "gate")))(name) }()
		select {
		case key := <-asked:
			if isKeyMade {
				m.key(t, key, "gate")
			}
		case <-answered:
			t.Fatal("the shop asked for no key")
		}
		s.shops[0].Kill()
		killed <- struct{}{}
		<-answered
		start()
		m.olga.get(m.shop+teamPath).says(name, "No access")
		m.hire(name, "gate")
		m.olga.isRefused(m.shop+invitePath, personForm(name, "gate"), http.StatusUnprocessableEntity, "address already")
		if rows, keys := m.count(`staff_people`), m.staffKeys(); rows != i+2 || len(keys) != rows {
			t.Errorf("%d people have the keys %v", rows, keys)
		}
	}
}
