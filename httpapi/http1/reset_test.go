package http1

import (
	"net"
	"net/http"
	"testing"
)

// A socket that was reset has no peer. Hooks that count connections by address must see the client's address to the end.
func TestAConnectionThatIsResetKeepsItsAddress(t *testing.T) {
	const post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 60\r\n\r\n{"
	type change struct {
		address net.Addr
		state   http.ConnState
	}
	changes, isNew, isReset := make(chan change, 16), make(chan struct{}), make(chan struct{})
	s := start(t, hello, func(s *http.Server) {
		s.ConnState = func(c net.Conn, state http.ConnState) {
			if !Begun(c) && state == http.StateNew {
				isNew <- struct{}{}
				<-isReset // so that the reset always comes before the first read
			}
			changes <- change{c.RemoteAddr(), state}
		}
	})
	for sent := range len(post) + 1 {
		c, _ := s.dial()
		<-isNew
		s.send(c, post[:sent])
		if err := socketOf(c).SetLinger(0); err != nil {
			t.Fatal(err)
		}
		_ = socketOf(c).Close()
		isReset <- struct{}{}
		for seen := (change{}); seen.state != http.StateClosed; {
			seen = <-changes
			if seen.address == nil || seen.address.String() != c.LocalAddr().String() {
				t.Fatalf("reset after %q: the %v connection comes from %v", post[:sent], seen.state, seen.address)
			}
		}
	}
}
