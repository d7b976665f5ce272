package waltrim

import (
	"errors"
	"sync"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
)

// Log is a raft-wal that deletes only after a full segment has got its successor.
type Log struct {
	*wal.WAL
	writing sync.Mutex
}

// StoreLog appends an entry.
func (l *Log) StoreLog(entry *raft.Log) error { return l.StoreLogs([]*raft.Log{entry}) }

// StoreLogs appends entries.
func (l *Log) StoreLogs(entries []*raft.Log) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.WAL.StoreLogs(entries)
}

// DeleteRange deletes the entries from first to last, inclusive.
func (l *Log) DeleteRange(first, last uint64) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	end, err := l.LastIndex()
	if err != nil {
		return err
	}
	// Only an append waits for the next segment. This one waits, and is then refused: entry 0 follows no entry.
	if end > 0 && l.WAL.StoreLog(&raft.Log{Index: 0}) == nil {
		return errors.New("raft-wal took an entry out of order")
	}
	return l.WAL.DeleteRange(first, last)
}

// Close waits for an append that is under way, and closes the log.
func (l *Log) Close() error {
	l.writing.Lock()
	defer l.writing.Unlock()
	return l.WAL.Close()
}
