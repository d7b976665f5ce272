package replay

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/bench/wire"
	"github.com/parterre/parterre/httpapi/client"
)

// Limits of the calls before and after a replay.
const (
	setupTimeout = time.Minute
	maxListBytes = 256 << 20
)

// target is a system that a replay uses through the six calls only.
type target struct {
	parterre *client.Client // nil for a foreign system
	address  string         // host and port of a foreign system
	tls      *tls.Config
	conduct  conduct
}

// SetupTarget creates the events on a system that speaks the six calls of docs/how-to/bench/compare-systems.md below
// base. If base is nil, the system is the cluster of the scene's Client. The trace must be plain: its charts have only
// rows of seats, the best first, and its records only look, hold, release and confirm. Play then sends only those
// calls, and records no history: Stage.Judge checks the result.
func SetupTarget(ctx context.Context, s Scene, base *url.URL, trusted *tls.Config) (stage *Stage, err error) {
	t := &target{}
	if base == nil {
		t.parterre = s.Client
		stage, err = Setup(ctx, s)
	} else {
		t.address, t.tls = addressOf(base, trusted)
		stage, err = s.stage(func(_ *trace.Event, e *Event) error {
			e.path = append([]byte(strings.TrimRight(base.EscapedPath(), "/")), e.path...)
			return t.create(ctx, e)
		})
	}
	if err != nil {
		return nil, err
	}
	stage.target = t
	for _, e := range stage.Events {
		e.ledger = &ledger{target: t}
	}
	return stage, nil
}

// addressOf returns a URL's host and port, and the settings for TLS if it needs any.
func addressOf(u *url.URL, trusted *tls.Config) (string, *tls.Config) {
	if u.Scheme != "https" {
		return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80")), nil
	}
	trusted = cmp.Or(trusted, &tls.Config{MinVersion: tls.VersionTLS12})
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443")), trusted
}

// foreign reports whether there is a target, and it is not Parterre.
func (t *target) foreign() bool { return t != nil && t.parterre == nil }

// create creates an event, and checks that it is unsold. So a system that cannot be judged fails before the load.
func (t *target) create(ctx context.Context, e *Event) error {
	var rows [][]string
	for _, row := range e.venue.Rows {
		rows = append(rows, row.Labels)
	}
	body, err := json.Marshal(map[string]any{"rows": rows, "hold_ttl_seconds": int(e.HoldTTL.Seconds())})
	if err != nil {
		return err
	}
	put := &wire.Request{Method: wire.Put, Path: e.path, Key: []byte(rand.Text()), Body: body}
	if err := t.call(ctx, put, func(*wire.Answer) error { return nil }); err != nil {
		return err
	}
	stock, err := t.stock(ctx, e)
	if err != nil {
		return err
	}
	orders, err := t.orders(ctx, e)
	if err != nil {
		return err
	}
	if taken := int64(e.venue.Seats()) - stock.Free; taken > 0 || len(orders) > 0 {
		return fmt.Errorf(`%w: after PUT %s, GET …/seats shows %d seats that are not "f", and GET …/orders %d orders; `+
			"name another event", ErrNotFresh, e.path, taken, len(orders))
	}
	return nil
}

// stock counts the letters of an event's seat map.
func (t *target) stock(ctx context.Context, e *Event) (stock report.Stock, err error) {
	get := &wire.Request{Method: wire.Get, Path: slices.Concat(e.path, []byte("/seats")), Gzip: true}
	err = t.call(ctx, get, func(a *wire.Answer) error {
		letters, err := states(a)
		if err != nil {
			return err
		}
		count := func(letter string) int64 { return int64(strings.Count(letters, letter)) }
		stock = report.Stock{Free: count("f"), Held: count("h"), Sold: count("s")}
		return e.checkLetters(len(letters))
	})
	return stock, err
}

func (e *Event) checkLetters(count int) error {
	if count != e.venue.Seats() {
		return fmt.Errorf(`"states" has %d letters for %d seats`, count, e.venue.Seats())
	}
	return nil
}

// call makes a call that is no shopper's, with retries, and gives a successful answer to read. Errors name the call.
func (t *target) call(ctx context.Context, r *wire.Request, read func(*wire.Answer) error) error {
	conn := wire.New(t.address, wire.Options{
		Timeout: setupTimeout, MaxAnswerBytes: maxListBytes, TLS: t.tls, AnyServer: true,
	})
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Interrupt)()
	var attempts tries
	for {
		how, retryAfter := broken, time.Duration(0)
		a, err := conn.Do(r)
		switch {
		case errors.As(err, new(*tls.CertificateVerificationError)):
			how = decided
		case err != nil:
		case a.Status < 300:
			how, err = decided, read(a)
		case a.Status == 409 && r.Method == wire.Put:
			how, err = decided, fmt.Errorf("%w; name another event", ErrNotFresh)
		default:
			how, retryAfter, err = endingOf(a.Status, !retried(a.Status)), a.RetryAfter, errStatus
		}
		if err == nil {
			return nil
		}
		err = callError(r.Method, r.Path, a, err)
		pause, again := retryOf(trace.DefaultRetry()).next(&attempts, how, retryAfter)
		if !again {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), err)
		case <-time.After(pause):
		}
	}
}

// retried reports whether a status decides nothing.
func retried(status int) bool { return status == 429 || status >= 500 }
