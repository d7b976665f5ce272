package http1

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/poll"
)

// configs returns the settings of a server, and of a client that trusts it. The client resumes sessions.
var configs = sync.OnceValues(func() (server, client *tls.Config) {
	lender := httptest.NewTLSServer(nil)
	defer lender.Close()
	return &tls.Config{Certificates: lender.TLS.Certificates, NextProtos: []string{"h2", "http/1.1"}}, &tls.Config{
		RootCAs: lender.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, ServerName: "127.0.0.1",
		ClientSessionCache: tls.NewLRUClientSessionCache(1), CurvePreferences: []tls.CurveID{tls.X25519},
	}
})

// tlsOf returns the settings of a test's server and clients. They are nil unless the test's name has "TLS".
func tlsOf(tb testing.TB) (server, client *tls.Config) {
	if !strings.Contains(tb.Name(), "TLS") {
		return nil, nil
	}
	server, client = configs()
	return server, client.Clone()
}

func TestTheSameHoldsWithTLS(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"slow sender":        TestASlowSenderIsLeftToNetHTTP,
		"trickling sender":   TestATricklingSenderIsLeftToNetHTTP,
		"long answer":        TestALongAnswerIsWrittenByItsHandler,
		"rounds":             TestRequestsOfSeveralConnectionsAreServedTogether,
		"ungrouped":          TestUngroupedRequestsAreServedAlone,
		"unread answers":     TestAClientThatDoesNotReadDelaysNoOther,
		"write timeout":      TestAWriteThatNobodyReadsEnds,
		"idle timeout":       TestIdleConnectionsEnd,
		"half-close":         TestAnEndThatArrivesDuringARequestIsNoticed,
		"shutdown":           TestShutdownFinishesWhatIsUnderWay,
		"sever":              TestShutdownSeversWhatDoesNotEnd,
		"panic in a handler": TestAPanicEndsItsConnectionAlone,
		"panic in a group":   TestAPanicOutsideOfHandlersEndsItsConnectionsAlone,
		"panic in a hook":    TestAPanicOfAHookEndsItsConnectionAlone,
		"panic in answers":   TestAPanicWhileAnswersAreWrittenEndsItsConnectionAlone,
		"hand-over":          TestHandOver,
		"reset":              TestAConnectionThatIsResetKeepsItsAddress,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

// describe answers with the server that has the request, and with its TLS.
func describe(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/stream" {
		HandOver(w)
	}
	_, fast := w.(*Exchange)
	fmt.Fprintf(w, "fast=%t %s resumed=%t certificates=%d", fast, r.Proto, r.TLS.DidResume, len(r.TLS.PeerCertificates))
}

const getStream = "GET /stream HTTP/1.1\r\nHost: a\r\n\r\n"

func (s *started) expect(r *bufio.Reader, prefix string) {
	s.t.Helper()
	if _, body := s.receive(r); !strings.HasPrefix(body, prefix) {
		s.t.Fatalf("%q, want %q", body, prefix)
	}
}

func TestARequestKnowsItsTLSBeforeAndAfterAHandOver(t *testing.T) {
	s := start(t, describe, func(server *http.Server) { server.TLSConfig.ClientAuth = tls.RequireAnyClientCert })
	s.client.Certificates = s.front.tls.Certificates
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		s.client.MaxVersion, s.client.ClientSessionCache = version, tls.NewLRUClientSessionCache(1)
		for _, resumed := range []bool{false, true} {
			c, r := s.dial()
			s.send(c, get+getStream)
			for _, fast := range []bool{true, false} {
				s.expect(r, fmt.Sprintf("fast=%t HTTP/1.1 resumed=%t certificates=1", fast, resumed))
			}
		}
	}
}

func TestHTTP2OverTLSGoesToNetHTTP(t *testing.T) {
	s := start(t, describe)
	network := &http.Transport{TLSClientConfig: s.client, ForceAttemptHTTP2: true}
	defer network.CloseIdleConnections()
	answer, err := (&http.Client{Transport: network}).Get("https://" + s.front.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(body, []byte("fast=false HTTP/2.0")) {
		t.Errorf("%q", body)
	}
}

func TestAPlainRequestIsToldThatThePortHasTLS(t *testing.T) {
	s := start(t, hello)
	c := s.connect()
	s.send(c, get)
	s.expect(bufio.NewReader(c), "Client sent an HTTP request to an HTTPS server.")
}

const halfHello = "\x16\x03\x01\x02\x00\x01"

func expectClosed(t *testing.T, c io.Reader) {
	t.Helper()
	if _, err := io.Copy(io.Discard, c); os.IsTimeout(err) {
		t.Error("the connection stays open")
	}
}

func TestAStalledTLSHandshakeTimesOut(t *testing.T) {
	s := start(t, hello, func(server *http.Server) { server.ReadHeaderTimeout = 10 * time.Millisecond })
	expectClosed(t, s.connect())
}

func TestAStalledTLSHandshakeDelaysNeitherClientsNorShutdown(t *testing.T) {
	s := start(t, hello, func(server *http.Server) { server.ReadHeaderTimeout = time.Hour })
	stalled := s.connect()
	s.send(stalled, halfHello)
	c, r := s.dial()
	s.send(c, get)
	s.expect(r, "hello")
	if err := s.front.Shutdown(t.Context()); err != nil {
		t.Error(err)
	}
	expectClosed(t, stalled)
}

// corked keeps a client's records until the client reads, or a test takes them.
type corked struct {
	net.Conn
	kept bytes.Buffer
}

func (c *corked) Write(b []byte) (int, error) { return c.kept.Write(b) }

func (c *corked) Read(b []byte) (int, error) {
	if _, err := c.kept.WriteTo(c.Conn); err != nil {
		return 0, err
	}
	return c.Conn.Read(b)
}

func (c *corked) take() string { return string(c.kept.Next(c.kept.Len())) }

// dialCorked returns a client whose last handshake message will share a segment with its first request.
func (s *started) dialCorked() (*tls.Conn, *bufio.Reader, *corked) {
	socket := &corked{Conn: s.connect()}
	c := tls.Client(socket, s.client)
	return c, bufio.NewReader(c), socket
}

func TestManyTLSRecordsInOneSegmentAreAllRead(t *testing.T) {
	s := start(t, describe)
	for _, recordBytes := range []int{1, len(get), 1 << 14} {
		for _, count := range []int{1, maxRecords, 3_000} {
			count = min(count, 50*recordBytes)
			c, r, socket := s.dialCorked()
			for record := range slices.Chunk(bytes.Repeat([]byte(get), count), recordBytes) {
				s.send(c, string(record))
			}
			records := socket.take()
			go func() { _, _ = io.WriteString(socket.Conn, records) }() // small buffers take them only while answers are read
			for range count {
				s.expect(r, "fast=true")
			}
		}
	}
}

func TestTheBufferGrowsAfterTheLastTLSRecordOfATurn(t *testing.T) {
	s := start(t, describe)
	c, r, _ := s.dialCorked()
	request := fmt.Appendf(nil, "GET /%s HTTP/1.1\r\nHost: a\r\n\r\n", strings.Repeat("x", firstBufferBytes))
	for record := range slices.Chunk(request, firstBufferBytes/maxRecords) {
		s.send(c, string(record))
	}
	s.expect(r, "fast=true")
}

// The answers to the earlier requests show that the server has read the first part of the last record.
func TestATLSRecordMayBeSplitAnywhere(t *testing.T) {
	s := start(t, describe)
	for first, want := range map[string]string{get: "fast=true", getStream: "fast=false"} {
		const overheadBytes = 22 // of a record in TLS 1.3
		for missing := 1; missing < len(get)+overheadBytes; missing++ {
			c, r, socket := s.dialCorked()
			s.send(c, first+get)
			s.send(c, get)
			records := socket.take()
			s.send(socket.Conn, records[:len(records)-missing])
			s.expect(r, want)
			s.expect(r, want)
			s.send(socket.Conn, records[len(records)-missing:])
			s.expect(r, want)
		}
	}
}

func TestADamagedTLSRecordEndsItsConnection(t *testing.T) {
	s := start(t, hello)
	c, r, socket := s.dialCorked()
	s.send(c, get)
	socket.kept.Bytes()[socket.kept.Len()-1]++
	if _, err := r.ReadByte(); err == nil || !strings.Contains(err.Error(), "bad record MAC") {
		t.Error(err)
	}
	expectClosed(t, socket)
}

// strict makes the end of a socket an error, so that only close_notify ends a session with io.EOF.
type strict struct{ net.Conn }

func (c strict) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if errors.Is(err, io.EOF) {
		err = net.ErrClosed
	}
	return n, err
}

func TestBothEndsOfTLSSendCloseNotify(t *testing.T) {
	s := start(t, hello)
	c := tls.Client(strict{s.connect()}, s.client)
	s.send(c, get)
	if err := c.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if answer, err := io.ReadAll(c); err != nil || !bytes.HasSuffix(answer, []byte("hello")) {
		t.Errorf("%q, %v", answer, err)
	}
	poll.For(t, "the connection to close", func() bool { return s.connections() == 0 })
}
