package node

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/authority"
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

func TestANodeRenewsItsCertificateEvenWhileTheFileIsWrong(t *testing.T) {
	path, text := authorityFile(t)
	_, unrelated := authorityFile(t)
	c := reloads(t, io.Discard, "--node", "n1", "--authority", path, "--advertise", "n1.test:7080").certificates["peer"]
	now, first := time.Now(), c.signer.authority.Load()
	const day = 24 * time.Hour
	for _, content := range []string{text, "", unrelated} {
		writeFile(t, path, content)
		for _, step := range []time.Duration{time.Hour, day, 400 * day, -3 * day} {
			now = now.Add(step)
			changed, err := c.renew(now)
			if (err == nil) != (content == text) {
				t.Errorf("after %s: %v", step, err)
			}
			if changed != (step != time.Hour) || c.signer.authority.Load() != first {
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
	if r := reloads(t, io.Discard, flags...); r.certificates["http"].signer != nil || r.valuesInUse["peer-names"] != "on" {
		t.Error("want the operator's certificate for the API, and checked names")
	}
	for flag, want := range map[string]string{
		"--http-plain":       "--http-plain: cannot be combined",
		"--peer-cert=n1.crt": "--authority: cannot be combined",
	} {
		code, out, errs := call(t, append([]string{"config", "check", flag}, flags...)...)
		if code == cli.ExitOK || !strings.Contains(errs, want) {
			t.Errorf("%s: want %q, got exit code %d: %s%s", flag, want, code, out, errs)
		}
	}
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
