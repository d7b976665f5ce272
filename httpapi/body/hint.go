package body

import "strings"

// Hint returns what to add to the refusal of an unknown word: the known word that was probably meant, or else the
// known words. It returns "" if no word is known.
func Hint(word string, known []string) string {
	const maxListed = 20
	if meant := nearest(word, known); meant != "" {
		return "; did you mean " + meant + "?"
	}
	if len(known) > maxListed {
		return "; choose from " + strings.Join(known[:maxListed], ", ") + ", …"
	}
	if len(known) > 0 {
		return "; choose from " + strings.Join(known, ", ")
	}
	return ""
}

// nearest returns the known word that differs least from word, apart from case and separators, or "" if all differ in
// more than a slip.
func nearest(word string, known []string) (meant string) {
	const longest = 64
	if len(word) > longest {
		return ""
	}
	typed := bare(word)
	least := min(len(typed)/4, 2) + 1
	for _, k := range known {
		if distance := editDistance(typed, bare(k)); distance < least {
			meant, least = k, distance
		}
	}
	return meant
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "")

func bare(word string) string { return separators.Replace(strings.ToLower(word)) }

// editDistance returns how many bytes must be added, removed, replaced or swapped with a neighbour to turn a into b.
func editDistance(a, b string) int {
	older, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := range len(a) {
		row[0] = i + 1
		for j := range len(b) {
			row[j+1] = min(last[j], last[j+1], row[j]) + 1
			if a[i] == b[j] {
				row[j+1] = last[j]
			} else if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], older[j-1]+1)
			}
		}
		older, last, row = last, row, older
	}
	return last[len(b)]
}
