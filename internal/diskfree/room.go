package diskfree

import "math"

// Room is the size of a file system, and what is left of it. A size of 0 is unknown, or without a limit.
type Room struct {
	Bytes, FreeBytes   uint64
	Inodes, FreeInodes uint64
}

// Of returns the room on a file's disk, or the zero Room if it cannot be read. Only tests replace it.
var Of = measure

// Bytes returns the free bytes on a file's disk as the value of a metric; NaN = they are unknown.
func Bytes(file string) float64 {
	room := Of(file)
	if room.Bytes == 0 {
		return math.NaN()
	}
	return float64(room.FreeBytes)
}
