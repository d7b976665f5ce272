package nameindex

import "slices"

// Agree reports whether one name has all the words of the other, in any order and spelling. A name without words agrees
// only with itself.
func Agree(one, other string) bool {
	a, b := WordsOf(one), WordsOf(other)
	return one == other || isPartOf(a, b) || isPartOf(b, a)
}

func isPartOf(part, whole []Word) bool {
	for _, word := range part {
		if !slices.ContainsFunc(whole, func(w Word) bool { return w[1] == word[1] }) {
			return false
		}
	}
	return len(part) > 0
}
