package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file opens a node's data directory: it locks it, reads its metadata (node.json, see meta.go), and refuses a
// directory that does not fit the settings. The directory's "stage" says how far the node has come in founding or
// joining its cluster. The "founders" are the members with which the cluster began.

// dataDir is this node's locked data directory and its metadata. For a new directory the metadata is not written yet.
type dataDir struct {
	dir    string
	keys   *disk.Keys
	meta   *meta                 // nil if this node has yet to join
	stage  stage                 // stageEmpty if there is no file yet
	starts *starts               // the record of starts, which detects an older copy of the directory
	moves  atomic.Pointer[moves] // new addresses that the member list does not have yet
	unlock func()

	mu sync.Mutex // held while the file is written; meta and stage change under it
}

// HasData reports whether a data directory belongs to a node already, which then knows its cluster.
func HasData(dir string) bool {
	m, err := readMeta(dir)
	if err != nil {
		return true // Start reports why the file cannot be read
	}
	return m != nil
}

// CheckData returns the error with which Start would refuse a directory of another node, cluster, number of partitions
// or log store. It changes nothing, and the node may be running.
func CheckData(c Config) error {
	m, err := readMeta(c.Dir)
	if err != nil {
		return err
	}
	if m == nil {
		return nil
	}
	return m.matches(&c)
}

// openDataDir locks the directory. It refuses a directory of another node, cluster, number of partitions or log store,
// since the node would then forget its votes and acknowledged entries.
func openDataDir(c *Config) (*dataDir, error) {
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return nil, &StartError{Problem: "the data folder cannot be made", Err: err}
	}
	unlock, err := lockDataDir(c.Dir)
	if err != nil {
		return nil, err
	}

	data := &dataDir{dir: c.Dir, keys: c.Keys, unlock: unlock, stage: stageEmpty}
	if err := data.load(c); err != nil {
		unlock()
		return nil, err
	}
	return data, nil
}

// load reads the files of the locked directory, and compares them with the settings.
func (data *dataDir) load(c *Config) error {
	// A gateway (a member without a vote) that adds itself to the cluster with a key starts empty each time.
	if c.JoinKey != "" {
		if err := clearGateway(c.Dir); err != nil {
			return err
		}
	}

	var err error
	if data.meta, err = readMeta(c.Dir); err != nil {
		return err
	}
	if data.starts, err = readStarts(c.Dir); err != nil {
		return err
	}
	if err := data.readMoves(); err != nil {
		return err
	}

	if data.meta != nil {
		data.stage = data.meta.Stage
		if err := data.meta.matches(c); err != nil {
			return err
		}
		if err := data.checkNotSucceeded(); err != nil {
			return err
		}
		return data.starts.checkNotCopied() // refuses a copy of the directory
	}

	// The directory is new. A joining node gets its metadata later, from a member.
	if err := data.checkNoPartitions(); err != nil {
		return err
	}
	if len(c.Join) > 0 {
		return nil
	}
	data.meta, err = newMeta(c)
	return err
}

// lockDataDir keeps a second process out of the directory until unlock is called or this process ends.
func lockDataDir(dir string) (unlock func(), err error) {
	lock, err := disk.Lock(dir)
	if err != nil {
		return nil, &StartError{
			Problem: "the data folder " + dir + " cannot be locked", Err: err,
			Remedy: "Stop the process that uses it, or name another folder with --data",
		}
	}
	return func() { _ = lock.Close() }, nil // closing releases the lock
}

// advance durably writes the directory's next stage.
func (data *dataDir) advance(s stage) error { return data.updateMeta(func(m *meta) { m.Stage = s }) }

// storeMembers writes the newest member list.
func (data *dataDir) storeMembers(list *memberList) error {
	return data.updateMeta(func(m *meta) { m.MemberList = list })
}

// updateMeta applies alter to a copy of the metadata, and adopts the copy once it is on disk.
func (data *dataDir) updateMeta(alter func(*meta)) error {
	data.mu.Lock()
	defer data.mu.Unlock()

	m := *data.meta
	alter(&m)
	if err := m.write(data.dir); err != nil {
		return err
	}
	data.meta = &m
	data.stage = m.Stage
	return nil
}

// checkNoPartitions refuses a directory that has partitions but no metadata, since the data may belong to another node.
func (data *dataDir) checkNoPartitions() error {
	entries, err := os.ReadDir(data.dir)
	if err != nil {
		return &StartError{Problem: "the data folder cannot be read", Err: err}
	}

	for _, e := range entries {
		if e.Name() == partitionsDir {
			return &StartError{
				Problem: fmt.Sprintf("the data folder %s holds partitions but no %s, so their node is unknown",
					data.dir, metaFile),
				Remedy: "Name the node's own folder with --data. " + replaceRemedy,
			}
		}
	}
	return nil
}

// newMeta returns the metadata for a founding member's new directory.
func newMeta(c *Config) (*meta, error) {
	if len(c.Members) == 0 {
		return nil, &StartError{
			Problem: "the data folder " + c.Dir + " is empty, and no members were named",
			Remedy:  "Name the founding members with --cluster, a cluster to join with --join, or the node's own folder with --data",
		}
	}

	partitions := cmp.Or(c.Partitions, DefaultPartitions)
	const noNonce = "" // only a restored or recovered cluster has extra text, a nonce, in the hash that is its id
	id, _ := clusterID(c.Members, partitions, noNonce)
	return &meta{
		Format: metaFormat, Node: c.Node, Cluster: id, Partitions: partitions, Members: slices.Clone(c.Members),
		LogStore: cmp.Or(c.LogStore, raftlog.DefaultLogStore), Stage: stageFounding,
	}, nil
}

// matches returns an error if the directory's metadata does not fit the settings, or if this node was removed.
func (m *meta) matches(c *Config) error {
	switch {
	case m.Node != c.Node:
		return &StartError{
			Problem: fmt.Sprintf("the data folder %s belongs to node %s, and this is node %s", c.Dir, m.Node, c.Node),
			Remedy:  "Name this node's own folder with --data, or its own name with --node",
		}
	case m.Stage == stageRemoved, m.members().wasRemoved(c.Node):
		return removedError(c.Node, c.Dir)
	case c.Partitions != 0 && c.Partitions != m.Partitions:
		return &StartError{
			Problem: fmt.Sprintf("the data folder %s has %d partitions, and %d were asked for",
				c.Dir, m.Partitions, c.Partitions),
			Remedy: "The number is fixed when a cluster is formed: leave --partitions out, or start a new cluster",
		}
	case c.LogStore != "" && c.LogStore != m.LogStore:
		return &StartError{
			Problem: fmt.Sprintf("the data folder %s keeps its log in the store %q, and %q was asked for",
				c.Dir, m.LogStore, c.LogStore),
			Remedy: "Leave --log-store out: with the other store this node would have forgotten its votes",
		}
	}

	// If the settings name members, they must be the founders, even if the members have changed since. The cluster's id
	// is a hash of the founders, so it is enough to compare ids.
	if len(c.Members) == 0 {
		return nil
	}
	named := meta{Members: c.Members, Partitions: m.Partitions, Origin: m.Origin}
	if id, _ := named.id(); id != m.Cluster {
		remedy := "Name this node's own folder with --data, or the founding members with --cluster, or leave --cluster out"
		if m.Stage.unformed() {
			remedy += ". If the earlier list was wrong, empty the folder: this node has never served, so it has no orders"
		}
		return &StartError{
			Problem: fmt.Sprintf("the data folder %s belongs to cluster %s, founded by %s; "+
				"the members named now are another cluster's", c.Dir, m.Cluster, formatMembers(m.Members)),
			Remedy: remedy,
		}
	}
	return nil
}

func formatMembers(members []raftlog.Member) string {
	text := ""
	for i, m := range members {
		if i > 0 {
			text += ","
		}
		text += m.Node + "=" + m.Peer
	}
	return text
}

// bootstrapGroups writes the first Raft configuration of every partition. No Raft group was ever opened at this stage,
// so it can delete the leftovers of an earlier attempt.
func (data *dataDir) bootstrapGroups() error {
	if data.stage != stageFounding {
		return errors.New("cluster: groups are bootstrapped while founding only")
	}

	for p := range data.meta.Partitions {
		dir := groupDir(data.dir, p)
		if err := os.RemoveAll(dir); err != nil {
			return &StartError{Problem: "the data folder cannot be written", Err: err}
		}
		c := raftlog.Config{
			Partition: uint32(p), Node: data.meta.Node, Dir: dir, LogStore: data.meta.LogStore, Keys: data.keys,
			Members: data.meta.Members,
		}
		if err := raftlog.Bootstrap(c); err != nil {
			return &StartError{Problem: fmt.Sprintf("partition %d cannot be written", p), Err: err}
		}
	}

	if err := errors.Join(disk.SyncDir(filepath.Join(data.dir, partitionsDir)), disk.SyncDir(data.dir)); err != nil {
		return &StartError{Problem: "the data folder cannot be synced", Err: err}
	}
	return nil
}
