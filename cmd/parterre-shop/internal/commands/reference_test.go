package commands

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/reference"
)

func TestReferenceOfCommands(t *testing.T) {
	variable := func(flag string) string {
		if app.VariableOfFlag[flag] == "" {
			return ""
		}
		return reference.Code(app.VariableOfFlag[flag])
	}
	key := func(flag string) string {
		if flag == "shops" || flag == "config" {
			return ""
		}
		return reference.Code(flag + ":")
	}
	reference.Program(t, NewRoot, []string{"serve"}, variable, key)
}

func TestReferenceOfMetrics(t *testing.T) {
	e, serving := &app.Exporter{}, make(chan struct{})
	e.Handler()
	e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.Exporter, c.Ready = e, func() { close(serving) } })
	select {
	case <-serving:
	case <-time.After(e2e.Patience):
		t.Fatal("the shop does not serve")
	}
	registries := []*prometheus.Registry{e.Ports.(*prometheus.Registry)}
	for registry := range e.Registries.Range {
		registries = append(registries, registry.(*prometheus.Registry))
	}
	reference.Metrics(t, "parterre-shop", registries...)
}
