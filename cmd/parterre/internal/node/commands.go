package node

import (
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

// Commands creates the commands that run a node, or prepare its start.
func Commands(std cli.Streams) []*cobra.Command {
	return []*cobra.Command{newServe(std), newConfig(std), newMoved(std)}
}
