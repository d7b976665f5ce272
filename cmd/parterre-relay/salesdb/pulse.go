package salesdb

import (
	"context"
	"database/sql"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const pulseInterval = 5 * time.Second

// Pulse tells for how long a database has taken no write.
type Pulse struct {
	asked atomic.Pointer[time.Time] // when the oldest unanswered attempt began; nil = the last one worked
}

// NewPulse returns a pulse and registers its metric under a name. The database counts as silent until the first write.
func NewPulse(registerer prometheus.Registerer, name string) *Pulse {
	p := &Pulse{}
	p.asked.Store(new(time.Now()))
	registerer.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: name, Help: "How long writes to the database have been failing or getting no answer.",
	}, p.SilentSeconds))
	return p
}

// Run tries a write that changes nothing every few seconds, until ctx ends.
func (p *Pulse) Run(ctx context.Context, write Writer) {
	for ctx.Err() == nil {
		p.asked.CompareAndSwap(nil, new(time.Now()))
		err := write(ctx, func(tx *sql.Tx) error {
			_, err := tx.ExecContext(ctx, `update schema_version set version = version where one = 0`)
			return err
		})
		if err == nil {
			p.asked.Store(nil)
		}
		select {
		case <-time.After(pulseInterval):
		case <-ctx.Done():
		}
	}
}

// SilentSeconds returns for how long all attempts have failed or had no answer.
func (p *Pulse) SilentSeconds() float64 {
	if asked := p.asked.Load(); asked != nil {
		return time.Since(*asked).Seconds()
	}
	return 0
}
