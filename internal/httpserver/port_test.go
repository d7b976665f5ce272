package httpserver_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/httpserver"
)

func TestStalledClientsMakeRoomAndADecidedRequestStays(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		for name, text := range stalls {
			t.Run(name, func(t *testing.T) {
				s := start(t, fast, limited(4, 0))
				oldest := s.send("POST /decide HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}")
				<-s.deciding
				stalled := []net.Conn{s.send(text), s.send(text), s.send(text), s.send(text)}
				buyer := s.send(get("/"))
				if !answered(buyer) {
					t.Error("a buyer got no answer")
				}
				s.decide()
				if !answered(oldest) {
					t.Error("a request was cut while it was being decided")
				}
				for _, c := range append(stalled, oldest, buyer) {
					_ = c.Close()
				}
				s.waitOpen(0)
			})
		}
	})
}

func TestTheLongestWaitMakesRoomBeforeALiveStream(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		s := start(t, fast, limited(16, 4))
		live := s.send(get("/live"))
		if !answered(live) {
			t.Fatal("no stream")
		}
		first, second, third := s.send(""), s.send(""), s.send("")
		s.waitOpen(4)
		time.Sleep(300 * time.Millisecond) // an address at its limit does not wait for room
		if !answered(s.send(get("/"))) || !closed(first) {
			t.Error("the longest wait did not make room")
		}
		for _, c := range []net.Conn{second, third} {
			_, _ = io.WriteString(c, get("/"))
			if !answered(c) {
				t.Error("a shorter wait was cut")
			}
		}
		s.waitOpen(4)
	})
}

func TestACrowdedPortKeepsNoConnectionAfterItsAnswer(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		s := start(t, fast, limited(2, 0))
		for _, crowded := range []bool{false, true} {
			answer, err := http.ReadResponse(bufio.NewReader(s.send(get("/"))), nil)
			if err != nil || answer.Close != crowded {
				t.Errorf("crowded: %t: %+v, %v", crowded, answer, err)
			}
		}
	})
}

func TestSingleBytesAreNoProgress(t *testing.T) {
	t.Parallel()
	s := start(t, false, limited(1, 0))
	slow, dripping := s.send(strings.Replace(halfBody, "100", "100000", 1)), make(chan struct{})
	go func() {
		defer close(dripping)
		for err := error(nil); err == nil; time.Sleep(20 * time.Millisecond) {
			_, err = io.WriteString(slow, "x")
		}
	}()
	if !answered(s.send(get("/"))) {
		t.Error("a buyer got no answer")
	}
	_ = slow.Close()
	<-dripping
}

func TestAPortThatDecidesOnAllConnectionsRefusesTheNext(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		s := start(t, fast, limited(1, 0))
		first := s.send(get("/decide"))
		<-s.deciding
		if next := s.send(get("/")); answered(next) || !closed(next) {
			t.Error("a connection past the limit stayed open")
		}
		s.SetLimits(2, 0)
		if !answered(s.send(get("/"))) {
			t.Error("a new limit does not count")
		}
		s.SetLimits(1, 0)
		s.decide()
		if !answered(first) {
			t.Error("the first request was cut")
		}
	})
}

func TestAStreamOfOperationsStaysWhileOneIsDecided(t *testing.T) {
	t.Parallel()
	idle := make(chan struct{})
	s := start(t, false, func(server *http.Server, o *httpserver.Options) {
		limited(1, 0)(server, o)
		server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			httpserver.Streams(w, func() bool {
				select {
				case <-idle:
					return true
				default:
					return false
				}
			})
			_ = http.NewResponseController(w).EnableFullDuplex()
			_ = http.NewResponseController(w).Flush()
			_, _ = io.Copy(io.Discard, r.Body)
		})
	})
	if !answered(s.send(halfBody)) || answered(s.send(get("/"))) {
		t.Error("the stream made room during an operation")
	}
	close(idle)
	if !answered(s.send(get("/"))) {
		t.Error("the idle stream made no room")
	}
}

func TestAConnectionKeepsItsSlotWhenItLeavesTheFastPath(t *testing.T) {
	t.Parallel()
	s := start(t, true, limited(8, 1))
	c := s.send("")
	answers := bufio.NewReader(c)
	for _, header := range []string{"", "Pragma: no-cache\r\n"} { // net/http serves the second
		_, _ = io.WriteString(c, "GET / HTTP/1.1\r\nHost: a\r\n"+header+"\r\n")
		if answer, err := http.ReadResponse(answers, nil); err != nil || answer.Body.Close() != nil {
			t.Fatalf("%q: %v", header, err)
		}
		s.waitOpen(1)
	}
	_ = c.Close()
	s.waitOpen(0)
}

func TestAHookThatPanicsLosesNoSlot(t *testing.T) {
	t.Parallel()
	for _, at := range []http.ConnState{
		http.StateNew, http.StateActive, http.StateIdle, http.StateHijacked, http.StateClosed,
	} {
		t.Run(at.String(), func(t *testing.T) {
			t.Parallel()
			var once sync.Once // later calls come from net/http, which does not guard them all
			s := start(t, true, func(server *http.Server, _ *httpserver.Options) {
				server.ConnState = func(_ net.Conn, state http.ConnState) {
					if state == at {
						once.Do(func() { panic("a broken hook") })
					}
				}
			})
			text := get("/")
			if at == http.StateHijacked {
				text = "GET / HTTP/1.0\r\n\r\n"
			}
			c := s.send(text)
			answered(c)
			_ = c.Close()
			s.waitOpen(0)
		})
	}
}

// named gives each connection the next of some addresses.
type named struct {
	net.Listener
	addresses []string
}

type namedConn struct {
	net.Conn
	address net.Addr
}

func (c namedConn) RemoteAddr() net.Addr { return c.address }

func (l *named) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	next := netip.MustParseAddrPort(l.addresses[0])
	l.addresses = l.addresses[1:]
	return namedConn{c, net.TCPAddrFromAddrPort(next)}, nil
}

func TestOneAddressLeavesConnectionsForOthers(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addresses := append(strings.Fields(strings.Repeat("[2001:db8::1]:1 ", 7)), "[2001:db8::2]:1", "192.0.2.1:1")
	server := httpserver.New(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	defer httpserver.Start(&named{l, addresses}, server, httpserver.Options{Connections: 8}).Close()
	s := &site{t: t, address: l.Addr().String()}
	for i, address := range addresses {
		if got := answered(s.send(get("/"))); got != (i != 7) {
			t.Errorf("connection %d, from %s, is answered: %t", i+1, address, got)
		}
	}
}
