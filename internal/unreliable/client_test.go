package unreliable

import (
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// Chaos relies on this: its history has no record of the writes that unreliable clients begin.
func TestARequestIsWholeOnlyAfterItsBody(t *testing.T) {
	for _, p := range []Port{
		{Name: "HTTP/1.1"},
		{Name: "HTTP/2", Protocol: HTTP2},
		{Name: "HTTP/1.1 with TLS", TLS: &tls.Config{}},
		{Name: "HTTP/2 with TLS", Protocol: HTTP2, TLS: &tls.Config{}},
	} {
		t.Run(p.Name, func(t *testing.T) {
			var early atomic.Int64
			server := serve(&p, func(w http.ResponseWriter, r *http.Request) {
				body, err := io.ReadAll(r.Body)
				if err == nil && r.URL.Path == "/early" {
					early.Add(1)
				}
				_, _ = w.Write(body)
			})
			defer server.Close()
			post := Exchange{Name: "post", Method: http.MethodPost, Body: strings.Repeat("x", 40_000)}
			chunks := post
			chunks.Name, chunks.Chunked = "chunks", true
			for _, c := range Clients(p, post, chunks) {
				c.Exchange.Path = "/late"
				if c.Stage <= InBody {
					c.Exchange.Path = "/early"
				}
				s, err := c.Run(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				s.Close()
				if c.Stage == Idle && s.Answer != (Answer{http.StatusOK, int64(len(post.Body))}) {
					t.Errorf("%s: %+v", c, s.Answer)
				}
			}
			server.Close()
			if early.Load() > 0 {
				t.Errorf("%d clients that stopped early sent a whole request", early.Load())
			}
		})
	}
}

func TestAClientHasItsPortOnlyUntilTheServerResetsIt(t *testing.T) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	s, err := Client{Port: Port{Address: l.Addr().String()}, Way: Silence}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	accepted, err := l.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	if port, connected := s.LocalPort(); !connected || port != accepted.RemoteAddr().(*net.TCPAddr).Port {
		t.Errorf("before the reset: %d, %t", port, connected)
	}
	_ = accepted.SetLinger(0)
	_ = accepted.Close()
	_, _ = s.socket.Read(make([]byte, 1)) // until the reset arrives
	if _, connected := s.LocalPort(); connected {
		t.Error("the client is connected after the reset")
	}
}

// serve starts a server for a port, and completes the port.
func serve(p *Port, handle http.HandlerFunc) *httptest.Server {
	server := httptest.NewUnstartedServer(handle)
	server.Config.ErrorLog, server.Config.Protocols = log.New(io.Discard, "", 0), new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetHTTP2(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	p.Address, server.EnableHTTP2 = server.Listener.Addr().String(), p.Protocol == HTTP2
	if p.TLS == nil {
		server.Start()
		return server
	}
	server.StartTLS()
	p.TLS = server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	p.TLS.ServerName = "127.0.0.1"
	return server
}
