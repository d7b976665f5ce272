package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// freezer is a node that can be frozen: then it takes connections and requests, and answers nothing.
type freezer struct {
	*httptest.Server
	frozen  atomic.Bool
	over    chan struct{}
	keys    sync.Map     // of the writes that it got
	asked   atomic.Int32 // requests but for /healthz
	streams atomic.Int32
	// answer answers requests but for streams and /healthz.
	answer func(w http.ResponseWriter)
}

func newFreezer(t *testing.T) *freezer {
	f := &freezer{over: make(chan struct{}), answer: func(w http.ResponseWriter) { _, _ = io.WriteString(w, `{}`) }}
	f.Server = httptest.NewServer(f)
	t.Cleanup(func() {
		close(f.over)
		f.CloseClientConnections()
		f.Close()
	})
	return f
}

func (f *freezer) stand() {
	for f.frozen.Load() {
		select {
		case <-f.over:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func (f *freezer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/healthz" {
		f.stand()
		return
	}
	f.asked.Add(1)
	f.keys.Store(r.Header.Get("Idempotency-Key"), true)
	f.stand()
	if r.URL.Path != "/v1/stream" {
		f.answer(w)
		return
	}
	control := http.NewResponseController(w)
	_, _ = control.EnableFullDuplex(), control.Flush()
	for lines := bufio.NewScanner(r.Body); lines.Scan(); _ = control.Flush() {
		var o heard
		if json.Unmarshal(lines.Bytes(), &o) == nil {
			f.streams.Add(1)
			f.keys.Store(o.Key, true)
			f.stand()
			decides(w, o, 0)
		}
	}
}

// twoFreezers returns a client whose attempts never time out, so that only silence makes it go on.
func twoFreezers(t *testing.T, o Options) (ctx context.Context, c *Client, first, second *freezer) {
	t.Parallel()
	first, second = newFreezer(t), newFreezer(t)
	o.Endpoints, o.AttemptTimeout = []string{first.URL, second.URL}, time.Hour
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx, newClient(t, o), first, second
}

func TestACallLeavesAFrozenNodeWithTheSameKey(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{ConnectionsPerNode: 1})
	first.frozen.Store(true)
	var meta Meta
	if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil || meta.Endpoint != second.URL {
		t.Fatal(err, meta)
	}
	for _, f := range []*freezer{first, second} {
		if _, ok := f.keys.Load(meta.Key); !ok {
			t.Errorf("%s did not get the key", f.URL)
		}
	}
	// The relay begins each long poll with the first node.
	if _, err := c.From(0).Changes(ctx, 0, After{Wait: 30 * time.Second}); err != nil || first.asked.Load() != 1 {
		t.Fatal("a node that is known to be silent is asked:", err, first.asked.Load())
	}
	first.frozen.Store(false)
	for meta.Endpoint != first.URL {
		if _, err := c.From(0).Changes(ctx, 0, After{}, WithMeta(&meta)); err != nil {
			t.Fatal("the node is not asked again when it answers:", err)
		}
	}
}

func TestCallsThatShareAStreamLeaveAFrozenNode(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{})
	var callers sync.WaitGroup
	for range 4 * sharedFrom {
		callers.Go(func() {
			for meta := (Meta{}); meta.Endpoint != second.URL; {
				if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil {
					t.Error(err)
					return
				}
				if first.streams.Load() > 100 {
					first.frozen.Store(true)
				}
			}
		})
	}
	callers.Wait()
}

func TestAStreamLeavesAFrozenNode(t *testing.T) {
	ctx, c, first, second := twoFreezers(t, Options{})
	s := c.Stream(StreamOptions{})
	defer func() { _ = s.Close(ctx) }()
	sendAll(t, s, 1)
	first.frozen.Store(true)
	sendAll(t, s, 10)
	if second.streams.Load() != 10 {
		t.Fatalf("the other node got %d of 10 operations", second.streams.Load())
	}
}

func TestADownloadGoesOnAtAnotherNodeIfTheFileIsTheSame(t *testing.T) {
	for name, there := range map[string]string{"same": "a\nb\nc\n", "changed": "a\nx\nc\n", "shorter": "a\n"} {
		t.Run(name, func(t *testing.T) {
			ctx, c, first, second := twoFreezers(t, Options{})
			first.answer = func(w http.ResponseWriter) {
				_, _ = io.WriteString(w, "a\nb\n")
				_ = http.NewResponseController(w).Flush()
				first.frozen.Store(true)
				first.stand()
			}
			second.answer = func(w http.ResponseWriter) { _, _ = io.WriteString(w, there) }
			var file strings.Builder
			err := c.OrdersCSV(ctx, "e", ListQuery{}, &file)
			want, wantErr := "a\nb\n", errFileChanged
			if name == "same" {
				want, wantErr = there, nil
			}
			if !errors.Is(err, wantErr) || file.String() != want || second.asked.Load() != 1 {
				t.Fatalf("%v, %q, %d requests", err, file.String(), second.asked.Load())
			}
		})
	}
}

// longerThanSilence is how long the nodes of the following tests take: longer than a node may be silent.
const longerThanSilence = 2 * time.Second

func TestASlowAnswerIsWaitedFor(t *testing.T) {
	// The probe of /healthz must not wait for the only connection.
	ctx, c, first, second := twoFreezers(t, Options{ConnectionsPerNode: 1})
	first.answer = func(w http.ResponseWriter) {
		time.Sleep(longerThanSilence)
		_, _ = io.WriteString(w, `{}`)
	}
	if _, err := c.Sell(ctx, "e", SaleRequest{}); err != nil || first.asked.Load() != 1 || second.asked.Load() != 0 {
		t.Fatal(err, first.asked.Load(), second.asked.Load())
	}
}

func TestAFrozenNodeIsWaitedForWhereNoOtherCanBeAsked(t *testing.T) {
	for _, name := range []string{"all are frozen", "the other is down", "one node is meant", "the last attempt"} {
		t.Run(name, func(t *testing.T) {
			ctx, c, first, second := twoFreezers(t, Options{})
			switch name {
			case "all are frozen":
				second.frozen.Store(true)
			case "the other is down":
				second.Close()
			case "one node is meant":
				c = c.At(0)
			case "the last attempt":
				c.attempts = 1
			}
			first.frozen.Store(true)
			time.AfterFunc(longerThanSilence, func() { first.frozen.Store(false) })
			var meta Meta
			if _, err := c.Sell(ctx, "e", SaleRequest{}, WithMeta(&meta)); err != nil || meta.Attempts != 1 {
				t.Fatal(err, meta)
			}
		})
	}
}
