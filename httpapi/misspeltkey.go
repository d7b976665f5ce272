package httpapi

import "regexp"

// This file catches a misspelt Idempotency-Key header, such as Idempotence-Key or X-Idem-Key.

// refuseMisspeltKey refuses a request without an Idempotency-Key, if another header was meant as the key. Its sender
// believes that a retry is harmless, and would sell twice.
func (r *request) refuseMisspeltKey() {
	for name := range r.Request.Header {
		if resemblesKeyHeader(name) {
			r.refuse(invalid(name, "is not a known header; did you mean "+headerKey+"?"))
			return
		}
	}
}

// shortKeyHeader matches abbreviations, such as X-Idem-Key.
var shortKeyHeader = regexp.MustCompile(`(?i)^(x[-_.]?)?idem(po?)?[-_.]?(key|id|token)$`)

// resemblesKeyHeader reports whether a header's name has a form of the word "idempotent", even with two typos.
func resemblesKeyHeader(name string) bool {
	const maxName = 64
	switch name {
	case "Accept", "Accept-Encoding", "Authorization", "Content-Length", "Content-Type", "User-Agent", headerPass:
		return false // these headers are in most requests, so they are spared the slow comparison below
	case headerReplayed: // a real header with that word, which is not meant as the key
		return false
	}
	const maxTypos = 2
	return shortKeyHeader.MatchString(name) || (len(name) <= maxName && typosFromKeyStem(name) <= maxTypos)
}

// typosFromKeyStem returns the fewest typos (letters added, left out or replaced) with which "idempoten" occurs
// anywhere in a name. It is the usual table of edit distances, in which a match may begin at any letter (P. Sellers,
// "The theory and computation of evolutionary distances: pattern recognition", J. Algorithms 1(4), 1980).
func typosFromKeyStem(name string) int {
	const stem = "idempoten"
	var typos [len(stem) + 1]int // typos[i] is the fewest typos with which stem[:i] ends at the current letter
	for i := range typos {
		typos[i] = i
	}

	least := len(stem)
	for _, letter := range []byte(name) {
		letter |= 'a' - 'A' // to lower case
		if letter < 'a' || letter > 'z' {
			continue
		}

		// This computes the table's next column in place. diagonal is the previous column's entry one row up.
		diagonal := 0
		for i := range len(stem) {
			if letter != stem[i] {
				diagonal++
			}
			distance := min(diagonal, typos[i]+1, typos[i+1]+1)
			diagonal = typos[i+1]
			typos[i+1] = distance
		}
		least = min(least, typos[len(stem)])
	}
	return least
}
