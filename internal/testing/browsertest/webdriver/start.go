//go:build unix

package webdriver

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

// WebKit starts WebKitGTK.
func WebKit(t testing.TB) *Browser {
	t.Helper()
	driver := exec.Command("WebKitWebDriver")
	// Without a graphics card, drawing directly costs much less than emulating a card.
	driver.Env = []string{
		"DISPLAY=:" + startDisplay(t), "WEBKIT_DISABLE_COMPOSITING_MODE=1", "WEBKIT_DISABLE_DMABUF_RENDERER=1",
		"WEBKIT_SKIA_ENABLE_CPU_RENDERING=1", "NO_AT_BRIDGE=1", "GSETTINGS_BACKEND=memory", "GIO_USE_PROXY_RESOLVER=dummy",
	}
	return open(t, driver, object{})
}

// Firefox starts a headless Firefox that resolves no names.
func Firefox(t testing.TB) *Browser {
	t.Helper()
	options := object{"args": []string{"-headless"}, "prefs": object{
		"network.dns.disabled": true, "network.proxy.type": 0, "fission.autostart": false,
		"dom.ipc.processPrelaunch.enabled": false,
	}}
	if path, err := exec.LookPath("firefox-esr"); err == nil { // Debian's "firefox" is a script
		options["binary"] = path
	}
	return open(t, exec.Command("geckodriver", "--websocket-port=0"), object{"moz:firefoxOptions": options})
}

// startDisplay starts Xvfb, and returns the number of its display.
func startDisplay(t testing.TB) string {
	t.Helper()
	server := exec.Command("Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-noreset", "-screen", "0", "1280x1024x24")
	output, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	run(t, server, syscall.SIGTERM) // it removes its socket
	number, err := bufio.NewReader(output).ReadString('\n')
	if err != nil {
		t.Fatalf("Xvfb names no display: %v", err)
	}
	return strings.TrimSpace(number)
}

// run starts a program, and sends a signal to it and its children when the test ends.
func run(t testing.TB, program *exec.Cmd, end syscall.Signal) {
	t.Helper()
	program.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := program.Start(); err != nil {
		t.Fatalf("%v (.ci/install installs it)", err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-program.Process.Pid, end) // they may have ended
		_ = program.Wait()                          // it reports the signal
	})
	watch(t, program.Process.Pid)
}

// watch ends a process group when the test's process dies without cleaning up, as at Ctrl-C or a timeout.
func watch(t testing.TB, group int) {
	t.Helper()
	watcher := exec.Command("sh", "-c", fmt.Sprintf("read -r line; kill -s TERM -- -%d", group))
	watcher.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if _, err := watcher.StdinPipe(); err != nil { // it closes with this process
		t.Fatal(err)
	}
	if err := watcher.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = watcher.Process.Kill() // it may have ended
		_ = watcher.Wait()         // it reports the signal
	})
}

// open starts a driver and its browser.
func open(t testing.TB, driver *exec.Cmd, capabilities object) *Browser {
	t.Helper()
	giveDirectory(t, driver)
	port := freePort(t)
	driver.Args = append(driver.Args, "--host=127.0.0.1", fmt.Sprint("--port=", port))
	run(t, driver, syscall.SIGKILL)
	b := &Browser{t: t, limit: commandLimit, address: fmt.Sprint("http://127.0.0.1:", port)}
	poll.Until(t, func() error { return b.command(http.MethodGet, "/status", nil, nil) })
	var session struct{ SessionID string }
	b.must(b.command(http.MethodPost, "/session", object{"capabilities": object{"alwaysMatch": capabilities}}, &session))
	b.address += "/session/" + session.SessionID
	return b
}

// giveDirectory gives a driver a directory for all its files. A failed test logs the driver's output.
func giveDirectory(t testing.TB, driver *exec.Cmd) {
	t.Helper()
	dir, err := os.MkdirTemp("", "browser") // a short path, since it has sockets
	if err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = log.Close() // only the driver has written to it
		if output, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s:\n%s", driver.Path, output)
		}
		poll.Until(t, func() error { return os.RemoveAll(dir) }) // a child may write until it has ended
	})
	driver.Stdout, driver.Stderr = log, log
	driver.Env = append(driver.Env, "PATH="+os.Getenv("PATH"), "LANG=C.UTF-8", "HOME="+dir, "TMPDIR="+dir,
		"XDG_RUNTIME_DIR="+dir)
}

// freePort returns an unused port, since WebKit's driver cannot choose one. It is below the ports that the system hands
// out, so that no connection takes it meanwhile.
func freePort(t testing.TB) (port int) {
	t.Helper()
	const first, count = 10_000, 5_000
	poll.Until(t, func() error {
		port = first + (8*os.Getpid()+int(portsTried.Add(1)))%count
		listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			return err
		}
		return listener.Close()
	})
	return port
}

var portsTried atomic.Int32
