package disk_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/raftlog/disk"
)

// strictDevice installs a device that works on any file system. It has the rules of O_DIRECT (open(2), NOTES): buffer,
// offset and length are aligned. It also fails the test if a write changes a byte that was written before, since a
// power cut may tear any write. before runs first, and its error ends the write.
func strictDevice(t *testing.T, before func() error) {
	const block = 4 << 10
	var path string
	t.Cleanup(disk.SetDevice(&disk.Device{
		Use: func(p string) error { path = p; return nil },
		Write: func(b []byte, at int64) error {
			if err := before(); err != nil {
				return err
			}
			if len(b)%block != 0 || at%block != 0 || uintptr(unsafe.Pointer(&b[0]))%block != 0 {
				t.Errorf("%d bytes at offset %d from address %p are not aligned", len(b), at, &b[0])
			}
			f, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				return err
			}
			old := make([]byte, len(b))
			_, _ = f.ReadAt(old, at) // the write may extend the file
			old = bytes.TrimRight(old, "\x00")
			if !bytes.HasPrefix(b, old) {
				t.Errorf("a write at offset %d changes %d bytes that were written before", at, len(old))
			}
			_, err = f.WriteAt(b, at)
			return errors.Join(err, f.Close())
		},
	}))
}

func healthy() error { return nil }

// onAllWays runs the test on both log stores, and on wal also with the page cache only and with direct writes only.
func onAllWays(t *testing.T, test func(*testing.T, disk.Options)) {
	onBothKinds(t, func(t *testing.T, kind string) { test(t, disk.Options{Dir: t.TempDir(), Kind: kind}) })
	t.Run("cached", func(t *testing.T) { test(t, disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL, CachedWrites: true}) })
	t.Run("direct", func(t *testing.T) {
		strictDevice(t, healthy)
		test(t, disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL})
	})
}

// appends returns the metric of appends, by way.
func appends(t *testing.T, r *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	ways := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "parterre_disk_appends_total" {
				ways[m.GetLabel()[1].GetValue()] = m.GetCounter().GetValue()
			}
		}
	}
	return ways
}

// fill appends entries of many lengths, one of them too long for a direct write.
func fill(t *testing.T, s *disk.Stores, h history) history {
	t.Helper()
	chance := rand.New(rand.NewPCG(h.last(), 1))
	for i := range 60 {
		more := entries(h.last()+1, h.last()+1, 1)
		length := []int{1, 4056, 4096, 40 << 10}[chance.IntN(4)] + chance.IntN(16)
		if i == 30 {
			length = 1<<20 + 1
		}
		more[0].Data = bytes.Repeat([]byte{byte(1 + i)}, length)
		store(t, s.Log, more)
		h.all = append(h.all, more...)
	}
	return h
}

// Each start reads what the other way has written, as after a change of --direct-writes or of the version.
func TestBothWaysWriteTheSameLog(t *testing.T) {
	defer disk.SetSegmentBytes(disk.SegmentBytes())
	disk.SetSegmentBytes(600 << 10)
	onAllWays(t, func(t *testing.T, o disk.Options) {
		h := history{first: 1}
		for range 3 {
			s := open(t, o)
			h = fill(t, s, wantEither(t, s.Log, h, h))
			wantEither(t, s.Log, h, h)
			closeStores(t, s)
			o.CachedWrites = !o.CachedWrites
		}
		wantEither(t, open(t, o).Log, h, h)
	})
}

func TestTheKernelWritesTheLogOnExt4AndXFSOnly(t *testing.T) {
	o := disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL}
	var system syscall.Statfs_t
	if err := syscall.Statfs(o.Dir, &system); err != nil {
		t.Fatal(err)
	}
	const ext4, xfs = 0xef53, 0x58465342
	want := map[string]float64{"cached": 3, "direct": 0}
	if system.Type == ext4 || system.Type == xfs {
		want = map[string]float64{"cached": 1, "direct": 2}
	}
	registry := prometheus.NewRegistry()
	o.Registerer = registry
	s := open(t, o)
	for i := range uint64(3) {
		store(t, s.Log, entries(i+1, i+1, 1))
	}
	if got := appends(t, registry); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("appends on file system %#x: %v, want %v", system.Type, got, want)
	}
}

func TestALogGoesThroughThePageCacheOnceTheDeviceRefuses(t *testing.T) {
	writes := 0
	strictDevice(t, func() error {
		writes++
		if writes > 5 {
			return disk.ErrNotDirect
		}
		return nil
	})
	registry := prometheus.NewRegistry()
	o := disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL, Registerer: registry}
	s := open(t, o)
	h := fill(t, s, history{first: 1})
	closeStores(t, s)
	if got := appends(t, registry); got["direct"] != 5 || got["cached"] != 55 || writes != 6 {
		t.Errorf("appends: %v, of which the device saw %d", got, writes)
	}
	wantEither(t, open(t, o).Log, h, h)
}

func TestADirectWriteThatFailsStopsTheNode(t *testing.T) {
	strictDevice(t, func() error { return syscall.EIO })
	alarm := newAlarm()
	s := open(t, disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL, OnFatal: alarm.ring})
	store(t, s.Log, entries(1, 1, 1))
	if err := s.Log.StoreLogs(entries(2, 2, 1)); err == nil || !errors.Is(alarm.wait(t), syscall.EIO) {
		t.Errorf("got %v", err)
	}
	var entry raft.Log
	if err := s.Log.GetLog(2, &entry); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("the failed entry can be read: %v", err)
	}
}

// The kernel reads the buffer until the write ends, so Close must neither wait for a hung write nor free anything.
func TestADirectWriteThatHangsStopsTheNodeAndCloseReturns(t *testing.T) {
	var hangs atomic.Bool
	release := make(chan struct{})
	strictDevice(t, func() error {
		if hangs.Load() {
			<-release
		}
		return nil
	})
	alarm := newAlarm()
	dir := filepath.Join(t.TempDir(), "group")
	s := open(t, disk.Options{Dir: dir, Kind: disk.KindWAL, OnFatal: alarm.ring, StallLimit: time.Second})
	store(t, s.Log, entries(1, 1, 1))
	hangs.Store(true)
	ended := make(chan error)
	go func() { ended <- s.Log.StoreLogs(entries(2, 2, 1)) }()
	if err := alarm.wait(t); !errors.Is(err, disk.ErrStalled) {
		t.Errorf("the fault is %v", err)
	}
	if err := s.Close(); !errors.Is(err, disk.ErrStalled) {
		t.Errorf("Close returned %v", err)
	}
	close(release)
	if err := <-ended; err == nil {
		t.Error("the late write was acknowledged")
	}
	if err := s.CloseFiles(); err != nil {
		t.Error(err)
	}
}
