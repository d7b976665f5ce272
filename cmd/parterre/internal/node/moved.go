package node

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
)

// newMoved creates `parterre moved`, with which an operator confirms that a data directory was moved and is not a
// second copy.
func newMoved(std cli.Streams) *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:   "moved --data DIR",
		Short: "Let a stopped node start from a data directory that was moved to another disk or place",
		Long: "Let a stopped node start from a data directory that was moved to another disk or place. Use it\n" +
			"only if the data was copied after the node's last stop, and never start the original again: an older\n" +
			"copy has forgotten votes and orders, and a seat could be sold twice.",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if err := cluster.Moved(data); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			_, err := fmt.Fprintf(std.Out, "The node may start from %s now. Never start it from the original again.\n", data)
			return cli.Fail(cli.ExitFailure, err) // nil if err is nil
		},
	}

	cmd.Flags().StringVar(&data, "data", "", "the data directory's new path")
	_ = cmd.MarkFlagRequired("data") // the flag exists
	return cmd
}
