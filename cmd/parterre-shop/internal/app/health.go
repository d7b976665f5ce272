package app

import (
	"cmp"
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/diskfree"
)

const (
	clusterValid = 5 * time.Second
	// providerValid is as long as an alert within five minutes allows, since providers limit how often one may ask.
	providerValid = 3 * time.Minute
	// missedTableCounts is for how long a table that was not found counts as a failure of the database.
	missedTableCounts = 30 * time.Second

	maxSilentSeconds = 10      // of a database that works
	minFreeBytes     = 1 << 20 // of a disk that is not full
)

// newWatch creates the observer of this shop. Without provider or mail server a shop stays ready: tickets, till and
// gates still work, and another shop would have the same trouble.
func (r *running) newWatch(metrics prometheus.Registerer) *telemetry.Watch {
	tryDatabase := func(context.Context) error {
		if r.freeBytes() < minFreeBytes { // the pulse changes nothing, so it needs no room
			return errors.New("the disk of the database is full")
		}
		if r.db.MissedTableWithin(missedTableCounts) {
			return errors.New("the database does not find a table (SQLSTATE 42P01): " +
				"if pg_dump or pg_restore ran through a pooler, restart the pooler")
		}
		if r.pulse.SilentSeconds() > maxSilentSeconds {
			return errors.New("the database takes no write")
		}
		return nil
	}
	tryCluster := func(ctx context.Context) error { return cmp.Or(r.tryCluster(ctx), r.history.await(ctx)) }
	tryPayments := func(ctx context.Context) error { return TryProvider(ctx, r.editions.Now().Sale) }
	tryMail := func(context.Context) error { return r.editions.Now().Post.Server.Trouble() }
	return telemetry.New(metrics, cmp.Or(r.Exporter, &Exporter{}).Tracer, r.Log,
		telemetry.Check{Part: telemetry.Cluster, IsVital: true, Valid: clusterValid, Try: tryCluster},
		telemetry.Check{Part: telemetry.Database, IsVital: true, Try: tryDatabase},
		telemetry.Check{Part: telemetry.Provider, Valid: providerValid, Try: tryPayments},
		telemetry.Check{Part: telemetry.Mail, Try: tryMail})
}

// TryProvider asks the provider. It also fails for a shop that has taken payments, and now runs without their keys.
func TryProvider(ctx context.Context, shop *sale.Sale) error {
	switch {
	case shop.IsOffline: // only a refund that fails needs a person
		return nil
	case shop.Pay == nil:
		return shop.CheckKeys(ctx)
	}
	return shop.Pay.Ping(ctx)
}

// freeBytes returns the room on SQLite's disk; NaN = it is unknown.
func (c *Config) freeBytes() float64 {
	file, _, _ := strings.Cut(c.Database, "?") // PostgreSQL's address names no file
	return diskfree.Bytes(file)
}

// diskMetric returns the metric of the room on the database's disk.
func (c *Config) diskMetric(db *store.Store) prometheus.GaugeFunc {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_disk_free_bytes",
		Help: "Free bytes on the disk of the SQLite database. NaN means unknown. " +
			"With PostgreSQL, the value is 0 for ten minutes after a write failed because the disk was full.",
	}, func() float64 {
		if db.WasFullWithin(10 * time.Minute) {
			return 0
		}
		return c.freeBytes()
	})
}

// tryCluster makes a small read that needs the shop's key, if the cluster asks for keys.
func (c *Config) tryCluster(ctx context.Context) error {
	_, err := c.Core.Charts(ctx, client.Page{Limit: 1})
	return err
}

// ready reports whether the shop of a host is ready. For any other host, as in a load balancer's probe, one ready shop
// is enough: an organiser's fault must not close the other shops.
func (s *Shops) ready(host string) (bool, string) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if shop := s.open[host]; shop != nil {
		return shop.ready()
	}
	for _, closed := range s.hosts.Range {
		if closed == host {
			return false, ""
		}
	}
	for _, shop := range s.open {
		if isReady, _ := shop.ready(); isReady {
			return true, ""
		}
	}
	return false, ""
}

func (o *openShop) ready() (bool, string) {
	if w := o.watch.Load(); w != nil {
		return w.Ready()
	}
	return false, ""
}

// backupMetric returns the metric of the nightly backup's age.
func backupMetric(db *store.Store) prometheus.GaugeFunc {
	const patience = time.Second
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "parterre_shop_backup_age_seconds",
		Help: "Time since the last nightly backup, or since setup if there is no backup yet. " +
			"0 means that no backup is expected. NaN means that the age is unknown.",
	}, func() float64 {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		age, err := db.BackupAge(ctx)
		if err != nil {
			return math.NaN()
		}
		return age.Seconds()
	})
}
