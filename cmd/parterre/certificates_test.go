package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/internal/testing/testcert"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// reads makes a reloader of a port's certificates, which logs to log.
func reads(t *testing.T, log io.Writer, port string, files ...string) (*certificates, *reloader) {
	t.Helper()
	args := make([]string, 0, len(files))
	for i, file := range files {
		args = append(args, "--"+port+"-"+certificateFlags[i]+"="+file)
	}
	r := reloads(t, log, args...)
	return r.certificates[port], r
}

// reloads makes a reloader of settings, which logs to log.
func reloads(t *testing.T, log io.Writer, args ...string) *reloader {
	t.Helper()
	cmd := &cobra.Command{}
	settings, file := ServeFlags(cmd)
	if err := cmd.ParseFlags(append(args, "--log-format", "text", "--data", t.TempDir())); err != nil {
		t.Fatal(err)
	}
	if err := settings.resolve(cmd.Flags(), *file, os.LookupEnv); err != nil {
		t.Fatal(err)
	}
	r, err := newReloader(cmd.Flags(), settings, log)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestNoRequestFailsWhileTheCertificateIsReplaced(t *testing.T) {
	dir, ca := t.TempDir(), testcert.NewAuthority(t)
	ca.Issue(t, dir, "n1", time.Hour)
	c, reloader := reads(t, io.Discard, "http", dir+"/n1.crt", dir+"/n1.key")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f := startFront(&Config{}, &listeners{http: listener}, map[string]*certificates{"http": c},
		prometheus.NewRegistry(), slog.New(slog.DiscardHandler))
	defer f.close()

	authorities := x509.NewCertPool()
	authorities.AddCert(ca.Certificate)
	var serial atomic.Pointer[big.Int] // of the certificate that was seen last
	ask := func(kept bool) {
		transport := &http.Transport{
			TLSClientConfig: &tls.Config{RootCAs: authorities}, ForceAttemptHTTP2: true, DisableKeepAlives: !kept,
		}
		defer transport.CloseIdleConnections()
		for range 200 {
			answer, err := (&http.Client{Transport: transport}).Get("https://" + listener.Addr().String() + "/healthz")
			if err != nil {
				t.Error(err)
				return
			}
			_ = answer.Body.Close()
			if answer.ProtoMajor != 2 || answer.StatusCode != http.StatusOK {
				t.Errorf("%s %s", answer.Proto, answer.Status)
			}
			if !kept {
				serial.Store(answer.TLS.PeerCertificates[0].SerialNumber)
			}
		}
	}
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() { ask(i%2 == 0) })
	}
	for range 10 {
		ca.Issue(t, dir, "n1", time.Hour)
		reloader.reloadCertificates()
	}
	all.Wait()
	ask(false)
	if now := c.current.Load().Certificates[0].Leaf.SerialNumber; serial.Load().Cmp(now) != 0 {
		t.Errorf("the certificate %v is shown, want %v", serial.Load(), now)
	}
}

func TestInvalidFilesLeaveTheCertificatesInUse(t *testing.T) {
	dir, ca, other := t.TempDir(), testcert.NewAuthority(t), testcert.NewAuthority(t)
	ca.Issue(t, dir, "n1", time.Hour)
	writeFile(t, dir+"/ca.crt", ca.PEM())
	var log strings.Builder
	c, reloader := reads(t, &log, "peer", dir+"/n1.crt", dir+"/n1.key", dir+"/ca.crt")
	before := c.current.Load()
	for name, spoil := range map[string]func(){
		"failed to find any PEM data": func() { writeFile(t, dir+"/n1.crt", "not a certificate") },
		"n1.key: no such file":        func() { _ = os.Remove(dir + "/n1.key") },
		"does not match":              func() { ca.Issue(t, dir, "n2", time.Hour); _ = os.Rename(dir+"/n2.key", dir+"/n1.key") },
		"expired at":                  func() { ca.Issue(t, dir, "n1", -time.Hour) },
		"signed by unknown authority": func() { other.Issue(t, dir, "n1", time.Hour) },
		"ca.crt: the file has no CA":  func() { writeFile(t, dir+"/ca.crt", "") },
	} {
		log.Reset()
		spoil()
		reloader.reloadCertificates()
		reloader.reloadCertificates()
		if c.current.Load() != before {
			t.Errorf("%s: in use", name)
		}
		if text := log.String(); !strings.Contains(text, name) || !strings.Contains(text, dir) || strings.Count(text, "\n") != 1 {
			t.Errorf("want one line with %q and the file's name: %s", name, text)
		}
		ca.Issue(t, dir, "n1", time.Hour)
		writeFile(t, dir+"/ca.crt", ca.PEM())
		reloader.reloadCertificates()
		before = c.current.Load()
		if !strings.Contains(log.String(), "new certificates are in use") {
			t.Errorf("%s: good files after it: %s", name, log.String())
		}
	}
}

func TestARunningNodeTakesOverItsLogLevelAndLimits(t *testing.T) {
	file := filepath.Join(t.TempDir(), "parterre.yaml")
	writeFile(t, file, "node: n1\nlog-level: info\nstreams: 7\n")
	var log strings.Builder
	r := reloads(t, &log, "--config", file)
	limits := 0
	r.limit(func(c *Config) { limits = c.Streams })
	for _, step := range []struct {
		file  string
		level slog.Level
		want  string
	}{
		{"node: n1\nlog-level: info\nstreams: 7\n", slog.LevelInfo, ""},
		{"node: n1\nlog-level: debug\nstreams: 7\n", slog.LevelDebug, `setting=log-level from=info to=debug`},
		{"node: n1\nlog-level: debug\nstreams: 8\n", slog.LevelDebug, `a setting has changed" setting=streams from=7 to=8`},
		{"node: n2\nlog-level: debug\nstreams: 8\n", slog.LevelDebug, `needs a restart of this node" setting=node from=n1 to=n2`},
		{"node: n1\nlog-level: loud\nstreams: 9\n", slog.LevelDebug, `the previous ones stay in use`},
	} {
		log.Reset()
		writeFile(t, file, step.file)
		r.reloadSettings()
		if text := log.String(); !strings.Contains(text, step.want) || (step.want == "") != (text == "") {
			t.Errorf("%q: logged %q, want %q", step.file, text, step.want)
		}
		if r.level.Level() != step.level {
			t.Errorf("%q: level %s, want %s", step.file, r.level, step.level)
		}
	}
	if limits != 8 {
		t.Errorf("the limit is %d, want 8", limits)
	}
}

// Three nodes get certificates of another authority, as docs/how-to/cluster/tls.md says, while they sell.
func TestTheAuthorityOfTheNodesIsReplacedWhileSalesGoOn(t *testing.T) {
	dir, before, after := t.TempDir(), testcert.NewAuthority(t), testcert.NewAuthority(t)
	names := []string{"n1", "n2", "n3"}
	issue := func(a *testcert.Authority) {
		for _, node := range names {
			a.Issue(t, dir, node, time.Hour)
		}
	}
	issue(before)
	writeFile(t, dir+"/ca.crt", before.PEM())
	p := startNodesWith(t, 3, func(node string) []string {
		return []string{
			"--peer-cert", dir + "/" + node + ".crt", "--peer-key", dir + "/" + node + ".key", "--peer-ca", dir + "/ca.crt",
			"--peer-names", "on", "--drain-delay", "0s",
		}
	})
	p.makeEvent(t, "opening", 5_000)
	sold := sell(t, p.Endpoints())
	reload := func(lines int) {
		t.Helper()
		for _, n := range p.Nodes {
			if err := n.Signal(syscall.SIGHUP); err != nil {
				t.Fatal(err)
			}
		}
		p.waitLoggedTimes(t, "new certificates are in use", lines)
	}
	writeFile(t, dir+"/ca.crt", before.PEM()+after.PEM())
	reload(3)
	issue(after)
	reload(6)
	writeFile(t, dir+"/ca.crt", after.PEM())
	reload(9)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, n := range p.Nodes { // so that every pair of nodes connects with new certificates
		if err := errors.Join(n.Stop(ctx), n.Start(), n.WaitReady(ctx)); err != nil {
			t.Fatal(err)
		}
	}
	sold()
}
