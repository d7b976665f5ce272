package many

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/wire"
)

// rounds runs rounds until no slot has anything to do. A round sends the pending steps and reads the answers.
func (k *worker) rounds(ctx context.Context, o wire.Options, round func(*wire.Conn) error) (err error) {
	defer func() {
		if err != nil {
			k.unfinished()
		}
	}()
	at := k.number
	c := wire.New(k.work.Endpoints[at%len(k.work.Endpoints)], o)
	defer c.Close()
	for i := range k.slots {
		k.begin(ctx, &k.slots[i])
	}
	for !k.idle() {
		err := round(c)
		switch {
		case errors.Is(err, ErrAnswer), err != nil && k.work.Keyless:
			return err
		case err != nil:
			k.broke()
		case len(k.later) == 0 && !k.elsewhere:
			continue
		}
		k.later = k.later[:0]
		if k.overdue(ctx) {
			return fmt.Errorf("many: the run ended with operations pending: %w", errors.Join(err, errBroken))
		}
		if err != nil || k.elsewhere {
			k.elsewhere = false
			at++
			c.Move(k.work.Endpoints[at%len(k.work.Endpoints)])
		}
		time.Sleep(pause)
	}
	return nil
}

// idle reports whether no slot has anything to do.
func (k *worker) idle() bool {
	return !slices.ContainsFunc(k.slots, func(s slot) bool { return s.state != slotEmpty })
}

// batches sends one batch after the other.
func (k *worker) batches(ctx context.Context) error {
	b := batcher{worker: k, coder: coder{keyless: k.work.Keyless, prefix: k.prefix}}
	o := wire.Options{Timeout: k.work.Timeout, TLS: k.work.TLS, MaxAnswerBytes: 16 << 20}
	return k.rounds(ctx, o, func(c *wire.Conn) error { return b.round(ctx, c) })
}

// batcher makes batches.
type batcher struct {
	*worker
	coder   coder
	request wire.Request
	asked   []int // slots, in the order of the batch
}

var batchPath = []byte("/v1/batch")

// round sends a batch of holds, or else of confirmations, and takes the answers.
func (b *batcher) round(ctx context.Context, c *wire.Conn) error {
	step := Hold
	for i := range b.slots { // confirmations go first: their parties hold seats
		if s := &b.slots[i]; s.state != slotEmpty && s.step == Confirm {
			step = Confirm
			break
		}
	}
	now := time.Now()
	body := append(b.request.Body[:0], `{"operations":[`...)
	b.asked = b.asked[:0]
	for i := range b.slots {
		s := &b.slots[i]
		if s.state == slotEmpty || s.step != step {
			continue
		}
		if len(b.asked) > 0 {
			body = append(body, ',')
		}
		body = b.coder.operation(body, s, -1)
		b.asked = append(b.asked, i)
		b.sending(s, now)
	}
	b.request = wire.Request{Method: wire.Post, Path: batchPath, Body: append(body, `]}`...)}
	if len(b.asked) == 0 {
		return nil
	}
	a, err := c.Do(&b.request)
	if err != nil {
		return err
	}
	b.reads++
	if a.Status != 200 {
		if again(a.Status) { // refused whole
			return errBroken
		}
		return fmt.Errorf("%w: batch: status %d: %q", ErrAnswer, a.Status, a.Body)
	}
	return b.take(ctx, a.Body, time.Now())
}

// outcomeStart begins every outcome of a batch and appears nowhere else in an answer, since problems begin with their
// type.
var outcomeStart = []byte(`{"status":`)

// take reads {"results":[{"status":201,"body":{…}},…]}.
func (b *batcher) take(ctx context.Context, results []byte, now time.Time) error {
	rest, begins := bytes.CutPrefix(results, []byte(`{"results":[`))
	rest, ends := bytes.CutSuffix(rest, []byte(`]}`))
	if !begins || !ends {
		return fmt.Errorf("%w: batch: %q", ErrAnswer, results)
	}
	var a answer
	for _, i := range b.asked {
		end := len(rest)
		if next := bytes.Index(rest[min(1, len(rest)):], outcomeStart); next >= 0 {
			end = next // 1 + next is where the next one begins, behind a comma
		}
		if !a.readJSON(rest[:end]) {
			return fmt.Errorf("%w: batch: %q", ErrAnswer, rest[:end])
		}
		rest = rest[min(end+1, len(rest)):]
		s := &b.slots[i]
		if err := b.answered(ctx, s, &a, now); err != nil {
			return err
		}
		if s.state == slotLater {
			b.later = append(b.later, i)
		}
	}
	if len(rest) > 0 {
		return fmt.Errorf("%w: more answers than operations: %q", ErrAnswer, rest)
	}
	return nil
}
