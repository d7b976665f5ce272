package cluster

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

// This file keeps the names of removed nodes in the member list. Such a name is never forgotten or reused: its data
// directory and its certificate may still exist. To save room, from feature.LastingLimits on, the list keeps only a
// short hash of each older name. If a new name has the same hash by chance, it is refused like a used one. Only
// the random names of gateways that joined by themselves are not kept (see gateway.go).

const (
	// maxRemoved is how many node names a cluster can use in its whole life while its feature level is lower than
	// feature.LastingLimits. From that level on, the limit is maxNames. Both follow from the maximum size of the stored
	// member list.
	maxRemoved = 1_024
	maxNames   = 16_384
	// listedRemoved is how many of the newest removed names stay readable.
	listedRemoved = 128
	nameHashBytes = 4
)

type removedName struct {
	Node     string `json:"node"`
	AtMillis int64  `json:"at_ms"`
}

func nameHash(node string) []byte {
	sum := sha256.Sum256([]byte(node))
	return sum[:nameHashBytes]
}

// wasRemoved reports whether a name belongs to a removed node.
func (list *memberList) wasRemoved(node string) bool {
	if slices.ContainsFunc(list.Removed, func(r removedName) bool { return r.Node == node }) {
		return true
	}

	// A hash that is equal by chance must not expel a member or a self-joined gateway.
	if len(list.RemovedHashes) == 0 || list.member(node) != nil || joinsItself(node) {
		return false
	}
	hash := nameHash(node)
	for removed := range slices.Chunk(list.RemovedHashes, nameHashBytes) {
		if slices.Equal(removed, hash) {
			return true
		}
	}
	return false
}

// noteRemoved adds a removed name, and replaces the oldest names by their hashes. It changes the list, which must
// therefore be a clone that is not in use yet.
func (list *memberList) noteRemoved(node string, now time.Time) {
	list.Removed = append(list.Removed, removedName{Node: node, AtMillis: now.UnixMilli()})
	for list.inForce() >= feature.LastingLimits && len(list.Removed) > listedRemoved {
		list.RemovedHashes = append(list.RemovedHashes, nameHash(list.Removed[0].Node)...)
		list.Removed = list.Removed[1:]
	}
}

// nameUse returns how many names the cluster has used, and how many it may use.
func (list *memberList) nameUse() (used, limit int) {
	used = len(list.Members) + len(list.Removed) + len(list.RemovedHashes)/nameHashBytes
	if list.inForce() < feature.LastingLimits {
		return used, maxRemoved
	}
	return used, maxNames
}

// checkNameLeft refuses a new member if all names are used. A gateway that joins by itself uses no name up.
func (list *memberList) checkNameLeft(node string) *MemberError {
	switch used, limit := list.nameUse(); {
	case used < limit || joinsItself(node):
		return nil
	case limit < maxNames:
		return refused(MemberLimit, "all %d member names are used: finish the upgrade to feature level %d, which has more",
			limit, feature.LastingLimits)
	}
	return refused(MemberLimit, "all %d member names are used: let gateways join by themselves, which needs no name. "+
		"Only `parterre recover` frees the names", maxNames)
}
