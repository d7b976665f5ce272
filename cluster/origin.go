package cluster

import (
	"crypto/rand"
	"slices"
	"strconv"

	"github.com/parterre/parterre/actors/feature"
)

// A restore or a recovery makes a new cluster, with a new id, from the data of a former one. This file records those
// "ancestors", so that the nodes can recognize their connections and tokens. It also gives the cluster's "history": the
// short name that positions in the change feed carry, so that a position in an ancestor's feed is not taken for one
// here.

// origin records that a cluster was made from another cluster's data, by a restore or a recovery. Its log does not
// continue the former log, so clients and nodes must be able to distinguish the two clusters.
type origin struct {
	// Nonce is random, so that two clusters made from the same directory get different ids.
	Nonce   string `json:"nonce"`
	Cluster string `json:"cluster"` // the former id
	// Earlier holds the ids of the former cluster's ancestors, the newest first.
	Earlier []string `json:"earlier,omitempty"`
}

// ancestors returns the ids of all clusters that this cluster replaced.
func (o *origin) ancestors() []string {
	if o == nil {
		return nil
	}
	return append([]string{o.Cluster}, o.Earlier...)
}

// isRival reports whether another cluster, with that id and origin, shares an ancestor with this cluster without being
// an ancestor itself. That happens when one backup is restored twice.
func (o *origin) isRival(id string, other *origin) bool {
	mine := o.ancestors()
	return !slices.Contains(mine, id) &&
		slices.ContainsFunc(other.ancestors(), func(id string) bool { return slices.Contains(mine, id) })
}

// ancestorNumbers returns the ancestors' ids in the form that peer connections carry: their first 8 hexadecimal digits,
// as a number.
func (o *origin) ancestorNumbers() []uint32 {
	var numbers []uint32
	for _, id := range o.ancestors() {
		if number, err := strconv.ParseUint(id[:min(historyLetters, len(id))], 16, 32); err == nil {
			numbers = append(numbers, uint32(number))
		}
	}
	return numbers
}

// id returns the cluster's id: a hash of its founders and, for a restored or recovered cluster, its nonce.
func (m *meta) id() (text string, number uint32) {
	nonce := ""
	if m.Origin != nil {
		nonce = m.Origin.Nonce
	}
	return clusterID(m.Members, m.Partitions, nonce)
}

// lineage returns the numbers of the cluster and then of its ancestors, whose tokens it accepts.
func (m *meta) lineage() []uint32 {
	_, own := m.id()
	return append([]uint32{own}, m.Origin.ancestorNumbers()...)
}

// renew makes m describe a new cluster with the same founders. It changes m only in memory. A caller that builds a
// directory from an older one must write m after all other files.
func (m *meta) renew() {
	next := &origin{Nonce: rand.Text(), Cluster: m.Cluster}
	if m.Origin != nil {
		next.Earlier = append([]string{m.Origin.Cluster}, m.Origin.Earlier...)
	}
	m.Origin = next
	m.Cluster, _ = m.id()
}

// historyLetters is how many letters of a cluster's id name its history. In hexadecimal, they are the number that peer
// connections carry.
const historyLetters = 8

// History returns this cluster's name in the positions of its change feed. It is empty while a member runs a version
// that cannot read such positions. A restored or recovered cluster has no such member, since that version could not
// read its directory either.
func (n *Node) History() string {
	if n.members().inForce() < feature.NamedHistory && n.meta.Origin == nil {
		return ""
	}
	return n.meta.Cluster[:historyLetters]
}

// HasHistory reports whether a position in the change feed, with that name, belongs to this cluster. A position without
// a name comes from a version that could not restore yet, so it never belongs to a restored cluster.
func (n *Node) HasHistory(name string) bool {
	if name == "" {
		return n.meta.Origin == nil
	}
	return name == n.meta.Cluster[:historyLetters]
}
