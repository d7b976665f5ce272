package node

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/internal/testing/testcert"
)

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
