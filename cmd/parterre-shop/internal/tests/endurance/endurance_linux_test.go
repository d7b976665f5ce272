package endurance

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/internal/unreliable"
)

var (
	programs     = flag.String("programs", "", "directory with the programs to test (default: build them)")
	realTimeouts = flag.Bool("real-timeouts", false, "leave the programs' timeouts as they are")
)

const (
	// patience bounds every wait, except for a server's timeouts if they are the real ones.
	patience = 3 * time.Minute
	// realPatience exceeds the longest wait: an HTTP/2 stream may idle for 10 minutes, and its connection for 11 more.
	realPatience = 25 * time.Minute

	clientsAtOnce = 8
	fewFiles      = 256
	crowd         = 300 // stalled clients at each port of a program with few files
)

func TestUnreliableClientsHarmNoProgram(t *testing.T) {
	linkerFlags := shortTimeouts
	if *realTimeouts {
		linkerFlags = ""
	}
	quick := build(t, linkerFlags, node, shop, relay)
	// With short timeouts, no stalled client would be left at the end of a node's drain.
	patient := maps.Clone(quick)
	maps.Copy(patient, build(t, "", node))
	patient[gateway] = patient[node]
	var all sync.WaitGroup
	for _, c := range []struct {
		name string
		setup
		test func(*site)
	}{
		{"fast path, shop and relay", setup{programs: quick, shop: true}, (*site).testAllClients},
		{"without the fast path", setup{programs: quick, netHTTP: true}, (*site).testAllClients},
		{"TLS", setup{programs: quick, tls: true}, (*site).testAllClients},
		{"TLS without the fast path", setup{programs: quick, tls: true, netHTTP: true}, (*site).testAllClients},
		{"few files", setup{programs: quick, shop: true, files: fewFiles}, (*site).testCrowds},
		{"SIGTERM", setup{programs: patient, shop: true, gateway: true}, (*site).testTermination},
		{"SIGTERM with TLS", setup{programs: patient, tls: true}, (*site).testTermination},
	} {
		// The cases mostly wait, so all run at once. t.Parallel would allow only one for each processor.
		all.Go(func() { t.Run(c.name, func(t *testing.T) { c.test(newSite(t, c.setup)) }) })
	}
	all.Wait()
}

// testAllClients sends every sort of client to every port.
func (s *site) testAllClients() {
	s.endure(func() []*unreliable.Stopped { return s.send(clientsOf(s.all)) })
}

// testCrowds stalls more clients at each port than the program can open files, and takes a snapshot meanwhile.
func (s *site) testCrowds() {
	s.endure(func() (stalled []*unreliable.Stopped) {
		for _, p := range slices.Backward(s.all) { // the peer port drops its clients soonest, so it comes last
			for _, t := range p.targets {
				c := unreliable.Client{Port: t.Port, Exchange: t.exchanges[0]}
				c.Stage, c.Way = unreliable.InBody, unreliable.Silence // without a body, it is idle after its request
				some := s.sendAtOnce(slices.Repeat([]unreliable.Client{c}, crowd))
				stalled = append(stalled, some...)
				if len(some) == 0 {
					s.t.Errorf("no client got to stall: %s", c)
				}
			}
		}
		s.check("no snapshot", patience, func() error { return s.api.Snapshot(s.t.Context()) })
		return stalled
	})
}

// testTermination ends all programs among unreliable clients. A gateway goes first, and buyers turn to the voter.
func (s *site) testTermination() {
	s.startBuyers()
	if s.gateway {
		s.terminate(s.all[1])
		s.all = slices.Delete(s.all, 1, 2)
		s.checkBuyers()
		if _, failed := s.buyers[0].progress(); failed != nil {
			s.t.Errorf("a purchase has failed, although the voter served: %v", failed)
		}
	}
	s.terminate(s.all...)
}

// terminate ends programs while all sorts of silent clients are connected to them, and others come and break off.
func (s *site) terminate(some ...*program) {
	var silent, others []unreliable.Client
	for _, c := range clientsOf(some) {
		switch c.Way {
		case unreliable.Silence:
			silent = append(silent, c)
		case unreliable.Reset:
			others = append(others, c)
		}
	}
	s.send(silent)
	s.checkBuyers()
	var all sync.WaitGroup
	all.Go(func() { s.sendAtOnce(others) })
	for _, p := range some {
		all.Go(func() {
			if err := p.terminate(s.t.Context()); err != nil {
				s.t.Error(err)
			}
		})
	}
	all.Wait()
}

// endure runs disturb beside well-behaved buyers, and checks that the site recovers. The clients that disturb returns
// do not help with that: they keep their sockets.
func (s *site) endure(disturb func() []*unreliable.Stopped) {
	rest := map[*program]usage{}
	for _, p := range s.all {
		s.must(s.retry(patience, func() (err error) {
			rest[p], err = s.usage(p)
			return err
		}))
	}
	stopBuyers := s.startBuyers()
	stopped := disturb()
	s.checkBuyers()
	stopBuyers()
	s.api.Close()

	limit := patience
	if *realTimeouts {
		limit = realPatience
	}
	s.checkDropped(limit, stopped)
	for _, p := range s.all {
		s.check(p.name+" does not return to rest", patience, func() error {
			now, err := s.usage(p)
			return errors.Join(err, now.above(rest[p]))
		})
	}
	for _, p := range slices.Backward(s.all) {
		if err := p.terminate(s.t.Context()); err != nil {
			s.t.Error(err)
		}
	}
}

// check fails the test unless a condition comes true within a limit. It ends the test if a process has ended.
func (s *site) check(failure string, limit time.Duration, condition func() error) {
	s.t.Helper()
	err := s.retry(limit, condition)
	s.must(s.ended())
	if err != nil {
		s.t.Errorf("%s: %v", failure, err)
	}
}

// checkDropped waits until the servers have closed the connections of stopped clients. A silent client of a live stream
// may stay, because its kernel takes the little that the server sends. Such clients leave here.
func (s *site) checkDropped(limit time.Duration, stopped []*unreliable.Stopped) {
	stopped = slices.DeleteFunc(stopped, func(c *unreliable.Stopped) bool {
		listens := c.Way == unreliable.Silence && c.Exchange.Endless && c.Stage >= unreliable.BeforeAnswer
		if listens {
			c.Close()
		}
		return listens || c.Way == unreliable.Reset || c.Way == unreliable.Close
	})
	s.check("clients are not dropped", limit, func() error {
		kept, err := stillConnected(stopped)
		if err != nil || len(kept) == 0 {
			return err
		}
		names := make([]string, 0, len(kept))
		for _, c := range kept {
			names = append(names, c.String())
		}
		slices.Sort(names)
		list := strings.Join(slices.Compact(names), "\n")
		return fmt.Errorf("%d of %d are connected:\n%s", len(kept), len(stopped), list)
	})
}

// clientsOf returns every sort of client for every port of some programs. The late stages come first: they need a free
// slot, which a stalled client of an earlier stage may keep.
func clientsOf(some []*program) (all []unreliable.Client) {
	for _, p := range some {
		for _, t := range p.targets {
			all = append(all, unreliable.Clients(t.Port, t.exchanges...)...)
		}
	}
	slices.SortStableFunc(all, func(a, b unreliable.Client) int { return int(b.Stage - a.Stage) })
	return all
}

// send runs clients, and makes sure that each reaches its stage. On a busy machine that may take several attempts.
func (s *site) send(clients []unreliable.Client) []*unreliable.Stopped {
	stopped := make([]*unreliable.Stopped, len(clients))
	group, ctx := errgroup.WithContext(s.t.Context())
	group.SetLimit(clientsAtOnce)
	for i, c := range clients {
		group.Go(func() error {
			return s.retry(patience, func() (err error) {
				if ctx.Err() == nil { // otherwise another client has failed the test
					stopped[i], err = s.run(c)
				}
				return err
			})
		})
	}
	s.must(group.Wait())
	s.t.Logf("%d sorts of client have stopped", len(clients))
	return stopped
}

// sendAtOnce runs clients all at once, and returns those that reached their stage. A server may refuse them.
func (s *site) sendAtOnce(clients []unreliable.Client) []*unreliable.Stopped {
	stopped := make([]*unreliable.Stopped, len(clients))
	var all sync.WaitGroup
	for i, c := range clients {
		all.Go(func() { stopped[i], _ = s.run(c) })
	}
	all.Wait()
	return slices.DeleteFunc(stopped, func(c *unreliable.Stopped) bool { return c == nil })
}

// run runs a client, which keeps its socket until the test ends. An answer must be the one that the exchange is meant
// to get: a refusal would test little.
func (s *site) run(c unreliable.Client) (*unreliable.Stopped, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience/4)
	defer cancel()
	stopped, err := c.Run(ctx)
	if err != nil {
		return nil, err
	}
	long := c.Stage == unreliable.Idle && strings.HasPrefix(c.Exchange.Name, "long")
	if long && stopped.BodyBytes < longBytes || stopped.Status >= http.StatusBadRequest {
		stopped.Close()
		return nil, fmt.Errorf("%s: the answer is %+v", c, stopped.Answer)
	}
	s.t.Cleanup(stopped.Close)
	return stopped, nil
}
