package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/compare"
	"github.com/parterre/parterre/bench/peers"
)

// headlineSystems returns the systems of --headline with an older version.
func headlineSystems(t *testing.T) []compare.System {
	t.Helper()
	c := goodComparison()
	c.headline, c.tls = true, nil
	if err := c.check(func(string) bool { return false }); err != nil {
		t.Fatal(err)
	}
	return onlyHeadline(c.systems("parterre"))
}

func TestTheHeadlineStartsOnlyItsOwnSystems(t *testing.T) {
	var got []string
	for _, s := range headlineSystems(t) {
		got = append(got, fmt.Sprint(s.Peer.Facts().Name, len(s.Modes), len(s.Cases)))
	}
	const want = "postgres1 0, postgres-sync2 0, redis-always1 0, parterre-before2 2, parterre3 2, " +
		"parterre-ordinary1 0, parterre-tls-none1 0, redis-replicas2 0, etcd2 0"
	if strings.Join(got, ", ") != want {
		t.Errorf("systems with their numbers of modes and cases: %q, want %s", got, want)
	}
}

func TestAColumnSaysHowItDiffersAndMeetsTheSameClients(t *testing.T) {
	systems := headlineSystems(t)
	for _, k := range columns {
		at := slices.IndexFunc(systems, func(s compare.System) bool { return s.Peer.Facts().Name == k.peer })
		if at < 0 || !slices.Contains(systems[at].Modes, k.mode) {
			t.Fatalf("%s is not measured", k.title)
		}
		facts := systems[at].Peer.Facts()
		mode := facts.Modes[slices.IndexFunc(facts.Modes, func(m peers.Mode) bool { return m.Name == k.mode })]
		for words, isTrue := range map[string]bool{
			"one copy":         facts.Copies == 1,
			"no HTTP":          systems[at].Family != ours && !mode.Web,
			"no TLS":           facts.TLS != peers.FullTLS,
			"ordinary clients": mode.Ordinary,
		} {
			if strings.Contains(k.title, words) != isTrue {
				t.Errorf("%s: %q is %t", k.title, words, isTrue)
			}
		}
		if k.rival() != "" && (k.rival() == oursOrdinary) != mode.Ordinary {
			t.Errorf("%s is compared with %s", k.title, k.rival())
		}
	}
}
