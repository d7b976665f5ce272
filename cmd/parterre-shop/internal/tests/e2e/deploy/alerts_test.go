//go:build deploy

package deploy

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

var realAlerts = flag.Bool("real-alerts", false, "use the shipped rules and intervals unchanged")

// alertLimit is what the manual promises.
const alertLimit = 5 * time.Minute

// Each fault has a shop of its own. Only the shop "visited" has visitors after its fault.
func TestDeployAShopThatCannotSellFiresAnAlert(t *testing.T) {
	d := newDeployment(t)
	d.startNodes(1)
	disk, node := t.TempDir(), d.nodes.Endpoints()[0]
	e2e.Succeeds(t, exec.Command("mount", "-t", "tmpfs", "-o", "size=128m", "tmpfs", disk).Run())
	t.Cleanup(func() { _ = exec.Command("umount", "--lazy", disk).Run() })
	all := map[string]*deployedShop{"full": d.startShop("full", disk, node)}
	for _, name := range []string{"well", "revoked", "silent", "visited"} {
		all[name] = d.startShop(name, t.TempDir(), node)
	}
	targets := map[string]string{"closed": d.startClosedShop()}
	for name, s := range all {
		targets[name] = s.metrics
	}
	has := d.startPrometheus(targets)
	id, _ := all["well"].BuysFromTheRoom(t, "A-1-1")
	d.logs(id, `"step":"mail"`)
	d.checkDashboard(has)
	if has(`ALERTS{job=~"parterre-shop.*", job!~".*closed"}`) {
		t.Fatal("a healthy shop has an alert")
	}

	visitor := e2e.NewBuyer(t).Get(all["visited"].Shop + "/e/" + shoptest.Event)
	visitor.Send("quantity", url.Values{"quantity": {"1"}, "pass": {all["visited"].Enter(t)}}).Sees("Your cart")
	all["silent"].BuysFromTheRoom(t, "A-30-1") // so its next check is as far away as it can be
	began := time.Now()
	all["silent"].isProviderSilent.Store(true)
	all["visited"].isProviderSilent.Store(true)
	_, err := d.core.DeleteKey(t.Context(), "revoked")
	e2e.Succeeds(t, err)
	filler := filepath.Join(disk, "filler")
	if err := os.WriteFile(filler, make([]byte, 128<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatal("the disk is not full: ", err)
	}
	visitor.Send("checkout", e2e.Who("anna"))

	awaited := []string{
		`alertname="ParterreShopCannotSell", job=~".*revoked", part="cluster"`,
		`alertname="ParterreShopCannotSell", job=~".*visited", part="provider"`,
		`alertname="ParterreShopPurchasesFail", job=~".*visited", step="open"`,
		`alertname="ParterreShopDiskFull", job=~".*full"`,
		`alertname="ParterreShopClosed", job=~".*closed"`,
	}
	if *realAlerts { // no rule can shorten the shop's own pause between checks
		awaited = append(awaited, `alertname="ParterreShopCannotSell", job=~".*silent", part="provider"`)
	}
	poll.Until(t, func() error {
		awaited = slices.DeleteFunc(awaited, func(labels string) bool {
			fires := has(`ALERTS{alertstate="firing", ` + labels + `}`)
			if fires {
				t.Logf("after %.0f s: %s", time.Since(began).Seconds(), labels)
			}
			return fires
		})
		return poll.Expect(len(awaited) == 0, "not within %s: %q", alertLimit, awaited)
	}, poll.Limit(alertLimit-time.Since(began)), poll.Every(time.Second))
	poll.For(t, "failing pages fire an alert", func() bool {
		visitor.Status(http.Get(all["revoked"].Shop))
		return has(`ALERTS{alertstate="firing", alertname="ParterreShopErrors", job=~".*revoked"}`)
	})
	for name, status := range map[string]int{"well": 200, "visited": 200, "revoked": 503, "full": 503} {
		d.answers(all[name].Shop+"/readyz", status)
	}
	if has(`count_over_time(ALERTS{alertstate="firing", job=~".*well"}[1h])`) {
		t.Error("the healthy shop had an alert")
	}

	e2e.Succeeds(t, os.Remove(filler))
	all["visited"].isProviderSilent.Store(false)
	poll.For(t, "the alerts end", func() bool {
		return !has(`ALERTS{alertname=~".*(DiskFull|CannotSell)", job=~".*(full|visited)"}`)
	})
	all["full"].BuysFromTheRoom(t, "A-31-1")
}

// startClosedShop runs --shops with a wrong file, and returns the address of the metrics.
func (d *deployment) startClosedShop() string {
	dir, address, metrics := d.t.TempDir(), d.address(), d.address()
	d.write(dir, "city.yaml", "returns: soon\n")
	args := []string{"serve", "--shops", dir, "--http", address, "--metrics", metrics}
	d.launch(process.Command{Name: "closed", Path: d.program("parterre-shop"), Args: args},
		"http://"+address+"/healthz", http.StatusOK)
	return metrics
}

func (d *deployment) shipped(file string) string {
	text, err := os.ReadFile(e2e.InRepository("deploy/" + file))
	e2e.Succeeds(d.t, err)
	return string(text)
}

// startPrometheus scrapes the node, and each shop as a job of its own, since all have one host name. The function
// reports whether a query finds any series.
func (d *deployment) startPrometheus(shops map[string]string) (has func(query string) bool) {
	dir, address := d.t.TempDir(), d.address()
	rules, config := d.shipped("prometheus/alerts.yml"), d.shipped("prometheus/prometheus.yml")
	config = regexp.MustCompile(`targets: .*`).
		ReplaceAllString(config, fmt.Sprintf("targets: [%q]", d.nodes.Nodes[0].Admin))
	for name, metrics := range shops {
		config += fmt.Sprintf("  - {job_name: parterre-shop-%s, static_configs: [{targets: [%q]}]}\n", name, metrics)
	}
	if !*realAlerts {
		rules = regexp.MustCompile(`for: \w+`).ReplaceAllString(rules, "for: 1s")
		config = strings.ReplaceAll(config, "15s", "2s")
	}
	d.write(dir, "alerts.yml", rules)
	d.launch(process.Command{Name: "prometheus", Path: "prometheus", Args: []string{
		"--config.file=" + d.write(dir, "prometheus.yml", config), "--web.listen-address=" + address,
		"--log.level=error", "--storage.tsdb.path=" + filepath.Join(dir, "data"),
	}}, "http://"+address+"/-/ready", http.StatusOK)
	return func(query string) bool {
		var answer struct{ Data struct{ Result []any } }
		page := e2e.NewBuyer(d.t).Get("http://" + address + "/api/v1/query?query=" + url.QueryEscape(query)).Page
		e2e.Succeeds(d.t, json.Unmarshal([]byte(page), &answer))
		return len(answer.Data.Result) > 0
	}
}

// checkDashboard waits until each query of the on-sale's dashboard has data.
func (d *deployment) checkDashboard(has func(string) bool) {
	var board struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	e2e.Succeeds(d.t, json.Unmarshal([]byte(d.shipped("grafana/on-sale.json")), &board))
	if len(board.Panels) < 10 {
		d.t.Errorf("%d panels", len(board.Panels))
	}
	variables := strings.NewReplacer("$job", ".*", "$event", ".*", "$shop", ".*", "$__rate_interval", "1m")
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			query := variables.Replace(target.Expr)
			poll.For(d.t, panel.Title+" has data: "+query, func() bool { return has(query) })
		}
	}
}
