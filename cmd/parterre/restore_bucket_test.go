package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"github.com/klauspost/compress/zstd"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/archive"
)

var archivedObjects = flag.Int("objects", 0, "objects that are restored from a far bucket; 0 = that test is skipped")

// farBucket serves an archive as an S3 bucket, delays each request, and records it.
type farBucket struct {
	address string
	middle  time.Time // half of the sales were made by then

	mu       sync.Mutex
	requests map[string][]*http.Request // by the access key that has signed them
}

// newFarBucket serves the archive of so many sales, with an object for each entry of the log.
func newFarBucket(t *testing.T, sales int, delay time.Duration) *farBucket {
	t.Helper()
	b := &farBucket{requests: map[string][]*http.Request{}}
	dir := t.TempDir()
	b.sell(t, dir, sales)

	s3 := bucketOf(t, dir)
	accessKey := regexp.MustCompile(`Credential=([^/]*)|$`)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		key := accessKey.FindStringSubmatch(r.Header.Get("Authorization"))[1]
		b.mu.Lock()
		b.requests[key] = append(b.requests[key], r)
		b.mu.Unlock()

		time.Sleep(delay)
		s3.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	b.address = "s3://backups?region=us-east-1&insecure=true&endpoint=" + server.Listener.Addr().String()
	return b
}

func (b *farBucket) sell(t *testing.T, dir string, sales int) {
	t.Helper()
	p := startNodes(t, 1, "--archive", "file://"+dir, "--archive-interval", "100ms")
	const seats = 1000
	for n := 0; n*seats < sales; n++ {
		p.makeEvent(t, fmt.Sprint("night-", n), seats)
	}
	poll.For(t, "the day's snapshot", func() bool {
		snapshots, _ := filepath.Glob(filepath.Join(dir, "*", "0", "snapshot", "*"))
		return len(snapshots) > 0
	})

	for n := range sales {
		seat := client.Selection{Seats: []string{fmt.Sprint("A-1-", n%seats+1)}}
		_, err := p.api.Sell(t.Context(), fmt.Sprint("night-", n/seats), client.SaleRequest{Selection: seat})
		mustSucceed(t, err)
		if n == sales/2 {
			b.middle = time.Now()
		}
	}
	mustSucceed(t, p.Stop(t.Context()))
}

// bucketOf returns a store whose bucket "backups" has the archive in a directory. A node needs hours to write as many
// segments as a test wants, so each entry becomes a segment here.
func bucketOf(t *testing.T, dir string) http.Handler {
	t.Helper()
	backend := s3mem.New()
	mustSucceed(t, backend.CreateBucket("backups"))
	put := func(name string, content []byte) {
		headers := map[string]string{"Last-Modified": time.Now().UTC().Format(http.TimeFormat)}
		_, err := backend.PutObject("backups", name, headers, bytes.NewReader(content), int64(len(content)), nil)
		mustSucceed(t, err)
	}

	store, about, err := archive.Find(t.Context(), "file://"+dir)
	mustSucceed(t, err)
	snapshots, err := fs.Glob(os.DirFS(dir), about.ID+"/0/snapshot/*")
	mustSucceed(t, err)
	for _, name := range append(snapshots, about.ID+"/cluster.json") {
		content, err := os.ReadFile(filepath.Join(dir, name))
		mustSucceed(t, err)
		put(name, content)
	}

	p, err := archive.ReadPartition(t.Context(), store, about.ID, 0)
	mustSucceed(t, err)
	splitLog(t, p, func(name string, content []byte) { put(about.ID+"/0/log/"+name, content) })
	return gofakes3.New(backend).Server()
}

// splitLog passes each entry to put as a segment, in the format that the documentation of package archive gives.
func splitLog(t *testing.T, p *archive.Partition, put func(name string, content []byte)) {
	t.Helper()
	packer, err := zstd.NewWriter(nil)
	mustSucceed(t, err)
	defer packer.Close()

	var millis int64
	var before [sha256.Size]byte
	for l, err := range p.Entries(1) {
		mustSucceed(t, err)
		millis, err = raftlog.LogTime(millis, l)
		mustSucceed(t, err)

		index := binary.BigEndian.AppendUint64(nil, l.Index)
		termAndType := append(binary.BigEndian.AppendUint64(nil, l.Term), byte(l.Type))
		length := binary.BigEndian.AppendUint32(nil, uint32(len(l.Data)))
		after := sha256.Sum256(slices.Concat(before[:], index, termAndType, l.Data))
		header := slices.Concat([]byte("PTARCHV1"), index, index, before[:], after[:])

		name := fmt.Sprintf("%020d-%020[1]d-%013d-%x", l.Index, millis, after)
		put(name, packer.EncodeAll(slices.Concat(termAndType, length, l.Data), header))
		before = after
	}
}

// bucketRun is what one command has printed and requested.
type bucketRun struct {
	hash     string
	out      string
	took     time.Duration
	requests []*http.Request
}

var stateHash = regexp.MustCompile(`\s[0-9a-f]{16}\s`)

// run runs a program with an access key of its own. It may be called from any goroutine.
func (b *farBucket) run(t *testing.T, program string, args ...string) bucketRun {
	b.mu.Lock()
	key := fmt.Sprint("key", len(b.requests))
	b.requests[key] = nil
	b.mu.Unlock()

	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = append(os.Environ(), "AWS_ACCESS_KEY_ID="+key, "AWS_SECRET_ACCESS_KEY=secret")
	var out, errs strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = &errs
	began := time.Now()
	err := cmd.Run()
	r := bucketRun{hash: stateHash.FindString(errs.String() + out.String()), out: out.String(), took: time.Since(began)}
	if err != nil || r.hash == "" {
		t.Errorf("%v: %v\n%s%s", args, err, &errs, &out)
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	r.requests = b.requests[key]
	return r
}

func (b *farBucket) restoreCommands() (newest, earlier []string) {
	newest = []string{"restore", "--from", b.address, "-o", "csv"}
	return newest, append(slices.Clone(newest), "--at", b.middle.Format(time.RFC3339Nano))
}

func TestARestoreAsksABucketOnceForEachThing(t *testing.T) {
	b := newFarBucket(t, 80, 0)
	program, err := os.Executable()
	mustSucceed(t, err)
	newest, earlier := b.restoreCommands()

	for _, test := range []struct {
		args []string
		most int // requests for one object
	}{
		{newest, 1},
		{earlier, 2}, // the log is replayed to its end, and then to the moment
		{[]string{"backup", "verify", "--archive", b.address}, 1},
		{[]string{"backup", "verify", "--archive", b.address, "--at", b.middle.Format(time.RFC3339Nano)}, 1},
	} {
		counts := map[string]int{}
		for _, r := range b.run(t, program, test.args...).requests {
			if r.Method != http.MethodGet {
				t.Errorf("%v sends %s %s", test.args, r.Method, r.URL)
			}
			counts[r.URL.String()]++
		}
		for url, count := range counts {
			if count > test.most || count > 1 && strings.Contains(url, "list-type") {
				t.Errorf("%v asks %d times for %s", test.args, count, url)
			}
		}
	}
}

// The rows restore and restore-day of `make soak` run this.
func TestARestoreFromAFarBucketIsQuick(t *testing.T) {
	if *archivedObjects == 0 {
		t.Skip("it takes minutes: make soak SOAK=restore runs it")
	}
	b := newFarBucket(t, *archivedObjects, 20*time.Millisecond)
	newest, earlier := b.restoreCommands()

	commands := map[string][]string{"restore": newest, "restore --at": earlier}
	var released sync.WaitGroup // its runs mostly wait, so they overlap
	defer released.Wait()
	slowest := map[string]bucketRun{}
	for name, args := range commands {
		slowest[name] = b.slowestOfFive(t, name, args)
	}
	if *oldVersion == "" {
		return
	}

	for name, args := range commands {
		released.Go(func() {
			old, now := b.run(t, *oldVersion, args...), slowest[name]
			share := now.took.Seconds() / old.took.Seconds()
			t.Logf("%s of the release: %.1f s, %d requests; this version needs %.3f of that time",
				name, old.took.Seconds(), len(old.requests), share)
			if share > 0.1 {
				t.Errorf("%s needs more than a tenth of the release's time", name)
			}
			if now.hash != old.hash || now.out != old.out {
				t.Errorf("%s: the hashes are %s and %s, or the later orders differ", name, now.hash, old.hash)
			}
		})
	}
}

func (b *farBucket) slowestOfFive(t *testing.T, name string, args []string) (slowest bucketRun) {
	t.Helper()
	program, err := os.Executable()
	mustSucceed(t, err)
	for range 5 {
		r := b.run(t, program, args...)
		t.Logf("%s: %.1f s, %d requests, state hash%s", name, r.took.Seconds(), len(r.requests), r.hash)
		if r.took > slowest.took {
			slowest = r
		}
	}
	return slowest
}
