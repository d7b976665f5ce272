package commands

import (
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/released"
)

func TestReleasedCommandsAndFlagsStay(t *testing.T) {
	released.CheckCommands(t, NewRoot(cli.Streams{Out: t.Output(), Err: t.Output()}))
}
