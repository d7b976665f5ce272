package archive

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
)

// putSegments writes segments of one entry each, which does not compress, and returns their names.
func putSegments(t *testing.T, to Store, count, entryBytes int) (names []string) {
	t.Helper()
	data := make([]byte, entryBytes)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)

	var end position
	for range count {
		s, content, err := pack(end, []*raft.Log{{Index: end.last + 1, Type: raft.LogNoop, Data: data}})
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, s.path(partitionDir(cluster, 0)))
		if err := to.Put(t.Context(), names[len(names)-1], strings.NewReader(string(content))); err != nil {
			t.Fatal(err)
		}
		end = s.end
	}
	return names
}

func readPartition(ctx context.Context, t *testing.T, from Store) *Partition {
	t.Helper()
	p, err := ReadPartition(ctx, from, cluster, 0)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// countEntries returns how many entries come in order before the log's end or an error.
func countEntries(p *Partition) (count uint64, _ error) {
	for l, err := range p.Entries(1) {
		if err != nil {
			return count, err
		}
		if l.Index != count+1 {
			return count, errors.New("an entry is out of order")
		}
		count++
	}
	return count, nil
}

// watchedStore counts the open objects, and the bytes that were read from objects.
type watchedStore struct {
	Store
	open, bytes atomic.Int64
}

func (s *watchedStore) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := s.Store.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	s.open.Add(1)
	return watchedObject{object, s}, nil
}

type watchedObject struct {
	io.ReadCloser
	store *watchedStore
}

func (o watchedObject) Read(b []byte) (int, error) {
	n, err := o.ReadCloser.Read(b)
	o.store.bytes.Add(int64(n))
	return n, err
}

func (o watchedObject) Close() error {
	o.store.open.Add(-1)
	return o.ReadCloser.Close()
}

func TestReadingAheadIsBoundedInObjectsAndInBytes(t *testing.T) {
	const entryBytes = 3 << 20
	store := &watchedStore{Store: newMemory()}
	putSegments(t, store, maxAhead+2, entryBytes)

	synctest.Test(t, func(t *testing.T) {
		for _, err := range readPartition(t.Context(), t, store).Entries(1) {
			if err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if open, ahead := store.open.Load(), store.bytes.Load()-entryBytes; open != maxAhead-1 || ahead > maxAheadBytes {
				t.Errorf("%d objects are open, and %d bytes were read ahead", open, ahead)
			}
			break
		}
		if open := store.open.Load(); open != 0 {
			t.Errorf("%d objects stay open", open)
		}
	})
}

func TestAFaultAheadComesAfterTheEntriesBeforeIt(t *testing.T) {
	store := newMemory()
	names := putSegments(t, store, 20, 10)
	store.faults(func(context.Context) error { // the answers come in any order
		time.Sleep(rand.N(time.Millisecond))
		return nil
	}, none)

	delete(store.objects, names[15])
	if count, err := countEntries(readPartition(t.Context(), t, store)); !errors.Is(err, raftlog.ErrLogGap) || count != 15 {
		t.Errorf("with a gap: %d entries, %v", count, err)
	}
	store.objects[names[10]] = store.objects[names[9]]
	if count, err := countEntries(readPartition(t.Context(), t, store)); !errors.Is(err, ErrDamaged) || count != 10 {
		t.Errorf("with a damaged segment: %d entries, %v", count, err)
	}
}

// Each round of requests is answered only when all have arrived, so all connections become idle at once.
func TestTheRequestsInFlightKeepTheirConnections(t *testing.T) {
	objects := newMemory()
	putSegments(t, objects, maxAhead, 10)
	var connections atomic.Int64
	var round atomic.Pointer[sync.WaitGroup]
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived := round.Load()
		arrived.Done()
		arrived.Wait()
		serveObject(w, r, "1", string(objects.objects[strings.TrimPrefix(r.URL.Path, "/backups/")]))
	}))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	server.Start()

	p := readPartition(t.Context(), t, objects)
	p.store = openServer(t, server)
	for range 3 {
		arrived := &sync.WaitGroup{}
		arrived.Add(maxAhead)
		round.Store(arrived)
		if count, err := countEntries(p); err != nil || count != maxAhead {
			t.Fatalf("%d entries, %v", count, err)
		}
	}
	if count := connections.Load(); count != maxAhead {
		t.Errorf("%d requests at a time have needed %d connections", maxAhead, count)
	}
}

func TestACommandListsOnlyWhatFollowsTheLastKnownObject(t *testing.T) {
	far := &s3{}
	store := far.open(t, "s3.example")
	ctx := ForCommand(t.Context(), io.Discard)
	wantEnd := func(want uint64, wantsWhole bool) {
		t.Helper()
		far.listedAfter = nil
		p := readPartition(ctx, t, store)
		if last, _ := p.End(); last != want || len(p.segments) != int(want) || len(p.Foreign()) != 1 {
			t.Errorf("%d segments end at %d, want %d; foreign are %v", len(p.segments), last, want, p.Foreign())
		}
		if isWhole := slices.Contains(far.listedAfter, ""); isWhole != wantsWhole {
			t.Errorf("the log was listed after %q", far.listedAfter)
		}
	}

	if err := store.Put(ctx, cluster+"/0/log/notes.txt", strings.NewReader("sorts last")); err != nil {
		t.Fatal(err)
	}
	putSegments(t, store, 3, 10)
	wantEnd(3, true)
	wantEnd(3, false)
	names := putSegments(t, store, 5, 10)
	wantEnd(5, false)

	if err := errors.Join(store.Delete(ctx, names[3]), store.Delete(ctx, names[4])); err != nil {
		t.Fatal(err)
	}
	wantEnd(3, true)
}

func TestACommandSaysHowFarItIsOnlyIfItTakesLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		ctx := ForCommand(t.Context(), &out)
		store := newMemory()
		putSegments(t, store, 3*maxAhead, 10)
		time.Sleep(time.Minute)
		if _, err := countEntries(readPartition(ctx, t, store)); err != nil || out.Len() > 0 {
			t.Errorf("a quick read prints %q, %v", &out, err)
		}

		store.faults(func(context.Context) error {
			time.Sleep(progressPause / 2)
			return nil
		}, none)
		_, err := countEntries(readPartition(ctx, t, store))
		if err != nil || !strings.HasPrefix(out.String(), "partition 0: read 33 of 96 objects of the log, up to ") {
			t.Errorf("a slow read prints %q, %v", &out, err)
		}

		out.Reset()
		time.Sleep(time.Minute)
		readPartition(ctx, t, (&s3{filler: 7, perPage: 1000, pageTime: time.Second}).open(t, "s3.example"))
		if want := "listed 5000 objects in " + cluster + "/0/log\n"; out.String() != want {
			t.Errorf("a slow listing prints %q", &out)
		}
	})
}
