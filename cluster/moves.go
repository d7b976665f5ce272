package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/parterre/parterre/raftlog"
)

// This file handles the case that the members' network addresses all change at once. No leader can be elected then to
// update the member list, so an operator writes the new addresses into each stopped node's data directory. The nodes
// dial those, and the first leader puts them into the member list. Here a "move" is one such change of address.

// movesFile is separate from node.json, so that older versions ignore it.
const movesFile = "moves.json"

// moves holds the new addresses that the member list does not have yet. Each applies only while the list has the old
// address. So a node that returns late never undoes a later change.
type moves []move

type move struct {
	Node string `json:"node"`
	From string `json:"from"`
	To   string `json:"to"`
}

// addressOf returns the current address of a member whose address in the member list is listed.
func (m *moves) addressOf(node, listed string) string {
	if m == nil {
		return listed
	}
	for _, move := range *m {
		if move.Node == node && move.From == listed {
			return move.To
		}
	}
	return listed
}

// Readdress stores the new addresses of members, including its own, in a stopped node's directory. The cluster adopts
// them once a majority of its members has the same addresses and is running. Errors are *StartError.
func Readdress(dir string, addresses []raftlog.Member) error {
	unlock, err := lockDataDir(dir)
	if err != nil {
		return err
	}
	defer unlock()

	m, err := readMeta(dir)
	if err != nil {
		return err
	}
	isMember := m != nil && (m.Stage == stageFormed || m.Stage == stageJoining)
	if !isMember {
		return &StartError{
			Problem: "no member of a cluster has its data in " + dir, Remedy: "Name the node's folder with --data",
		}
	}

	pending := moves{}
	for _, a := range addresses {
		from := m.members().addressOf(a.Node)
		if from == "" {
			return badConfig("%s is not a member of the cluster", a.Node)
		}
		if from != a.Peer {
			pending = append(pending, move{Node: a.Node, From: from, To: a.Peer})
		}
	}

	if missing := m.members().votersExcept(addresses); len(missing) > 0 {
		return badConfig("%s: the address is missing. Give the address of every voter, even if it has not moved",
			strings.Join(missing, ", "))
	}
	// The list must still be valid with the new addresses.
	if err := m.members().withMoves(&pending).check(); err != nil {
		return err
	}
	return replaceFile(dir, movesFile, pending)
}

// KnownMembers returns the members that a data directory knows, at their current addresses. It returns nil if the
// directory has no readable data. The node may be running.
func KnownMembers(dir string) (members []raftlog.Member) {
	data := &dataDir{dir: dir}
	// The moves are read first, since a running node deletes them once its member list has them. In the other order, an
	// old list could be read together with no moves.
	if data.readMoves() != nil {
		return nil
	}
	m, err := readMeta(dir)
	if err != nil {
		return nil
	}
	if m == nil {
		return nil
	}

	for _, e := range m.members().withMoves(data.moves.Load()).Members {
		members = append(members, raftlog.Member{Node: e.Node, Peer: e.Peer})
	}
	return members
}

// KnownAddress returns a node's address among KnownMembers, or "".
func KnownAddress(dir, node string) string {
	for _, m := range KnownMembers(dir) {
		if m.Node == node {
			return m.Peer
		}
	}
	return ""
}

// votersExcept returns the voters that are not in some.
func (list *memberList) votersExcept(some []raftlog.Member) (names []string) {
	for _, e := range list.Members {
		if e.Role == RoleVoter && !slices.ContainsFunc(some, func(m raftlog.Member) bool { return m.Node == e.Node }) {
			names = append(names, e.Node)
		}
	}
	return names
}

// withMoves returns the member list with the new addresses, or the same list if no move applies.
func (list *memberList) withMoves(m *moves) *memberList {
	next := list.clone()
	changed := false
	for i := range next.Members {
		e := &next.Members[i]
		at := m.addressOf(e.Node, e.Peer)
		changed = changed || at != e.Peer
		e.Peer = at
	}

	if !changed {
		return list
	}
	return next
}

// readMoves loads the directory's movesFile, if there is one.
func (data *dataDir) readMoves() error {
	path := filepath.Join(data.dir, movesFile)
	unreadable := func(err error) error {
		return &StartError{
			Problem: path + " cannot be read", Err: err, Remedy: "Give the addresses again: `parterre member addresses`",
		}
	}

	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return unreadable(err)
	}

	pending := new(moves)
	if err := json.Unmarshal(b, pending); err != nil {
		return unreadable(err)
	}
	data.moves.Store(pending)
	return nil
}

// reconcileAddresses writes the addresses from the directory into the member list, if this node leads partition 0. It
// deletes the moves once the member list has them.
func (n *Node) reconcileAddresses() {
	pending := n.dataDir.moves.Load()
	if pending == nil {
		return
	}

	list := n.members().memberList
	next := list.withMoves(pending)
	if next == list { // no move applies any more
		if err := os.Remove(filepath.Join(n.dataDir.dir, movesFile)); err != nil {
			n.log.Warn("cannot delete the file of new addresses, which is no longer needed", "error", err)
			return
		}
		n.dataDir.moves.Store(nil)
		return
	}

	if !leads(n.parts[0].group.Leadership()) {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, reconcileTimeout)
	defer cancel()
	err := n.writeMembers(ctx, next)
	n.log.Info("the members get the addresses that an operator gave", "members", fmt.Sprint(*pending), "error", err)
}
