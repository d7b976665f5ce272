package httpapi

import (
	_ "time/tzdata" // small containers and Windows have no zones of their own
)

// This file lets the operations of a batch or stream share the memory for their lists of labels.

// usualTexts is the initial capacity for a selection's labels.
const usualTexts = 4

// textArena supplies the lists of many requests from reused memory, to avoid allocations. A nil arena allocates each
// list.
type textArena struct{ texts []string }

// reset reclaims all lists. They must not be read afterwards.
func (arena *textArena) reset() { arena.texts = arena.texts[:0] }

// take returns an empty, non-nil list to append to. Call keep before the next take.
func (arena *textArena) take() []string {
	if arena == nil {
		return make([]string, 0, usualTexts)
	}
	if arena.texts == nil {
		arena.texts = make([]string, 0, 16*usualTexts)
	}
	return arena.texts[len(arena.texts):]
}

// keep ends a list that was taken, and returns it.
func (arena *textArena) keep(list []string) []string {
	if arena == nil {
		return list
	}

	// A list that fits was appended in place.
	if n := len(arena.texts) + len(list); len(list) <= cap(arena.texts)-len(arena.texts) {
		arena.texts = arena.texts[:n]
	} else { // the list outgrew the arena: allocate more for later lists, and leave earlier lists in place
		arena.texts = make([]string, 0, 2*n)
	}
	return list[:len(list):len(list)] // an append must not overwrite the next list
}
