package httpserver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/internal/guard"
)

const (
	// drainPatience is how long Shutdown waits for a client that makes no progress. It is longer than the second in
	// which an idle HTTP/2 connection says goodbye.
	drainPatience = 2 * time.Second
	drainPoll     = 100 * time.Millisecond
	// localConnections is the default limit, for a page that one person opens.
	localConnections = 32
)

// Options say how Start runs a server.
type Options struct {
	// Name is the port's name in metrics and in the log.
	Name string
	// Connections limits the open connections: the port's share of the Budget. 0 = 32.
	Connections int
	// PerAddress limits the connections of one address. 0 = seven eighths of Connections, since it may be a proxy's.
	PerAddress int
	// Paced applies the timeouts of body and answer to each 32 KiB. It needs a server that speaks only HTTP/1.
	Paced bool
	// TLS encrypts the port; nil = no encryption. HTTP/2 needs "h2" among its NextProtos.
	TLS *tls.Config
	// Front returns a listener that serves some requests before net/http does; nil = none. With TLS, the Front must
	// encrypt all connections with Handshake, and pass them on through Decrypted.
	Front func(net.Listener) Front
	// Failed is called if the listener fails; nil = the error is logged.
	Failed     func(error)
	Log        *slog.Logger          // nil = slog.Default()
	Registerer prometheus.Registerer // nil = no metrics
}

// Front is a listener that serves connections itself, as package http1 does. It reports their states to their Slots.
type Front interface {
	net.Listener
	// Shutdown waits for the requests under way.
	Shutdown(context.Context) error
	// Sever closes all connections.
	Sever()
}

// Server is a running server.
type Server struct {
	http    *http.Server
	port    *port
	front   Front
	paced   bool
	log     *slog.Logger
	serving sync.WaitGroup
}

// Start serves a listener with a server from New, until Shutdown or Close.
func Start(l net.Listener, server *http.Server, o Options) *Server {
	o.Connections = cmp.Or(o.Connections, localConnections)
	s := &Server{http: server, paced: o.Paced, log: cmp.Or(o.Log, slog.Default()).With("port", o.Name)}
	s.port = newPort(l, o, s.log)
	s.port.unseenCost = unseenCostOf(server)
	if o.Failed == nil {
		o.Failed = func(err error) { s.log.Error("a port no longer serves", "error", err) }
	}

	server.Handler = &handler{next: Inner(server.Handler), server: s}
	server.ErrorLog = log.New(serverLog{s.log}, "", 0)
	server.TLSConfig = o.TLS
	server.DisableGeneralOptionsHandler = true
	server.HTTP2.MaxConcurrentStreams = MaxStreams // only a port bounds their memory
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, slotKey{}, slotOf(c))
	}

	// net/http accepts from the Front, the Front from the port, and the port from the caller's listener.
	switch {
	case o.Front != nil:
		s.front = o.Front(s.port)
		l = s.front
	case o.TLS != nil:
		l = s.encrypt(o.Failed)
	default:
		l = s.port
	}

	guard.Task(s.log, "accepting connections").OnPanic(o.Failed).GoIn(&s.serving, func() {
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			o.Failed(fmt.Errorf("listener %s: %w", l.Addr(), err))
		}
	})
	return s
}

// SetLimits changes Options.Connections and Options.PerAddress.
func (s *Server) SetLimits(connections, perAddress int) { s.port.setLimits(connections, perAddress) }

// Shutdown stops accepting connections, and finishes the requests under way. It ends live streams and cuts stalled
// clients. When ctx ends, it cuts all connections. The log says how many were cut.
func (s *Server) Shutdown(ctx context.Context) {
	// One goroutine waits for the requests, while this one cuts the clients that would keep it waiting.
	finishing, finished := context.WithCancel(context.Background())
	var waiter sync.WaitGroup
	guard.Task(s.log, "finishing requests").GoIn(&waiter, func() {
		defer finished()
		_ = s.http.Shutdown(finishing) // Close ends what is left
		if s.front != nil {
			_ = s.front.Shutdown(finishing)
		}
	})

	poll := time.NewTicker(drainPoll)
	defer poll.Stop()
	stalled, unfinished := 0, 0
	for begun := now(); finishing.Err() == nil; {
		select {
		case <-finishing.Done():
		case <-ctx.Done():
			unfinished = int(s.port.open.Load())
			finished()
		case <-poll.C:
			if now()-begun >= minWait { // a handler may first end its stream with a last message
				s.port.cutAll(streaming, 0)
			}
			if now()-begun >= drainPatience {
				stalled += s.port.cutAll(waiting, drainPatience)
			}
		}
	}

	waiter.Wait()
	s.Close()
	if stalled+unfinished > 0 {
		s.log.Warn("clients were cut so that the program can stop", "stalled", stalled, "unfinished", unfinished)
	}
}

// Close closes the listener and all connections at once. It does not wait for handlers.
func (s *Server) Close() {
	_ = s.http.Close()
	if s.front != nil {
		s.front.Sever()
	}
	s.serving.Wait()
}

// serverLog receives net/http's log. Unfinished TLS handshakes are not warnings: each TCP health check of a load
// balancer causes one.
type serverLog struct{ log *slog.Logger }

func (l serverLog) Write(line []byte) (int, error) {
	level := slog.LevelWarn
	if bytes.Contains(line, []byte("TLS handshake error")) {
		level = slog.LevelDebug
	}
	l.log.Log(context.Background(), level, strings.TrimSpace(string(line)))
	return len(line), nil
}
