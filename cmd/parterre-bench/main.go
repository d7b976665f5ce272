// Command parterre-bench measures Parterre, replays traces, breaks clusters on purpose, and checks what they promised.
// It runs the nodes of the binary parterre beside it, or knows a cluster by its HTTP API only.
package main

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

func main() { cli.Main(newRoot) }

func newRoot(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "parterre-bench",
		Short: "Measure Parterre on this machine, break it, and check its promises",
	}
	cli.Group(root)
	compare := cli.PassOn("compare", "parterre-compare") // the drivers of other databases take a minute to compile
	compare.Hidden, compare.Short = false,
		"Sell the same orders with Parterre and the usual alternatives, and compare their speed"
	root.AddCommand(formerCommands(std)...)
	root.AddCommand(
		newDemo(std), newOrders(std), compare, newTrace(std), newReplay(std), newTour(std), newChaos(std), newStadium(std),
		newChaosSum(std), newRestart(std), newCell(std),
		newRejoin(std), newCheck(std), newDiff(std), newReport(std), newQuality(std), newRoom(std), cli.NewVersion(std),
	)
	return root
}

// commandLine returns the command as it was typed, for reports.
func commandLine() string { return "parterre-bench " + strings.Join(os.Args[1:], " ") }
