package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/rebuild"
)

// This file is the second step of a recovery or a restore: it replays what is left of a cluster (Remains) into each
// partition's state. An operator may choose a "restore point", the time at which the replay stops. The entries after it
// are still read once, for the newest API keys, members and revisions, and to report the changes that are given up. A
// "checkpoint" is a log entry with the leader's state hash, which verifies the replay up to there.

// RebuildOptions say up to when partitions are rebuilt.
type RebuildOptions struct {
	UntilMillis int64 // log time; 0 = up to the newest surviving entry
	// Only limits UntilMillis to these partitions, and the others keep all their entries; empty = it applies to all. No
	// command spans partitions, so each may end at a time of its own.
	Only []int
	// OnLater receives the changes after UntilMillis: see actors.Options.
	OnLater func(index uint64, nowMillis int64, changes []byte)
	// OnProgress is called often with the snapshot's bytes read so far and the log time reached.
	OnProgress func(partition, partitions int, snapshotBytes, nowMillis int64)
}

// Rebuilt is the state of a partition.
type Rebuilt struct {
	*rebuild.State
	// Proven is the newest index at which a checkpoint verified the state. If it lies after the restore point, the whole
	// state is verified.
	Proven uint64
	// NewestMillis is the log time of the newest entry that is left.
	NewestMillis int64
	// Later is the error that kept OnLater from getting all changes after the restore point; nil = it got all of them.
	Later error
	// Paused are the events that Found took off sale.
	Paused []string

	members, access raftlog.Register // the newest values, even from after the restore point
	// revisions has a map for each replay to an end of the log, with the last revision of each event. An event that is
	// created again after the restore must not use those revisions a second time.
	revisions []map[string]uint64
}

// Rebuild reconstructs the state of each partition. The caller must close the states.
func (r *Remains) Rebuild(o RebuildOptions) (_ []*Rebuilt, err error) {
	for _, p := range o.Only {
		if p < 0 || p >= r.meta.Partitions {
			return nil, fmt.Errorf("there is no partition %d: the cluster's last is %d", p, r.meta.Partitions-1)
		}
	}

	var all []*Rebuilt
	defer func() {
		if err != nil {
			CloseRebuilt(all)
		}
	}()

	for p := range r.meta.Partitions {
		rebuilt, err := r.rebuild(uint32(p), o)
		if err != nil {
			return all, fmt.Errorf("partition %d: %w", p, err)
		}
		all = append(all, rebuilt)
	}

	err = r.adoptMembers(all[0].members) // partition 0 stores the member list
	return all, err
}

// adoptMembers notes the member list that the log ends with, if it is the newest.
func (r *Remains) adoptMembers(newest raftlog.Register) error {
	if newest.Version <= r.meta.members().Version {
		return nil
	}

	list, err := decodeMemberList(newest)
	if err != nil {
		return err
	}
	r.meta.MemberList = list
	return nil
}

// AccessMode returns the mode of access that a cluster has if it is founded from the states that Rebuild has returned.
func (r *Remains) AccessMode(all []*Rebuilt) (access.Mode, error) {
	state, err := access.ParseState(all[0].access.Value) // partition 0 stores the keys
	if err != nil {
		return "", err
	}
	return cmp.Or(state.Mode, r.meta.members().defaultMode()), nil
}

// CloseRebuilt stops the states' actors.
func CloseRebuilt(all []*Rebuilt) {
	for _, rebuilt := range all {
		rebuilt.Close()
	}
}

// rebuild replays one partition up to its restore point.
func (r *Remains) rebuild(partition uint32, o RebuildOptions) (rebuilt *Rebuilt, err error) {
	if len(o.Only) > 0 && !slices.Contains(o.Only, int(partition)) {
		o.UntilMillis = 0
	}
	source, err := r.open(partition, o.UntilMillis)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, source.close()) }()

	options := rebuild.Options{Partition: partition, UntilMillis: o.UntilMillis, Logger: r.logger}
	if o.OnProgress != nil {
		options.OnProgress = func(bytes, millis int64) { o.OnProgress(int(partition), r.meta.Partitions, bytes, millis) }
	}

	// With a restore point the log is replayed twice: first to its end, and then only up to that point.
	rebuilt = &Rebuilt{}
	if o.UntilMillis != 0 {
		if options.LastIndex, err = rebuilt.replayToEnd(source, options, o.OnLater); err != nil {
			return nil, err
		}
	}

	if rebuilt.State, err = rebuild.Run(source, options); err != nil {
		return nil, err
	}
	if rebuilt.Machine.NowMillis() == 0 { // a learner without data, or a moment before the cluster was founded
		rebuilt.Close()
		return nil, errors.New("nothing was decided by then")
	}

	if o.UntilMillis == 0 {
		rebuilt.Proven = rebuilt.State.Proven()
		rebuilt.keepNewest(rebuilt.State)
	}
	return rebuilt, nil
}

// replayToEnd replays the log to its end. That yields the changes after the restore point and verifies the state before
// it. It returns the index of the last entry up to that point.
func (r *Rebuilt) replayToEnd(
	source *partitionRemains, o rebuild.Options, onLater func(uint64, int64, []byte),
) (restorePoint uint64, _ error) {
	later := false // the replay has passed the restore point
	o.OnChange = func(index uint64, nowMillis int64, changes []byte) {
		if later && onLater != nil {
			onLater(index, nowMillis, changes)
		}
	}
	s, err := rebuild.Run(source, o) // stops at the restore point
	if err != nil {
		return 0, err
	}
	restorePoint, _ = s.Position()

	// An error after the restore point does not prevent the restore. It is reported in Later.
	later = true
	laterErr := s.Advance(math.MaxInt64) // no time limit: to the end of the log
	r.Proven = s.Proven()
	r.keepNewest(s)
	s.Close() // one state at a time: they may be large

	// If the archive has a gap after the restore point, the entries after the gap must be replayed by themselves.
	if source.afterGap != nil {
		o.UntilMillis = 0
		o.OnChange = nil
		endErr := r.replayAfterGap(source.afterGap, o)
		laterErr = errors.Join(laterErr, endErr)
	}
	if laterErr != nil && o.Partition == 0 { // partition 0 stores the keys
		laterErr = fmt.Errorf("API keys that were revoked later may be valid again, check them: %w", laterErr)
	}
	r.Later = errors.Join(laterErr, source.gapErr)
	return restorePoint, nil
}

// replayAfterGap replays the part of an archive after a gap, for its registers and revisions. Its checkpoints say
// nothing about the state before the gap, so Proven stays.
func (r *Rebuilt) replayAfterGap(newest rebuild.Source, o rebuild.Options) error {
	s, err := rebuild.Run(newest, o)
	if err != nil {
		return err
	}
	defer s.Close()
	r.keepNewest(s)
	return nil
}

// keepNewest keeps the member list, the API keys and the events' revisions of a newer state.
func (r *Rebuilt) keepNewest(s *rebuild.State) {
	r.members = s.Register(raftlog.MembersRegister)
	r.access = s.Register(raftlog.AccessRegister)
	r.revisions = append(r.revisions, s.Machine.Revisions())
	r.NewestMillis = s.Machine.NowMillis()
}
