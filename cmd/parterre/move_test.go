package main

import (
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testcert"
)

// Over TLS, one node moves to a host name while the others run, then all three move to IPv6 at once. Their --cluster
// stays unchanged, as in most operators' unit files.
func TestNodesMoveOneByOneAndAllAtOnce(t *testing.T) {
	t.Parallel() // most of it is waiting for processes
	dir, ca, names := t.TempDir(), testcert.NewAuthority(t), []string{"n1", "n2", "n3"}
	writeFile(t, filepath.Join(dir, "ca.crt"), ca.PEM())
	peers, founders := map[string]string{}, []string{}
	for _, name := range names {
		ca.Issue(t, dir, name, patience)
		peers[name] = freeAddress(t)
		founders = append(founders, name+"="+peers[name])
	}
	running := map[string]*joiner{}
	start := func(name string) {
		certificate := filepath.Join(dir, name)
		running[name] = startServe(t, name, filepath.Join(dir, name), peers[name], "--cluster", strings.Join(founders, ","),
			"--peer-cert", certificate+".crt", "--peer-key", certificate+".key", "--peer-ca", filepath.Join(dir, "ca.crt"),
			"--peer-names", "on")
	}
	ready := func() (endpoints []string) {
		for _, name := range names {
			running[name].waitReady(t)
			endpoints = append(endpoints, "http://"+running[name].http)
		}
		return endpoints
	}
	for _, name := range names {
		start(name)
	}
	endpoints := ready()

	at := func(host, name string) string {
		_, port, err := net.SplitHostPort(freeAddress(t))
		if err != nil {
			t.Fatal(err)
		}
		peers[name] = net.JoinHostPort(host, port)
		return peers[name]
	}
	running["n3"].stop(t)
	member(t, cli.ExitOK, endpoints[:2], "move", "n3", "--peer", at("localhost", "n3"))
	start("n3")
	endpoints = ready()
	if text := member(t, cli.ExitFailure, endpoints, "move", "n1", "--peer", "127.0.0.1:1"); !strings.Contains(text, "stop it") {
		t.Errorf("moving a node that runs: %s", text)
	}

	var now []string
	for _, name := range names {
		running[name].stop(t)
		now = append(now, name+"="+at("::1", name))
	}
	for _, name := range names {
		args := append([]string{"member", "addresses", "--data", filepath.Join(dir, name)}, now...)
		if code, _, errs := call(t, args...); code != cli.ExitOK {
			t.Fatal(errs)
		}
		start(name)
	}
	endpoints = ready()
	api, err := client.New(client.Options{Endpoints: endpoints, Attempts: 1_000})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	(&processes{api: api}).makeEvent(t, "opening", 10) // a majority decides
	poll.Until(t, func() error {
		text := member(t, cli.ExitOK, endpoints, "list")
		return poll.Expect(strings.Count(text, "[::1]:") == 3, "the members are not where they are:\n%s", text)
	})
}
