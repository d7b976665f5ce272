package pdf

import (
	"slices"
	"sync"
)

// Share names texts that many documents have, and that tell of no person. Their lines are kept for all documents with
// the same [Fonts]. The lines of every other text end with this document.
func (d *Document) Share(texts ...string) {
	if d.setter.public == nil {
		d.setter.public = make(map[string]publicText, len(texts))
	}
	for _, text := range texts {
		d.setter.public[text] = publicText(text)
	}
}

// publicText is a text that was passed to [Document.Share]. No other code makes one.
type publicText string

// maxSharedBytes bounds the texts whose lines are kept. Their lines take about 50 times as much memory.
const maxSharedBytes = 32 << 10

// sharedLines has the lines of public texts. It begins anew when it is full.
type sharedLines struct {
	mu    sync.Mutex
	lines map[textKey][]line
	bytes int
}

// of returns the lines of a text. The typesetter sets them if they are not kept.
func (s *sharedLines) of(text publicText, style Style, t *typesetter) []line {
	key := keyOf(string(text), style)
	s.mu.Lock()
	lines, isKept := s.lines[key]
	s.mu.Unlock()
	if !isKept {
		lines = t.set(key.text, style)
		s.keep(key, lines)
	}
	return lines
}

func (s *sharedLines) keep(key textKey, lines []line) {
	if len(key.text) > maxSharedBytes {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lines == nil || s.bytes+len(key.text) > maxSharedBytes {
		s.lines, s.bytes = map[textKey][]line{}, 0
	}
	s.lines[key] = lines
	s.bytes += len(key.text)
}

// Kept returns the texts whose lines outlive their documents, sorted.
func (f *Fonts) Kept() (texts []string) {
	f.shared.mu.Lock()
	defer f.shared.mu.Unlock()
	for key := range f.shared.lines {
		texts = append(texts, key.text)
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}
