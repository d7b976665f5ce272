//go:build freshserver

package deploy

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

var (
	debianDisk = flag.String("debian", "", "directory that tools/debian-disk has written")
	newPackage = flag.String("deb", "", "the package to install")
	oldPackage = flag.String("old-deb", "", "the package of 0.3.0, with that release's parterre-shop beside it")
	isByHand   = flag.Bool("by-hand", false, "TestADebianServerBoots keeps its server until it is interrupted")
)

const (
	serverURL = "https://tickets.example"
	// withPebble is all that the trial adds to the manual's commands.
	withPebble = " --acme-directory https://localhost:14000/dir --acme-ca /etc/pebble/ca.pem"
	// bootLimit and commandLimit allow for an emulated processor on a busy machine.
	bootLimit, commandLimit = 10 * time.Minute, 10 * time.Minute
)

// debian is a fresh server under qemu. It reaches no network. SSH brings a mail server to its port 2525, and Stripe's
// simulator to the address that the simulator has here.
type debian struct {
	e2e.Street
	t                *testing.T
	shell            string // a script that runs ssh
	tls, plain, smtp string // here
	provider         string
	roots            *x509.CertPool
}

func bootDebian(t *testing.T, hasMailLogin bool) *debian {
	d := &debian{t: t, shell: filepath.Join(t.TempDir(), "ssh"), roots: x509.NewCertPool()}
	d.Street = e2e.Street{Shop: serverURL, Bank: fakestripe.New(), Box: &fakesmtp.Mailbox{}}
	if hasMailLogin {
		lender := httptest.NewTLSServer(nil) // has a certificate for 127.0.0.1
		lender.Close()
		d.Box.Password, d.Box.TLS = e2e.MailPassword, &tls.Config{Certificates: lender.TLS.Certificates}
	}
	mails, provider := e2e.Listen(t), httptest.NewServer(d.Bank)
	t.Cleanup(provider.Close)
	go d.Box.Serve(mails)
	d.smtp, d.provider = mails.Addr().String(), provider.Listener.Addr().String()
	d.boot()
	usual := http.DefaultClient // sends the simulator's webhooks, which must go to this server only
	http.DefaultClient = d.browser().HTTP
	t.Cleanup(func() { http.DefaultClient = usual })
	return d
}

// replace puts another fresh server in place of this one.
func (d *debian) replace() {
	d.Stop()
	d.boot()
}

func (d *debian) boot() {
	t := d.t
	network, ssh := "user,model=virtio-net-pci,restrict=on,ipv6=off", ""
	for port, address := range map[string]*string{"22": &ssh, "443": &d.tls, "80": &d.plain, "8080": &d.Node} {
		var err error
		*address, err = process.FreeAddress()
		e2e.Succeeds(t, err)
		network += ",hostfwd=tcp:" + *address + "-:" + port
	}
	e2e.Succeeds(t, os.WriteFile(d.shell,
		fmt.Appendf(nil, "#!/bin/sh\nexec ssh -F none -i '%s/key' -o IdentitiesOnly=yes "+
			"-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=error -o ConnectTimeout=60 "+
			"-o KexAlgorithms=curve25519-sha256 ssh://admin@%s \"$@\"\n", *debianDisk, ssh), 0o700))
	d.Stop = d.launch("qemu-system-x86_64", "-accel", "tcg", "-m", "2G", "-nodefaults", "-display", "none",
		"-serial", "stdio",
		"-kernel", *debianDisk+"/kernel", "-initrd", *debianDisk+"/initrd", "-device", "virtio-rng-pci", "-nic", network,
		"-append", "root=/dev/vda rw console=ttyS0 quiet mitigations=off no_timer_check "+
			"systemd.getty_auto=no systemd.default_timeout_start_sec=600",
		"-drive", "if=virtio,format=raw,snapshot=on,file="+*debianDisk+"/disk")
	d.awaitBoot("")
	if d.Box.TLS != nil {
		root := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: d.Box.TLS.Certificates[0].Certificate[0]})
		d.run("echo '" + string(root) + "' | sudo tee /etc/ssl/certs/mail.pem")
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(d.try("sudo journalctl -n 30 -u 'parterre*' | cut -c1-400"))
		}
	})
}

func (d *debian) launch(program string, args ...string) (kill func()) {
	p, err := process.Launch(process.Command{Path: program, Args: args, Log: func(_, line string) {
		d.t.Logf("%q", line)
	}})
	e2e.Succeeds(d.t, err)
	d.t.Cleanup(p.Kill)
	return p.Kill
}

const bootID = "cat /proc/sys/kernel/random/boot_id"

// awaitBoot waits for another boot than the earlier one.
func (d *debian) awaitBoot(earlier string) {
	poll.Until(d.t, func() error {
		id, err := d.try(bootID)
		return poll.Expect(err == nil && id != earlier, "the server does not boot: %v: %s", err, id)
	}, poll.Limit(bootLimit), poll.Every(time.Second))
	d.launch(d.shell, "-N", "-R", "2525:"+d.smtp, "-R", d.provider+":"+d.provider)
	d.trustPebble()
}

// trustPebble fetches the root that Pebble makes at each start.
func (d *debian) trustPebble() {
	d.roots.AppendCertsFromPEM([]byte(d.await("curl -fs --cacert /etc/pebble/ca.pem https://localhost:15000/roots/0")))
}

// try runs a script as the user admin, until a command fails.
func (d *debian) try(script string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandLimit)
	defer cancel()
	said, err := exec.CommandContext(ctx, d.shell, "set -e\n"+script).CombinedOutput()
	return strings.TrimSpace(string(said)), err
}

func (d *debian) run(script string) string {
	d.t.Helper()
	said, err := d.try(script)
	if err != nil {
		d.t.Fatalf("%s: %v\n%s", script, err, said)
	}
	return said
}

func (d *debian) await(command string) string {
	d.t.Helper()
	return d.run("until " + command + "; do sleep 2; done")
}

func (d *debian) fails(script, want string) {
	d.t.Helper()
	if said, err := d.try(script); err == nil || !strings.Contains(said, want) {
		d.t.Fatalf("%s: %v, want a failure with %q:\n%s", script, err, want, said)
	}
}

func (d *debian) prints(script, want string) {
	d.t.Helper()
	if said := d.run(script); said != want {
		d.t.Errorf("%s prints\n%s\nwant\n%s", script, said, want)
	}
}

// upload copies a file into admin's home directory.
func (d *debian) upload(path, name string) {
	file, err := os.Open(path)
	e2e.Succeeds(d.t, err)
	defer func() { _ = file.Close() }()
	copying := exec.CommandContext(d.t.Context(), d.shell, "cat >"+name)
	copying.Stdin = file
	e2e.Succeeds(d.t, copying.Run())
}

// browser returns a visitor who trusts only Pebble, and reaches only the server and the simulator.
func (d *debian) browser() *e2e.Buyer {
	b := e2e.NewBuyer(d.t)
	b.HTTP.Transport = &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: d.roots}, DisableKeepAlives: true,
		DialContext: func(ctx context.Context, network, to string) (net.Conn, error) {
			ways := map[string]string{"tickets.example:443": d.tls, "tickets.example:80": d.plain, d.provider: d.provider}
			return new(net.Dialer).DialContext(ctx, network, ways[to])
		},
	}
	return b
}

// useSimulator returns the commands that give the shop Stripe's simulator.
func (d *debian) useSimulator() string {
	return "echo 'stripe: http://" + d.provider + "' | sudo tee -a /etc/parterre/shop.yaml; " +
		"sudo systemctl restart parterre-shop"
}

func TestADebianServerBoots(t *testing.T) {
	d := bootDebian(t, false)
	d.prints("systemctl is-system-running --wait; ip route show default", "running")
	if !*isByHand {
		return
	}
	d.upload(*newPackage, filepath.Base(*newPackage))
	mails := httptest.NewServer(d.Box)
	defer mails.Close()
	fmt.Printf(`The server tickets.example runs, with the package in the home directory. It forgets all when it ends.
shell:    %s [COMMAND]
setup:    add%s
browser:  chromium --ignore-certificate-errors --host-resolver-rules='MAP tickets.example:443 %s'
curl:     curl -k --connect-to tickets.example:443:%[3]s %s
mail:     the server is localhost:2525, without a login; read the mails at %s
Stripe:   any key that begins with sk_live_ or sk_test_, after: %s
end:      Ctrl-C, or kill %d
`, d.shell, withPebble, d.tls, serverURL, mails.URL, d.useSimulator(), os.Getpid())
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	<-ctx.Done()
}
