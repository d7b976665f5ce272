package access

import "slices"

// A restore copies the signing keys, so a signature does not show which cluster has issued a token. Each token
// therefore names its cluster, by the first 24 bits of the cluster's id. The name 0 stands for a token that names none.

// clusterName shortens the first 32 bits of a cluster's id to a name.
func clusterName(id uint32) uint32 { return max(id>>8, 1) }

// Cluster returns the name that this cluster writes into its tokens.
func (t *Table) Cluster() uint32 {
	if len(t.Lineage) == 0 {
		return 0
	}

	return clusterName(t.Lineage[0])
}

// AcceptsCluster reports whether a token with that name is valid here: it is this cluster's, an ancestor's, or unnamed.
func (t *Table) AcceptsCluster(name uint32) bool {
	return name == 0 || slices.ContainsFunc(t.Lineage, func(id uint32) bool { return clusterName(id) == name })
}

// A buyer token names its cluster in its nonce, which release 1.0.0 ignores: mark 3 | cluster 3 | random 2. The nonces
// of that release are wholly random, so one in 16 million has the mark, and its page then asks for a new token.
const (
	nonceMark      = 0x707463 // "ptc"
	nonceMarkShift = 40
	nonceNameShift = 16
)

// namedNonce returns a nonce that names a cluster.
func namedNonce(name uint32, random uint16) uint64 {
	return nonceMark<<nonceMarkShift | uint64(name)<<nonceNameShift | uint64(random)
}

// clusterOfNonce returns the name in a nonce, or 0.
func clusterOfNonce(nonce uint64) uint32 {
	if nonce>>nonceMarkShift != nonceMark {
		return 0
	}

	return uint32((nonce &^ (nonceMark << nonceMarkShift)) >> nonceNameShift)
}
