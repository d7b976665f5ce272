package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file is the last step of a recovery or a restore. The former cluster's data has been opened (Remains) and
// replayed (Rebuilt), up to the "restore point" if the operator chose one. Found now founds a new cluster of one node:
// it writes a data directory in which each rebuilt state is the first snapshot of a new log.

// Successor is a new cluster of one node.
type Successor struct {
	Dir  string // must be empty or not exist
	Self raftlog.Member
	Keys *disk.Keys // encrypt the directory; nil = no encryption
	// Pause takes all events off sale. Events with offered tickets are paused even without it, since their withdrawals
	// may be lost.
	Pause bool
}

// skippedNumbers is added to each partition's log index and to each event's revision. It exceeds any number that the
// former cluster can have used for lost data. Package seatmap knows the offers from before a restore by this gap.
const skippedNumbers = 1 << 32 // documented in docs/reference/changes.md; parterre-relay counts on it

// unfinishedFile marks a new directory until it is complete.
const unfinishedFile = "unfinished"

// Found writes the directory of a new cluster that continues from the rebuilt states, and returns its id. The states
// cannot be used afterwards. After a crash, nodes refuse the directory and Found starts again. Errors that an operator
// can fix are *StartError.
func (r *Remains) Found(s Successor, all []*Rebuilt) (id string, err error) {
	return r.FoundWith(s, all, func() error { return nil })
}

// FoundWith is like Found, but calls addFiles before a node can start from the directory. If that fails, the directory
// stays unfinished.
func (r *Remains) FoundWith(s Successor, all []*Rebuilt, addFiles func() error) (id string, err error) {
	members := r.meta.members().succeededBy(s.Self)
	unlock, err := r.prepareDir(s.Dir)
	if err != nil {
		return "", err
	}
	defer unlock()

	for p, state := range all {
		if p == 0 {
			if err := state.replaceRegisters(members); err != nil {
				return "", fmt.Errorf("partition %d: %w", p, err)
			}
		}
		if err := state.writePartition(groupDir(s.Dir, p), uint32(p), s); err != nil {
			return "", fmt.Errorf("partition %d: %w", p, err)
		}
	}
	// The command may run as root, so all new files are given to the owner of the directory.
	if err := errors.Join(giveToOwner(s.Dir, s.Dir), disk.SyncDir(filepath.Join(s.Dir, partitionsDir))); err != nil {
		return "", err
	}

	if err := writeFormerPeers(s.Dir, r.voterAddresses()); err != nil {
		return "", err
	}

	if err := addFiles(); err != nil {
		return "", err
	}

	// The metadata is written last, since no node starts from a directory without it.
	m := *r.meta
	m.Node = s.Self.Node
	m.LogStore = raftlog.DefaultLogStore
	m.Stage = stageFormed
	m.MemberList = members
	m.renew() // gives the cluster a new id, and records the former one
	if err := errors.Join(m.check(), checkMembers(noSelf, []raftlog.Member{s.Self})); err != nil {
		return "", err
	}

	// After a failed write unfinishedFile stays, so that the next attempt accepts the directory.
	if err := m.write(s.Dir); err != nil {
		return "", err
	}
	return m.Cluster, os.Remove(filepath.Join(s.Dir, unfinishedFile))
}

// succeededBy returns the first member list of a new cluster, with one node and a higher version than any directory
// had. All names may be reused, since the former cluster's directories carry the former id.
func (list *memberList) succeededBy(self raftlog.Member) *memberList {
	next := list.clone()
	next.Prefer = nil // it names former members
	next.Version = list.Version + 1
	next.Removed = nil
	next.RemovedHashes = nil
	next.Members = foundingMembers([]raftlog.Member{self}).Members
	return next
}

// replaceRegisters gives partition 0 the new member list and the newest API keys, so that a key that was revoked after
// the restore point stays revoked. Each of the two is stored in a register, a value with a version.
func (r *Rebuilt) replaceRegisters(members *memberList) error {
	value, err := members.encode()
	if err != nil {
		return err
	}
	r.SetRegister(raftlog.MembersRegister, raftlog.Register{Version: members.Version, Value: value})
	r.SetRegister(raftlog.AccessRegister, r.access)
	return nil
}

// writePartition writes the partition's directory.
func (r *Rebuilt) writePartition(dir string, partition uint32, s Successor) error {
	pauses, err := r.pauseEntries(s.Pause)
	if err != nil {
		return err
	}

	// No revision may be used twice. So the state learns the revisions that events reached after the restore point, in
	// case such an event is created again, and then all numbers jump ahead.
	for _, later := range slices.Backward(r.revisions) {
		r.Machine.RememberNames(later)
	}
	if err := r.Machine.SkipNumbers(skippedNumbers /* indexes */, skippedNumbers /* revisions */); err != nil {
		return err
	}

	return r.Bootstrap(raftlog.Config{
		Partition: partition, Dir: dir, LogStore: raftlog.DefaultLogStore, Keys: s.Keys, Members: []raftlog.Member{s.Self},
	}, pauses)
}

// pauseEntries returns the entries that take all events off sale, or only the events with offered tickets.
func (r *Rebuilt) pauseEntries(pausesAll bool) ([]raftlog.LogEntry, error) {
	var commands []command.Command
	after := ""
	for {
		events := r.Machine.Events(after, raftlog.MaxEntryCommands)
		if len(events) == 0 {
			break
		}

		for _, e := range events {
			after = e.Key()
			view, err := e.Fresh(context.Background())
			if err != nil {
				return nil, err
			}
			if view.Config().State == seatmap.SaleOn && (pausesAll || view.Offered() > 0) {
				commands = append(commands, pauseCommand(e))
				r.Paused = append(r.Paused, e.Key())
			}
		}
	}

	var entries []raftlog.LogEntry
	for some := range slices.Chunk(commands, raftlog.MaxEntryCommands) {
		entries = append(entries, raftlog.LogEntry{
			Level: r.Machine.Level(), TimeMillis: r.Machine.NowMillis(), Commands: some,
		})
	}
	return entries, nil
}

func pauseCommand(e *actors.Event) command.Command {
	patch := &seatmap.ConfigPatch{Set: seatmap.FieldState, Config: seatmap.Config{State: seatmap.SalePaused}}
	return command.Command{
		Kind: command.KindEvent, Event: e.Key(), Request: seatmap.Request{Op: seatmap.OpConfigure, Patch: patch},
	}
}

// prepareDir locks the directory of a new cluster. It must be empty or left unfinished by Found.
func (r *Remains) prepareDir(dir string) (unlock func(), err error) {
	_, statErr := os.Stat(dir)
	isNew := statErr != nil
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, &StartError{Problem: "the new data folder cannot be made", Err: err}
	}
	if isNew && r.owner != nil {
		_ = disk.GiveTo(r.owner, dir) // if this fails, the node reports the problem when it starts
	}

	if err := checkUnusedDir(dir); err != nil {
		return nil, err
	}

	// unfinishedFile comes before all other files, so that a later attempt may delete what a crash has left.
	if err := writeSynced(filepath.Join(dir, unfinishedFile), nil); err != nil {
		return nil, &StartError{Problem: "the new data folder cannot be written", Err: err}
	}
	if unlock, err = lockDataDir(dir); err != nil {
		return nil, err
	}
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, partitionsDir)), disk.SyncDir(dir)); err != nil {
		unlock()
		return nil, &StartError{Problem: "the new data folder cannot be emptied", Err: err}
	}
	return unlock, nil
}

// checkUnusedDir refuses a directory that has a node's metadata, or files that are no leftovers of Found.
func checkUnusedDir(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return &StartError{Problem: "the new data folder cannot be read", Err: err}
	}
	unfinished := slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == unfinishedFile })
	used := slices.ContainsFunc(entries, func(e os.DirEntry) bool { return !disk.IsLitter(e.Name()) })

	notEmpty := &StartError{Problem: "the new data folder " + dir + " is not empty", Remedy: "Name another, or empty it"}
	m, err := readMeta(dir)
	if err != nil {
		return notEmpty // even a damaged file may be a node's
	}
	hasOtherFiles := used && !unfinished // not the leftovers of an earlier attempt
	if m != nil || hasOtherFiles {
		return notEmpty
	}
	return nil
}
