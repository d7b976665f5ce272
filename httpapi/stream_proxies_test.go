//go:build proxies

package httpapi

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/testing/poll"
)

// behind runs a proxy with a configuration in front of the harness, whose first address is then the proxy's.
func (h *harness) behind(configuration string, command ...string) {
	h.t.Helper()
	address, err := process.FreeAddress()
	h.ok(err)
	file := filepath.Join(h.t.TempDir(), "proxy.cfg")
	configuration = strings.NewReplacer("ADDRESS", address, "NODE",
		strings.TrimPrefix(h.urls[0], "http://")).Replace(configuration)
	h.ok(os.WriteFile(file, []byte(configuration), 0o600))
	c := exec.Command(command[0], append(command[1:], file)...)
	c.Dir, c.Stdout, c.Stderr = filepath.Dir(file), h.t.Output(), h.t.Output()
	h.ok(c.Start())
	h.t.Cleanup(func() {
		_ = c.Process.Signal(os.Interrupt)
		_ = c.Wait()
	})
	poll.For(h.t, command[0]+" listens", func() bool {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close()
		}
		return err == nil
	})
	h.urls[0] = "http://" + address
}

// nginx returns a full configuration around a location's directives.
func nginx(location string) string {
	return fmt.Sprintf(`daemon off; master_process off; pid nginx.pid; error_log stderr warn;
events {}
http {
access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
upstream nodes { server NODE; }
server {
listen ADDRESS;
location / { proxy_pass http://nodes; }
%s
}
}`, location)
}

func TestProxyNginxAsDocumented(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	h.behind(nginx(examples(t, "nginx")[0][0]), "nginx", "-p", ".", "-c")
	h.talksThrough()
}

// Only the Go client works here: others are answered when they close their side.
func TestProxyNginxAsInstalled(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	h.behind(nginx(""), "nginx", "-p", ".", "-c")
	h.sells(h.urls[0])
}

func TestProxyHAProxyAsDocumented(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	h.behind(`defaults
  log stderr format raw local0
  option httplog
  timeout connect 5s
  timeout client 50s
  timeout server 50s
backend nodes
  mode http
  server node NODE
`+strings.Replace(examples(t, "haproxy")[0][0], "bind :80", "bind ADDRESS", 1)+"\n", "haproxy", "-db", "-f")
	h.talksThrough()
	sh := examples(t, "sh")
	for range 5 { // with Expect, most of them have no answer
		out, err := exec.CommandContext(h.ctx(), "sh", "-c", h.documented(sh[len(sh)-1][0])+" -H 'Expect:'").Output()
		if err != nil || strings.Count(string(out), `"id":`) != 2 {
			t.Fatalf("%v: %s", err, out)
		}
	}
}

func TestALiveSeatMapPassesProxiesAsItChanges(t *testing.T) {
	for name, start := range map[string]func(*harness){
		"nginx": func(h *harness) { h.behind(nginx(""), "nginx", "-p", ".", "-c") },
		"haproxy": func(h *harness) {
			h.behind(`defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
listen nodes
  bind ADDRESS
  server node NODE
`, "haproxy", "-db", "-f")
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, 1, withoutAccessControl)
			h.opening("opening")
			start(h)
			d := (&display{t: t, event: "opening"}).follow(h.urls[0], "")
			for _, seat := range []string{"A-1-1", "A-1-2"} { // each comes before the next is blocked
				_, err := h.Block(h.ctx(), "opening", seats(seat))
				h.ok(err)
				d.reaches(h.revision("opening"))
			}
		})
	}
}

func (h *harness) documented(example string) string {
	return strings.ReplaceAll(example, "localhost:8081", strings.TrimPrefix(h.urls[0], "http://"))
}

func TestTheShellExamplesOfStreamsAnswerWhatTheySay(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	status := regexp.MustCompile(`"status":\d+[^{}]*"body":`)
	statuses := func(text string) (all []string) {
		for _, s := range status.FindAllString(text, -1) {
			all = append(all, s[:len(`"status":200`)])
		}
		return all
	}
	for _, example := range examples(t, "sh") {
		_, shown, _ := strings.Cut(example[1], "```json\n")
		shown, _, _ = strings.Cut(shown, "\n```")
		out, err := exec.CommandContext(h.ctx(), "sh", "-c", h.documented(example[0])).CombinedOutput()
		if err != nil {
			t.Fatalf("%v (it needs curl): %s", err, out)
		}
		if got, want := statuses(string(out)), statuses(shown); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s\nanswers %s\nwhich has %v, not %v", example[0], out, got, want)
		}
	}
}

func TestATerminalIsATill(t *testing.T) {
	h := newHarness(t, 1, withoutAccessControl)
	h.opening("opening")
	var till string
	for _, example := range examples(t, "sh") {
		if i := strings.Index(example[0], "curl -N"); i >= 0 {
			till = h.documented(example[0][i:])
		}
	}
	for i, more := range []string{"", " --http2-prior-knowledge"} {
		c := exec.CommandContext(h.ctx(), "sh", "-c", "exec "+till+more)
		in, err := c.StdinPipe()
		h.ok(err)
		out, err := c.StdoutPipe()
		h.ok(err)
		h.ok(c.Start())
		k := &talk{h: h, lines: bufio.NewReader(out)}
		for _, seat := range []string{"A-1-1", "A-1-2", "A-1-3"} { // each is answered before the next is typed
			_, err := in.Write([]byte(streamOp(seat, "get_hold", "opening", `{"hold":"01JD3T5Z8Q6W4X2Y0V9K7M5N3P"}`) +
				"\n"))
			h.ok(err)
			if o, ok := k.hear(); !ok || o.ID != seat || o.Status != http.StatusNotFound {
				t.Fatalf("%d: %+v", i, o)
			}
		}
		h.ok(in.Close())
		if o, ok := k.hear(); ok {
			t.Errorf("%+v", o)
		}
		h.ok(c.Wait())
	}
}
