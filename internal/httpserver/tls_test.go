package httpserver_test

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/httpserver"
)

// startTLS starts an encrypted site. The returned function works like send, after a handshake.
func startTLS(t *testing.T, fast bool, connections int) (*site, func(text string) net.Conn) {
	lender := httptest.NewTLSServer(nil)
	lender.Close()
	s := start(t, fast, func(server *http.Server, o *httpserver.Options) {
		limited(connections, 0)(server, o)
		server.Protocols.SetHTTP2(true)
		o.TLS = &tls.Config{Certificates: lender.TLS.Certificates, NextProtos: []string{"h2", "http/1.1"}}
	})
	return s, func(text string) net.Conn {
		config := lender.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
		config.ServerName = "127.0.0.1"
		if strings.HasPrefix(text, "PRI") {
			config.NextProtos = []string{"h2"}
		}
		c := tls.Client(s.send(""), config)
		_, _ = io.WriteString(c, text) // a refused connection may be closed already
		return c
	}
}

func TestStalledClientsOfTLSMakeRoom(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		makesRoom := func(t *testing.T, s *site, stalled, buyer net.Conn) {
			if !answered(buyer) || !closed(stalled) {
				t.Error("a buyer got no room")
			}
			s.waitOpen(0)
		}
		for name, text := range stalls {
			t.Run(name, func(t *testing.T) {
				s, send := startTLS(t, fast, 32) // a crowded port would close the connection after its answer
				stalled := send(text)
				if strings.HasSuffix(text, "\r\n\r\n") && !answered(stalled) {
					t.Fatal("no answer")
				}
				s.SetLimits(1, 0)
				makesRoom(t, s, stalled, send(get("/")))
			})
		}
		s, send := startTLS(t, fast, 1)
		const halfHello = "\x16\x03\x01\x02\x00\x01"
		makesRoom(t, s, s.send(halfHello), send(get("/")))
	})
}

func TestARequestOverTLSIsNotCutWhileItIsDecided(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		s, send := startTLS(t, fast, 3)
		const unusual = "GET /decide HTTP/1.1\r\nHost: a\r\nPragma: no-cache\r\n\r\n"
		for _, text := range []string{get("/decide"), unusual, get2("/decide")} {
			send(text)
			<-s.deciding
		}
		if answered(send(get("/"))) {
			t.Error("a request made room")
		}
	})
}

func TestTwoLengthsCloseAConnectionWithTLS(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		_, send := startTLS(t, fast, 32)
		for range 2 { // a port without TLS would watch the second connection
			answers := bufio.NewReader(send("POST / HTTP/1.1\r\nHost: a\r\n" +
				"Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n" + get("/")))
			if _, err := http.ReadResponse(answers, nil); err != nil {
				t.Fatal(err)
			}
			if rest, _ := answers.Peek(1); len(rest) > 0 {
				t.Error("the connection took another request")
			}
		}
	})
}
