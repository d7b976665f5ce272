package webhook

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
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
	// parallel is how many events an endpoint gets at once.
	parallel = 16
	// pollInterval is how often the database is asked for news.
	pollInterval = 250 * time.Millisecond
	faultPause   = 2 * time.Second
	// The pause after a failure doubles from the first to the last.
	firstPause = 2 * time.Second
	lastPause  = 10 * time.Minute
)

// Sender sends what changes to the endpoints.
type Sender struct {
	config *Config
	db     *sql.DB
	log    *slog.Logger
	began  time.Time
	sent   *prometheus.CounterVec
	off    *prometheus.GaugeVec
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
			Name: "parterre_relay_webhooks_total", Help: "Attempts to send a change, by outcome: sent or failed.",
		}, []string{"endpoint", "outcome"}),
		off: metrics.NewGaugeVec(prometheus.GaugeOpts{
			Name: "parterre_relay_webhook_endpoint_off", Help: "1 for an endpoint that is switched off since it failed too long.",
		}, []string{"endpoint"}),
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
	ctx, stop := context.WithCancel(ctx)
	var all sync.WaitGroup
	defer all.Wait()
	defer stop()
	for i := range s.config.Endpoints {
		deliver := func() { s.newDelivery(&s.config.Endpoints[i]).run(ctx) }
		all.Go(guard.Task(s.log, "delivering webhooks").Restarting(ctx, deliver))
	}
	for ctx.Err() == nil {
		if err := renew(ctx, lock); err != nil {
			return fmt.Errorf("the lock is lost: %w", err)
		}
		pause(ctx, renewInterval)
	}
	return nil
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// delivery sends to one endpoint.
type delivery struct {
	*Sender
	*Endpoint
	positions positions
	http      *http.Client
	log       *slog.Logger
	slots     chan struct{}
	underWay  sync.Map // events
	wasOff    bool
}

func (s *Sender) newDelivery(e *Endpoint) *delivery {
	return &delivery{
		Sender: s, Endpoint: e, positions: positions{s.db, e.Name, s.began}, http: newHTTPClient(e.Private),
		log: s.log.With("endpoint", e.Name), slots: make(chan struct{}, parallel),
	}
}

func (d *delivery) run(ctx context.Context) {
	defer d.http.CloseIdleConnections()
	var all sync.WaitGroup
	defer all.Wait()
	for ctx.Err() == nil {
		if err := d.round(ctx, &all); err != nil && ctx.Err() == nil {
			d.log.Warn("webhooks wait for the database", "error", err)
			pause(ctx, faultPause)
		}
		pause(ctx, pollInterval)
	}
}

// round begins to send what is due, as far as there are slots.
func (d *delivery) round(ctx context.Context, all *sync.WaitGroup) error {
	reason, begun, err := d.positions.offReason(ctx)
	if err != nil || !begun {
		return err
	}
	d.showOff(reason)
	if reason != "" {
		return nil
	}
	events, err := d.positions.due(ctx)
	if err != nil {
		return err
	}
	for _, event := range events {
		if _, sending := d.underWay.Load(event); sending {
			continue
		}
		select {
		case d.slots <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		d.underWay.Store(event, nil)
		sending := guard.Task(d.log, "sending the webhooks of "+event)
		sending.GoIn(all, func() {
			defer func() { d.underWay.Delete(event); <-d.slots }()
			if err := sending.Run(func() error { return d.send(ctx, event) }); err != nil && ctx.Err() == nil {
				d.log.Warn("sending was interrupted", "event", event, "error", err)
				pause(ctx, faultPause)
			}
		})
	}
	return nil
}

// showOff reports an endpoint that is switched off, also by another process or before this one began.
func (d *delivery) showOff(reason string) {
	off := reason != ""
	if off != d.wasOff {
		d.wasOff = off
		if off {
			d.log.Error("endpoint switched off", "reason", reason, "resume", "parterre-relay webhooks resume "+d.Name)
		} else {
			d.log.Info("endpoint switched on")
		}
	}
	value := 0.0
	if off {
		value = 1
	}
	d.off.WithLabelValues(d.Name).Set(value)
}

// send sends an event's next changes, one after the other, until one fails.
func (d *delivery) send(ctx context.Context, event string) error {
	after, messages, err := d.positions.next(ctx, event)
	if err != nil {
		return err
	}
	for i := range messages {
		m := &messages[i]
		missing := m.kind == salesdb.ChangesMissing // every endpoint must hear of missing changes
		wanted := missing || len(d.Types) == 0 || slices.Contains(d.Types, m.kind)
		if !wanted && i < len(messages)-1 {
			continue
		}
		if wanted {
			if err := d.post(ctx, d.http, m); err != nil {
				return d.failed(ctx, m, after, err)
			}
			d.sent.WithLabelValues(d.Name, "sent").Inc()
			if missing {
				d.log.Error("changes were lost before they were sent; the endpoint was notified", "message", string(m.change))
			}
			err = d.positions.works(ctx)
		}
		if err = errors.Join(err, d.positions.sent(ctx, event, after, m.revision)); err != nil {
			return err
		}
		after = m.revision
	}
	return nil
}

// failed puts a message off, or switches an endpoint off that is gone.
func (d *delivery) failed(ctx context.Context, m *message, after int64, reason error) error {
	if ctx.Err() != nil {
		return nil // we are leaving
	}
	d.sent.WithLabelValues(d.Name, "failed").Inc()
	d.log.Warn("webhook failed", "id", m.id(), "error", reason)
	since, err := d.positions.failed(ctx, m.event, after)
	if err != nil {
		return err
	}
	if reason == statusError(http.StatusGone) || time.Since(since) > d.config.GiveUpAfter {
		return d.positions.switchOff(ctx, reason.Error())
	}
	return nil
}
