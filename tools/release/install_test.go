package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/zip"
)

var goInstall = flag.Bool("go-install", false, "install the current commit as the manual says")

// A checkout builds with these faults, but `go install` does not.
func TestTheCommitIsAValidModule(t *testing.T) {
	dir := t.TempDir()
	sh(t, `git archive HEAD | tar -x -C "$1"; go mod edit -json | jq -e '.Replace == null and .Exclude == null'`, dir)
	_, err := zip.CheckDir(dir)
	must(t, err)
}

func TestGoInstallSellsATicket(t *testing.T) {
	if !*goInstall {
		t.Skip("make go-install runs it")
	}
	command := find(t, read(t, "docs/how-to/download.md"), `(?m)^(go install (?:.*\\\n)*.*)$`)
	dir := t.TempDir()
	// The made-up version must stay out of the user's module cache, which only serves the dependencies.
	sh(t, `go mod download
		git clone --quiet --bare --no-tags . "$1/parterre.git"
		git -C "$1/parterre.git" update-ref refs/tags/v1.2.3 $(git rev-parse HEAD)
		cd "$1"
		export GOPROXY="file://$(go env GOMODCACHE)/cache/download" GOFLAGS="$(go env GOFLAGS) -modcacherw"
		export GOMODCACHE=$1/modules GOBIN=$1/bin GONOPROXY=$2 GONOSUMDB='*' GIT_ALLOW_PROTOCOL=file
		export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0="url.file://$1/parterre.git.insteadOf" GIT_CONFIG_VALUE_0=https://$2
		`+command, dir, module)
	saysVersion(t, dir+"/bin", "v1.2.3", "parterre", "parterre-shop")
	sellTicket(t, dir+"/bin")
}

func saysVersion(t *testing.T, bin, version string, programs ...string) {
	t.Helper()
	for _, name := range programs {
		contains(t, sh(t, `"$1" version`, bin+"/"+name), name+" "+version+" ")
	}
}

// find returns the first group of a pattern.
func find(t *testing.T, text, pattern string) string {
	t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		t.Fatalf("no %s in %s", pattern, text)
	}
	return html.UnescapeString(found[1])
}

// sellTicket buys a ticket from the programs of a directory, and fetches its PDF file from the mailbox.
func sellTicket(t *testing.T, bin string) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	shop, mailbox := startDemo(ctx, t, bin)
	jar, _ := cookiejar.New(nil)
	b := &buyer{t: t, client: &http.Client{Jar: jar, Timeout: time.Minute}, at: &url.URL{}}
	b.open(shop + "/e/tempest")
	b.send(url.Values{"type:adult": {"1"}}, "type:adult")
	b.send(url.Values{"name": {"Ada"}, "mail": {"ada@buyer.test"}, "terms": {"on"}}, "mail")
	b.send(url.Values{"card": {"good"}}, "card")
	for b.open(mailbox); !strings.Contains(b.page, "ada@buyer.test"); b.open(mailbox) {
		must(t, ctx.Err())
		time.Sleep(200 * time.Millisecond)
	}
	b.open(find(t, b.page, `href="([^"]+)">Your ticket[^<]*</a><br>To: ada@buyer.test`))
	b.open(find(t, b.page, `href="([^"]+)">[^<]*\.pdf<`))
	contains(t, b.page, "%PDF-")
}

// startDemo starts nodes and shop outside the checkout, and returns the addresses of shop and mailbox.
func startDemo(ctx context.Context, t *testing.T, bin string) (shop, mailbox string) {
	demo := exec.CommandContext(ctx, bin+"/parterre-shop", "demo", "--port", fmt.Sprint(threeFreePorts()))
	demo.Dir, demo.Env, demo.Stderr, demo.WaitDelay = t.TempDir(), []string{}, t.Output(), time.Minute
	demo.Cancel = func() error { return demo.Process.Signal(os.Interrupt) }
	out, err := demo.StdoutPipe()
	must(t, err)
	must(t, demo.Start())
	t.Cleanup(func() { _ = demo.Wait() })
	printed := ""
	for lines := bufio.NewScanner(out); !strings.Contains(printed, "Mails come to") && lines.Scan(); {
		printed += lines.Text() + "\n"
	}
	return find(t, printed, `Open (\S+)`), find(t, printed, `Mails come to (\S+)`)
}

// threeFreePorts returns the first of three ports in a row, below those that the system hands out.
func threeFreePorts() int {
	port := 10000 + rand.IntN(9000)
	for free := 0; free < 3; port++ {
		free++
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err != nil || l.Close() != nil {
			free = 0
		}
	}
	return port - 3
}

// buyer is a browser without scripts.
type buyer struct {
	t      *testing.T
	client *http.Client
	at     *url.URL
	page   string
}

func (b *buyer) address(link string) string {
	to, err := b.at.Parse(link)
	must(b.t, err)
	return to.String()
}

func (b *buyer) show(answer *http.Response, err error) {
	must(b.t, err)
	defer func() { _ = answer.Body.Close() }()

	page, err := io.ReadAll(answer.Body)
	must(b.t, err)
	b.at = answer.Request.URL
	b.page = string(page)
	if answer.StatusCode != http.StatusOK {
		b.t.Fatalf("%s: %s\n%s", b.at, answer.Status, page)
	}
}

func (b *buyer) open(link string) { b.show(b.client.Get(b.address(link))) }

var (
	forms  = regexp.MustCompile(`(?s)<form(?:[^>]* action="([^"]*)")?.*?</form>`)
	hidden = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`)
)

// send fills in and sends the form that has this field.
func (b *buyer) send(values url.Values, field string) {
	for _, form := range forms.FindAllStringSubmatch(b.page, -1) {
		if strings.Contains(form[0], `name="`+field+`"`) {
			for _, h := range hidden.FindAllStringSubmatch(form[0], -1) {
				values.Add(h[1], html.UnescapeString(h[2]))
			}
			b.show(b.client.PostForm(b.address(html.UnescapeString(form[1])), values))
			return
		}
	}
	b.t.Fatalf("%s has no field %s:\n%s", b.at, field, b.page)
}
