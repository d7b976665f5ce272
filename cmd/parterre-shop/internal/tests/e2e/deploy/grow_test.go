//go:build deploy

package deploy

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// packagedServer has the package's files and users, but no systemd: the test runs each unit's command as its user.
type packagedServer struct {
	*container
	address  string
	services map[string]*container
}

func (l *lab) newPackagedServer(name, address string) *packagedServer {
	s := &packagedServer{l.newContainer(name, "debian", "0:0", address), address, map[string]*container{}}
	l.sh(`umask 022 && cd deploy/systemd && rm -rf $1/etc/parterre && mkdir $1/root
		install -Dm 644 -t $1/etc/parterre parterre.yaml
		install -Dt $1/usr/lib/parterre nightly-backup
		systemd-sysusers --root $1 - <sysusers.conf`, s.root)
	for _, program := range []string{"/parterre", "/parterre-shop"} {
		s.mount(l.built+program, "/usr/bin"+program, true)
	}
	return s
}

func (s *packagedServer) startUnit(unit string) {
	setting := func(name string) string { return s.lab.sh(`sed -n s/^$2=//p deploy/systemd/$1.service`, unit, name) }
	service, user, command := *s.container, setting("User"), strings.Fields(setting("ExecStart"))
	service.name, service.user, service.env = s.name+"-"+unit, user+":"+user, strings.Fields(setting("Environment"))
	s.run("install", "-d", "-m", "700", "-o", user, "-g", user, "/var/lib/"+setting("StateDirectory"))
	if setting("Type") == "oneshot" {
		service.run(command...)
		return
	}
	service.start(service.complete(command, nil)...)
	s.services[unit] = &service
}

// follow carries out a block of the page as root, and returns the output of its last commands.
func (s *packagedServer) follow(block string) (out string) {
	s.lab.t.Helper()
	before, after, hasUnits := strings.Cut("\n"+block, "\nsystemctl ")
	out = s.run("bash", "-euc", "cd /root"+before)
	if !hasUnits {
		return out
	}
	line, after, _ := strings.Cut(after, "\n")
	words := strings.Fields(strings.Replace(line, "enable --now", "start", 1))
	if !slices.Contains([]string{"start", "stop", "restart"}, words[0]) {
		s.lab.t.Fatalf("the test cannot run systemctl %s", line)
	}
	for _, unit := range words[1:] {
		if words[0] != "start" {
			s.services[unit].stop()
		}
		if words[0] != "stop" {
			s.startUnit(unit)
		}
	}
	return s.follow(after)
}

const untilReady = "until curl -fs localhost:9080/readyz; do sleep 0.2; done"

// setUp leaves the files and services of `parterre-shop setup`, which itself needs systemd, but without HTTPS.
func (s *packagedServer) setUp() (boss string) {
	s.lab.sh(`printf %s "$2" >>$1/etc/parterre/parterre.yaml`, s.root, install.NodeAddition)
	s.follow("systemctl start parterre\n" + untilReady)
	key := s.follow("parterre key make shop --role box_office,planner")
	file := install.ShopFile(s.lab.Shop, "http://127.0.0.1:8080", key)
	s.lab.sh(`printf %s "$2" >$1/root/shop.yaml`, s.root,
		strings.Replace(file, "https: auto", "http: "+s.address+":8090", 1))
	s.follow("install -m 640 -g parterre-shop shop.yaml /etc/parterre\nsystemctl start parterre-shop")
	return s.follow("parterre key make boss --role operator,box_office,planner")
}

// tunnel returns a URL that leads the test to the node while it listens on loopback.
func (s *packagedServer) tunnel() string {
	s.lab.sh(`printf 'listen node\n bind %s:8000\n server node 127.0.0.1:8080\n' $2 >$1/tunnel.cfg`, s.root, s.address)
	s.start("haproxy", "-n", "100", "-f", "/tunnel.cfg")
	return "http://" + s.address + ":8000"
}

func TestDeployGrowsFromOneServerToThreeNodes(t *testing.T) {
	inLab(t, func(l *lab) {
		page := l.blocksOf("docs/how-to/shop/grow.md", 5)
		prepare, move, join, add, backUp := page[0], page[1], page[2], page[3], page[4]
		n1 := l.newPackagedServer("n1", "10.0.0.1")
		l.Shop = "http://10.0.0.1:8090"
		l.Bank.Webhook = l.Shop + "/webhooks/payment"
		boss := n1.setUp()
		l.useKey(boss, client.Options{Endpoints: []string{n1.tunnel()}})
		l.openSale()
		before, choosing := l.sell("before"), e2e.NewBuyer(t).Choose(l.Street, "1")
		paying := e2e.NewBuyer(t).Choose(l.Street, "1").Send("checkout", e2e.Who("paying"))
		l.fillLog()
		goesOn, finish := l.keepSelling()
		defer finish()

		n2, n3 := l.newPackagedServer("n2", "10.0.0.2"), l.newPackagedServer("n3", "10.0.0.3")
		l.sh(l.blocksOf("docs/how-to/cluster/tls.md", 1)[0])
		for _, s := range []*packagedServer{n1, n2, n3} {
			l.sh(`cp ca.crt $2.crt $2.key $1/root`, s.root, s.name)
			s.follow(strings.Replace(prepare, "n1 address=10.0.0.1", s.name+" address="+s.address, 1))
		}
		n1.follow(move)
		goesOn()
		n2.follow(join)
		n3.follow(join)
		goesOn()
		if list := n1.follow(add); len(voterLines.FindAllString(list, -1)) != 3 {
			t.Fatalf("there must be three voters:\n%s", list)
		}
		l.sh(`grep -i 'installed remote snapshot' n2-parterre.log`)
		goesOn()
		n1.services["parterre"].process.Kill()
		goesOn()

		choosing.Pay("choosing")
		paying.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
		l.useKey(boss, client.Options{Endpoints: []string{"https://10.0.0.2:8080"}, TLS: l.trusting("ca.crt")})
		buyers := append(finish(), before, choosing, paying)
		l.keeps(buyers...)
		for _, s := range []*packagedServer{n2, n3} {
			s.follow(backUp + "\nparterre backup verify --archive file:///var/lib/parterre-backup/node/latest/")
		}

		// The first node counts again after its restart, although its snapshot has an address on loopback.
		n1.follow("systemctl start parterre\n" + untilReady + "\nsystemctl start parterre-shop-backup parterre-backup")
		n3.services["parterre"].process.Kill()
		n2.services["parterre"].process.Kill()
		n2.follow("systemctl start parterre\n" + untilReady)
		l.keeps(append(buyers, l.sell("after"))...)
	})
}

// fillLog writes more entries than a node keeps behind a snapshot. As on a server that has sold for months, new nodes
// then get the backup's snapshot, in which n1 is still on loopback.
func (l *lab) fillLog() {
	for i := range 2200 {
		l.KeyFor(l.t, "filler", []string{fmt.Sprint("event", i)}, "reader")
	}
}

var voterLines = regexp.MustCompile(`(?m)^n\d  .*\bvoter\b`)

// keepSelling lets one buyer after the other buy a ticket. goesOn waits for a whole purchase from now on; finish ends
// the sale and returns the buyers.
func (l *lab) keepSelling() (goesOn func(), finish func() []*e2e.Buyer) {
	var buyers []*e2e.Buyer
	var sold atomic.Int32
	var isOver atomic.Bool
	var selling sync.WaitGroup
	selling.Go(func() {
		l.t.Run("buyers meanwhile", func(t *testing.T) {
			for ; !isOver.Load(); time.Sleep(300 * time.Millisecond) { // the seats must last
				b := e2e.NewBuyer(t)
				b.HTTP.Transport = reconnecting{}
				buyers = append(buyers, b.Buy(l.Street, fmt.Sprint("buyer", len(buyers)), "1"))
				sold.Add(1)
			}
		})
	})
	goesOn = func() {
		l.t.Helper()
		want := sold.Load() + 2
		poll.For(l.t, "the sale goes on", func() bool { return sold.Load() >= want || l.t.Failed() })
	}
	return goesOn, func() []*e2e.Buyer {
		isOver.Store(true)
		selling.Wait()
		return buyers
	}
}

// reconnecting repeats a request while the shop is down or unavailable, as a buyer does.
type reconnecting struct{}

func (reconnecting) RoundTrip(r *http.Request) (*http.Response, error) {
	for end := time.Now().Add(e2e.Patience); ; time.Sleep(200 * time.Millisecond) {
		again := r.Clone(r.Context())
		if r.Body != nil {
			again.Body, _ = r.GetBody() // a form is in memory
		}
		answer, err := http.DefaultTransport.RoundTrip(again)
		if err == nil && answer.StatusCode != http.StatusServiceUnavailable || time.Now().After(end) {
			return answer, err
		} else if err == nil {
			_ = answer.Body.Close()
		}
	}
}
