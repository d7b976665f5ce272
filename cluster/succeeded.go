package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// In a container, a restored or recovered node gets a new directory in the same volume as its former one, and no fence
// marks the former cluster. Old settings, such as a manifest that is applied again, would bring that cluster back. This
// file catches that mistake when the former node starts.

const (
	// maxNeighbours bounds the directories that a start looks at.
	maxNeighbours = 256
	// neighboursLimit is how long a start waits for them. One may be a network share that hangs.
	neighboursLimit = time.Second
)

// checkNotSucceeded refuses a directory whose node has since run, from a directory beside it, in a cluster that was made
// from this one. A rehearsal has an address of its own, and so does not count.
func (data *dataDir) checkNotSucceeded() error {
	dir, err := filepath.Abs(data.dir)
	if err != nil {
		return err
	}
	own, err := os.Stat(filepath.Join(dir, startsFile))
	if err != nil { // the node was never started here
		return nil
	}

	// The goroutine gets copies, since it may outlive this call.
	self := formerNode{cluster: data.meta.Cluster, node: data.meta.Node, peer: data.ownAddress(), ranAt: own.ModTime()}
	found := make(chan string, 1)
	fatalOnPanic.Go(func() { found <- self.findSuccessor(filepath.Dir(dir)) })

	var successor string
	select {
	case successor = <-found:
	case <-time.After(neighboursLimit):
	}
	if successor == "" {
		return nil
	}
	return &StartError{
		Problem: fmt.Sprintf("the data folder %s is of a former cluster: node %s has since run from %s, which was restored "+
			"or recovered from it. Both would sell the same seats", data.dir, self.node, successor),
		Remedy: "Start the node with --data " + successor + ". Only if that cluster has sold nothing, and never runs " +
			"again: delete that folder, then start the node",
	}
}

// ownAddress returns the address at which the members look for this directory's node.
func (data *dataDir) ownAddress() string {
	return data.moves.Load().addressOf(data.meta.Node, data.meta.members().addressOf(data.meta.Node))
}

// formerNode describes a starting node that may have a successor.
type formerNode struct {
	cluster, node, peer string
	ranAt               time.Time // when it last wrote its startsFile
}

// findSuccessor returns a directory in parent from which the node's successor has run, or "".
func (f formerNode) findSuccessor(parent string) string {
	entries, _ := os.ReadDir(parent) // a directory that cannot be read shows no successor
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return !e.IsDir() })
	for _, entry := range entries[:min(len(entries), maxNeighbours)] {
		if dir := filepath.Join(parent, entry.Name()); f.isSucceededIn(dir) {
			return dir
		}
	}
	return ""
}

func (f formerNode) isSucceededIn(dir string) bool {
	// A directory that was never started lacks this file. If the former node has run later, its operator has chosen it.
	started, err := os.Stat(filepath.Join(dir, startsFile))
	if err != nil {
		return false
	}
	if !started.ModTime().After(f.ranAt) {
		return false
	}

	other := &dataDir{dir: dir}
	if other.meta, err = readMeta(dir); err != nil {
		return false
	}
	if other.meta == nil || other.readMoves() != nil {
		return false
	}
	return slices.Contains(other.meta.Origin.ancestors(), f.cluster) &&
		other.meta.Node == f.node && other.ownAddress() == f.peer
}
