package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/testing/testcert"
)

func TestTheCheckComparesTheKnownAddressWithTheListeners(t *testing.T) {
	founders := func(own string) string { return " --cluster=n1=" + own + ",n2=192.0.2.2:7080" }
	const join = " --join=192.0.2.2:7080"
	for name, c := range map[string]struct{ flags, warning string }{
		"no peer":           {founders("192.0.2.1:7080"), "(--cluster), but with --peer 127.0.0.1:7080 it listens only on"},
		"no peer, by name":  {founders("n1.example:7080"), "only on loopback"},
		"the HTTP port":     {"--http=:8080 --peer=:7080" + founders("192.0.2.1:8080"), "the port of --http"},
		"the admin port":    {"--admin=:9080 --peer=:7080" + founders("192.0.2.1:9080"), "the port of --admin"},
		"a mistyped port":   {"--peer=:7080" + founders("192.0.2.1:7008"), "it listens at --peer :7080"},
		"a mistyped host":   {"--peer=192.0.2.1:7080" + founders("192.0.2.11:7080"), "it listens at --peer 192.0.2.1:"},
		"listed as local":   {founders("localhost:7080"), "cannot dial"},
		"joins on loopback": {join, "cannot dial"},
		"joins at any":      {"--peer=0.0.0.0:7080" + join, "cannot dial"},
		"advertises HTTP":   {"--http=:8080 --peer=:7080 --advertise=n1:8080" + join, "the port of --http"},
		"alone":             {"--peer=:7080", ""},
		"one machine":       {"--cluster=n1=localhost:7080,n2=127.0.0.1:7081", ""},
		"a container":       {"--peer=0.0.0.0:7080" + founders("192.0.2.1:7080"), ""},
		"Kubernetes":        {"--peer=:7080" + founders("n1.parterre-nodes:7080"), ""},
		"a pod's address":   {"--peer=:7080 --advertise=[192.0.2.1]:7080" + join, ""},
		"IPv6":              {"--peer=[2001:db8::1]:7080" + founders("[2001:DB8:0::1]:7080"), ""},
		"declared NAT":      {"--peer=:7080 --advertise=192.0.2.1:17080" + founders("192.0.2.1:17080"), ""},
	} {
		args := append([]string{"config", "check", "--node=n1", "--data", t.TempDir()}, strings.Fields(c.flags)...)
		code, out, errs := call(t, args...)
		if out != "ok\n" || strings.Contains(errs, "but with warnings") != strings.Contains(errs, "warning:") {
			t.Errorf("%s: the check ends with %q after %q", name, out, errs)
		}
		if code != cli.ExitOK || !strings.Contains(errs, c.warning) || strings.Contains(errs, "look for") != (c.warning != "") {
			t.Errorf("%s: exit code %d, %q, want %q", name, code, errs, c.warning)
		}
	}
}

func TestARenewalThatDropsAnExpectedNameIsRefused(t *testing.T) {
	for _, c := range []struct{ port, flags, keeps, lacks string }{
		{"peer", "--cluster=n1=127.0.0.1:7080,n2=127.0.0.1:7081", "n1", "lacks 127.0.0.1"},
		{"peer", "--join=127.0.0.1:7081 --advertise=localhost:7080", "n1", "lacks localhost"},
		{"peer", "--cluster=n1=localhost:7080,n2=localhost:7081 --peer-names=on", "localhost", "lacks n1"},
		{"http", "--advertise-http=localhost:8080", "n1", "lacks localhost"},
	} {
		dir, ca := t.TempDir(), testcert.NewAuthority(t)
		ca.Issue(t, dir, "n1", time.Hour)
		args := append(strings.Fields(c.flags), "--node=n1", "--"+c.port+"-cert", dir+"/n1.crt", "--"+c.port+"-key", dir+"/n1.key")
		if c.port == "peer" {
			args = append(args, "--peer-ca", file(t, ca.PEM()))
		}
		var log strings.Builder
		isRenewed := func(r *reloader) bool {
			before := r.certificates[c.port].current.Load()
			ca.IssueFor(t, dir, "n1", c.keeps)
			r.reloadCertificates()
			r.gatherFacts(time.Now())
			return r.certificates[c.port].current.Load() != before
		}
		r := reloads(t, &log, args...)
		if isRenewed(r) {
			t.Errorf("%s: the certificate is in use", c.flags)
		}
		_, _, checked := call(t, append([]string{"config", "check", "--data", dir}, args...)...)
		for place, text := range map[string]string{"log": log.String(), "check": checked, "status": fmt.Sprint(r.facts.Load())} {
			if !strings.Contains(text, c.lacks) {
				t.Errorf("%s: the %s does not say %q: %s", c.flags, place, c.lacks, text)
			}
		}
		if !isRenewed(reloads(t, &log, args...)) {
			t.Errorf("%s: a node that started without the name, as behind a proxy, takes no renewal", c.flags)
		}
	}
}
