//go:build hostsbench

package parterre

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/compare"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/peers"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

var hostRounds = flag.Int("rounds", 5, "rounds of the comparison")

// onHosts is a cluster from the package, on three fresh hosts.
type onHosts struct {
	Peer
	lab   *testhosts.Lab
	found func([]*testhosts.Host) (key string)
}

// hostedServer hides the processes of a server, since they are not the test's own.
type hostedServer struct {
	peers.Server
	hosts []*testhosts.Host
}

func (p onHosts) Start(ctx context.Context, setup peers.Setup) (peers.Server, error) {
	s := &server{setup: setup, cluster: &nodes.Cluster{}, tls: &tls.Config{RootCAs: x509.NewCertPool()}}
	var hosts []*testhosts.Host
	for number := 1; number <= nodeCount; number++ {
		h := p.lab.Host(number)
		h.Write("/etc/parterre/environment", fmt.Sprintf("GOMAXPROCS=%d\n", process.Share(nodeCount)))
		hosts = append(hosts, h)
		s.cluster.Nodes = append(s.cluster.Nodes, &nodes.Node{Name: fmt.Sprint("n", number), HTTP: h.Address + ":8080"})
	}
	s.key = p.found(hosts)
	syscall.Sync()
	for _, h := range hosts {
		h.Await("curl -fs 127.0.0.1:9080/readyz")
	}
	s.tls.RootCAs.AppendCertsFromPEM([]byte(hosts[0].Read("/etc/parterre/ca.crt")))
	s.api = p.lab.Client(s.key, hosts...)
	return hostedServer{s, hosts}, s.putChart(ctx)
}

func (s hostedServer) Close() error {
	for _, h := range s.hosts {
		h.Replace()
	}
	syscall.Sync() // so that no earlier write falls into a measurement
	return nil
}

func foundBySetup(hosts []*testhosts.Host) (key string) {
	out := hosts[0].Run("parterre setup")
	for _, h := range hosts[1:] {
		h.Run("parterre setup " + testhosts.Token(out))
	}
	return testhosts.Key(out)
}

// The published row runs on loopback, where it needs no key. Its settings also run on the hosts, which shows what
// their network and a key cost.
func TestSpeedOfAClusterFromSetup(t *testing.T) {
	testhosts.Run(t, func(lab *testhosts.Lab) {
		foundByHand := func(hosts []*testhosts.Host) (key string) {
			lab.ConfigureByHand(hosts...)
			for _, h := range hosts {
				h.Run("systemctl start parterre")
			}
			return testhosts.Key(hosts[0].Await("parterre key make bench --role seller --role planner"))
		}
		options := compare.Options{
			Hall: peers.Arena, Works: []compare.Work{compare.Chosen}, Clients: []int{64, 256},
			Rounds: *hostRounds, Duration: 1500 * time.Millisecond, Dir: lab.Dir, Seed: 7,
		}
		const published, byHand, fromSetup = "published", "published-on-hosts", "setup"
		for _, p := range []peers.Peer{
			Peer{Name: published, TLS: peers.FullTLS, Binary: lab.Built + "/parterre"},
			onHosts{Peer{Name: byHand, TLS: peers.FullTLS}, lab, foundByHand},
			onHosts{Peer{Name: fromSetup, TLS: peers.FullTLS}, lab, foundBySetup},
		} {
			options.Systems = append(options.Systems, compare.System{Peer: p, Ours: true, Modes: []string{HTTP}})
		}
		result, err := compare.Run(t.Context(), options)
		if err != nil {
			t.Fatal(err)
		}
		for _, clients := range options.Clients {
			show := func(title, dividend, divisor string) {
				spread := result.Measure(&compare.Target{
					Ours:   compare.Select{Peer: dividend, Work: compare.Chosen, Clients: clients},
					Theirs: compare.Select{Peer: divisor, Work: compare.Chosen, Clients: clients},
					Value:  report.OrdersPerSecond,
				}).Measured
				t.Logf("%3d connections, %-30s %s (%s–%s)", clients, title,
					report.Number(spread.Median), report.Number(spread.Least), report.Number(spread.Most))
			}
			for _, name := range []string{published, byHand, fromSetup} {
				show(name+", orders/s", name, "")
			}
			for _, name := range []string{published, byHand} {
				show(fromSetup+" ÷ "+name, fromSetup, name)
			}
		}
	})
}
