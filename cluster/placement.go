package cluster

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/parterre/parterre/raftlog"
)

// This file has the hashes by which all nodes agree without asking each other: on the partition of an event or a chart,
// on the cluster's id, and on the node that should lead each partition.

// partitionOfEvent returns an event's permanent partition. Events of one group ("group:event") share a partition.
func partitionOfEvent(key string, partitions int) uint32 {
	if i := strings.IndexByte(key, ':'); i >= 0 {
		key = key[:i]
	}
	return uint32(xxhash.Sum64String(key) % uint64(partitions))
}

// partitionOfChart returns a chart's home partition. Its plan is copied to the partitions of its events.
func partitionOfChart(name string, partitions int) uint32 {
	return uint32(xxhash.Sum64String(name) % uint64(partitions))
}

// clusterID derives a cluster's id from its founders, so that they need no coordinator. The text is for people and
// files, and the number for the header of every peer connection. The nonce is empty except for restored or recovered
// clusters.
func clusterID(members []raftlog.Member, partitions int, nonce string) (text string, number uint32) {
	lines := make([]string, len(members))
	for i, m := range members {
		lines[i] = m.Node + "=" + m.Peer
	}
	slices.Sort(lines) // founders may list the members in different orders

	// Every start checks the stored id against this hash, so the form of the hashed text must never change.
	hashed := fmt.Sprintf("parterre cluster 1\npartitions %d\n%s\n", partitions, strings.Join(lines, "\n"))
	if nonce != "" {
		hashed += "nonce " + nonce + "\n"
	}

	sum := sha256.Sum256([]byte(hashed))
	return hex.EncodeToString(sum[:16]), binary.BigEndian.Uint32(sum[:4])
}

// preferredLeaders returns, for each partition, the node that should lead it. It uses rendezvous hashing (Thaler and
// Ravishankar, 1996): the node with the highest hash of partition and name wins, unless it has its share of partitions
// already. So when a node leaves, only its own partitions move, as far as the shares allow.
func preferredLeaders(nodes []string, partitions int) []string {
	leaders := make([]string, partitions)
	if len(nodes) == 0 {
		return leaders
	}

	maxLoad := (partitions + len(nodes) - 1) / len(nodes) // partitions per node, rounded up
	load := make(map[string]int, len(nodes))
	for p := range leaders {
		var best string
		var bestScore uint64
		for _, node := range nodes {
			score := xxhash.Sum64String(fmt.Sprintf("%d/%s", p, node))
			winsTie := score == bestScore && node < best
			better := best == "" || score > bestScore || winsTie
			if better && load[node] < maxLoad {
				best = node
				bestScore = score
			}
		}
		leaders[p] = best
		load[best]++
	}
	return leaders
}
