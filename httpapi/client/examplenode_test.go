package client_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

// hall is a row of twelve seats.
const hall = `{"categories": [{"key": "1"}], "sections": [{"key": "A", "category": "1", "rows": [
  {"key": "1", "seats": {"count": 12, "first": 1, "x": 0, "y": 0, "dx": 5, "dy": 0}}]}]}`

// startNode starts a node, on which the event "opening" is on sale, and returns its address.
func startNode() (address string, stop func()) {
	t := &example{}
	address = serve(t)

	c := newClient(client.Options{Endpoints: []string{address}})
	defer c.Close()
	ctx := context.Background()
	_, err := c.PutChart(ctx, "hall", client.Drawing(hall))
	if err == nil {
		prices := map[string]int64{"1": 12000}
		_, err = c.PutEvent(ctx, "opening", client.Settings{
			Chart: "hall", Currency: "CHF", Prices: prices,
			State: "on_sale",
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return address, t.end
}

var serving = regexp.MustCompile(`"msg":"serving".*"http":"([^"]+)"`)

// serve runs the program parterre, and returns its address when it has its newest feature level. A node in this
// process would put all its modules into the go.sum of the client's users.
func serve(t testing.TB) (address string) {
	dir := t.TempDir()
	logFile, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer logFile.Close()
	node := exec.Command(testbuild.Program(t, "parterre"), "serve", "--node", "n1", "--data", filepath.Join(dir, "data"),
		"--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--admin", "", "--partitions", "1")
	node.Stderr = logFile
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = node.Process.Kill()
		_ = node.Wait()
	})
	poll.For(t, "the node's address", func() bool {
		lines, _ := os.ReadFile(logFile.Name())
		if found := serving.FindSubmatch(lines); found != nil {
			address = "http://" + string(found[1])
		}
		return address != ""
	})
	c := newClient(client.Options{Endpoints: []string{address}})
	defer c.Close()
	poll.For(t, "the newest feature level", func() bool {
		status, err := c.Cluster(context.Background())
		return err == nil && status.FeatureLevel == int(feature.Newest)
	})
	return address
}

// startSale starts a node and returns a client, which may use its own transport.
func startSale(network ...func(http.RoundTripper) http.RoundTripper) (c *client.Client, stop func()) {
	address, stopNode := startNode()
	transport := &http.Transport{}
	o := client.Options{Endpoints: []string{address}, HTTP: &http.Client{Transport: transport}}
	for _, between := range network {
		o.HTTP.Transport, o.Attempts = between(transport), 1
	}
	return newClient(o), func() {
		transport.CloseIdleConnections()
		stopNode()
	}
}

func newClient(o client.Options) *client.Client {
	c, err := client.New(o)
	if err != nil {
		log.Fatal(err)
	}
	return c
}

// example stands in for the testing.T that package testbuild needs.
type example struct {
	testing.TB
	cleanups []func()
}

func (e *example) Helper()          {}
func (e *example) Cleanup(f func()) { e.cleanups = append(e.cleanups, f) }

func (e *example) Fatalf(format string, args ...any) { e.Fatal(fmt.Sprintf(format, args...)) }

func (e *example) Fatal(args ...any) {
	e.end()
	log.Fatal(args...)
}

func (e *example) TempDir() string {
	dir, err := os.MkdirTemp("", "parterre-example")
	if err != nil {
		log.Fatal(err)
	}
	e.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	})
	return dir
}

func (e *example) end() {
	for _, f := range slices.Backward(e.cleanups) {
		f()
	}
}
