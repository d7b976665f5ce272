package raftlog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file rebuilds a partition's state outside a running cluster, as for a recovery from the archive, and writes the
// first files of a new group from that state. Registers are the small values that a group keeps beside its state, such
// as the members. A checkpoint is an entry with the leader's state hash.

// Replay is a group without Raft. It takes a snapshot and the following entries from any source, and reaches the state
// that a replica had at the last entry. It is not safe for concurrent use.
type Replay struct {
	fsm  *fsm
	term uint64 // term of the newest entry
}

// NewReplay creates a replay without state. The machine must be empty. The caller stops the machine afterwards.
func NewReplay(partition uint32, machine *actors.Partition, logger *slog.Logger) *Replay {
	return &Replay{fsm: &fsm{
		machine:  machine,
		proposer: &proposer{}, // the FSM passes results to a proposer, but this one never waits for any
		logger:   logger,
		metrics:  newMetrics(nil, partition),
		onHalt:   func(error) {},
		decoder:  command.NewDecoder(nil),
	}}
}

// SnapshotTime returns the log time of a snapshot in Unix milliseconds. It reads only the snapshot's beginning.
func SnapshotTime(partition uint32, from io.Reader) (int64, error) {
	r := bufio.NewReader(from)
	if _, err := readRegisters(r); err != nil {
		return 0, err
	}
	return actors.SnapshotTime(partition, r)
}

// Restore loads a snapshot's registers and state. A damaged snapshot is an error, and changes nothing.
func (r *Replay) Restore(meta *raft.SnapshotMeta, from io.Reader) error {
	if err := r.fsm.restore(from); err != nil {
		return err
	}

	// Raft's internal entries never reach state machines, but they count for the snapshot's index.
	if machine := r.fsm.machine; meta.Index > machine.AppliedIndex() {
		machine.NoteApplied(meta.Index, machine.NowMillis())
	}
	r.term = meta.Term
	return nil
}

// TimeAfter returns the log time after an entry, without applying it.
func (r *Replay) TimeAfter(l *raft.Log) (int64, error) {
	return LogTime(r.fsm.machine.NowMillis(), l)
}

// Apply applies the next entry. It returns ErrLogGap, ErrHashMismatch if a checkpoint differs, ErrDamagedEntry or
// ErrUnknownEntry. The replay can continue only after ErrLogGap.
func (r *Replay) Apply(l *raft.Log) error {
	if index, _ := r.Position(); l.Index != index+1 {
		return fmt.Errorf("%w: entry %d comes after entry %d", ErrLogGap, l.Index, index)
	}

	response := r.fsm.applyLog(l)
	if err, failed := response.(error); failed {
		return err
	}
	r.term = l.Term
	return nil
}

// Position returns the index and term of the newest entry.
func (r *Replay) Position() (index, term uint64) { return r.fsm.machine.AppliedIndex(), r.term }

// Proven returns the newest index at which a checkpoint verified the state, or 0.
func (r *Replay) Proven() uint64 {
	if c := r.fsm.lastCheckpoint.Load(); c != nil {
		return c.applied
	}
	return 0
}

// Register returns a register's value.
func (r *Replay) Register(n RegisterNumber) Register { return r.fsm.registers[n].current() }

// SetRegister overwrites a register.
func (r *Replay) SetRegister(n RegisterNumber, value Register) { r.fsm.registers[n].publish(value) }

// Bootstrap writes the first files of a new group into an empty directory: a snapshot of the state, and the entries in
// following. c.Members must hold exactly one voter. After a crash, empty the directory and start again.
func (r *Replay) Bootstrap(c Config, following []LogEntry) (err error) {
	stores, err := disk.Open(disk.Options{
		Dir: c.Dir, Kind: c.LogStore, Keys: c.Keys, Partition: c.Partition, Logger: r.fsm.logger,
	})
	if err != nil {
		return fmt.Errorf("raftlog: bootstrap: %w", err)
	}
	defer func() { err = errors.Join(err, stores.Close()) }()

	// Raft reads its term from this key of the stable store.
	index, term := r.Position()
	if err := stores.Stable.SetUint64([]byte("CurrentTerm"), term); err != nil {
		return fmt.Errorf("raftlog: bootstrap: %w", err)
	}
	if err := r.writeSnapshot(stores.Snapshots, c.Members, index, term); err != nil {
		return err
	}

	if len(following) == 0 {
		return nil
	}
	logs := make([]*raft.Log, len(following))
	for i := range following {
		logs[i] = &raft.Log{Index: index + uint64(i) + 1, Term: term, Type: raft.LogCommand, Data: following[i].Seal()}
	}
	return stores.Log.StoreLogs(logs)
}

func (r *Replay) writeSnapshot(to raft.SnapshotStore, members []Member, index, term uint64) error {
	_, addresses := raft.NewInmemTransport("") // only used to encode addresses
	const configurationIndex = 1               // the members count as set by the log's first entry
	sink, err := to.Create(raft.SnapshotVersionMax, index, term, votersOf(members), configurationIndex, addresses)
	if err != nil {
		return fmt.Errorf("raftlog: snapshot: %w", err)
	}

	frozen, err := r.fsm.machine.Freeze()
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	defer frozen.Release()

	s := snapshot{frozen: frozen, registers: r.fsm.currentRegisters(), metrics: r.fsm.metrics}
	return s.Persist(sink)
}
