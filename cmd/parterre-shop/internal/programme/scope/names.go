package scope

import (
	"slices"
	"strings"
)

// Names are names, or beginnings of names with a * behind, as tour:*. An empty list stands for all names.
type Names []string

// IsAll reports whether every name is included.
func (n Names) IsAll() bool { return len(n) == 0 || slices.Contains(n, "*") }

// Has reports whether a name is included. For a beginning with its *, it reports that of all names that begin so.
func (n Names) Has(name string) bool {
	return len(n) == 0 || slices.ContainsFunc(n, func(pattern string) bool {
		beginning, isOpen := strings.CutSuffix(pattern, "*")
		return name == pattern || isOpen && strings.HasPrefix(name, beginning)
	})
}

// Covers reports whether all other names are included.
func (n Names) Covers(other Names) bool {
	return n.IsAll() || len(other) > 0 && !slices.ContainsFunc(other, func(name string) bool { return !n.Has(name) })
}

// New returns the name for a new thing: the wanted name if it is included, or else that name behind the first
// beginning. Without a beginning it returns the wanted name.
func (n Names) New(wanted string) string {
	for _, pattern := range n {
		if beginning, isOpen := strings.CutSuffix(pattern, "*"); isOpen && !n.Has(wanted) {
			return beginning + wanted
		}
	}
	return wanted
}
