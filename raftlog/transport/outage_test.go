package transport_test

import (
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/transport"
)

// Raft alone would resend the entries long after the peer's return.
func TestEntriesForAPeerThatWasAwayAreSentOnceAHeartbeatReachesIt(t *testing.T) {
	trans, away := newTransport(t, transport.Options{}), listen(t)
	target := raft.ServerAddress(away.Addr().String())
	if err := away.Close(); err != nil {
		t.Fatal(err)
	}
	header := raft.RPCHeader{ProtocolVersion: 3, ID: []byte("n1"), Addr: []byte(trans.LocalAddr())}
	sent := make(chan error, 1)
	go func() {
		entries := &raft.AppendEntriesRequest{RPCHeader: header, Term: leaderTerm, PrevLogEntry: 7, PrevLogTerm: 1}
		sent <- trans.AppendEntries("n2", target, entries, &raft.AppendEntriesResponse{})
	}()
	beat := func() error {
		heartbeat := &raft.AppendEntriesRequest{RPCHeader: header, Term: leaderTerm}
		return trans.AppendEntries("n2", target, heartbeat, &raft.AppendEntriesResponse{})
	}
	if err := beat(); err == nil {
		t.Fatal("a heartbeat reached nobody")
	}
	back, err := net.Listen("tcp", string(target))
	if err != nil {
		t.Log("another program has taken its port")
		t.Run("again", TestEntriesForAPeerThatWasAwayAreSentOnceAHeartbeatReachesIt)
		return
	}
	newPeerAt(t, "n2", tcp{back}).serve(t)
	poll.For(t, "the entries to be sent", func() bool {
		if err := beat(); err != nil {
			t.Error(err)
		}
		select {
		case err := <-sent:
			if err != nil {
				t.Error(err)
			}
			return true
		case <-time.After(10 * time.Millisecond):
			return false
		}
	})
}

// From the second transfer attempt on, Raft accepts nothing until the entries for that follower have failed.
func TestEntriesForAFollowerThatIsOfferedTheLeadershipDoNotWaitForIt(t *testing.T) {
	trans, away := newTransport(t, transport.Options{}), listen(t)
	target := raft.ServerAddress(away.Addr().String())
	if err := away.Close(); err != nil {
		t.Fatal(err)
	}
	sent := make(chan error)
	go func() {
		for range 2 { // the first call may be waiting already, and the second comes later
			entries := &raft.AppendEntriesRequest{Term: leaderTerm, PrevLogEntry: 7, PrevLogTerm: 1}
			sent <- trans.AppendEntries("n2", target, entries, &raft.AppendEntriesResponse{})
		}
	}()
	trans.Hurry("n2")
	for range 2 {
		select {
		case err := <-sent:
			if err == nil {
				t.Error("they reached nobody")
			}
		case <-time.After(50 * time.Second):
			t.Fatal("they wait")
		}
	}
}

// noMember is a stream layer whose peer was just removed.
type noMember struct{ tcp }

func (noMember) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	return nil, transport.ErrNoMember
}

// Raft sends heartbeats to a removed member, and logs each failure, until its last entries have failed.
func TestEntriesForAMemberThatWasRemovedDoNotWaitForIt(t *testing.T) {
	trans := transport.New(noMember{listen(t)}, transport.Options{})
	t.Cleanup(func() { _ = trans.Close() })
	sent := make(chan error, 1)
	go func() {
		entries := &raft.AppendEntriesRequest{Term: leaderTerm, PrevLogEntry: 7, PrevLogTerm: 1}
		sent <- trans.AppendEntries("n3", "127.0.0.1:1", entries, &raft.AppendEntriesResponse{})
	}()
	select {
	case err := <-sent:
		if err == nil {
			t.Error("they reached nobody")
		}
	case <-time.After(50 * time.Second):
		t.Fatal("they wait")
	}
}
