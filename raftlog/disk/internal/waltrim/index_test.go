package waltrim_test

import (
	"bytes"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"
	"github.com/hashicorp/raft-wal/types"

	"github.com/parterre/parterre/raftlog/disk/internal/waltrim"
)

// fullDisk refuses one commit after isFull was set.
type fullDisk struct {
	metadb.BoltMetaDB
	isFull atomic.Bool
}

func (d *fullDisk) CommitState(state types.PersistentState) error {
	if d.isFull.Swap(false) {
		return syscall.ENOSPC
	}
	return d.BoltMetaDB.CommitState(state)
}

// The append that fills a segment writes the index. raft-wal only logs it if the next segment cannot be begun.
func TestADeletionKeepsTheRestOfAFullSegmentWithoutSuccessor(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, meta := t.TempDir(), &fullDisk{}
	t.Cleanup(func() { must(meta.Close()) })
	open := func() *waltrim.Log {
		log, err := wal.Open(dir, wal.WithMetaStore(waltrim.WithIndex(dir, meta)), wal.WithSegmentSize(8<<10),
			wal.WithLogger(hclog.NewNullLogger()))
		must(err)
		return &waltrim.Log{WAL: log}
	}
	data := bytes.Repeat([]byte("seat"), 1<<10)

	log := open()
	must(log.StoreLog(&raft.Log{Index: 1, Data: data}))
	meta.isFull.Store(true)
	must(log.StoreLogs([]*raft.Log{{Index: 2, Data: data}, {Index: 3, Data: data}}))
	must(log.DeleteRange(3, 3))
	must(log.Close())

	log = open()
	defer func() { must(log.Close()) }()
	for _, index := range []uint64{1, 2} {
		var entry raft.Log
		if err := log.GetLog(index, &entry); err != nil || entry.Index != index || !bytes.Equal(entry.Data, data) {
			t.Errorf("entry %d is read as entry %d with %d bytes: %v", index, entry.Index, len(entry.Data), err)
		}
	}
}
