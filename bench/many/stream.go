package many

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/bench/wire"
)

// pause is the delay before a temporary refusal is retried, or another node is tried.
const pause = 5 * time.Millisecond

// stream keeps the worker's operations under way until there are no more.
func (k *worker) stream(ctx context.Context) (err error) {
	defer func() {
		if err != nil {
			k.unfinished()
		}
	}()
	for i := range k.slots {
		k.begin(ctx, &k.slots[i])
	}
	media := "application/x-ndjson"
	if k.work.Msgpack {
		media = "application/msgpack"
	}
	c := wire.New("", wire.Options{Timeout: k.work.Timeout, TLS: k.work.TLS})
	defer c.Close()
	for at := k.number; ; at++ {
		c.Move(k.work.Endpoints[at%len(k.work.Endpoints)])
		err := c.Stream("/v1/stream", media)
		if err == nil {
			err = k.converse(ctx, c)
		}
		if err == nil || errors.Is(err, ErrAnswer) || errors.Is(err, wire.ErrMalformed) || k.work.Keyless {
			return err
		}
		k.broke()
		if k.overdue(ctx) {
			return fmt.Errorf("many: the run ended with operations pending: %w", err)
		}
		time.Sleep(pause)
	}
}

// overdue reports whether the run is so far past its end that pending operations are given up.
func (k *worker) overdue(ctx context.Context) bool {
	if ctx.Err() == nil {
		return false
	}
	if k.end.IsZero() {
		k.end = time.Now()
	}
	return time.Since(k.end) > k.work.Timeout
}

// converse sends pending steps and reads their answers until no operation is left.
func (k *worker) converse(ctx context.Context, c *wire.Conn) error {
	k.data = k.data[:0]
	coder := coder{msgpack: k.work.Msgpack, keyless: k.work.Keyless, prefix: k.prefix}
	now := time.Now()

	k.unsent = k.unsent[:0]
	k.later = k.later[:0]
	underWay := 0
	for i := range k.slots {
		if k.slots[i].state != slotEmpty {
			underWay++
			k.unsent = append(k.unsent, i)
		}
	}

	for underWay > 0 {
		b := c.Chunk()
		for _, i := range k.unsent {
			s := &k.slots[i]
			b = coder.operation(b, s, i)
			if !coder.msgpack {
				b = append(b, '\n')
			}
			k.sending(s, now)
		}
		k.unsent = k.unsent[:0]
		if err := c.Send(b); err != nil {
			return err
		}

		data, closed, err := c.Receive(k.data, now)
		if err != nil {
			return err
		}
		k.data = data
		k.reads++
		now = time.Now()

		ended, err := k.take(ctx, now)
		if err != nil {
			return err
		}
		underWay -= ended
		if underWay > 0 && (closed || k.elsewhere) {
			k.elsewhere = false
			return errBroken
		}
		k.retryLater()
	}
	return c.EndStream()
}

// take processes all complete answers. It returns how many slots have finished.
func (k *worker) take(ctx context.Context, now time.Time) (ended int, err error) {
	at := 0
	var a answer
	for at < len(k.data) {
		n, err := a.next(k.data[at:], k.work.Msgpack)
		if err != nil {
			return ended, err
		}
		if n == 0 {
			break
		}
		at += n
		if a.status == 0 { // a keep-alive
			continue
		}
		if a.id < 0 && again(a.status) {
			return ended, errBroken // the node leaves
		}
		if a.id < 0 || a.id >= len(k.slots) || k.slots[a.id].state != slotSent {
			return ended, fmt.Errorf("%w: no such request: id %d, status %d, %q", ErrAnswer, a.id, a.status, a.body)
		}
		s := &k.slots[a.id]
		if err := k.answered(ctx, s, &a, now); err != nil {
			return ended, err
		}
		switch s.state {
		case slotEmpty:
			ended++
		case slotUnsent:
			k.unsent = append(k.unsent, a.id)
		case slotLater:
			k.later = append(k.later, a.id)
		}
	}
	k.data = k.data[:copy(k.data, k.data[at:])]
	return ended, nil
}

// next reads the answer at the beginning of b and returns its length, 0 if it is incomplete.
func (a *answer) next(b []byte, msgpack bool) (int, error) {
	*a = answer{id: -1}
	if msgpack {
		if b[0] == 0xc0 {
			return 1, nil
		}
		return a.readMsgpack(b)
	}
	n := bytes.IndexByte(b, '\n')
	if n <= 0 {
		return n + 1, nil // an empty line, or a part
	}
	if !a.readJSON(b[:n]) {
		return 0, fmt.Errorf("%w: %q", ErrAnswer, b[:n])
	}
	return n + 1, nil
}

// retryLater pauses if any step was refused temporarily, and queues those steps again.
func (k *worker) retryLater() {
	if len(k.later) == 0 {
		return
	}
	time.Sleep(pause)
	k.unsent = append(k.unsent, k.later...)
	k.later = k.later[:0]
}
