package endurance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/internal/testing/testbuild"
	"github.com/parterre/parterre/internal/unreliable"
)

const node, gateway, shop, relay = "parterre", "gateway", "parterre-shop", "parterre-relay"

// shortTimeouts is the linker's flag that shortens the timeouts. A busy machine may need this long for a request.
const shortTimeouts = "-X github.com/parterre/parterre/internal/httpserver.longestTimeout=10s"

// build builds programs, and returns their paths by name.
func build(t *testing.T, linkerFlags string, names ...string) map[string]string {
	paths := map[string]string{}
	for _, name := range names {
		if *programs == "" {
			paths[name] = testbuild.Program(t, name, "-ldflags="+linkerFlags)
		} else {
			paths[name] = filepath.Join(*programs, name)
		}
	}
	return paths
}

// program is a running process.
type program struct {
	*process.Process
	name, dir string
	metrics   string // URL
	// targets are its ports with their exchanges.
	targets []target

	mu  sync.Mutex
	log []string
}

// alarms matches the lines of a log that fail the test.
var alarms = regexp.MustCompile(`(?i)panic|fatal error|DATA RACE|too many open files|stops without leaving`)

// maxLogLines bounds what a failed test shows of each program's log.
const maxLogLines = 30

// launch starts a program in a directory of its own.
func (s *site) launch(p *program, env []string, args ...string) {
	path := s.programs[p.name]
	if s.files > 0 {
		limit := fmt.Sprintf(`ulimit -n %d && exec "$@"`, s.files)
		path, args = "sh", slices.Concat([]string{"-c", limit, "sh", path}, args)
	}
	var alarmed sync.Once
	var err error
	p.dir = s.t.TempDir()
	p.Process, err = process.Launch(process.Command{
		Name: p.name, Path: path, Args: args, Dir: p.dir, Env: env,
		Log: func(_, line string) {
			if alarms.MatchString(line) {
				alarmed.Do(func() { s.t.Errorf("%s wrote: %s", p.name, line) })
			}
			p.mu.Lock()
			defer p.mu.Unlock()
			p.log = append(p.log[max(0, len(p.log)-maxLogLines+1):], line)
		},
	})
	s.must(err)
	s.all = append(s.all, p)
	s.t.Cleanup(func() {
		p.Kill()
		if s.t.Failed() {
			s.t.Logf("the end of the log of %s:\n%s", p.name, strings.Join(p.log, "\n"))
		}
	})
}

// ended returns an error if the process has ended.
func (p *program) ended() error {
	select {
	case <-p.Exited():
		return fmt.Errorf("%s %w: %v", p.name, process.ErrEnded, p.Err())
	default:
		return nil
	}
}

// terminate sends SIGTERM, and returns an error unless the process ends with exit code 0.
func (p *program) terminate(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := errors.Join(p.ended(), p.Stop(ctx, syscall.SIGTERM), p.Err()); err != nil {
		return fmt.Errorf("%s after SIGTERM: %w", p.name, err)
	}
	return nil
}

// usage is what clients can make a program hold.
type usage struct {
	goroutines int
	files      int // without those in its directory, which grow with its data
	slots      map[string]int
}

// Pools of connections to node, payment provider and mail server may keep a few more than before. A leak is larger,
// since many clients stop at each stage.
const spareGoroutines, spareFiles = 10, 4

var gauges = regexp.MustCompile(`(?m)^(?:go_goroutines|parterre_http_in_flight_requests\{lane="(\w+)"\}) (-?\d+)$`)

// usage reads a program's usage.
func (s *site) usage(p *program) (u usage, _ error) {
	metrics, err := s.get(p.metrics)
	if err != nil {
		return u, err
	}

	u.slots = map[string]int{}
	for _, m := range gauges.FindAllStringSubmatch(metrics, -1) {
		value, _ := strconv.Atoi(m[2]) // it has only digits
		if lane := m[1]; lane != "" {
			u.slots[lane] = value
		} else {
			u.goroutines = value
		}
	}
	if u.goroutines == 0 || p.name == node && len(u.slots) == 0 {
		return u, errors.New("the metrics lack goroutines or slots")
	}

	proc, err := procfs.NewProc(p.PID())
	if err != nil {
		return u, err
	}
	files, err := proc.FileDescriptorTargets()
	if err != nil {
		return u, err
	}
	u.files = len(slices.DeleteFunc(files, func(file string) bool { return strings.HasPrefix(file, p.dir) }))
	return u, nil
}

// get returns the page at a URL.
func (s *site) get(url string) (string, error) {
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, url, http.NoBody)
	if err != nil {
		return "", err
	}
	request.Close = true // a kept connection would count
	answer, err := s.newHTTP().Do(request)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return "", errors.New(answer.Status)
	}
	text, err := io.ReadAll(answer.Body)
	return string(text), err
}

// above returns an error if a program holds more than at rest.
func (u usage) above(rest usage) error {
	var errs []error
	if u.goroutines > rest.goroutines+spareGoroutines {
		errs = append(errs, fmt.Errorf("%d goroutines, and %d before", u.goroutines, rest.goroutines))
	}
	if u.files > rest.files+spareFiles {
		errs = append(errs, fmt.Errorf("%d open files, and %d before", u.files, rest.files))
	}
	for lane, taken := range u.slots {
		if taken != 0 && (lane != "changes" || taken != 1) { // the shop follows the changes
			errs = append(errs, fmt.Errorf("%d slots of the lane %s are taken", taken, lane))
		}
	}
	return errors.Join(errs...)
}

// stillConnected returns the clients whose connection is still open in their server. The kernel's table shows that. A
// client could find it out only by reading, which would end its stall.
func stillConnected(clients []*unreliable.Stopped) ([]*unreliable.Stopped, error) {
	const established, closeWait = 1, 8 // a connection that waits to be accepted has no inode yet
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return nil, err
	}
	//lint:ignore SA1019 its successor is another library, for a table that is small here
	sockets, err := proc.NetTCP()
	if err != nil {
		return nil, err
	}
	type ends struct {
		server string
		client int
	}
	open := map[ends]bool{}
	for _, s := range sockets {
		if s.Inode != 0 || s.St == established || s.St == closeWait {
			open[ends{net.JoinHostPort(s.LocalAddr.String(), strconv.Itoa(int(s.LocalPort))), int(s.RemPort)}] = true
		}
	}
	var kept []*unreliable.Stopped
	for _, c := range clients {
		if !open[ends{server: c.Port.Address}] {
			return nil, fmt.Errorf("the kernel's table lacks the listener %s", c.Port.Address)
		}
		if port, connected := c.LocalPort(); connected && open[ends{c.Port.Address, port}] {
			kept = append(kept, c)
		}
	}
	return kept, nil
}
