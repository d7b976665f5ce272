package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/nodeproxy"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/httpserver"
)

// sendRaw opens a connection to an address and sends a text.
func sendRaw(t *testing.T, address, text string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	_, _ = io.WriteString(c, text)
	return c
}

func TestStalledClientsMakeRoomForABuyer(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.files.clients = 4 })
	const half = "POST /webhooks/payment HTTP/1.1\r\nHost: a\r\nContent-Length: 99\r\n\r\n{"
	var stalled []net.Conn
	for range 6 {
		stalled = append(stalled, sendRaw(t, s.listener.Addr().String(), half))
	}
	newBuyer(t).get(s.shop)
	cut := make(chan bool, len(stalled))
	for _, c := range stalled {
		go func() {
			got, err := io.ReadAll(c)
			cut <- len(got) == 0 && err == nil // after a timeout the shop would answer
		}()
	}
	if !<-cut {
		t.Error("no stalled client made room")
	}
}

func TestAShopThatStopsEndsItsLiveMaps(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	defer node.Close()
	var log bytes.Buffer
	c := &config{listener: listen(t), log: slog.New(slog.NewTextHandler(&log, nil))}
	cluster := &nodeproxy.Nodes{Endpoints: []string{node.URL}, Log: c.log}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- c.serve(ctx, cluster.Proxy(func(*httputil.ProxyRequest) {}, nil)) }()
	live := sendRaw(t, c.listener.Addr().String(), "GET /live HTTP/1.1\r\nHost: a\r\n\r\n")
	if _, err := live.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	stop()
	if err := <-ended; err != nil || strings.Contains(log.String(), "unfinished") {
		t.Errorf("the shop waited for the live map until its time was up: %v\n%s", err, &log)
	}
}

func TestMailWorkersGetFilesOfTheirOwn(t *testing.T) {
	directory, c := t.TempDir(), &config{mailWorkers: 100}
	for name, workers := range map[string]int{"city": 100, "club": 46, "hall": 1} {
		text := fmt.Sprintf("mail-workers: %d\n%s: sk_test_1\n%s: whsec_1\n%s: smtp://127.0.0.1:1\n",
			workers, stripe.KeyVariable, stripe.WebhookVariable, mailVariable)
		succeeds(t, os.WriteFile(filepath.Join(directory, name+".yaml"), []byte(text), 0o600))
	}
	for from, clients := range map[string]int{"": 276, directory: 223} {
		shops, moreMail := c.countShops(from)
		f := shareFiles(httpserver.NewBudget(1_024), shops, moreMail, slog.New(slog.DiscardHandler))
		if f.clients != clients {
			t.Errorf("%+v, want %d clients", f, clients)
		}
	}
}

func TestManyShopsStartWithFewFilesAndAWarning(t *testing.T) {
	for shops, clients := range map[int]int{1: 304, 20: 128} {
		var log bytes.Buffer
		f := shareFiles(httpserver.NewBudget(1_024), shops, 0, slog.New(slog.NewTextHandler(&log, nil)))
		if f.clients != clients || strings.Contains(log.String(), "ulimit -n") != (shops > 1) {
			t.Errorf("%+v: %s", f, &log)
		}
	}
}
