package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// A successor is a cluster that was restored or recovered from another cluster's data. Operators of other systems are
// used to restoring a backup on every machine. Here each restore creates a separate cluster, and each of them would
// sell all seats. This file catches that mistake when a restored node starts.

// checkSuccessors refuses to start a restored or recovered node if another successor of the same cluster serves at a
// former address. Start calls it only once this node can answer the same question, so of two nodes that start together
// at least one sees the other. A node at any other address is not checked, so that an operator can practise a restore
// there.
func (n *Node) checkSuccessors(ctx context.Context) error {
	own := n.members()
	loneSuccessor := n.meta.Origin != nil && len(own.Members) <= 1
	if !loneSuccessor {
		return nil
	}

	peers, err := n.formerAddresses()
	if err != nil {
		return err
	}
	listed := own.addressOf(n.meta.Node)
	current := n.dataDir.moves.Load().addressOf(n.meta.Node, listed)
	if !slices.Contains(peers, listed) && !slices.Contains(peers, current) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	found := make([]error, len(peers))
	var all sync.WaitGroup
	for i, peer := range peers {
		if peer != current {
			fatalOnPanic.GoIn(&all, func() { found[i] = n.checkSuccessor(ctx, peer) })
		}
	}
	all.Wait()

	for _, err := range found {
		if err != nil {
			return err
		}
	}
	return nil
}

// formerAddresses returns the addresses of the former cluster's last voters, and of the founders: the first members of
// the original cluster.
func (n *Node) formerAddresses() ([]string, error) {
	peers, err := readFormerPeers(n.dataDir.dir)
	if err != nil {
		return nil, err
	}

	for _, founder := range n.meta.Members {
		if !slices.Contains(peers, founder.Peer) {
			peers = append(peers, founder.Peer)
		}
	}
	return peers, nil
}

// checkSuccessor returns an error if another successor of the same cluster serves at an address. It sends a request to
// join only because the answer names the cluster there, and the clusters from which that one was restored.
func (n *Node) checkSuccessor(ctx context.Context, peer string) error {
	a, err := askToJoin(ctx, &n.cfg, n.port, peer)
	if err != nil {
		return nil // no node serves there
	}
	// Rivals are clusters that were restored from a common ancestor.
	if a.Cluster == n.meta.Cluster || !n.meta.Origin.isRival(a.Cluster, a.Origin) {
		return nil // a node of the former cluster, for example, will stop by itself
	}

	return &StartError{
		Problem: fmt.Sprintf("another cluster, recovered from the same former cluster, serves at %s: "+
			"both would sell the same seats", peer),
		Remedy: "Restore or recover on one machine only. Put this node's data folder aside, and start the node with an " +
			"empty one and --join " + peer,
	}
}
