package process

import (
	"os"
	"runtime"
	"strconv"
)

// Share returns the number of processors for each of several nodes on this machine, as a container's limit would give
// it. Go wakes a thread for each idle processor, which wastes time if the other nodes need that processor.
func Share(nodes int) int { return max(1, runtime.GOMAXPROCS(0)/max(1, nodes)) }

// Fixed reports whether the user has set the processors of all Go programs, with GOMAXPROCS.
func Fixed() bool { return os.Getenv("GOMAXPROCS") != "" }

// ShareOf returns the environment that gives a node its share, unless GOMAXPROCS is set already.
func ShareOf(nodes int) []string {
	if Fixed() {
		return nil
	}
	return []string{"GOMAXPROCS=" + strconv.Itoa(Share(nodes))}
}
