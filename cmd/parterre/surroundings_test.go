package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/faults"
	"github.com/parterre/parterre/internal/diskfree"
)

// surroundings are faults of a node's host that a test cannot cause without root. The node's process reads them from a
// file beside its data directory. Network faults need the flag --fault-disk.
type surroundings struct {
	Closed []string       // the nodes to which a firewall lets no connection through
	Narrow []string       // the nodes to which only small packets get through, as with a wrong MTU
	Room   *diskfree.Room // what the disk reports
}

// narrowBytes is more than a node's report takes, and less than a chart.
const narrowBytes = 2_000

func surround(t *testing.T, n *nodes.Node, s surroundings) {
	t.Helper()
	text, err := json.Marshal(s)
	noError(t, err)
	writeFile(t, n.Dir+".next", string(text))
	noError(t, os.Rename(n.Dir+".next", n.Dir+".surroundings"))
}

func surroundingsOf(dataDir string) (s surroundings) {
	if text, err := os.ReadFile(dataDir + ".surroundings"); err == nil {
		_ = json.Unmarshal(text, &s) // surround has written it
	}
	return s
}

// followRoom lets this process's disk report what its surroundings say.
func followRoom() {
	measure := diskfree.Of
	diskfree.Of = func(dir string) diskfree.Room {
		if room := surroundingsOf(dir).Room; room != nil {
			return *room
		}
		return measure(dir)
	}
}

func followFaults(c *cluster.Config, diskFile, clockFile string, log *slog.Logger) error {
	if dataDir := c.Dir; diskFile != "" {
		c.Dialed = func(to string, conn net.Conn) (net.Conn, error) {
			return filteredConn{Conn: conn, dataDir: dataDir, to: to}, nil
		}
	}
	return faults.Follow(c, diskFile, clockFile, log)
}

// filteredConn is a connection that a node has opened to a peer.
type filteredConn struct {
	net.Conn
	dataDir, to string
}

func (c filteredConn) Write(b []byte) (int, error) {
	s := surroundingsOf(c.dataDir)
	if slices.Contains(s.Closed, c.to) || slices.Contains(s.Narrow, c.to) && len(b) > narrowBytes {
		return 0, errors.Join(errors.New("the network has dropped it"), c.Close())
	}
	return c.Conn.Write(b)
}

// alterHashes makes a stopped node find a state hash in its log that differs from the computed hash.
func alterHashes(t *testing.T, dataDir string) {
	t.Helper()
	logs, err := filepath.Glob(filepath.Join(dataDir, "*", "*", "log.db"))
	noError(t, err)
	altered := 0
	for _, path := range logs {
		store, err := raftboltdb.NewBoltStore(path)
		noError(t, err)
		last, err := store.LastIndex()
		noError(t, err)
		for i := uint64(1); i <= last; i++ {
			var entry raft.Log
			const checkpoint, bytes = 2, 34 // see raftlog/entry.go
			if store.GetLog(i, &entry) != nil || len(entry.Data) != bytes || entry.Data[1] != checkpoint {
				continue
			}
			entry.Data[bytes-5]++
			sum := crc32.Checksum(entry.Data[:bytes-4], crc32.MakeTable(crc32.Castagnoli))
			binary.LittleEndian.PutUint32(entry.Data[bytes-4:], sum)
			noError(t, store.StoreLog(&entry))
			altered++
		}
		noError(t, store.Close())
	}
	if altered == 0 {
		t.Fatalf("no state hash in %v", logs)
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
