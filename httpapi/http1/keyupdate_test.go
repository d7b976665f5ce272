package http1

import (
	"bufio"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/parterre/parterre/internal/testing/poll"
)

// updater is a client that changes its key after each text, and asks the server to do so too (RFC 8446, 4.6.3). It
// encrypts its own records, since crypto/tls never begins an update.
type updater struct {
	socket net.Conn
	suite  uint16
	secret []byte
}

func (s *started) dialUpdater() (*updater, *bufio.Reader) {
	var secrets strings.Builder
	s.client.KeyLogWriter = &secrets
	c, r := s.dial()
	u := &updater{socket: socketOf(c), suite: c.(*tls.Conn).ConnectionState().CipherSuite}
	_, line, _ := strings.Cut(secrets.String(), "CLIENT_TRAFFIC_SECRET_0")
	must(fmt.Sscanf(line, " %s %x", new(string), &u.secret))
	return u, r
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (u *updater) derive(label string, length byte) []byte {
	label = "tls13 " + label
	return must(hkdf.Expand(sha256.New, u.secret, fmt.Sprintf("\x00%c%c%s\x00", length, len(label), label), int(length)))
}

// Write sends a short text, and then a KeyUpdate.
func (u *updater) Write(text []byte) (int, error) {
	const applicationData, keyUpdate = "\x17", "\x18\x00\x00\x01\x01\x16"
	_, err := u.socket.Write(u.seal(string(text)+applicationData, keyUpdate))
	u.secret = u.derive("traffic upd", sha256.Size)
	return len(text), err
}

// seal returns the first records of the current key. Each content is short, and ends with its type.
func (u *updater) seal(contents ...string) []byte {
	iv := u.derive("iv", 12)
	key := must(cipher.NewGCM(must(aes.NewCipher(u.derive("key", 16)))))
	if u.suite == tls.TLS_CHACHA20_POLY1305_SHA256 { // chosen on processors without instructions for AES
		key = must(chacha20poly1305.New(u.derive("key", chacha20poly1305.KeySize)))
	}
	var records []byte
	for number, content := range contents {
		header, nonce := []byte{0x17, 3, 3, 0, byte(len(content) + key.Overhead())}, slices.Clone(iv)
		nonce[10] ^= byte(number >> 8)
		nonce[11] ^= byte(number)
		records = key.Seal(append(records, header...), nonce, []byte(content), header)
	}
	return records
}

func TestTLSKeysMayChangeBetweenRequests(t *testing.T) {
	s := start(t, describe)
	u, r := s.dialUpdater()
	for range 3 {
		s.send(u, get)
		s.expect(r, "fast=true")
	}
	s.send(u, getStream)
	s.expect(r, "fast=false")
}

// takeConnection makes the test the owner of the only connection.
func (s *started) takeConnection() *conn {
	var own *conn
	poll.For(s.t, "an idle connection", func() bool {
		s.front.mu.Lock()
		defer s.front.mu.Unlock()
		for _, c := range s.front.conns {
			own = c
		}
		return own != nil && own.state.CompareAndSwap(idle, busy)
	})
	s.t.Cleanup(own.finish)
	return own
}

// crypto/tls collects all fragments of a handshake message in one Read. A file stands for a socket with a large buffer.
func TestAFragmentedTLSMessageIsReadInTurns(t *testing.T) {
	s := start(t, hello)
	u, _ := s.dialUpdater()
	own := s.takeConnection()
	const longMessage, fragment = "\x18\x00\xff\xff\x16", "x\x16"
	records := u.seal(append([]string{longMessage}, slices.Repeat([]string{fragment}, 5_000)...)...)
	file := must(os.CreateTemp(t.TempDir(), ""))
	defer file.Close()
	must(file.WriteAt(records, 0))
	own.session.wire.watched = &conn{fd: int(file.Fd())}
	defer func() { own.session.wire.watched = own }()
	for _, wantRest := range []bool{true, false} {
		rest := own.receive()
		left := len(records) - int(must(file.Seek(0, io.SeekCurrent)))
		if (rest == unread) != wantRest || (left > 0) != wantRest {
			t.Fatalf("%d bytes are left, and the input is %d; want a rest: %t", left, rest, wantRest)
		}
	}
}

// The test owns the connection and discards its input, so that no other limit ends it.
func TestUnreadAnswersToTLSKeyUpdatesAreLimited(t *testing.T) {
	s := start(t, hello)
	u, _ := s.dialUpdater()
	own := s.takeConnection()
	if err := syscall.SetsockoptInt(own.fd, syscall.SOL_SOCKET, syscall.SO_SNDBUF, os.Getpagesize()); err != nil {
		t.Fatal(err)
	}
	unsent := 0
	for rest := drained; rest != ended && unsent <= 2*maxUnsentBytes; own.end = 0 {
		s.send(u, "x")
		rest = own.receive()
		if records := own.session.wire.unsent; records != nil {
			unsent = len(*records)
		}
	}
	if unsent <= maxUnsentBytes || unsent > 2*maxUnsentBytes {
		t.Errorf("%d bytes were kept", unsent)
	}
}
