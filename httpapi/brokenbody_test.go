package httpapi

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
)

// Many routes take an empty body, as cancel, release and confirm do. A body that broke off is no empty body.
func TestNoRouteActsOnABodyThatBreaksOff(t *testing.T) {
	node := &faulty{submit: func(_ context.Context, c *command.Command) (*command.Result, error) {
		t.Errorf("submitted: %+v", c)
		return nil, cluster.ErrNoLeader
	}} // any other change panics, which is 500
	h := newFaultyNode(t, Options{}, node)
	parameters := regexp.MustCompile(`:\w+`)
	for _, route := range (&api{}).routes() {
		line := parameters.ReplaceAllString(route.path, seatmap.ID{1}.String())
		if strings.HasPrefix(line, "GET ") || line == "POST "+streamRoute { // a stream acts on each whole operation
			continue
		}
		for _, end := range []string{
			"Content-Length: 20\r\n\r\n", "Content-Length: 20\r\n\r\n{}", "Content-Length: 20000\r\n\r\n{}",
			"Transfer-Encoding: chunked\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n",
		} {
			conn, answers := h.dial()
			_, err := fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: localhost\r\n%s\r\n%s", line, asJSON, end)
			h.ok(err)
			h.ok(conn.(*net.TCPConn).CloseWrite())
			if r := h.answer(answers); r.status != http.StatusBadRequest || !strings.Contains(string(r.body), "ends before") {
				t.Errorf("%s with %q: %d %s", route.path, end, r.status, r.body)
			}
			h.ok(conn.Close())
		}
	}
}
