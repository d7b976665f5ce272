package setup

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file makes sure that the former server, which `parterre setup --restore` replaces, no longer runs: both would
// sell the same seats. It probes the former shop, and prepares the fence (fence.go), which watches the archive.

const (
	// formerShopTimeout is how long the former server may take to answer.
	formerShopTimeout = 3 * time.Second

	shownTime = "2006-01-02 15:04:05 MST"
	// switchOffAdvice is the remedy for a former server that still runs.
	switchOffAdvice = "Both servers would sell the same seats: switch the former one off, and run this again"
	// joinOrStopAdvice is the remedy for former nodes that still run.
	joinOrStopAdvice = "If two nodes of three run, add a token from `parterre member token`: then no sale is lost. " +
		"Else switch all former servers off, and run this again"
)

// checkShopIsOff returns an error if the shop answers at its name, or at an address of the former server. A single
// server's node cannot be asked, since it listens only on its own machine.
func (r *restoreRun) checkShopIsOff(ctx context.Context) error {
	shop, err := url.Parse(r.copy.content.ShopURL)
	if err != nil {
		return err
	}
	if shop.Scheme != "https" { // shopAnswers recognizes the shop by its certificate, so it needs HTTPS
		return nil
	}

	hosts := []string{shop.Hostname()}
	for _, address := range r.copy.content.Addresses {
		hosts = append(hosts, address.String())
	}

	for _, host := range hosts {
		if shopAnswers(ctx, shop, host) {
			return fmt.Errorf("the shop still answers at %s. %s", host, switchOffAdvice)
		}
	}
	return nil
}

// shopAnswers reports whether a host has a certificate for a shop's name, and answers the shop's probe.
func shopAnswers(ctx context.Context, shop *url.URL, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, formerShopTimeout)
	defer cancel()

	probe := "https://" + net.JoinHostPort(host, cmp.Or(shop.Port(), "443")) + "/healthz"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, probe, nil)
	if err != nil {
		return false
	}
	request.Host = shop.Host

	// No secret is sent, and this host need not trust a private authority.
	config := &tls.Config{ServerName: shop.Hostname(), InsecureSkipVerify: true}
	answer, err := (&http.Transport{TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer answer.Body.Close()

	const alive = "ok\n"
	text, _ := io.ReadAll(io.LimitReader(answer.Body, int64(len(alive))))
	return string(text) == alive && answer.TLS.PeerCertificates[0].VerifyHostname(shop.Hostname()) == nil
}

// watchFormer returns the fence for the cluster that is restored, after a first look at the archives.
func (r *restoreRun) watchFormer(ctx context.Context, former archive.Cluster) (*clusterFence, error) {
	const noNewCluster = ""
	f, err := r.openRestoreFence(ctx, r.copy.key.Recipient(), r.formerSettings(), former, noNewCluster)
	if err != nil {
		return nil, err
	}
	return f, f.checkQuiet(ctx, time.Now())
}

// openRestoreFence returns the fence for the relatives of a cluster, apart from the new cluster.
func (r *restoreRun) openRestoreFence(
	ctx context.Context, publicKey *age.X25519Recipient, settings server.Settings, of archive.Cluster, newID string,
) (*clusterFence, error) {
	f, err := r.openFence(r.restoreFrom, publicKey, settings)
	if err != nil {
		return nil, err
	}
	if err := f.findFormer(ctx, of, newID); err != nil {
		return nil, err
	}

	f.setEnds(r.progress.FormerCluster, r.progress.FormerEnds)
	return f, nil
}

// printDataAge says how recent the data is. sales begins the sentence, such as "The cluster has all sales".
func (r *restoreRun) printDataAge(sales string) {
	copied := "settings"
	if r.copy.content.HasShop {
		copied = "names" // of the customers, which only the shop's database has
	}
	fmt.Fprintf(r.out, "%s, %s up to %s.\n", sales, copied, withAge(r.copy.name.At, time.Now()))
	fmt.Fprintln(r.out, "If that is older than you expect, answer no: a later backup address may have newer data.")

	if r.copy.content.HasShop && r.skipsInvoices() {
		fmt.Fprintf(r.out, "Invoice numbers will continue %s above the highest restored one. If the shop may have issued "+
			"that many\ninvoices since those sales, answer no, and add --next-invoice with a number above all that were "+
			"sent.\n", skippedInvoices)
	}
}

// confirmFormerIsOff asks whether the shop's former host is off for good, which no check can prove. sales is for
// printDataAge.
func (r *restoreRun) confirmFormerIsOff(ctx context.Context, sales string) error {
	fmt.Fprintln(r.out, "This is no rehearsal: a former server stops for good once it reads the address, at a boot or\n"+
		"with its hourly copy. Until then it would sell the same seats.")
	r.printDataAge(sales)

	if !isYes(r.prompt().Ask(ctx, "Is the former server switched off for good? (yes/no) ")) {
		return errors.New("the answer was not yes. " + switchOffAdvice)
	}
	return nil
}

// withAge returns a time, and how long ago it was.
func withAge(at, now time.Time) string {
	const day = 24 * time.Hour
	passed := max(0, now.Sub(at))
	ago := passed.Round(time.Second).String()
	if passed >= 2*day {
		ago = fmt.Sprintf("%d days", passed/day)
	}
	return fmt.Sprintf("%s (%s ago)", at.Local().Format(shownTime), ago)
}
