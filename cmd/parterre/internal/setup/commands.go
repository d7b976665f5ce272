package setup

import (
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

// Commands creates the commands that set a host up, back it up, and bring its data back.
func Commands(std cli.Streams) []*cobra.Command {
	return []*cobra.Command{newSetup(std), newBackup(std), newRestore(std), newRecover(std)}
}
