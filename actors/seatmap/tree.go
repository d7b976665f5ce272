package seatmap

// This file implements the search tree with which best available finds the best seats of a category in logarithmic
// time.
//
// A bank is the seats of one category in one row, and the layout numbers the banks category by category. A span is a
// range of banks of one category. A block is free seats side by side, and a split is blocks in rows behind each other.
// A seat's rank says how good it is, 0 best.

// Scores are single numbers, and the smallest is the best. The most important criterion of allocation.go is in the high
// bits, and the tie-break is in the low bits. Parts never overflow into each other: ranks have 32 bits, parties at most
// MaxPlacesPerHold < 2^10 seats.
const (
	slotBits = 18 // holds any slot: MaxSeats + MaxTables < 2^18
	rowBits  = 17 // holds the number of any row or table: MaxRows + MaxTables < 2^17
	rankBits = 42 // holds the sum of 2^10 ranks
	onesBits = 3  // holds how many blocks of a split have only one seat

	noScore = ^uint64(0)
)

// These limits are checked at compile time: a negative constant does not convert to uint.
const (
	_ = uint(1<<slotBits - MaxSeats - MaxTables)
	_ = uint(1<<rowBits - MaxRows - MaxTables)
	_ = uint(1<<(rankBits-32) - MaxPlacesPerHold)
	_ = uint(64 - slotBits - rankBits)
	_ = uint(64 - splitRankBits - rowBits - onesBits - 2) // a split's score; 2 bits count its blocks
)

// blockScore returns the score of the block of size seats that begins at slot, or noScore if slot is none. The score
// has the sum of the seats' ranks in its high bits, and the slot in its low bits.
func (l *layout) blockScore(slot, size uint32) uint64 {
	if slot == none {
		return noScore
	}
	return l.rankSum(slot, size)<<slotBits | uint64(slot)
}

// blockOf returns the first slot of the block with the given score.
func blockOf(score uint64) uint32 {
	if score == noScore {
		return none
	}
	return uint32(score & (1<<slotBits - 1))
}

// treeFan is how many children a node has: wide enough that the inner nodes take little memory beside the leaves, and
// that the scores of all children fill one cache line.
const treeFan = 8

// tree is a tournament tree over the banks of each category: each node holds the best score below it. A leaf holds
// either the first slot of the bank's best block, or the score of the best split that begins in the bank. A score
// identifies its leaf: a block's score contains its slot, and a split's score contains its row.
//
// For example, a category with 20 banks has two levels of inner nodes, and so four entries in nodes:
//
//	root     [               nodes[3]                 ]
//	level 1  [ nodes[0]  ] [  nodes[1]  ] [ nodes[2]  ]
//	leaves    banks 0 to 7  banks 8 to 15  banks 16 to 19
type tree struct {
	size   uint32   // seats of a block
	blocks []uint32 // by bank; the constant none if the bank has no block
	splits []uint64 // by bank; noScore if the bank has no split; nil in a tree of blocks
	nodes  []uint64 // level by level for each category, the root last
}

// widthAbove returns the number of nodes in the level above a level of width nodes or leaves.
func widthAbove(width uint32) uint32 { return (width + treeFan - 1) / treeFan }

// treeNodes returns the number of inner nodes over so many leaves.
func treeNodes(leaves uint32) (nodes uint32) {
	for leaves > 1 {
		leaves = widthAbove(leaves)
		nodes += leaves
	}
	return nodes
}

// newBlockTree returns an empty tree for blocks of size seats.
func newBlockTree(l *layout, size int) tree {
	t := tree{size: uint32(size), blocks: make([]uint32, len(l.banks)), nodes: emptyNodes(l)}
	for i := range t.blocks {
		t.blocks[i] = none
	}
	return t
}

// newSplitTree returns an empty tree for the splits of a party.
func newSplitTree(l *layout, party int) tree {
	return tree{size: uint32(party), splits: noScores(len(l.banks)), nodes: emptyNodes(l)}
}

// emptyNodes returns the inner nodes of all categories for an empty tree.
func emptyNodes(l *layout) []uint64 {
	count := l.firstNode[len(l.firstNode)-1] // the end marker
	return noScores(int(count))
}

func noScores(n int) []uint64 {
	scores := make([]uint64, n)
	for i := range scores {
		scores[i] = noScore
	}
	return scores
}

// score returns the score of a bank's leaf.
func (t *tree) score(l *layout, bank uint32) uint64 {
	if t.splits != nil {
		return t.splits[bank]
	}
	return l.blockScore(t.blocks[bank], t.size)
}

// setBlock stores the first slot of a bank's best block.
func (t *tree) setBlock(l *layout, bank, slot uint32) {
	if old := t.blocks[bank]; old != slot {
		t.blocks[bank] = slot
		t.climb(l, bank, l.blockScore(old, t.size), l.blockScore(slot, t.size))
	}
}

// setSplit stores the score of the best split that begins in a bank.
func (t *tree) setSplit(l *layout, bank uint32, score uint64) {
	if old := t.splits[bank]; old != score {
		t.splits[bank] = score
		t.climb(l, bank, old, score)
	}
}

// climb updates the nodes above the leaf of a bank whose score has changed. It goes up level by level, and stops where
// a node does not change. In each round, oldScore and newScore are those of the child from which it comes.
func (t *tree) climb(l *layout, bank uint32, oldScore, newScore uint64) {
	category := l.banks[bank].category
	firstBank := l.firstBank[category]
	width := l.firstBank[category+1] - firstBank // of the child's level
	at := bank - firstBank                       // the child's index in that level

	var below []uint64 // the child's level; nil while that is the leaves
	for level := t.nodes[l.firstNode[category]:]; width > 1; {
		at /= treeFan // the parent
		parentScore := level[at]
		switch {
		case newScore < parentScore: // the child is the new winner
		case oldScore != parentScore: // another child wins, as before
			return
		case below == nil: // the winning leaf has become worse, so all the parent's leaves are compared again
			for leaf, end := at*treeFan, min(at*treeFan+treeFan, width); leaf < end; leaf++ {
				newScore = min(newScore, t.score(l, firstBank+leaf))
			}
		default: // the same for a winning inner node
			for _, sibling := range below[at*treeFan : min(at*treeFan+treeFan, width)] {
				newScore = min(newScore, sibling)
			}
		}

		oldScore = parentScore
		level[at] = newScore
		width = widthAbove(width)
		below = level
		level = level[width:]
	}
}

// best returns the best score of a span. In each level, it takes single entries off both ends of the range, until the
// rest is made of complete sets of treeFan children. Their parents have their best scores, so it goes on in the level
// above. For the banks 6 to 17 in the example of tree, it reads the leaves 6, 7, 17 and 16, and then nodes[1].
func (t *tree) best(l *layout, s span) uint64 {
	firstBank := l.firstBank[s.category]
	width := l.firstBank[s.category+1] - firstBank
	from, to := s.from-firstBank, s.to-firstBank // the range ends before to
	level := t.nodes[l.firstNode[s.category]:l.firstNode[s.category+1]]
	if from == 0 && to == width && width > 1 {
		return level[len(level)-1] // the root
	}

	// The leaves have loops of their own, since their scores are stored differently.
	best := noScore
	for ; from < to && from%treeFan != 0; from++ {
		best = min(best, t.score(l, firstBank+from))
	}
	for ; from < to && to%treeFan != 0; to-- {
		best = min(best, t.score(l, firstBank+to-1))
	}

	for from < to {
		from, to = from/treeFan, to/treeFan
		width = widthAbove(width)
		for ; from < to && from%treeFan != 0; from++ {
			best = min(best, level[from])
		}
		for ; from < to && to%treeFan != 0; to-- {
			best = min(best, level[to-1])
		}
		level = level[width:]
	}
	return best
}
