package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/raftlog"
)

// ClientOptions holds a Client's peer and settings; zero values are the defaults.
type ClientOptions struct {
	// Peer is the other node's name, for logs and metrics.
	Peer string
	// Dial opens a connection to the peer, which has passed the peer port's handshake.
	Dial func(ctx context.Context) (net.Conn, error)
	// ForwardCommands bounds the commands under way; 0 = 16,384.
	ForwardCommands int
	Logger          *slog.Logger // nil = nothing is logged
	Metrics         *Metrics     // nil = not counted

	// DialTimeout bounds one Dial; 0 = 1 s.
	//
	// Deprecated: leave it unset, or set a shorter limit in Dial.
	DialTimeout time.Duration
}

// Client forwards batches to one peer.
type Client struct {
	options ClientOptions
	metrics *peerMetrics
	base    time.Time // deadlines are kept as nanoseconds since then, which is monotonic and small
	ctx     context.Context
	cancel  context.CancelFunc
	wg      sync.WaitGroup // one goroutine per started connection, its reader, and the sweeper
	sweeper sync.Once

	inFlight atomic.Int64  // commands in flight
	lastID   atomic.Uint64 // last id given to a frame, exchange or ping
	ordinary *connection
	bulk     *connection
}

// NewClient makes a client. It connects, and starts goroutines, when it is first used.
func NewClient(o ClientOptions) *Client {
	o.ForwardCommands = cmp.Or(o.ForwardCommands, defaultCommands)
	if o.DialTimeout <= 0 {
		o.DialTimeout = dialTimeout
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Metrics == nil {
		o.Metrics = NewMetrics(nil)
	}

	c := &Client{options: o, metrics: o.Metrics.peer(o.Peer), base: time.Now()}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.ordinary = newConnection(c, "ordinary")
	c.bulk = newConnection(c, "bulk")
	return c
}

// Forward sends the batch to the peer, to be decided there by the partition's group. A batch has 1 to 1,024 commands.
//
// An error means that nothing was sent, and Done is not called: ErrUnreachable while the peer is not connected,
// raftlog.ErrOverloaded when too many commands are under way, raftlog.ErrTooLarge, raftlog.ErrEmptyBatch, and
// raftlog.ErrClosed after Close.
//
// Otherwise the batch and everything it points to belong to the client until Done is called, once. Batches end in any
// order. Err is then an error of the peer's group (ErrNotLeader, ErrOverloaded, ErrHalted, ErrTooLarge: nothing was
// proposed), ErrUnreachable if the batch was not written (nothing was proposed), or raftlog.ErrOutcomeUnknown if the
// connection was lost or the deadline passed after the write. Deadlines are checked every 50 ms. A deadline that passes
// before the write gives ErrUnreachable. Done must not block.
//
// Results keep up to 64 KiB of the received bytes alive (more if the answer is longer). b.Results is reused if its
// capacity suffices.
func (c *Client) Forward(partition uint32, deadline time.Time, b *raftlog.Batch) error {
	n := len(b.Commands)
	switch {
	case n == 0:
		return raftlog.ErrEmptyBatch
	case n > MaxFrameCommands:
		return raftlog.ErrTooLarge
	}

	// The commands count against the limit until end, or until they are refused here.
	if c.inFlight.Add(int64(n)) > int64(c.options.ForwardCommands) {
		c.inFlight.Add(-int64(n))
		return raftlog.ErrOverloaded
	}

	b.Decided = 0
	b.Err = nil
	w := waiting{batch: b, commands: n, deadline: int64(deadline.Sub(c.base))}
	if err := c.connectionOf(b).forward(partition, w); err != nil {
		c.inFlight.Add(-int64(n))
		return err
	}
	return nil
}

// connectionOf picks the connection for a batch. Charts, of up to 34 MiB, use their own so that they delay no holds.
func (c *Client) connectionOf(b *raftlog.Batch) *connection {
	for i := range b.Commands {
		if b.Commands[i].Chart != nil {
			return c.bulk
		}
	}
	return c.ordinary
}

// Exchange sends a payload to the peer's exchange handler and waits for what it answers, until ctx ends. It fails with
// ErrUnreachable while the peer is not connected.
func (c *Client) Exchange(ctx context.Context, payload []byte) ([]byte, error) {
	if len(payload) > MaxExchangeBytes {
		return nil, ErrExchangeTooLarge
	}

	// The payload is copied, since the writer may still read it after ctx has ended.
	a := &ask{payload: append([]byte(nil), payload...), reply: make(chan reply, 1)}
	if err := c.ordinary.exchange(a); err != nil {
		return nil, err
	}

	select {
	case r := <-a.reply:
		return r.payload, r.err
	case <-ctx.Done():
		c.ordinary.forgetAsk(a)
		return nil, ctx.Err()
	}
}

// Abandon ends the partition's waiting batches: with ErrUnreachable if they were not written, else with
// raftlog.ErrOutcomeUnknown. A node calls it when the peer has lost that partition's leadership.
func (c *Client) Abandon(partition uint32) {
	for _, l := range []*connection{c.ordinary, c.bulk} {
		l.abandon(partition)
	}
}

// Connected reports whether commands can be sent at this moment.
func (c *Client) Connected() bool { return c.ordinary.connected() }

// InFlight returns the number of commands in flight.
func (c *Client) InFlight() int { return int(c.inFlight.Load()) }

// Close ends everything under way (see Forward), closes the connections and waits for the goroutines. It must not be
// called from a Done.
func (c *Client) Close() error {
	c.ordinary.close()
	c.bulk.close()
	c.cancel()
	c.wg.Wait()
	return nil
}

// end gives a batch back to its owner. Nothing of it may be touched afterwards.
func (c *Client) end(w waiting, err error) {
	c.inFlight.Add(-int64(w.commands))
	c.metrics.ended[outcomeOf(err)].Add(float64(w.commands))
	w.batch.Err = err
	w.batch.Done(w.batch)
}

func (c *Client) endAll(all []waiting, err error) {
	for _, w := range all {
		c.end(w, err)
	}
}

// nowNanos returns the time since base.
func (c *Client) nowNanos() int64 { return int64(time.Since(c.base)) }

// read takes answers until the connection ends, and returns the reason.
func (l *connection) read(conn net.Conn) error {
	err := l.readFrames(conn)
	if errors.Is(err, ErrFrame) {
		l.client.options.Metrics.malformed.Inc()
	}
	return err
}

// readFrames handles one frame after the other, until the first error.
func (l *connection) readFrames(conn net.Conn) error {
	frames := newFrameReader(conn, &l.reads)
	var decoder command.Decoder
	for {
		body, err := frames.next()
		if err != nil {
			return err
		}
		h, rest, err := parseHead(body)
		if err != nil {
			return err
		}

		switch h.kind {
		case typeAnswer:
			decoder.Reset(rest)
			if err := l.answered(h, &decoder); err != nil {
				return err
			}
		case typeExchangeAnswer:
			l.replied(h)
		case typePong: // receiving it is enough
		default:
			return fmt.Errorf("%w: type %d is not an answer", ErrFrame, h.kind)
		}
	}
}

// answered hands the results of a frame to its batches, in order. It ignores the answer if all of them have ended.
func (l *connection) answered(h head, d *command.Decoder) error {
	l.mu.Lock()
	f := l.pending[h.id]
	delete(l.pending, h.id)
	l.mu.Unlock()
	if f == nil {
		return nil
	}

	// An answer has results for the first commands of its frame, and a refusal for the rest.
	refusal := h.code.err()
	left := h.count
	var err error
	if h.count > f.commands || h.count < f.commands && refusal == nil {
		err = fmt.Errorf("%w: %d results for %d commands", ErrFrame, h.count, f.commands)
		left = 0
	}

	// The frame is no longer pending, so nothing else would end its batches. The loop goes on even after an error.
	for _, w := range f.waiting {
		n := min(left, w.commands)
		left -= n
		if err == nil {
			err = decodeResults(w, n, d)
		}
		if w.batch == nil { // it has expired
			continue
		}

		w.batch.Decided = n
		switch {
		case err != nil: // the results of this batch and of all later batches were not read
			w.batch.Decided = 0
			l.client.end(w, fmt.Errorf("%w: %w", raftlog.ErrOutcomeUnknown, err))
		case n == w.commands:
			l.client.end(w, nil)
		default:
			l.client.end(w, refusal)
		}
	}

	l.mu.Lock()
	l.recycle(f)
	l.mu.Unlock()

	// A leader of an older release may send a longer list than any decoder accepts. The frame's checksum was right, so
	// the connection stays usable.
	if errors.Is(err, pack.ErrTooLong) {
		l.client.options.Metrics.malformed.Inc()
		return nil
	}
	return err
}

// decodeResults decodes the next n results into the batch, or skips them if the batch has ended.
func decodeResults(w waiting, n int, d *command.Decoder) error {
	if w.batch == nil {
		var ended command.Result
		for range n {
			if err := d.Result(&ended); err != nil {
				return fmt.Errorf("%w: %w", ErrFrame, err)
			}
		}
		return nil
	}

	b := w.batch
	b.Results = slices.Grow(b.Results[:0], w.commands)[:w.commands]
	for i := range n {
		if err := d.Result(&b.Results[i]); err != nil {
			return fmt.Errorf("%w: %w", ErrFrame, err)
		}
	}
	return nil
}

// replied hands an exchange's answer to its caller, if that still waits.
func (l *connection) replied(h head) {
	l.mu.Lock()
	a := l.sentAsks[h.id]
	delete(l.sentAsks, h.id)
	l.mu.Unlock()

	if a != nil {
		a.reply <- reply{payload: slices.Clone(h.payload)}
	}
}
