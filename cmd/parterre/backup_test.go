package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/archive"
)

func backup(t *testing.T, args ...string) (code int, text string) {
	t.Helper()
	var out, complaints strings.Builder
	code = run(t.Context(), append([]string{"backup"}, args...), cli.Streams{Out: &out, Err: &complaints})
	return code, out.String() + complaints.String()
}

func TestBackupsOfARunningClusterProveThemselves(t *testing.T) {
	place, other := "file://"+t.TempDir(), "file://"+t.TempDir()
	p := startProcesses(t, "--partitions", "2", "--archive", place, "--archive-interval", "100ms")
	p.makeEvent(t, "opening", 100)
	for n := range 60 {
		seat := client.Selection{Seats: []string{fmt.Sprintf("A-1-%d", n+1)}}
		if _, err := p.api.Sell(t.Context(), "opening", client.SaleRequest{Selection: seat}); err != nil {
			t.Fatal(err)
		}
		if killed := p.Nodes[n/20]; n%20 == 10 { // kill each node once, even while it archives
			if err := errors.Join(killed.Kill(), killed.Start()); err != nil {
				t.Fatal(err)
			}
		}
	}
	p.waitReady(t)
	seen := p.waitArchived(t, place)
	for _, n := range p.Nodes { // followers also keep their logs until they are archived
		poll.Until(t, func() error {
			return poll.Expect(archiveMetric(t, n, "behind_seconds") == "0", "%s does not know what is archived", n.Name)
		})
	}
	for _, args := range [][]string{{"list"}, {"verify"}, {"verify", "--all"}} {
		if code, text := backup(t, append(args, "--archive", place)...); code != cli.ExitOK {
			t.Fatalf("%v: exit code %d\n%s", args, code, text)
		}
	}
	before := []string{"verify", "--archive", place, "--at", "2020-01-01T00:00:00Z"}
	code, text := backup(t, before...)
	if code != cli.ExitFailure || !strings.Contains(text, "nothing was decided by 2020") {
		t.Errorf("before the cluster was founded: exit code %d\n%s", code, text)
	}
	wantLossFound(t, place)
	if code, text := backup(t, "create", "--archive", other, "--data", p.Nodes[1].Dir); code != cli.ExitOK {
		t.Fatalf("create: exit code %d\n%s", code, text)
	}
	if !archivedUpTo(t, other, seen) {
		t.Error("the copy lacks what was sold before it")
	}
	if code, text := backup(t, "verify", "--archive", other); code != cli.ExitOK {
		t.Errorf("verify: exit code %d\n%s", code, text)
	}
}

// After a graceful stop the archive has the last order, and later.csv lists it.
func TestNothingIsMissingFromTheArchiveOfAClusterThatWasStopped(t *testing.T) {
	place := "file://" + t.TempDir()
	p := startProcesses(t, "--partitions", "2", "--archive", place, "--archive-interval", "1h")
	p.openDrill(t)
	before := time.Now()
	time.Sleep(2 * time.Millisecond) // log time has milliseconds
	sold := p.sellOrders(t, 0, 30)
	if err := p.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	at := before.Format(time.RFC3339Nano)
	out, text := parterre(t, cli.ExitOK, "", "restore", "--from", place, "--at", at, "-o", "json")
	var later []client.Change
	if err := json.Unmarshal([]byte(out), &later); err != nil {
		t.Fatal(err)
	}
	if len(later) != len(sold) {
		t.Errorf("%d orders were sold, %d are listed", len(sold), len(later))
	}
	if !strings.Contains(text, "THE ARCHIVE ENDS AT") {
		t.Errorf("it is not told where the archive ends: %s", text)
	}
	wantTwoClusters(t, strings.TrimPrefix(place, "file://"))
}

// wantTwoClusters adds a second cluster to the archive, as a restore does, and checks that verify still works.
func wantTwoClusters(t *testing.T, dir string) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "*", "cluster.json"))
	if err != nil || len(found) != 1 {
		t.Fatal(found, err)
	}

	restored := filepath.Join(t.TempDir(), "restored")
	_, warnings := parterre(t, cli.ExitOK, "", "restore", "--from", "file://"+dir, "--node", "n1", "--data", restored)
	for _, want := range []string{"never start the former nodes", "NOTHING STOPS", "signing keys, unencrypted"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("restore does not say %q: %s", want, warnings)
		}
	}
	about, err := cluster.ArchivedCluster(restored, "")
	mustSucceed(t, err)
	store, err := archive.Open("file://" + dir)
	mustSucceed(t, err)

	first, second := filepath.Dir(found[0]), about.ID
	mustSucceed(t, os.CopyFS(filepath.Join(dir, second), os.DirFS(first)), archive.PutCluster(t.Context(), store, about))
	for _, args := range [][]string{{"list"}, {"verify"}} {
		code, text := backup(t, append(args, "--archive", "file://"+dir)...)
		if code != cli.ExitOK || !strings.Contains(text, filepath.Base(first)) || !strings.Contains(text, second) {
			t.Errorf("%v: exit code %d\n%s", args, code, text)
		}
	}
	_, text := parterre(t, cli.ExitFailure, "", "restore", "--from", "file://"+dir)
	if !strings.Contains(text, "/"+second+" up to 20") {
		t.Errorf("which clusters there are is not told: %s", text)
	}
}

// wantLossFound deletes a part of the archive and checks that the loss is reported.
func wantLossFound(t *testing.T, place string) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(strings.TrimPrefix(place, "file://"), "*", "cluster.json"))
	if err != nil || len(found) != 1 {
		t.Fatal(found, err)
	}
	dir, cluster := t.TempDir(), filepath.Dir(found[0]) // nodes still write beside it
	if err := os.CopyFS(filepath.Join(dir, filepath.Base(cluster)), os.DirFS(cluster)); err != nil {
		t.Fatal(err)
	}
	var parts []string
	for _, partition := range []string{"0", "1"} {
		some, err := filepath.Glob(filepath.Join(dir, "*", partition, "log", "*"))
		if err != nil {
			t.Fatal(err)
		}
		if len(some) > len(parts) {
			parts = some
		}
	}
	if len(parts) < 3 {
		t.Fatalf("there are only %v", parts)
	}
	// No snapshot may cover the gap.
	if err := os.RemoveAll(filepath.Join(filepath.Dir(parts[0]), "../snapshot")); err != nil {
		t.Fatal(err)
	}
	for _, part := range parts[1 : len(parts)-1] { // some parts may be duplicates
		if err := os.Remove(part); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{{"list"}, {"verify"}, {"verify", "--all"}} {
		code, text := backup(t, append(args, "--archive", "file://"+dir)...)
		if code != cli.ExitFailure || !strings.Contains(text, "missing") {
			t.Errorf("%v without a part: exit code %d\n%s", args, code, text)
		}
	}
}

// archivedUpTo reports whether the archive has all entries that the replicas had applied.
func archivedUpTo(t *testing.T, place string, seen *client.ClusterStatus) bool {
	t.Helper()
	code, text, _ := call(t, "backup", "list", "--archive", place, "-o", "json")
	var spans []struct {
		Partition uint32 `json:"partition"`
		LastEntry uint64 `json:"last_entry"`
	}
	if code != cli.ExitOK || json.Unmarshal([]byte(text), &spans) != nil {
		return false // nothing is there yet
	}
	last := map[uint32]uint64{}
	for _, s := range spans {
		last[s.Partition] = s.LastEntry
	}
	for _, partition := range seen.Partitions {
		for _, r := range partition.Replicas {
			if last[partition.Partition] < r.Applied {
				return false
			}
		}
	}
	return true
}

// A metric shows that the archive's disk is full or not mounted.
func TestAnArchiveThatCannotBeWrittenStopsNoSale(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	p := startNodes(t, 1, "--archive", "file://"+file+"/below", "--archive-interval", "100ms")
	p.makeEvent(t, "opening", 10)
	p.waitLogged(t, "the archive is falling behind")
	seat := client.Selection{Seats: []string{"A-1-1"}}
	if _, err := p.api.Sell(t.Context(), "opening", client.SaleRequest{Selection: seat}); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"failures_total", "behind_seconds"} {
		if value := archiveMetric(t, p.Nodes[0], name); value == "0" {
			t.Errorf("%s does not tell", name)
		}
	}
}

// archiveMetric returns a node's value for partition 0.
func archiveMetric(t *testing.T, n *nodes.Node, name string) string {
	t.Helper()
	answer, err := http.Get("http://" + n.Admin + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	metrics, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	_, line, found := strings.Cut(string(metrics), "\nparterre_archive_"+name+`{partition="0"} `)
	if !found {
		t.Fatalf("there is no metric %s", name)
	}
	value, _, _ := strings.Cut(line, "\n")
	return value
}
