package main

import (
	"bufio"
	"io"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// devFolder has what `parterre dev` needs again at each start: a node remembers its peer address.
type devFolder struct{ data, peerPort string }

func newDevFolder(t *testing.T) devFolder {
	t.Helper()
	address, err := process.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := strings.Cut(address, ":")
	return devFolder{t.TempDir(), port}
}

// devRun is `parterre dev --example` with one node, as `make run` starts it with three.
type devRun struct {
	endpoint string
	example  string // its line about the example event
	stop     func()
}

func (f devFolder) start(t *testing.T) *devRun {
	t.Helper()
	cmd := command("dev", "--example", "--nodes", "1", "--data", f.data,
		"--http-port", "0", "--peer-port", f.peerPort, "--admin-port", "0")
	cmd.Stderr = t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	stop := func() {
		if cmd.ProcessState == nil {
			_ = cmd.Process.Signal(syscall.SIGTERM)
			_, _ = io.Copy(io.Discard, out)
			_ = cmd.Wait()
		}
	}
	t.Cleanup(stop)

	var printed []string
	for lines := bufio.NewScanner(out); len(printed) < 3 && lines.Scan(); {
		printed = append(printed, lines.Text())
	}
	if len(printed) < 3 {
		t.Fatalf("it ended after %q", printed)
	}
	return &devRun{regexp.MustCompile(`http://\S+`).FindString(printed[0]), printed[2], stop}
}

func (d *devRun) client(t *testing.T) *client.Client {
	t.Helper()
	api, err := client.New(client.Options{Endpoints: []string{d.endpoint}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	return api
}

func TestTheExampleEventIsMadeOnceAndThenLeftAlone(t *testing.T) {
	t.Parallel()
	folder := newDevFolder(t)

	first := folder.start(t)
	api := first.client(t)
	one := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: 1}}
	order, err := api.Sell(t.Context(), exampleName, one)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := api.PatchEvent(t.Context(), exampleName, client.Settings{State: "paused"}); err != nil {
		t.Fatal(err)
	}
	first.stop()

	second := folder.start(t)
	if !strings.Contains(second.example, `"example" is paused`) {
		t.Errorf("after a restart it says %q", second.example)
	}
	if _, err := second.client(t).Order(t.Context(), exampleName, order.Order); err != nil {
		t.Error(err)
	}
	if code, _, errs := call(t, "key", "make", "shop", "--role", "seller", "--data", folder.data); code != cli.ExitOK {
		t.Fatal(errs)
	}
	second.stop()

	if third := folder.start(t); !strings.Contains(third.example, "needs an API key") {
		t.Errorf("with a key it says %q", third.example)
	}
}
