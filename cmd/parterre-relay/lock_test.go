//go:build peers

package main

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/cmd/parterre-relay/webhook"
)

// heard is a log that remembers its messages.
type heard struct {
	slog.Handler
	messages sync.Map
}

func (h *heard) Enabled(context.Context, slog.Level) bool { return true }

func (h *heard) Handle(_ context.Context, r slog.Record) error {
	h.messages.Store(r.Message, nil)
	return nil
}

func (h *heard) has(message string) bool {
	_, found := h.messages.Load(message)
	return found
}

const (
	sends = "this relay sends the webhooks"
	waits = "another relay sends the webhooks; this one takes over when that one ends"
)

// startHeardSender runs a sender without endpoints until the test ends, and returns its log.
func startHeardSender(t *testing.T, dsn string) *heard {
	db, err := salesdb.OpenPostgres(dsn)
	if err != nil {
		t.Fatal(err)
	}
	log := &heard{Handler: slog.DiscardHandler}
	var sending sync.WaitGroup
	sending.Go(func() {
		webhook.NewSender(&webhook.Config{}, db, slog.New(log), prometheus.NewRegistry()).Run(t.Context())
	})
	t.Cleanup(func() {
		sending.Wait()
		_ = db.Close()
	})
	return log
}

func TestARelayThatVanishesRightAfterItHasTheLockSendsNothing(t *testing.T) {
	t.Parallel()
	network := pgtest.Before(t, pgtest.Database(t))
	network.VanishBefore("select endpoint from webhook_endpoints")
	log := startHeardSender(t, network.DSN())
	await(t, "the relay reads the endpoints", network.IsGone)
	network.Reset()
	if log.has(sends) {
		t.Error("the relay claims to send before it has renewed its lock")
	}
}

func TestAnotherRelayTakesOverFromOneThatVanishes(t *testing.T) {
	t.Parallel()
	for name, pooled := range map[string]bool{"direct": false, "pooled": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := pgtest.Database(t)
			if pooled {
				dsn = pgtest.Pooler(t, dsn)
			}
			network := pgtest.Before(t, dsn)
			first := startHeardSender(t, network.DSN())
			await(t, "the first relay sends", func() bool { return first.has(sends) })
			second := startHeardSender(t, dsn)
			await(t, "the second relay waits", func() bool { return second.has(waits) })
			if second.has(sends) {
				t.Fatal("both relays send")
			}
			network.Vanish()
			vanished := time.Now()
			await(t, "the second relay sends", func() bool { return second.has(sends) })
			t.Logf("it took over after %s", time.Since(vanished).Round(time.Second))
			if !first.has("this relay stops sending the webhooks") {
				t.Error("the first relay has not stopped")
			}
		})
	}
}
