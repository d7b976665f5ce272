package setup

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/raftlog/archive"
)

// Commands creates the commands that set a host up, back it up, and bring its data back.
func Commands(std cli.Streams) []*cobra.Command {
	commands := []*cobra.Command{newSetup(std), newBackup(std), newRestore(std), newRecover(std)}
	for _, cmd := range commands {
		shareArchiveReading(cmd, std.Err)
	}
	return commands
}

// shareArchiveReading lets all steps of a command, and of its subcommands, share their listings of an archive, and
// report the progress of reading it.
func shareArchiveReading(cmd *cobra.Command, progress io.Writer) {
	for _, sub := range cmd.Commands() {
		shareArchiveReading(sub, progress)
	}

	if run := cmd.RunE; run != nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			cmd.SetContext(archive.ForCommand(cmd.Context(), progress))
			return run(cmd, args)
		}
	}
}
