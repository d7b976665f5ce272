package main

import (
	"context"
	"errors"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/internal/testing/testcert"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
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
