package raftlog

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/disk/diskfault"
)

// A leader whose disk fails or hangs must stop answering, report the fault once, and let its process exit. The other
// nodes continue.
func TestALeaderWithABadDiskStopsAndTheOthersGoOn(t *testing.T) {
	for name, spoil := range map[string]func(*diskfault.Faults) (release func()){
		"write fails": func(f *diskfault.Faults) func() { f.Fail(diskfault.Append, 0, syscall.ENOSPC); return func() {} },
		"write hangs": func(f *diskfault.Faults) func() { return f.Stall(diskfault.Append) },
	} {
		t.Run(name, func(t *testing.T) {
			var faults [3]diskfault.Faults
			var fatal [3]atomic.Int32
			// The files of a disk that hangs are left open, and raft-wal has a goroutine for them.
			s := newStage(t, disk.KindBolt, func(node int, c *Config) {
				c.WrapDisk, c.stallLimit = &faults[node], 2*time.Second // a healthy disk meets it even on an overloaded machine
				c.OnFatal = func(error) { fatal[node].Add(1) }
			})
			s.openEvent("opening", 100, 480)
			bad := s.leader()
			release := spoil(&faults[bad])
			defer release()
			answered := make(chan *Batch, 1)
			b := &Batch{Commands: []command.Command{hold("opening", 1, 1)}, Done: func(b *Batch) { answered <- b }}
			if err := s.nodes[bad].group.Submit(b); err != nil {
				t.Fatal(err)
			}
			poll.For(t, "the node says that it must stop", func() bool { return fatal[bad].Load() == 1 })
			// A real node then closes its network and exits.
			s.network.isolate(byte(bad))
			if b, err := s.try(s.leader(bad), hold("opening", 1, 1)); err != nil || b.Results[0].Answer.Code != seatmap.CodeOK {
				t.Errorf("the others: %v", err)
			}
			n := s.nodes[bad]
			n.running = false
			closed := make(chan error, 1)
			go func() { closed <- n.group.Close() }()
			select { // although the disk is still bad
			case err := <-closed:
				t.Logf("close: %v", err)
			case <-time.After(patience):
				t.Error("a group with a bad disk does not close")
			}
			release()
			if b := <-answered; !errors.Is(b.Err, ErrOutcomeUnknown) || b.Decided != 0 {
				t.Errorf("the entry on the bad disk: %v", b.Err)
			}
			poll.For(t, "the loop ends", func() bool {
				select {
				case <-n.group.proposer.done:
					return true
				default:
					return false
				}
			})
			n.machine.Stop()
			if fatal[bad].Load() != 1 {
				t.Errorf("told %d times", fatal[bad].Load())
			}
		})
	}
}

// Followers may have an entry before it is durable on the leader. The entry is then in two logs, but durable on only
// one disk of the majority.
func TestPromise2_NobodyIsAnsweredBeforeTheLeadersDiskHasTheEntry(t *testing.T) {
	var faults [3]diskfault.Faults
	s := newStage(t, DefaultLogStore, func(node int, c *Config) {
		c.WrapDisk, c.stallLimit = &faults[node], time.Hour
	})
	s.openEvent("opening", 100, 480)
	leader := s.leader()
	n := s.nodes[leader]
	n.group.SetBusy(true)
	term, before := n.group.Leadership().Term, n.group.Status().Last
	release := faults[leader].Stall(diskfault.Append)
	defer release()
	answered := make(chan *Batch, 1)
	b := &Batch{Commands: []command.Command{hold("opening", 1, 1)}, Done: func(b *Batch) { answered <- b }}
	if err := n.group.Submit(b); err != nil {
		t.Fatal(err)
	}
	for _, i := range s.followers() {
		poll.For(t, "the followers have the entry", func() bool {
			return s.nodes[i].group.Status().Last > before || n.group.Leadership().Term != term
		})
	}
	// Raft counts it as committed by now, or soon, and informs its followers within two commit timeouts.
	time.Sleep(3 * DefaultCommit)
	isAnswered, known := len(answered) > 0, map[string]Status{}
	for _, n := range s.nodes {
		known[n.name] = n.group.Status()
	}
	if n.group.Leadership().Term != term {
		t.Log("this machine is so busy that another node leads")
		t.Run("again", TestPromise2_NobodyIsAnsweredBeforeTheLeadersDiskHasTheEntry)
		return
	}
	if isAnswered {
		t.Error("the command is answered")
	}
	release()
	b = <-answered
	if b.Err != nil || b.Results[0].Answer.Code != seatmap.CodeOK {
		t.Fatalf("%v, %+v", b.Err, b.Results)
	}
	for name, st := range known {
		if index := b.Results[0].Index; st.Applied >= index || st.Committed >= index {
			t.Errorf("%s had applied %d, and knew %d as committed: the leader's disk lacked %d", name, st.Applied,
				st.Committed, index)
		}
	}
}
