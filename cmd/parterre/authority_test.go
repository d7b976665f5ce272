package main

import (
	"errors"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/authority"
	"github.com/parterre/parterre/internal/enrol"
	"github.com/parterre/parterre/internal/testing/poll"
)

// authorityFile writes a new authority with its ca.crt, and returns the authority's path and content.
func authorityFile(t *testing.T) (path, text string) {
	t.Helper()
	a, err := authority.New()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, dir+"/ca.crt", string(a.CertificatesPEM()))
	writeFile(t, dir+"/authority.pem", string(a.PEM()))
	return dir + "/authority.pem", string(a.PEM())
}

func joinTokenOf(t *testing.T, n *nodes.Node) (token enrol.Token) {
	t.Helper()
	poll.Until(t, func() (err error) {
		_, out, errs := call(t, "member", "token", "--data", n.Dir)
		token, err = enrol.ParseToken(out)
		return poll.Expect(err == nil, "%v: %s%s", err, out, errs)
	})
	return token
}

// wantFailureWith runs a command that must fail with a text.
func wantFailureWith(t *testing.T, text, words string, flags ...string) {
	t.Helper()
	code, out, errs := call(t, append(strings.Fields(words), flags...)...)
	if code == cli.ExitOK || !strings.Contains(errs, text) {
		t.Errorf("%s: want %q, got exit code %d: %s%s", words, text, code, out, errs)
	}
}

func TestAGatewayWithTheAuthorityJoinsByItself(t *testing.T) {
	path, _ := authorityFile(t)
	n := startNodes(t, 1, "--authority", path, "--http-plain").Nodes[0]
	peer := joinTokenOf(t, n).Peers[0]
	_, key, _ := call(t, "key", "make", "gateways", "--role", "gateway", "--data", n.Dir)
	startServe(t, "", t.TempDir(), freeAddress(t), "--role", "gateway", "--join", peer, "--key-file", file(t, key),
		"--authority", path, "--http-plain").waitReady(t)
}

func TestOnlyTheOwnerMakesATokenAndItsKeyOnlyJoins(t *testing.T) {
	path, _ := authorityFile(t)
	p := startNodes(t, 1, "--authority", path, "--http-plain")
	n := p.Nodes[0]
	token := joinTokenOf(t, n)
	_, boss, _ := call(t, "key", "make", "boss", "--role", "operator", "--data", n.Dir)
	asBoss := []string{"--endpoints", p.Endpoints()[0], "--key-file", file(t, boss)}
	wantFailureWith(t, "only the owner", "member token", asBoss...)
	for _, words := range []string{"new --role join", "boss --role operator,join", token.KeyName() + " --role operator"} {
		wantFailureWith(t, "parterre member token", "key make "+words, asBoss...)
	}
	wantFailureWith(t, "key_unknown", "member list", "--endpoints", p.Endpoints()[0], "--key-file", file(t, token.Key))
	wantFailureWith(t, "--valid-for", "member token --valid-for 25h", "--data", n.Dir)
	for _, address := range []string{n.HTTP, n.Admin} {
		answer, err := http.Post("http://"+address+enrol.TokenPath+"?life=1h", "", nil)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusNotFound {
			t.Errorf("%s: %v, %v", address, answer, err)
		}
	}
	_, list, _ := call(t, append([]string{"key", "list", "-o", "json"}, asBoss...)...)
	if !strings.Contains(list, token.KeyName()) || strings.Contains(list, "secret") {
		t.Error(list)
	}
}

func TestANodeWithoutAnAuthorityMakesNoToken(t *testing.T) {
	p := startNodes(t, 1)
	p.waitLogged(t, "msg=serving")
	wantFailureWith(t, "parterre member add", "member token", "--data", p.Nodes[0].Dir)
	wantFailureWith(t, "sudo parterre setup --address IP", "member token", "--data", p.Nodes[0].Dir)
	awaitCall(t, "status --data "+p.Nodes[0].Dir, cli.ExitOK, "sudo parterre setup --address IP")
}

// The steps are those of docs/how-to/cluster/tls.md.
func TestTheClustersOwnAuthorityIsReplacedWhileSalesGoOn(t *testing.T) {
	path, old := authorityFile(t)
	_, next := authorityFile(t)
	p := startNodes(t, 3, "--authority", path, "--http-plain", "--auth", "off")
	p.makeEvent(t, "opening", 5_000)
	sold, stale := sell(t, p.Endpoints()), joinTokenOf(t, p.Nodes[0])
	for step, text := range []string{old + next, next + old, next} {
		writeFile(t, path, text)
		for _, n := range p.Nodes {
			if err := n.Signal(syscall.SIGHUP); err != nil {
				t.Fatal(err)
			}
		}
		p.waitLoggedTimes(t, "new certificates are in use", 3*(step+1))
		n := p.Nodes[step]
		if err := errors.Join(n.Stop(t.Context()), n.Start()); err != nil { // so that it connects again
			t.Fatal(err)
		}
		p.waitReady(t)
	}
	sold()
	fresh := joinTokenOf(t, p.Nodes[0])
	if answer, err := enrol.Ask(t.Context(), fresh); err != nil || answer.Authority != next {
		t.Errorf("a new token does not fetch the new authority: %v", err)
	}
	stale.Fingerprint = fresh.Fingerprint // which is public
	if _, err := enrol.Ask(t.Context(), stale); err == nil || !strings.Contains(err.Error(), "not made with") {
		t.Errorf("a token outlives its authority: %v", err)
	}
}
