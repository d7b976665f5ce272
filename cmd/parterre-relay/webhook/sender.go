package webhook

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

const (
	// parallel is how many events an endpoint gets at once, unless it has a concurrency.
	parallel = 16
	// pollInterval is how often the database is asked for news.
	pollInterval = 250 * time.Millisecond
	faultPause   = 2 * time.Second
	// The pause after a failure doubles from the first to the last.
	firstPause = 2 * time.Second
	lastPause  = 10 * time.Minute
	// upkeepInterval is the pause between two foldings, or two counts of a backlog. After a long run the pause is
	// upkeepRest times that run, so that a huge backlog does not keep the database busy.
	upkeepInterval = 2 * time.Second
	upkeepRest     = 20
	maxUpkeepPause = time.Minute
)

// Sender sends what changes to the endpoints.
type Sender struct {
	config *Config
	db     *sql.DB
	log    *slog.Logger
	began  time.Time
	sent   *prometheus.CounterVec
	off    *prometheus.GaugeVec

	backlogMessages, backlogSeconds, copyLag *prometheus.GaugeVec
}

// NewSender makes a sender for a database that package salesdb fills.
func NewSender(config *Config, db *sql.DB, log *slog.Logger, registry prometheus.Registerer) *Sender {
	for i := range config.Endpoints {
		for _, kind := range config.Endpoints[i].unknownTypes() {
			log.Warn("this version knows no such type of change, so the endpoint may never get one: check its types",
				"endpoint", config.Endpoints[i].Name, "type", kind, "known", strings.Join(client.ChangeTypes(), " "))
		}
	}
	metrics := promauto.With(registry)
	return &Sender{
		config: config, db: db, log: log, began: time.Now(),
		sent: metrics.NewCounterVec(prometheus.CounterOpts{
			Name: "parterre_relay_webhooks_total",
			Help: "Attempts to send a change as a webhook, by outcome: sent or failed.",
		}, []string{"endpoint", "outcome"}),
		off: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_relay_webhook_endpoint_off",
			Help: "1 if the endpoint is switched off, because it answered with status 410 or failed for too long.",
		}, []string{"endpoint"}),
		backlogMessages: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_relay_webhook_backlog_messages",
			Help: "Changes in the database that an endpoint subscribes to, but has not accepted yet.",
		}, []string{"endpoint"}),
		backlogSeconds: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_relay_webhook_backlog_seconds",
			Help: "Age of the oldest change that an endpoint has not accepted yet. 0 means that no change is waiting.",
		}, []string{"endpoint"}),
		copyLag: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_relay_webhook_copy_lag_seconds",
			Help: "How far the copy in the database is behind the cluster.",
		}, nil),
	}
}

// Run sends until ctx ends. Faults of the database are logged, and it goes on when they are over.
func (s *Sender) Run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := s.runAlone(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("webhooks wait for the database", "error", err)
			pause(ctx, faultPause)
		}
	}
}

// runAlone sends as long as this process has the lock, so that no other mixes up the order.
func (s *Sender) runAlone(ctx context.Context) error {
	if err := salesdb.Migrate(ctx, s.db); err != nil {
		return err
	}
	lock, err := s.awaitLock(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = lock.Rollback() }() // a lock that cannot be given back ends by itself
	measured, err := s.withFormerEndpoints(ctx)
	if err != nil {
		return err
	}
	if err := renew(ctx, lock); err != nil { // reading the endpoints may have taken longer than the lock lasts
		return fmt.Errorf("the lock is lost: %w", err)
	}
	s.log.Info("this relay sends the webhooks")
	defer s.backlogMessages.Reset() // only the relay that sends has current figures
	defer s.backlogSeconds.Reset()
	defer s.copyLag.Reset()
	ctx, stop := context.WithCancel(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer stop()
	for i := range s.config.Endpoints {
		deliver := func() { s.newDelivery(&s.config.Endpoints[i]).run(ctx) }
		all.Go(guard.Task(s.log, "delivering webhooks").Restarting(ctx, deliver))
	}
	for _, e := range measured {
		all.Go(guard.Task(s.log, "counting a backlog").Restarting(ctx, func() {
			s.keepUp(ctx, func() error { return s.measureBacklog(ctx, e) })
		}))
	}
	all.Go(guard.Task(s.log, "measuring the copy's lag").Restarting(ctx, func() {
		s.keepUp(ctx, func() error { return s.measureCopyLag(ctx) })
	}))
	all.Go(guard.Task(s.log, "folding positions").Restarting(ctx, func() {
		s.keepUp(ctx, func() error { return fold(ctx, s.db) })
	}))
	for ctx.Err() == nil {
		if err := renew(ctx, lock); err != nil {
			stop()
			s.log.Warn("this relay stops sending the webhooks") // now, since a job may hang on the database for long
			return fmt.Errorf("the lock is lost: %w", err)
		}
		pause(ctx, renewInterval)
	}
	return nil
}

// keepUp repeats a job until ctx ends.
func (s *Sender) keepUp(ctx context.Context, job func() error) {
	for ctx.Err() == nil {
		began := time.Now()
		rest := upkeepInterval
		if err := job(); err == nil {
			rest = min(max(rest, upkeepRest*time.Since(began)), maxUpkeepPause)
		} else if ctx.Err() == nil {
			s.log.Warn("the upkeep of webhooks waits for the database", "error", err)
		}
		pause(ctx, rest)
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
