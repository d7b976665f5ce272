package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/testing/testcert"
)

// A node without a majority is reachable but cannot answer.
func TestACommandThatTimesOutMentionsTheMajority(t *testing.T) {
	fake := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer fake.Close()
	code, _, errs := call(t, "member", "remove", "n3", "--endpoints", fake.URL, "--timeout", "50ms")
	if code != cli.ExitUnreachable || !strings.Contains(errs, "majority") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestCommandsBringAKeyAndTrustAnAuthority(t *testing.T) {
	fake := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer ptk_1_secret" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	defer fake.Close()
	ca, key := filepath.Join(t.TempDir(), "ca.crt"), filepath.Join(t.TempDir(), "key")
	writeFile(t, ca, testcert.PEM("CERTIFICATE", fake.Certificate().Raw))
	writeFile(t, key, "ptk_1_secret\n")
	for _, c := range []struct {
		variable string
		flags    []string
		want     int
		says     string
	}{
		{"", []string{"--ca", ca, "--key-file", key}, cli.ExitOK, ""},
		{"ptk_1_secret", []string{"--ca", ca}, cli.ExitOK, ""},
		{"ptk_1_other", []string{"--ca", ca, "--key-file", key}, cli.ExitOK, ""},
		{"", []string{"--ca", ca}, cli.ExitFailure, "401"},
		{"ptk_1_secret", nil, cli.ExitUnreachable, "unknown authority"},
		{"", []string{"--ca", key}, cli.ExitUsage, "--ca"},
		{"", []string{"--key-file", "none"}, cli.ExitUsage, "--key-file"},
	} {
		t.Setenv(cli.KeyVariable, c.variable)
		code, _, errs := call(t, append([]string{"status", "--timeout", "1m", "--endpoints", fake.URL}, c.flags...)...)
		if code != c.want || !strings.Contains(errs, c.says) {
			t.Errorf("%s=%s %v: exit code %d, want %d: %s", cli.KeyVariable, c.variable, c.flags, code, c.want, errs)
		}
	}
}

// A node's owner needs no key, but the journal names the key if one is set.
func TestAKeyIsShownToTheNodeOfThisMachine(t *testing.T) {
	dir := t.TempDir()
	socket, err := net.Listen("unix", filepath.Join(dir, node.OwnerSocket))
	if err != nil {
		t.Fatal(err)
	}
	var shown atomic.Value
	fake := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		shown.Store(r.Header.Get("Authorization"))
		_, _ = w.Write([]byte("{}"))
	}))
	_ = fake.Listener.Close()
	fake.Listener = socket
	fake.Start()
	defer fake.Close()
	t.Setenv(cli.KeyVariable, "ptk_1_secret")
	code, _, errs := call(t, "status", "--data", dir)
	if code != cli.ExitOK || shown.Load() != "Bearer ptk_1_secret" {
		t.Errorf("exit code %d, shown %q: %s", code, shown.Load(), errs)
	}
}
