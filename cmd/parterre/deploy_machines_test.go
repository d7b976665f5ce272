//go:build deploy

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
)

// machines are Linux namespaces behind a switch. Each has its own addresses, /etc and /var/lib, and all share /mnt, so
// documented commands run unchanged. Creating them needs root.
type machines struct {
	t     *testing.T
	dir   string
	wires *process.Process // keeps the namespace of the switch
	all   map[string]*host
}

// host is one machine. Its HOME stores its shell's exported variables and its node's log.
type host struct {
	t      *testing.T
	home   string
	keeper *process.Process
	node   *process.Process
}

func newMachines(t *testing.T) *machines {
	dir, err := os.MkdirTemp("", "machines") // t.TempDir has the test's name in it: commas, colons and all
	if err != nil {
		t.Fatal(err)
	}
	s := &machines{t: t, dir: dir, all: map[string]*host{}}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	for _, dir := range []string{"bin", "mnt"} {
		s.ok(os.Mkdir(filepath.Join(s.dir, dir), 0o755))
	}
	binary, err := os.Executable()
	s.ok(err)
	s.ok(os.Symlink(binary, filepath.Join(s.dir, "bin", "parterre")))
	s.wires = s.keep("switch")
	s.ok(enter(t.Context(), s.wires, "ip link add switch type bridge && ip link set switch up").Run())
	return s
}

func (s *machines) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// keep starts a process that does nothing in namespaces of its own.
func (s *machines) keep(name string) *process.Process {
	there := make(chan string, 1)
	keeper, err := process.Launch(process.Command{
		Name: name, Path: "unshare", Args: []string{"--net", "--mount", "sh", "-c", "echo there; exec sleep infinity"},
		Log: func(_, line string) { there <- line },
	})
	s.ok(err)
	s.t.Cleanup(keeper.Kill)
	select {
	case line := <-there:
		if line != "there" {
			s.t.Fatal(line)
		}
	case <-time.After(patience):
		s.t.Fatal("this machine allows no namespaces")
	}
	return keeper
}

// enter returns a shell command in a process's namespaces.
func enter(ctx context.Context, keeper *process.Process, script string) *exec.Cmd {
	return exec.CommandContext(ctx, "nsenter", entering(keeper, "bash", "-c", script)...)
}

func entering(keeper *process.Process, words ...string) []string {
	return append([]string{"--target", strconv.Itoa(keeper.PID()), "--net", "--mount"}, words...)
}

// named returns a machine, which starts empty: n3 is at 10.0.0.3. All names other than n1, n2 … mean one extra machine.
func (s *machines) named(name string) *host {
	number, isNode := strings.CutPrefix(name, "n")
	if !isNode {
		name, number = "desk", "100"
	}
	if m := s.all[name]; m != nil {
		return m
	}
	dir := filepath.Join(s.dir, name)
	m := &host{t: s.t, home: filepath.Join(dir, "home"), keeper: s.keep(name)}
	s.all[name] = m
	for _, sub := range []string{"home", "etc/parterre", "work", "lib"} {
		s.ok(os.MkdirAll(filepath.Join(dir, sub), 0o755))
	}
	setup := fmt.Sprintf(`set -e
		mount -t overlay overlay -o lowerdir=/etc,upperdir=%[1]s/etc,workdir=%[1]s/work /etc
		mount --bind %[1]s/lib /var/lib
		mount --bind %[2]s/mnt /mnt
		ip link set lo up
		ip link add eth0 type veth peer name %[3]s netns %[4]d
		ip addr add 10.0.0.%[5]s/8 dev eth0
		ip link set eth0 up`, dir, s.dir, name, s.wires.PID(), number)
	out, err := enter(s.t.Context(), m.keeper, setup).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
	s.ok(enter(s.t.Context(), s.wires, "ip link set "+name+" master switch up").Run())
	s.t.Cleanup(m.end)
	return m
}

// goOn prepares a script to continue with the previous shell's exports, and to exec the node at `serve`.
const goOn = `cd
set -euo pipefail
[ ! -e session ] || source ./session
trap 'export -p | grep PARTERRE_ >~/session || true' EXIT
parterre() { [ "$1" != serve ] || exec parterre "$@"; command parterre "$@"; }
`

func (m *host) words(script string) []string {
	bin := filepath.Join(filepath.Dir(filepath.Dir(m.home)), "bin")
	return entering(m.keeper, "env", "HOME="+m.home, "PATH="+bin+":"+os.Getenv("PATH"), "bash", "-c", goOn+script)
}

// run runs commands and fails the test if one fails.
func (m *host) run(script string) (out string) {
	m.t.Helper()
	return m.answer("", script)
}

// answer runs commands that read input.
func (m *host) answer(input, script string) (out string) {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "nsenter", m.words(script)...)
	var output, complaints strings.Builder
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &output, &complaints
	if err := cmd.Run(); err != nil {
		m.t.Fatalf("%s\n%v\n%s%s", script, err, &output, &complaints)
	}
	return output.String()
}

// serve runs commands the last of which is `parterre serve`.
func (m *host) serve(script string) {
	m.t.Helper()
	var err error
	m.node, err = process.Launch(process.Command{
		Name: "node", Path: "nsenter", Args: m.words("exec >>node.log 2>&1\n" + script),
	})
	if err != nil {
		m.t.Fatal(err)
	}
}

// ready waits until the machine's node is ready, and fails if it exits.
func (m *host) ready() {
	m.t.Helper()
	m.run(fmt.Sprintf(`until curl -fs localhost:9080/readyz >/dev/null; do
		kill -0 %d || { tail node.log; exit 1; }
		sleep 0.1
	done`, m.node.PID()))
}

// stop drains the node.
func (m *host) stop() {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), patience)
	defer cancel()
	if err := m.node.Stop(ctx, syscall.SIGTERM); err != nil || m.node.Err() != nil {
		m.t.Fatal(err, m.node.Err())
	}
}

func (m *host) end() {
	if m.node == nil {
		return
	}
	m.node.Kill()
	if log, err := os.ReadFile(filepath.Join(m.home, "node.log")); err == nil && m.t.Failed() {
		m.t.Logf("%s\n%s", m.home, log[max(0, len(log)-2_000):])
	}
}

var place = regexp.MustCompile(`^# on (\w+)`)

// do carries out a block of commands on the machine that its first line names.
func (s *machines) do(block string) (out string) {
	s.t.Helper()
	where := place.FindStringSubmatch(block)
	if where == nil {
		s.t.Fatalf("on which machine? %s", block)
	}
	m := s.named(where[1])
	if strings.Contains(block, "parterre serve ") {
		m.serve(block)
		return ""
	}
	return m.run(block)
}

// likewise rewrites a block of commands for another node. Lists of members stay unchanged.
func likewise(block, from, to string) string {
	lines := strings.Split(block, "\n")
	for i, line := range lines {
		if !strings.Contains(line, "--cluster") {
			lines[i] = strings.NewReplacer(from, to, ".0."+from[1:]+":", ".0."+to[1:]+":").Replace(line)
		}
	}
	return strings.Join(lines, "\n")
}
