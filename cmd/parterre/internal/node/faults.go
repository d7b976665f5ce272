package node

import (
	"fmt"
	"log/slog"
	"os"
	"syscall"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cluster"
)

// registerFaults creates the hidden flags by which `parterre-bench chaos` breaks a node on purpose.
func (c *Config) registerFaults(f *pflag.FlagSet) {
	f.StringVar(&c.FaultDisk, "fault-disk", "", "file that says how this node's disk misbehaves")
	f.StringVar(&c.FaultClock, "fault-clock", "", "file that says how this node's clock misbehaves")
	f.Lookup("fault-disk").Hidden = true
	f.Lookup("fault-clock").Hidden = true
}

// FollowFaults replaces this process by the program parterre-faults if the flags ask for faults, since the normal build
// has no code to cause them. It is a variable, so that tests and the build with the tag faults can replace it.
var FollowFaults = func(_ *cluster.Config, diskFile, clockFile string, _ *slog.Logger) error {
	if diskFile+clockFile == "" {
		return nil
	}

	const needsProgram = "--fault-disk and --fault-clock need %s-faults, which `make build` builds: %w"
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf(needsProgram, self, err)
	}
	err = syscall.Exec(self+"-faults", os.Args, os.Environ()) // it returns only if it fails
	return fmt.Errorf(needsProgram, self, err)
}
