package cluster

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/raftlog"
)

func addGateway(node string) memberRequest {
	return memberRequest{Kind: requestAdd, Node: node, Peer: "gateway.example:7000", Role: RoleGateway}
}

func TestAClusterWithoutNamesGetsMoreAndNoRemovedNodeComesBack(t *testing.T) {
	name := func(i int) string { return fmt.Sprintf("%064d", i) }
	d, removed := directoryWith("n1 voter"), 0
	for ; d.checkNameLeft("new") == nil; removed++ {
		d.noteRemoved(name(removed), time.Now())
	}
	if len(d.Removed) != maxRemoved-1 || checkAdd(d, addGateway("new")) == nil {
		t.Fatalf("%d names are listed at an earlier level, or another is accepted", len(d.Removed))
	}
	d.InForce = feature.LastingLimits
	for ; d.checkNameLeft("new") == nil; removed++ {
		d.noteRemoved(name(removed), time.Now())
	}
	if refusal := checkAdd(d, addGateway(NewGatewayName())); refusal != nil || removed != maxNames-1 {
		t.Errorf("after %d names, a gateway that joins by itself: %v", removed, refusal)
	}
	for i := range maxMembers {
		address := strings.Repeat("a", MaxPeerBytes)
		d.Members = append(d.Members, memberEntry{name(-1 - i), address, address, RoleGateway, MemberGateway})
	}
	value, _ := d.encode()
	d, err := decodeMemberList(raftlog.Register{Version: 5, Value: value})
	if err != nil || len(value) > raftlog.MaxRegisterBytes {
		t.Fatal(len(value), err)
	}
	var port authorizer
	port.memberList.Store(d)
	for i := 0; i < removed; i += 101 {
		err := port.Admit(peerport.KindRaft, name(i), 99)
		if !errors.Is(err, peerport.ErrRemoved) || checkAdd(d, addGateway(name(i))).Code != MemberNameUsed {
			t.Fatalf("name %d came back: %v", i, err)
		}
	}
	if d.succeededBy(raftlog.Member{Node: "n9"}).wasRemoved(name(0)) {
		t.Error("a recovery frees no names")
	}
}

func TestAnEqualHashExpelsNoMember(t *testing.T) {
	d, gateway := directoryWith("n1 voter"), NewGatewayName()
	d.RemovedHashes = append(nameHash("n1"), nameHash(gateway)...)
	if d.wasRemoved("n1") || d.wasRemoved(gateway) {
		t.Error("a member counts as removed")
	}
}

func TestANodeKeepsNothingElseOfARemovedPeer(t *testing.T) {
	peers := newPeerTable(1)
	peers.forget("n2")
	peers.noteUnreachable("n2", time.Now())
	d := directoryWith("n1 voter")
	d.noteRemoved("n2", time.Now())
	s := &starts{record: startsRecord{Received: map[string]start{"n1": {}, "n2": {}, "not-known-yet": {}}}}
	s.forgetRemoved(d)
	if _, kept := s.record.Received["n2"]; kept || len(s.record.Received) != 2 || len(peers.peerStates) != 0 {
		t.Error(s.record.Received, peers.peerStates)
	}
}
