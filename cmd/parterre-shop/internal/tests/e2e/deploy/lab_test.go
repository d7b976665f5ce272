//go:build deploy

package deploy

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// lab runs a test in namespaces of its own, with its own /mnt and /etc/hosts, and a copy of deploy/. No packet leaves
// them, and their processes and mounts end with the test.
type lab struct {
	*e2e.Street
	t        *testing.T
	dir      string   // the operator's home
	built    string   // directory of the programs
	count    int      // of the containers so far
	bankURL  string   // for --stripe
	accounts []string // the shop's variables for provider and mail server
}

const (
	labVariable = "DEPLOY_TEST_LAB"
	labAddress  = "192.0.2.1" // where containers reach the test
)

// inLab starts the calling test again in new namespaces, and runs test there.
func inLab(t *testing.T, test func(*lab)) {
	if dir := os.Getenv(labVariable); dir != "" {
		test(newLab(t, dir))
		return
	}
	t.Parallel()
	self, err := os.Executable()
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, process.Execute(t.Context(), process.Command{Name: t.Name(), Path: "env", Args: []string{
		"-i", "PATH=" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir(), labVariable + "=" + t.TempDir(),
		"unshare", "--net", "--mount", "--ipc", "--pid", "--mount-proc", "--kill-child",
		self, "-test.run=^" + t.Name() + "$", "-test.timeout=15m",
	}}))
}

func newLab(t *testing.T, dir string) *lab {
	root := e2e.InRepository(".")
	l := &lab{t: t, dir: dir, built: root + "/bin/test-deploy"}
	t.Cleanup(func() {
		if t.Failed() {
			logs, _ := exec.Command("sh", "-c", `cd "$0" && tail -n 5 *.log`, dir).CombinedOutput()
			t.Logf("%s", logs)
		}
	})
	t.Setenv("HOME", dir)
	l.sh(`mount -t tmpfs tmpfs ~`) // an overlay cannot write to an overlay, as /tmp may be
	l.sh(`tar -C "$1" --exclude={.env,secrets,*.key,*.keys,authority.pem,compose.override.yaml} -c deploy | tar x
		mkdir -p mnt/backup && mount --bind mnt /mnt
		echo 127.0.0.1 localhost >hosts && mount --bind hosts /etc/hosts
		ip link set lo up && ip address add $2 dev lo
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=tickets.example \
			-addext subjectAltName=DNS:tickets.example -keyout tickets.key -out tickets.crt
		cat tickets.crt tickets.key >tickets.pem`, root, labAddress)
	http.DefaultTransport.(*http.Transport).TLSClientConfig = l.trusting("tickets.crt")

	l.Street = &e2e.Street{Shop: "https://tickets.example", Bank: fakestripe.New(), Box: &fakesmtp.Mailbox{}}
	l.Bank.Webhook, l.Bank.WebhookSecret = l.Shop+"/webhooks/payment", "whsec_test"
	l.bankURL = "http://" + l.offer(l.Bank)
	mails := l.listener()
	go l.Box.Serve(mails)
	l.accounts = []string{
		app.MailVariable + "=smtp://" + mails.Addr().String(), stripe.KeyVariable + "=sk_test",
		stripe.WebhookVariable + "=whsec_test",
	}
	return l
}

func (l *lab) trusting(file string) *tls.Config {
	trusted, err := cli.Trusted(filepath.Join(l.dir, file))
	e2e.Succeeds(l.t, err)
	return trusted
}

func (l *lab) listener() net.Listener {
	listener, err := net.Listen("tcp", labAddress+":0")
	e2e.Succeeds(l.t, err)
	return listener
}

// offer serves a handler to the containers.
func (l *lab) offer(h http.Handler) (address string) {
	server := httptest.NewUnstartedServer(h)
	server.Listener = l.listener()
	server.Start()
	return server.Listener.Addr().String()
}

// try runs a script in the operator's home, until a command fails.
func (l *lab) try(script string, args ...string) (out string, err error) {
	ctx, cancel := context.WithTimeout(l.t.Context(), 2*e2e.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-euo", "pipefail", "-c", script, "bash"}, args...)...)
	var complaints strings.Builder
	cmd.Dir, cmd.Stderr, cmd.WaitDelay = l.dir, &complaints, 10*time.Second
	text, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s %q: %w\n%s%s", script, args, err, text, &complaints)
	}
	return strings.TrimSpace(string(text)), err
}

func (l *lab) sh(script string, args ...string) (out string) {
	l.t.Helper()
	out, err := l.try(script, args...)
	e2e.Succeeds(l.t, err)
	return out
}

// launch starts a program that logs to ~/NAME.log. A pipe would stay open until its children have ended, too.
func (l *lab) launch(name string, words ...string) *process.Process {
	p, err := process.Launch(process.Command{
		Name: name, Path: "sh", Dir: l.dir,
		Args: append([]string{"-c", `exec "$@" >>"$0" 2>&1`, l.dir + "/" + name + ".log"}, words...),
	})
	e2e.Succeeds(l.t, err)
	return p
}

// resolve lets the test and all containers find an address by a name.
func (l *lab) resolve(name, address string) { l.sh(`echo $1 $2 >>hosts`, address, name) }

// unchained removes the && at the ends of lines. The lab runs some lines by itself, and stops at any failure.
func unchained(block string) string { return strings.ReplaceAll(block, " &&\n", "\n") }

// blocksOf returns the blocks of shell commands of a page. The test must know how many it has to run.
func (l *lab) blocksOf(page string, count int) (blocks []string) {
	text, err := os.ReadFile(e2e.InRepository(page))
	e2e.Succeeds(l.t, err)
	for _, block := range regexp.MustCompile("(?ms)^```sh\n(.*?)\n```$").FindAllSubmatch(text, -1) {
		blocks = append(blocks, unchained(string(block[1])))
	}
	if len(blocks) != count {
		l.t.Fatalf("%s has %d blocks of commands, and the test runs %d", page, len(blocks), count)
	}
	return blocks
}

// statusAt returns the status of a GET, or 0 without an answer.
func (*lab) statusAt(url string) int {
	answer, err := (&http.Client{Timeout: 10 * time.Second}).Get(url)
	if err != nil {
		return 0
	}
	_ = answer.Body.Close()
	return answer.StatusCode
}

func (l *lab) awaitPage(url string) {
	l.t.Helper()
	poll.For(l.t, url+" answers", func() bool { return l.statusAt(url) == http.StatusOK })
}

// useKey connects the test to the nodes, with the key that a command has printed.
func (l *lab) useKey(printed string, options client.Options) {
	options.Key = regexp.MustCompile(`ptk_\S+`).FindString(printed)
	var err error
	l.Core, err = client.New(options)
	e2e.Succeeds(l.t, err)
}

// openSale creates an event, and waits until the shop shows it.
func (l *lab) openSale() {
	poll.For(l.t, "the newest feature level", func() bool {
		status, err := l.Core.Cluster(l.t.Context())
		return err == nil && status.FeatureLevel == int(feature.Newest)
	})
	shoptest.OpenSale(l.t, l.Core, 100, 900)
	l.awaitPage(l.Shop)
	e2e.NewBuyer(l.t).Get(l.Shop).Sees("/e/" + shoptest.Event)
}

// sell sells one ticket, and waits for its PDF file.
func (l *lab) sell(name string) *e2e.Buyer {
	l.t.Helper()
	b := e2e.NewBuyer(l.t).Buy(l.Street, name, "1")
	m := l.Mail(l.t, name+"@buyer.test", "Your tickets")
	if len(m.Files) == 0 || !strings.HasPrefix(string(m.Files[0].Content), "%PDF") {
		l.t.Fatalf("the mail to %s has no ticket", name)
	}
	return b
}

// keeps checks that each buyer still has the same ticket, that no other was sold, and that the money agrees.
func (l *lab) keeps(buyers ...*e2e.Buyer) {
	l.t.Helper()
	l.awaitPage(l.Shop)
	for _, b := range buyers {
		e2e.NewBuyer(l.t).Get(b.At.String()).Sees(b.Tickets()[0])
	}
	totals, err := replay.Agree(l.t.Context(), l.Core, l.Bank, shoptest.Event)
	if err != nil || totals.Places != int64(len(buyers)) || len(totals.Differences) > 0 {
		l.t.Fatalf("%d buyers have a ticket: %+v, %v", len(buyers), totals, err)
	}
}
