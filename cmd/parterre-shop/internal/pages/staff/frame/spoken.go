package frame

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// maxSpokenParts is how many parts with commas between them name a seat: floor, section, row and seat.
const maxSpokenParts = 4

// maxSpokenSeats is how many seats a list may name in words.
const maxSpokenSeats = 1000

// spokenSeats finds the seats of an event by their names on tickets, such as "Stalls, Row 6, Seat 7".
type spokenSeats struct {
	words  *i18n.Words
	event  *catalog.Event
	labels map[string][]string // by their last words
}

// LabelSpoken replaces the items of a field's list that name a seat in words with that seat's label.
func LabelSpoken(v *Visit, e *catalog.Event, field string, items []string) (labelled []string, _ error) {
	if len(items) > maxSpokenSeats*maxSpokenParts || !i18n.HasWords(strings.Join(items, " "), v.Words.T("seat")) {
		return items, nil
	}
	drawing, err := ReadDrawing(v.R.Context(), v, e)
	if err != nil {
		return nil, err
	}
	seats := spokenSeats{v.Words, e, map[string][]string{}}
	for _, label := range drawing.Labels() {
		seats.labels[lastWord(label)] = append(seats.labels[lastWord(label)], label)
	}
	for len(items) > 0 {
		found, taken := seats.firstIn(items)
		if len(found) > 1 {
			return nil, InvalidAt(field, "“%s” fits several seats. Add the section, as in “%s”.",
				strings.Join(items[:taken], ", "), seats.nameOf(found[0]))
		}
		if _, kind, hasKind := strings.Cut(items[taken-1], "="); hasKind && found[0] != items[0] {
			found[0] += "=" + kind
		}
		labelled, items = append(labelled, found[0]), items[taken:]
	}
	return labelled, nil
}

func lastWord(text string) string {
	words := append([]string{""}, i18n.PlainWords(text)...)
	return words[len(words)-1]
}

func (s spokenSeats) nameOf(label string) string {
	return s.event.PlaceName(s.words, label, false).Name
}

// firstIn returns the labels that fit the first items of a list, and how many items those are. If none fits, it returns
// the first item.
func (s spokenSeats) firstIn(items []string) (found []string, taken int) {
	for taken = 1; taken <= min(len(items), maxSpokenParts); taken++ {
		text, _, _ := strings.Cut(strings.Join(items[:taken], " "), "=")
		for _, label := range s.labels[lastWord(text)] {
			if label == text {
				return items[:1], 1
			}
			if namesSeat(i18n.PlainWords(text), i18n.PlainWords(s.nameOf(label))) {
				found = append(found, label)
			}
		}
		if len(found) > 0 {
			return found, taken
		}
	}
	return items[:1], 1
}

// namesSeat reports whether typed words end with the row and the seat of a name. Any words before must be in its section.
func namesSeat(typed, name []string) bool {
	const rowAndSeat = 4 // words
	section := max(0, len(name)-rowAndSeat)
	before := len(typed) - len(name[section:])
	return before >= 0 && slices.Equal(typed[before:], name[section:]) &&
		!slices.ContainsFunc(typed[:before], func(word string) bool { return !slices.Contains(name[:section], word) })
}
