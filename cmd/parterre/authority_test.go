package main

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/authority"
	"github.com/parterre/parterre/internal/enrol"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testcert"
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

func TestANodeRenewsItsCertificateEvenWhileTheFileIsWrong(t *testing.T) {
	path, text := authorityFile(t)
	_, unrelated := authorityFile(t)
	c := reloads(t, io.Discard, "--node", "n1", "--authority", path, "--advertise", "n1.test:7080").certificates["peer"]
	now, first := time.Now(), c.own.authority.Load()
	const day = 24 * time.Hour
	for _, content := range []string{text, "", unrelated} {
		writeFile(t, path, content)
		for _, step := range []time.Duration{time.Hour, day, 400 * day, -3 * day} {
			now = now.Add(step)
			changed, err := c.renew(now)
			if changed != (step != time.Hour) || (err == nil) != (content == text) || c.own.authority.Load() != first {
				t.Errorf("after %s: changed %t, %v", step, changed, err)
			}
			leaf := c.current.Load().Certificates[0].Leaf
			if now.Before(leaf.NotBefore.Add(day)) || leaf.NotAfter.Sub(now) < 29*day || leaf.VerifyHostname("n1.test") != nil {
				t.Errorf("at %s: for %v from %s to %s", now, leaf.DNSNames, leaf.NotBefore, leaf.NotAfter)
			}
		}
	}
}

func TestAnAuthorityLeavesTheAPIsCertificateAndExcludesThePeers(t *testing.T) {
	path, _ := authorityFile(t)
	dir := t.TempDir()
	testcert.NewAuthority(t).Issue(t, dir, "n1", time.Hour)
	flags := []string{"--node=n1", "--data", dir, "--authority", path, "--http-cert", dir + "/n1.crt", "--http-key", dir + "/n1.key"}
	if r := reloads(t, io.Discard, flags...); r.certificates["http"].own != nil || r.used["peer-names"] != "on" {
		t.Error("want the operator's certificate for the API, and checked names")
	}
	wantFailureWith(t, "--http-plain: cannot be combined", "config check --http-plain", flags...)
	wantFailureWith(t, "--authority: cannot be combined", "config check --peer-cert n1.crt", flags...)
}

func TestAnAuthorityThatIsOpenToAllUsersCausesAWarning(t *testing.T) {
	path, _ := authorityFile(t)
	for mode, warns := range map[os.FileMode]bool{0o640: false, 0o644: true, 0o602: true} {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		_, out, errs := call(t, "config", "check", "--node=n1", "--data", t.TempDir(), "--authority", path)
		if strings.Contains(out+errs, "open to all users") != warns {
			t.Errorf("%s: %s%s", mode, out, errs)
		}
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

func TestCommandsOnTheHostTrustTheServicesAuthority(t *testing.T) {
	path, _ := authorityFile(t)
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"keys":[{"key":"boss"}]}`)
	}))
	node.TLS = reloads(t, io.Discard, "--node", "n1", "--authority", path).certificates["http"].current.Load()
	node.StartTLS()
	defer node.Close()
	defer func(before string) { ServiceConfig = before }(ServiceConfig)
	everywhere := strings.Replace(node.URL, "https://127.0.0.1", "0.0.0.0", 1)
	ServiceConfig = file(t, "authority: "+path+"\nhttp: "+everywhere+"\n")
	t.Setenv(EnvName("data"), t.TempDir())
	t.Setenv(cli.KeyVariable, "ptk_1_secret")
	if _, out, errs := call(t, "key", "list"); !strings.Contains(out, "boss") {
		t.Error(out, errs)
	}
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

func TestANewHostGetsTheSharedSettingsButNotTheRecoveryKey(t *testing.T) {
	path, _ := authorityFile(t)
	writeFile(t, filepath.Dir(path)+"/recovery.pub", "public")
	writeFile(t, filepath.Dir(path)+"/recovery.key", "secret")
	t.Setenv("AWS_ACCESS_KEY_ID", "me")
	t.Setenv("OF_ANOTHER_PROGRAM", "secret")
	r := reloads(t, io.Discard, "--node", "n1", "--authority", path, "--config", file(t, "raft-election: 3s\nstreams: 5\n"))
	c := &Config{Authority: path, Archive: "s3://backups", EncryptionKeyFile: file(t, "identities")}
	s, err := c.enrolment(r).Shared()
	if err != nil || s.EncryptionKeys != "identities" || !maps.Equal(s.Settings, map[string]string{"raft-election": "3s"}) ||
		!maps.Equal(s.Files, map[string]string{"recovery.pub": "public"}) {
		t.Errorf("%v, %v, %q: %v", s.Settings, s.Files, s.EncryptionKeys, err)
	}
	if s.Environment["AWS_ACCESS_KEY_ID"] != "me" || s.Environment["OF_ANOTHER_PROGRAM"] != "" {
		t.Error("want the bucket's variables, and no others")
	}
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
