// Command parterre-shop is a shop in front of a cluster: buyers choose seats, pay and have their tickets. It keeps
// names, addresses and payments in a database of its own, which the cluster never sees.
package main

import (
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/sandbox"
	"github.com/parterre/parterre/internal/gcpace"
)

func main() {
	gcpace.Start()
	cli.Main(newRoot)
}

func newRoot(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "parterre-shop", Short: "A shop for tickets, in front of a Parterre cluster"}
	cli.Group(root)
	root.AddCommand(withConfig(newServe(std), newCheck(std, os.Getenv), newBackup(std), newRecover(std, os.Getenv),
		newErase(std), newKeys(std), newRetire(std, os.Getenv, time.Now), newInvite(std, os.Getenv))...)
	root.AddCommand(newDemo(std), sandbox.NewReplay(std, serveStage), sandbox.NewRehearse(std, serveStage),
		sandbox.NewRush(std), newImport(std), newList(std), newSetup(std), cli.NewVersion(std))
	return root
}
