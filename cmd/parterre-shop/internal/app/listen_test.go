package app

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
	"github.com/parterre/parterre/internal/httpserver"
)

func TestAShopThatStopsEndsItsLiveMaps(t *testing.T) {
	t.Parallel()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	defer node.Close()
	var log bytes.Buffer
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	succeeds(t, err)
	c := &Config{Listener: listener, Log: slog.New(slog.NewTextHandler(&log, nil))}
	cluster := &nodeproxy.Nodes{Endpoints: []string{node.URL}, Log: c.Log}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- c.serve(ctx, cluster.Proxy(func(*httputil.ProxyRequest) {}, nil)) }()
	live, err := net.Dial("tcp", listener.Addr().String())
	succeeds(t, err)
	defer live.Close()
	succeeds(t, live.SetDeadline(time.Now().Add(time.Minute)))
	_, err = io.WriteString(live, "GET /live HTTP/1.1\r\nHost: a\r\n\r\n")
	succeeds(t, err)
	if _, err := live.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	stop()
	if err := <-ended; err != nil || strings.Contains(log.String(), "unfinished") {
		t.Errorf("the shop waited for the live map until its time was up: %v\n%s", err, &log)
	}
}

func TestMailWorkersGetFilesOfTheirOwn(t *testing.T) {
	directory, c := t.TempDir(), &Config{mailWorkers: 100}
	for name, workers := range map[string]int{"city": 100, "club": 46, "hall": 1} {
		text := fmt.Sprintf("mail-workers: %d\n%s: sk_test_1\n%s: whsec_1\n%s: smtp://127.0.0.1:1\n",
			workers, stripe.KeyVariable, stripe.WebhookVariable, MailVariable)
		succeeds(t, os.WriteFile(filepath.Join(directory, name+".yaml"), []byte(text), 0o600))
	}
	for from, clients := range map[string]int{"": 276, directory: 223} {
		shops, moreMail := c.CountShops(from)
		f := shareFiles(httpserver.NewBudget(1_024), shops, moreMail, slog.New(slog.DiscardHandler))
		if f.Clients != clients {
			t.Errorf("%+v, want %d clients", f, clients)
		}
	}
}

func TestManyShopsStartWithFewFilesAndAWarning(t *testing.T) {
	for shops, clients := range map[int]int{1: 304, 20: 128} {
		var log bytes.Buffer
		f := shareFiles(httpserver.NewBudget(1_024), shops, 0, slog.New(slog.NewTextHandler(&log, nil)))
		if f.Clients != clients || strings.Contains(log.String(), "ulimit -n") != (shops > 1) {
			t.Errorf("%+v: %s", f, &log)
		}
	}
}
