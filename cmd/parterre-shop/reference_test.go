package main

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/reference"
)

func TestReferenceOfCommands(t *testing.T) {
	variable := func(flag string) string {
		if variableOfFlag[flag] == "" {
			return ""
		}
		return reference.Code(variableOfFlag[flag])
	}
	key := func(flag string) string {
		if flag == "shops" || flag == "config" {
			return ""
		}
		return reference.Code(flag + ":")
	}
	reference.Program(t, newRoot, []string{"serve"}, variable, key)
}

func TestReferenceOfMetrics(t *testing.T) {
	e, serving := &exporter{}, make(chan struct{})
	e.handler()
	openAt(t, shoptest.StartNode(t), func(c *config) { c.exporter, c.ready = e, func() { close(serving) } })
	select {
	case <-serving:
	case <-time.After(patience):
		t.Fatal("the shop does not serve")
	}
	registries := []*prometheus.Registry{e.ports.(*prometheus.Registry)}
	for registry := range e.registries.Range {
		registries = append(registries, registry.(*prometheus.Registry))
	}
	reference.Metrics(t, "parterre-shop", registries...)
}
