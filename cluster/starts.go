package cluster

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/parterre/parterre/cluster/peerport"
	"github.com/parterre/parterre/raftlog"
)

// A node that starts from an older copy of its data directory has forgotten votes and acknowledged entries, so a seat
// could be sold twice. This file detects that. Each node records its starts, and sends that history in the "greeting"
// that precedes every Raft connection. It also remembers the newest start of every other member: a history that lacks
// that start comes from an older copy. A second check compares the directory's creation time (checkNotCopied).

const (
	// startsFile is separate from node.json, so that older versions ignore it.
	startsFile   = "starts.json"
	startsFormat = 1
	// maxRuns bounds a history, which travels in a greeting (maxHelloBytes).
	maxRuns = 64
)

// start identifies one start of a node by a count (Number) and a random id (Run). The count alone is not enough,
// because a copy of the directory counts up to the same numbers.
type start struct {
	Number uint64 `json:"number"`
	Run    string `json:"run"`
}

// startHistory is what a directory remembers of its starts.
type startHistory struct {
	Count uint64   `json:"count"`
	Runs  []string `json:"runs"` // random ids of the newest starts, the oldest first
}

// valid reports whether h is a possible history of a directory that was started at least once.
func (h *startHistory) valid() bool {
	return len(h.Runs) > 0 && uint64(len(h.Runs)) <= h.Count && h.Count < math.MaxUint64
}

func (h *startHistory) last() start { return start{Number: h.Count, Run: h.Runs[len(h.Runs)-1]} }

// has reports whether the history contains a start. For a start older than Runs it compares only the count.
func (h *startHistory) has(s start) bool {
	if s.Number > h.Count {
		return false
	}
	back := h.Count - s.Number // how many starts ago it was; 0 = the newest
	return back >= uint64(len(h.Runs)) || h.Runs[uint64(len(h.Runs))-1-back] == s.Run
}

// next returns the history with one more start. It does not change h.
func (h *startHistory) next() startHistory {
	var run [8]byte
	_, _ = rand.Read(run[:]) // it never fails

	kept := h.Runs[max(0, len(h.Runs)-maxRuns+1):]                // the newest, with room for one more
	runs := append(slices.Clip(kept), hex.EncodeToString(run[:])) // Clip makes append copy
	return startHistory{Count: h.Count + 1, Runs: runs}
}

// starts holds the data that detects an older copy of a node's directory: its creation time and the known starts. See
// doc.go.
type starts struct {
	dir string

	mu     sync.Mutex // held while the file is written
	record startsRecord
}

// startsRecord is the content of startsFile. It is immutable.
type startsRecord struct {
	Format int `json:"format"`
	// Created is the creation time of the partitions' directory, as read at the newest start; "" = unknown (see
	// creationTime).
	Created  string           `json:"born,omitempty"`
	Own      startHistory     `json:"own"`
	Received map[string]start `json:"heard,omitempty"` // the newest start of each other member that this node knows of
	// Forgot describes a start or an entry that a member knew and this directory lacks. If set, the node never starts.
	Forgot string `json:"forgot,omitempty"`
}

// readStarts reads the directory's startsFile, if there is one. It refuses a directory that is marked as an older copy.
func readStarts(dir string) (*starts, error) {
	s := &starts{dir: dir, record: startsRecord{Format: startsFormat}}
	path := filepath.Join(dir, startsFile)
	damaged := func(err error) error {
		return &StartError{
			Problem: path + " is damaged or of a newer version", Err: err,
			Remedy: "Run the version that wrote it. " + replaceRemedy,
		}
	}

	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, damaged(err)
	}
	r := &s.record
	if err := json.Unmarshal(b, r); err != nil {
		return nil, damaged(err)
	}

	// The own history may be empty: a node can record other members' starts before its own first start.
	neverStarted := r.Own.Count == 0 && len(r.Own.Runs) == 0
	validHistory := neverStarted || r.Own.valid()
	if r.Format != startsFormat || !validHistory {
		return nil, damaged(fmt.Errorf("format %d with %d starts", r.Format, r.Own.Count))
	}
	if r.Forgot != "" {
		return nil, olderCopy(dir, r.Forgot)
	}
	return s, nil
}

// checkNotCopied refuses a directory that was copied since its last start.
func (s *starts) checkNotCopied() error {
	created := creationTime(filepath.Join(s.dir, partitionsDir))
	if recorded := s.record.Created; recorded == "" || created == "" || recorded == created {
		return nil
	}

	return &StartError{
		Problem: fmt.Sprintf("the data folder %s is a copy, not the one that this node was last started from", s.dir),
		Remedy: "An older copy has forgotten votes and orders, and a seat could be sold twice: never start it; " +
			"replace the node under a new name (`parterre member`). " +
			"If no member is left, use `parterre restore`. " +
			"Only if you moved the folder after the node's last stop, and will never start the original again: " +
			"`parterre moved --data " + s.dir + "`, then start the node",
	}
}

// olderCopy returns the error for a directory that is an older copy.
func olderCopy(dir, forgot string) error {
	return &StartError{
		Problem: fmt.Sprintf("the data folder %s is an older copy: %s", dir, forgot),
		Remedy: "It has forgotten votes and orders, and a seat could be sold twice. Start the node from its newest folder; " +
			"if that is lost, replace the node under a new name (`parterre member`)",
	}
}

// Moved accepts the new location of a stopped node's directory, so that the node can start from it. That is safe only
// if the directory was copied after the node's last stop, and the original is never started again. Errors are
// *StartError.
func Moved(dir string) error {
	unlock, err := lockDataDir(dir)
	if err != nil {
		return err
	}
	defer unlock()

	m, err := readMeta(dir)
	if err != nil {
		return err
	}
	if m == nil {
		return &StartError{Problem: "no node has its data in " + dir, Remedy: "Name the node's folder with --data"}
	}

	// Without a stored time checkNotCopied passes, and the next start stores the time of the new location.
	s, err := readStarts(dir)
	if err != nil {
		return err
	}
	return s.update(func(r *startsRecord) { r.Created = "" })
}

// update takes the lock, and calls updateLocked.
func (s *starts) update(alter func(*startsRecord)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.updateLocked(alter)
}

// updateLocked applies alter and writes the file; s.mu is held.
func (s *starts) updateLocked(alter func(*startsRecord)) error {
	r := s.record
	alter(&r)
	if err := replaceFile(s.dir, startsFile, &r); err != nil {
		return err
	}
	s.record = r
	return nil
}

// own returns this directory's history, or nil before its first start.
func (s *starts) own() *startHistory {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.record.Own.Count == 0 {
		return nil
	}
	h := s.record.Own
	return &h
}

// recordOwnStart durably records a new start of this node.
func (s *starts) recordOwnStart() error {
	partitions := filepath.Join(s.dir, partitionsDir)
	if err := os.MkdirAll(partitions, 0o700); err != nil { // a joining node does not have this directory yet
		return &StartError{Problem: "the data folder cannot be written", Err: err}
	}
	return s.update(func(r *startsRecord) {
		r.Created = creationTime(partitions)
		r.Own = r.Own.next()
	})
}

// noteStart records a member's newest start. If the member's history lacks a start that this node knows, and mayForget
// is false, it records nothing and returns that start.
func (s *starts) noteStart(node string, h *startHistory, mayForget bool) (forgotten *start, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	known, ok := s.record.Received[node]
	switch {
	case ok && !mayForget && !h.has(known):
		return &known, nil
	case ok && known == h.last():
		return nil, nil
	}

	return nil, s.updateLocked(func(r *startsRecord) {
		received := maps.Clone(r.Received)
		if received == nil {
			received = map[string]start{}
		}
		received[node] = h.last()
		r.Received = received
	})
}

// forgetRemoved drops the starts of removed nodes. They are no longer needed, since such a node is refused by its name.
// It changes only the record in memory, which is written to the file with the next change.
func (s *starts) forgetRemoved(list *memberList) {
	s.mu.Lock()
	defer s.mu.Unlock()
	received := maps.Clone(s.record.Received)
	maps.DeleteFunc(received, func(node string, _ start) bool { return list.wasRemoved(node) })
	s.record.Received = received
}

// announceStart counts this start, and announces it to the members before any group is open. An unreachable member
// learns of the start before the first Raft connection. It returns what the members remember of this node's logs.
func (n *Node) announceStart() (*witnesses, error) {
	if err := n.dataDir.starts.recordOwnStart(); err != nil {
		return nil, err
	}

	peers := n.members().peers
	applied := make([][]uint64, len(peers))
	errs := make([]error, len(peers))
	var wg sync.WaitGroup
	for i, p := range peers {
		at := raftlog.Member{Node: p.member.Node, Peer: n.addressOf(p.member.Node)}
		fatalOnPanic.GoIn(&wg, func() { applied[i], errs[i] = n.exchangeStarts(n.ctx, at) })
	}
	wg.Wait()

	// Only two kinds of error end the start. All others mean that a member cannot be asked now.
	all := errors.Join(errs...)
	if final, ok := errors.AsType[*StartError](all); ok {
		return nil, final
	}
	if errors.Is(all, peerport.ErrRemoved) {
		saveErr := n.dataDir.advance(stageRemoved)
		return nil, errors.Join(removedError(n.meta.Node, n.dataDir.dir), saveErr)
	}

	w := &witnesses{applied: map[string][]uint64{}}
	for i, p := range peers {
		w.applied[p.member.Node] = applied[i]
	}
	return w, nil
}

// exchangeStarts exchanges starts with a member, and returns its hello.Applied. A StartError says that this node must
// not go on: its directory is an older copy, or cannot be written. Any other error says that Raft must not talk to that
// member now.
func (n *Node) exchangeStarts(ctx context.Context, m raftlog.Member) (applied []uint64, err error) {
	h, err := n.founder.greet(ctx, m)
	if err != nil {
		return nil, err
	}
	if h.Forgotten != nil {
		return nil, n.dataDir.starts.markOlder(fmt.Sprintf(
			"%s remembers start %d of node %s, which this folder does not remember", m.Node, h.Forgotten.Number, n.meta.Node))
	}

	forgotten, err := n.noteStart(h)
	if err != nil {
		return nil, err
	}
	switch {
	case forgotten != nil:
		return nil, fmt.Errorf("cluster: %s runs from an older copy of its folder", m.Node)
	case h.Starts == nil && n.greetingsDemanded():
		return nil, fmt.Errorf("cluster: %s does not report its starts", m.Node)
	}
	return h.Applied, nil
}

// markOlder returns the error for an older copy. It stores what the directory has forgotten, so that the directory is
// refused even when the member that knows better is unreachable.
func (s *starts) markOlder(forgot string) error {
	saveErr := s.update(func(r *startsRecord) { r.Forgot = forgot })
	return errors.Join(olderCopy(s.dir, forgot), saveErr)
}

// serveHello answers a greeting, for as long as the node runs.
func (n *Node) serveHello(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	if err := answerGreeting(ctx, conn, n.answerHello); err != nil && !errors.Is(err, io.EOF) {
		n.log.Debug("a greeting failed", "from", conn.RemoteAddr().String(), "error", err)
	}
}

// answerHello records the starts in a member's greeting (a hello), and returns this node's greeting. That tells the
// member if it has forgotten one of its starts.
func (n *Node) answerHello(theirs hello) (hello, error) {
	own := n.founder.hello()
	forgotten, err := n.noteStart(theirs)
	if err != nil {
		return hello{}, err
	}
	own.Forgotten = forgotten
	own.Applied = n.peerTable.appliedBy(theirs.Node)
	return own, nil
}

// noteStart durably records the starts in a member's greeting, before the greeting is answered. If the member runs from
// an older copy of its directory, it returns the start that the member has forgotten, and Raft is not opened to it.
func (n *Node) noteStart(h hello) (forgotten *start, err error) {
	if h.Starts == nil || !h.Starts.valid() || h.Node == n.meta.Node {
		return nil, nil
	}
	// A gateway that joins by itself gets a new name each time it starts, so it has no earlier start to compare.
	if joinsItself(h.Node) {
		n.authorizer.greeted.Store(h.Node, true)
		return nil, nil
	}

	n.dataDir.starts.forgetRemoved(n.members().memberList)
	m := n.members().member(h.Node)
	// A node that has never voted has promised nothing, so it may lose its directory.
	mayForget := m == nil || m.State.mayStartEmpty()
	forgotten, err = n.dataDir.starts.noteStart(h.Node, h.Starts, mayForget)
	if err != nil {
		return nil, err
	}
	if forgotten != nil {
		n.log.Error("a member was started from an older copy of its folder, and is refused", "member", h.Node,
			"starts", h.Starts.Count, "forgotten", forgotten.Number)
		return forgotten, nil
	}

	n.authorizer.greeted.Store(h.Node, true)
	return nil, nil
}

// greetingsDemanded reports whether Raft talks only to members that report their starts. Versions before
// feature.ReleaseForGood do not report them.
func (n *Node) greetingsDemanded() bool { return n.authorizer.greetingsDemanded.Load() }
