//go:build deploy

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testcert"
)

const deployed = "../../deploy/"

// monitored is a cluster that sells, watched by a real Prometheus with the rules of deploy/prometheus.
type monitored struct {
	*processes
	t          *testing.T
	dir        string // files of faults and certificates, and the nodes' disks
	authority  *testcert.Authority
	prometheus string
	fired      map[string]bool
	seat       int // the last that was sold
}

// TestDeployAlerts causes the fault behind each alert.
func TestDeployAlerts(t *testing.T) {
	m := &monitored{t: t, dir: t.TempDir(), authority: testcert.NewAuthority(t), fired: map[string]bool{}}
	m.startNodes()
	m.startPrometheus()
	m.sell()
	m.silent()
	m.sold(1)
	m.queueUp(1)
	m.haveData(m.panels("parterre.json"), "$job")

	slow := func(ms int) func() {
		return func() { m.disks(fmt.Sprintf(`{"append": {"slow_ms": %d}}`, ms)) }
	}
	m.fires("ParterreDiskSlow", slow(200))
	slow(1_000)()
	m.firesNow("ParterreDiskLagging")
	m.rush("ParterreOverloaded", func(node string) {
		body := strings.NewReader(`{"seats": ["A-1-99"]}`)
		if answer, err := http.Post(node+"/v1/events/opening/holds", "application/json", body); err == nil {
			_ = answer.Body.Close()
		}
	})
	m.disks("")
	m.rush("ParterreUnauthorized", func(node string) {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, node+"/v1/events", http.NoBody)
		request.Header.Set("Via", "1.1 proxy") // from this machine itself no key would be needed
		if answer, err := http.DefaultClient.Do(request); err == nil {
			_ = answer.Body.Close()
		}
	})

	m.fires("ParterreLimitNear", func() {
		for i := range 210 {
			_, err := m.api.PutAllotment(t.Context(), "opening", fmt.Sprint("a", i), client.AllotmentRequest{})
			m.ok(err)
		}
	})

	clocks := func(n1, n2, n3 int) {
		for i, offset := range []int{n1, n2, n3} {
			writeFile(t, m.fault("clock", m.Nodes[i].Name), fmt.Sprintf(`{"offset_ms": %d}`, offset))
		}
	}
	m.fires("ParterreClockOff", func() { clocks(0, 5_000, 0) })
	m.fires("ParterreLogTimeAhead", func() {
		clocks(600_000, 600_000, 600_000)
		m.waitLoggedTimes(t, "the cluster's time jumps", len(m.Nodes))
		m.sold(5)
		clocks(0, 0, 0)
	})

	m.fires("ParterreCertificateExpires", func() {
		m.authority.Issue(t, m.dir, "n1", 24*time.Hour)
		m.ok(m.Nodes[0].Signal(syscall.SIGHUP))
	})
	m.fires("ParterreArchiveBehind", func() {
		m.ok(os.Rename(m.archive(), m.archive()+".away"))
		writeFile(t, m.archive(), "no directory")
	})
	m.firesNow("ParterreArchiveFails")
	m.firesNow("ParterreCannotArchive")
	filler := filepath.Join(m.dir, "n2", "filler")
	m.fires("ParterreDiskAlmostFull", func() { m.ok(exec.Command("fallocate", "-l", "230M", filler).Run()) })
	m.ok(os.Remove(filler))
	m.fires("ParterreInodesAlmostGone", func() {
		script := `mount -o remount,nr_inodes=$(($(df --output=iused "$0" | tail -n 1) + 1)) "$0"`
		m.ok(exec.Command("sh", "-c", script, filepath.Dir(filler)).Run())
	})
	m.ok(exec.Command("mount", "-o", "remount,nr_inodes=100000", filepath.Dir(filler)).Run())
	m.fires("ParterreLinkDown", func() { surround(t, m.Nodes[1], surroundings{Closed: []string{"n3"}}) })
	surround(t, m.Nodes[1], surroundings{})

	m.fires("ParterreNodeDown", func() { m.ok(m.Nodes[2].Kill()) })
	m.firesNow("ParterreVoterLost")
	m.fires("ParterrePartitionHalted", func() {
		alterHashes(t, m.Nodes[2].Dir)
		m.ok(m.Nodes[2].Start())
	})
	m.fires("ParterreNoLeader", func() {
		m.ok(m.Nodes[2].Kill())
		m.ok(m.Nodes[1].Kill())
	})
	m.firesNow("ParterreNotReady")

	m.fired["ParterreArchiveGap"] = true // TestDeployAlertOfAGapInTheArchive
	// These nodes cannot cause the following, nor the alerts of shops: alerts_test.yml does.
	m.fired["ParterreArchiveOff"], m.fired["ParterreDatabaseSilent"] = true, true
	m.fired["ParterreWebhooksBehind"] = true
	for _, alert := range m.alerts() {
		if !m.fired[alert] && !strings.HasPrefix(alert, "ParterreShop") {
			t.Errorf("nothing made %s fire", alert)
		}
	}
}

// The archive's disk stays full until the log is truncated, which this test makes early. Sales continue.
func TestDeployAlertOfAGapInTheArchive(t *testing.T) {
	m := &monitored{t: t, dir: t.TempDir(), fired: map[string]bool{}}
	m.ok(os.Mkdir(m.archive(), 0o700))
	m.mount(m.archive(), "8m")
	place := "file://" + m.archive()
	m.processes = startNodes(t, 1, "--archive", place, "--archive-interval", "1s", "--snapshot-bytes", "16384")
	m.startPrometheus()
	m.sell()
	m.eventually("the archive has the log, and Prometheus knows of no gap", func() bool {
		return len(m.query(`parterre_archive_bytes_total > 0 and parterre_archive_gaps_total == 0`)) == 1
	})
	m.fires("ParterreArchiveGap", func() {
		filler := filepath.Join(m.archive(), "filler")
		if out, err := exec.Command("cp", "/dev/zero", filler).CombinedOutput(); !strings.Contains(string(out), "No space") {
			t.Errorf("%v: %s", err, out)
		}
		m.waitLogged(t, "trimming log entries that are not archived")
		m.sold(5)
		m.ok(os.Remove(filler))
	})
	if code, text := backup(t, "list", "--archive", place); code != cli.ExitOK || !strings.Contains(text, "(gap)") {
		t.Errorf("exit code %d: %s", code, text)
	}
}

func (m *monitored) ok(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// fault returns the file that configures a node's disk or clock faults.
func (m *monitored) fault(part, node string) string { return filepath.Join(m.dir, node+"."+part) }

func (m *monitored) archive() string { return filepath.Join(m.dir, "archive") }

func (m *monitored) disks(faults string) {
	for _, n := range m.Nodes {
		writeFile(m.t, m.fault("disk", n.Name), faults)
	}
}

// startNodes gives each node a small disk of its own and certificates.
func (m *monitored) startNodes() {
	writeFile(m.t, filepath.Join(m.dir, "ca.crt"), m.authority.PEM())
	for _, node := range []string{"n1", "n2", "n3"} {
		m.authority.Issue(m.t, m.dir, node, 60*24*time.Hour)
	}
	m.ok(os.Mkdir(m.archive(), 0o700))
	disk := func(node string) string { return filepath.Join(m.dir, node) }
	for _, node := range []string{"n1", "n2", "n3"} {
		m.ok(os.Mkdir(disk(node), 0o700))
		m.mount(disk(node), "256m")
	}
	m.processes = startNodesWith(m.t, 3, func(node string) []string {
		own := filepath.Join(m.dir, node)
		return []string{
			"--data", filepath.Join(own, "data"), "--concurrent-requests", "64", "--log-store", "bolt",
			"--archive", "file://" + m.archive(), "--archive-interval", "1s",
			"--peer-cert", own + ".crt", "--peer-key", own + ".key", "--peer-ca", filepath.Join(m.dir, "ca.crt"),
			"--fault-disk", m.fault("disk", node), "--fault-clock", m.fault("clock", node),
		}
	})
	for _, n := range m.Nodes {
		n.Dir = filepath.Join(m.dir, n.Name, "data")
	}
}

// mount mounts a small disk on a directory. It needs root.
func (m *monitored) mount(dir, size string) {
	m.t.Helper()
	m.ok(exec.Command("mount", "-t", "tmpfs", "-o", "size="+size, "tmpfs", dir).Run())
	m.t.Cleanup(func() { _ = exec.Command("umount", "--lazy", dir).Run() })
}

// startPrometheus runs Prometheus with the deployed rules, but with shorter waits and ranges.
func (m *monitored) startPrometheus() {
	rules, err := os.ReadFile(deployed + "prometheus/alerts.yml")
	m.ok(err)
	rules = regexp.MustCompile(`for: \w+`).ReplaceAll(rules, []byte("for: 1s"))
	rules = regexp.MustCompile(`\[\d+m\]`).ReplaceAll(rules, []byte("[10s]"))
	rules = regexp.MustCompile(`(behind_seconds\)) > \d+`).ReplaceAll(rules, []byte("$1 > 10"))
	writeFile(m.t, filepath.Join(m.dir, "alerts.yml"), string(rules))
	config, err := os.ReadFile(deployed + "prometheus/prometheus.yml")
	m.ok(err)
	text := strings.ReplaceAll(string(config), "15s", "2s")
	for _, n := range m.Nodes {
		text = strings.Replace(text, n.Name+":9080", n.Admin, 1)
	}
	text = regexp.MustCompile(`, "n\d:9080"`).ReplaceAllString(text, "") // the cluster may have only one node
	writeFile(m.t, filepath.Join(m.dir, "prometheus.yml"), text)
	address, err := process.FreeAddress()
	m.ok(err)
	m.prometheus = "http://" + address
	server, err := process.Launch(process.Command{
		Name: "prometheus", Path: "prometheus", Dir: m.dir, Log: func(_, line string) { m.t.Log(line) },
		Args: []string{
			"--config.file=prometheus.yml", "--web.listen-address=" + address, "--log.level=error",
			"--storage.tsdb.path=prometheus", // Debian has another default, which two tests at once must not share
		},
	})
	m.ok(err)
	m.t.Cleanup(server.Kill)
}

// sell holds and releases places until the test ends, whatever happens to the nodes.
func (m *monitored) sell() {
	m.makeEvent(m.t, "opening", 100)
	var all sync.WaitGroup
	m.t.Cleanup(all.Wait)
	for i := range 4 {
		seat := client.Selection{Seats: []string{fmt.Sprintf("A-1-%d", i+1)}}
		all.Go(func() {
			for m.t.Context().Err() == nil {
				if hold, err := m.api.Hold(m.t.Context(), "opening", client.HoldRequest{Selection: seat}); err == nil {
					_ = m.api.Release(m.t.Context(), "opening", hold.Hold)
				}
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
}

// sold holds places that nobody held, and waits until that is decided.
func (m *monitored) sold(more int) {
	m.t.Helper()
	for range more {
		m.seat++
		seat := client.Selection{Seats: []string{fmt.Sprintf("A-1-%d", 10+m.seat)}}
		_, err := m.api.Hold(m.t.Context(), "opening", client.HoldRequest{Selection: seat})
		m.ok(err)
	}
}

// rush sends many requests at once, again and again, until an alert fires.
func (m *monitored) rush(alert string, send func(node string)) {
	m.t.Helper()
	m.quiet(alert)
	m.eventually(alert+" fires", func() bool {
		var all sync.WaitGroup
		for i := range 150 {
			all.Go(func() { send(m.Endpoints()[i%len(m.Nodes)]) })
		}
		all.Wait()
		return slices.Contains(m.firing(), alert)
	})
	m.fired[alert] = true
}

// query asks Prometheus; each series that it answers is a set of labels.
func (m *monitored) query(expression string) (series []map[string]string) {
	answer, err := http.Get(m.prometheus + "/api/v1/query?query=" + url.QueryEscape(expression))
	if err != nil {
		return nil // it does not listen yet
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusServiceUnavailable {
		return nil // it is starting
	}
	var body struct {
		Error string `json:"error"`
		Data  struct {
			Result []struct {
				Metric map[string]string `json:"metric"`
			} `json:"result"`
		} `json:"data"`
	}
	if err := json.NewDecoder(answer.Body).Decode(&body); err != nil || body.Error != "" {
		m.t.Errorf("%s: %v %s", expression, err, body.Error)
	}
	for _, r := range body.Data.Result {
		series = append(series, r.Metric)
	}
	return series
}

func (m *monitored) firing() (alerts []string) {
	for _, labels := range m.query(`ALERTS{alertstate="firing"}`) {
		alerts = append(alerts, labels["alertname"])
	}
	return alerts
}

func (m *monitored) eventually(what string, is func() bool) {
	m.t.Helper()
	if !poll.ComesTrue(is, poll.Every(200*time.Millisecond)) {
		m.t.Fatalf("timed out waiting for: %s; firing: %v", what, m.firing())
	}
}

// fires checks that an alert is silent, causes a fault, and checks that the alert fires.
func (m *monitored) fires(alert string, breaks func()) {
	m.t.Helper()
	m.quiet(alert)
	breaks()
	m.firesNow(alert)
}

func (m *monitored) firesNow(alert string) {
	m.t.Helper()
	m.eventually(alert+" fires", func() bool { return slices.Contains(m.firing(), alert) })
	m.fired[alert] = true
}

func (m *monitored) quiet(alert string) {
	m.t.Helper()
	m.eventually(alert+" is silent before", func() bool { return !slices.Contains(m.firing(), alert) })
}

// silent waits until the rules have 20 seconds of data from all nodes, and no alert is firing or pending. On a busy
// machine the disk can really be slow for a while.
func (m *monitored) silent() {
	m.t.Helper()
	m.eventually("a healthy cluster is silent", func() bool {
		return len(m.query(`count_over_time(parterre_cluster_ready[20s]) >= 8`)) == len(m.Nodes) &&
			len(m.query(`count_over_time(ALERTS[20s])`)) == 0
	})
}

func (m *monitored) alerts() (names []string) {
	text, err := os.ReadFile(deployed + "prometheus/alerts.yml")
	m.ok(err)
	for _, found := range regexp.MustCompile(`- alert: (\w+)`).FindAllSubmatch(text, -1) {
		names = append(names, string(found[1]))
	}
	return names
}
