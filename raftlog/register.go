package raftlog

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/actors/feature"
)

// This file has a group's registers: small values that are replicated through the log, but are no part of the
// partition's state. Package cluster keeps its list of members in one, and the API keys in the other. The file has
// their writes, their log entries, and their form in snapshots.

// RegisterNumber identifies a register. The numbers are stored in logs and snapshots: never renumber, only append.
type RegisterNumber uint8

// The registers.
const (
	MembersRegister RegisterNumber = 0
	AccessRegister  RegisterNumber = 1 // needs feature.Access
	registers                      = 2 // how many there are
)

// Size limits of the registers' values.
const (
	MaxRegisterBytes       = 128 << 10 // size limit of MembersRegister
	MaxAccessRegisterBytes = 1 << 20
)

func (n RegisterNumber) maxBytes() int {
	if n == AccessRegister {
		return MaxAccessRegisterBytes
	}
	return MaxRegisterBytes
}

// level returns the feature level of an entry that writes the register.
func (n RegisterNumber) level() uint8 {
	if n == AccessRegister {
		return feature.Access
	}
	return feature.First
}

// Register is the value of a register. It is written through the log and stored in snapshots, so every replica has it.
// A write succeeds only if the register still has the version that the writer saw, so only one of two concurrent
// writers wins. Version counts the writes; 0 = never written.
type Register struct {
	Version uint64
	Value   []byte // read-only
}

// Register returns the value that this replica has applied.
func (g *Group) Register(n RegisterNumber) Register { return g.fsm.registers[n].current() }

// RegisterChanged returns a channel that is closed at the register's next change. Call it before Register, so that no
// change is missed.
func (g *Group) RegisterChanged(n RegisterNumber) <-chan struct{} { return g.fsm.registers[n].next() }

// SetRegister writes the register if it still has that version, and returns once the write is committed and applied
// here. Nothing was written after ErrNotLeader (also returned while a member may not know the register yet),
// ErrRegisterChanged or ErrTooLarge. After ErrOutcomeUnknown or ctx's error, read the register to find out.
func (g *Group) SetRegister(ctx context.Context, n RegisterNumber, version uint64, value []byte) error {
	if len(value) > n.maxBytes() {
		return ErrTooLarge
	}
	if known := g.proposer.entryLevel(); known < n.level() {
		return fmt.Errorf("%w: register %d needs level %d, this node has %d", errLevel, n, n.level(), known)
	}

	entry := sealRegister(n, version, value, g.config.ClockMillis())
	var answer any // of applyRegister: an error, or whether the write took effect
	err := g.whileLeading(ctx, func(r *raft.Raft) error {
		f := r.Apply(entry, 0 /* no timeout */)
		if err := f.Error(); err != nil {
			return err
		}
		answer = f.Response()
		return nil
	})
	if err != nil {
		return err
	}

	if refusal, ok := answer.(error); ok {
		return refusal
	}
	if answer != true { // answer has the type any, so it needs the comparison
		return ErrRegisterChanged
	}
	return nil
}

// neverVersion is a version that no register has. A write that expects it commits an entry that changes nothing.
const neverVersion = math.MaxUint64

// sealRegister returns an entry that writes value, if the register has that version. The payload is the version (8
// bytes) and the value. The header's count has the register's number.
func sealRegister(n RegisterNumber, version uint64, value []byte, timeMillis int64) []byte {
	b := make([]byte, entryHeaderBytes, entryHeaderBytes+8+len(value)+entryTrailerBytes)
	b = binary.LittleEndian.AppendUint64(b, version)
	return sealEntry(n.level(), append(b, value...), kindRegister, timeMillis, int(n))
}

// register decodes the write that sealRegister has encoded. The returned Version is the one that the write expects.
func (e *entry) register() (RegisterNumber, Register, error) {
	if e.count >= registers {
		return 0, Register{}, fmt.Errorf("%w: register %d", ErrUnknownEntry, e.count)
	}

	n := RegisterNumber(e.count)
	if len(e.payload) < 8 || len(e.payload) > 8+n.maxBytes() {
		return 0, Register{}, fmt.Errorf("%w: register of %d bytes", ErrDamagedEntry, len(e.payload))
	}
	return n, Register{Version: binary.LittleEndian.Uint64(e.payload), Value: e.payload[8:]}, nil
}

// applyRegister applies a write. It returns whether the write took effect, or an error for an entry that it cannot
// decode. Log time and the state machine's data do not change.
func (f *fsm) applyRegister(l *raft.Log, e *entry) any {
	n, write, err := e.register()
	if err != nil {
		return f.refuse(l, err)
	}
	f.machine.NoteApplied(l.Index, f.machine.NowMillis())

	if f.registers[n].current().Version != write.Version {
		return false
	}
	f.registers[n].publish(Register{Version: write.Version + 1, Value: bytes.Clone(write.Value)})
	return true
}

// applyAccess applies an entry on a halted replica, if the entry writes the AccessRegister. The write depends on no
// state, and a node must refuse a revoked key even if it serves only its other partitions.
func (f *fsm) applyAccess(l *raft.Log) {
	if l.Type != raft.LogCommand {
		return
	}
	if e, err := decodeEntry(l.Data); err == nil && e.kind == kindRegister && e.count == int(AccessRegister) {
		f.applyRegister(l, &e)
	}
}

// In a snapshot, the registers that were ever written precede the state, sorted by number, each little endian:
//
//	magic    [8]byte
//	number   uint16  of the register, plus one
//	version  uint64
//	length   uint32
//	value    [length]byte
//	checksum uint32  CRC-32C of everything before it
//
// A register that was never written is omitted, so that versions without that register can read the snapshot.
const (
	registerMagic       = "PTREGIST"
	registerHeaderBytes = len(registerMagic) + 2 + 8 + 4
)

func appendRegisters(b []byte, all *[registers]Register) []byte {
	for n, r := range all {
		if r.Version > 0 {
			b = appendRegister(b, RegisterNumber(n), r)
		}
	}
	return b
}

func appendRegister(b []byte, n RegisterNumber, r Register) []byte {
	from := len(b)
	b = append(b, registerMagic...)
	b = binary.LittleEndian.AppendUint16(b, uint16(n)+1)
	b = binary.LittleEndian.AppendUint64(b, r.Version)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(r.Value)))
	b = append(b, r.Value...)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b[from:], castagnoli))
}

// readRegisters reads the registers at the beginning of a snapshot. It leaves all other bytes for the state's reader to
// check.
func readRegisters(r *bufio.Reader) (all [registers]Register, err error) {
	next := 0 // the lowest number that may follow
	for {
		magic, err := r.Peek(len(registerMagic))
		if err != nil {
			return all, nil // the state's reader reports a snapshot that is too short
		}
		if string(magic) != registerMagic {
			return all, nil
		}

		n, one, err := readRegister(r)
		if err != nil {
			return all, err
		}
		if int(n) < next || one.Version == 0 {
			return all, fmt.Errorf("%w: register %d of the snapshot, version %d", ErrDamagedEntry, n, one.Version)
		}
		all[n] = one
		next = int(n) + 1
	}
}

func readRegister(r *bufio.Reader) (RegisterNumber, Register, error) {
	head := make([]byte, registerHeaderBytes)
	if _, err := io.ReadFull(r, head); err != nil {
		return 0, Register{}, fmt.Errorf("raftlog: the snapshot's register is truncated: %w", err)
	}

	number := binary.LittleEndian.Uint16(head[8:]) // the fields begin at 8 (number), 10 (version) and 18 (length)
	if number == 0 || number > registers {
		return 0, Register{}, fmt.Errorf("%w: the snapshot has an unexpected register %d",
			ErrUnknownEntry, int(number)-1)
	}
	n := RegisterNumber(number - 1)
	length := binary.LittleEndian.Uint32(head[18:])
	if int64(length) > int64(n.maxBytes()) {
		return 0, Register{}, fmt.Errorf("%w: the snapshot's register has %d bytes", ErrDamagedEntry, length)
	}

	rest := make([]byte, length+4) // value and checksum
	if _, err := io.ReadFull(r, rest); err != nil {
		return 0, Register{}, fmt.Errorf("raftlog: the snapshot's register is truncated: %w", err)
	}
	sum := crc32.Checksum(slices.Concat(head, rest[:length]), castagnoli)
	if binary.LittleEndian.Uint32(rest[length:]) != sum {
		return 0, Register{}, fmt.Errorf("%w: the snapshot's register has a wrong checksum", ErrDamagedEntry)
	}

	return n, Register{Version: binary.LittleEndian.Uint64(head[10:]), Value: rest[:length:length]}, nil
}

// restore reads a snapshot's registers and state. A register never goes back to an older version: when Raft is
// reopened, it restores its last snapshot over newer registers, and then applies the later entries again. Their writes
// expect an outdated version, and so have no effect.
func (f *fsm) restore(from io.Reader) error {
	r := bufio.NewReaderSize(from, snapshotBufferBytes)
	all, err := readRegisters(r)
	if err != nil {
		return err
	}
	if err := f.machine.RestoreWith(r, f.pace()); err != nil {
		return err
	}

	for n, one := range all {
		if board := &f.registers[n]; one.Version > board.current().Version {
			board.publish(one)
		}
	}
	return nil
}

// currentRegisters returns the registers' values for a snapshot.
func (f *fsm) currentRegisters() (all [registers]Register) {
	for n := range f.registers {
		all[n] = f.registers[n].current()
	}
	return all
}
