package main

import (
	"slices"
	"strings"
	"testing"
)

func TestTheCostOfTLSIsMeasuredForBothVersionsSideBySide(t *testing.T) {
	c := goodComparison()
	c.tlsCost, c.tls = true, nil
	if err := c.check(func(flag string) bool { return flag == "clients" }); err == nil ||
		!strings.Contains(err.Error(), "--clients") {
		t.Errorf("with --clients: %v", err)
	}
	if err := c.check(func(string) bool { return false }); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, s := range onlyTLSCost(c.systems("parterre")) {
		got = append(got, s.Peer.Facts().Name+": "+s.Peer.Facts().TLS.String())
	}
	want := []string{
		"parterre-before: TLS to clients",
		"parterre: TLS to clients",
		"parterre-before-tls-none: no TLS",
		"parterre-tls-none: no TLS",
		"parterre-before-tls-all: TLS to clients and between nodes",
		"parterre-tls-all: TLS to clients and between nodes",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the systems are %q, want %q", got, want)
	}
}
