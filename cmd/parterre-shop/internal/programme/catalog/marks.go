package catalog

import "regexp"

var ballotMark = regexp.MustCompile(`^ballot-\d+-\d+-[0-9a-f]{24}$`)

// IsMark reports whether an allotment only records the closing of a ballot. It has no places, and staff do not see it.
func IsMark(allotment string) bool { return ballotMark.MatchString(allotment) }
