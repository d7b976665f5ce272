package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/bench/chaos"
	"github.com/parterre/parterre/cmd/cli"
)

// chaosConfig holds the flags of `parterre-bench chaos`.
type chaosConfig struct {
	chaos.Options
	minutes              float64
	faults, keep, record string
	// availability is how often each kind is measured alone, or 0 for a normal run.
	availability int
	// isOneShow is set by `parterre-bench stadium`, which has no schedule.
	isOneShow bool
}

const keepUsage = "directory for the logs, data and history of a failed run; default: a new temporary directory"

func newChaos(std cli.Streams) *cobra.Command {
	c := chaosConfig{}
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject faults into real nodes, on a schedule made from a seed, and check the clients' history",
		Long: "Start three or five nodes, load all of them with every operation, and kill, stop, cut off, slow down, fill and confuse\n" +
			"them by a schedule made from --seed, one fault at a time and many together. Then heal the cluster, and check it. Exit\n" +
			"code 1: a promise was broken, or the run could not be checked; logs, data and history of such a run are kept.\n\n" +
			"--faults names kinds, groups of kinds (kill, stop, term, operator, net, disk, clock, member, client)\n" +
			"or all; -word leaves one out:\n  " +
			wrapKinds() + ",\n  and, with --loop, only if named: disk-fill, power-leader, power-all",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runChaos(cmd, &c, std) },
	}
	f := cmd.Flags()
	f.Uint64Var(&c.Seed, "seed", 0, "seed of the schedule; 0 = a new seed, which is printed")
	f.Float64Var(&c.minutes, "minutes", 10, "how long faults are injected")
	f.StringVar(&c.faults, "faults", "all", "kinds of fault")
	f.IntVar(&c.Nodes, "nodes", 3, "3 or 5")
	f.StringVar(&c.LogStore, "log-store", "wal", "wal or bolt")
	f.StringVar(&c.keep, "keep", "", keepUsage)
	f.StringVar(&c.OldBinary, "old-binary", "",
		"start most nodes on this binary of another version, and upgrade them after two thirds of the run")
	f.DurationVar(&c.RoundLength, "round", 0, "length of a round of faults, after which the cluster is healed; 0 = 12s")
	f.DurationVar(&c.Gap, "gap", 0, "mean time between two faults that may overlap; 0 = 700ms")
	f.IntVar(&c.Alone, "alone", 0, "how many of 100 rounds have one fault at a time; 0 = 40")
	f.DurationVar(&c.Think, "think", chaos.DefaultThink, "mean time between two calls of one of the load's workers")
	f.StringVar(&c.record, "record", "",
		"file to which a line of JSON about the run is added, for parterre-bench chaos-sum")
	f.BoolVar(&c.Netns, "netns", false,
		"put the nodes into network namespaces (root, Linux) instead of a proxy between their peer ports")
	f.BoolVar(&c.Loop, "loop", false,
		"give each node a small file system of its own, on a loop device (root, Linux), for disk-fill and power cuts")
	f.StringVar(&c.FileSystem, "file-system", "ext4", "file system for --loop: ext4 or xfs")
	f.IntVar(&c.availability, "availability", 0,
		"instead of a schedule, inject each kind alone this many times, and measure gaps and failed requests")
	f.IntVar(&c.StadiumSeats, "stadium", 0,
		"instead of the usual load, sell stadiums of this many seats, with presales, partners and live prices")
	return cmd
}

func wrapKinds() string {
	var b strings.Builder
	for i, k := range chaos.Kinds() {
		switch {
		case i > 0 && i%8 == 0:
			b.WriteString(",\n  ")
		case i > 0:
			b.WriteString(", ")
		}
		b.WriteString(string(k))
	}
	return b.String()
}

// again returns the command that reproduces the schedule.
func (c *chaosConfig) again(cmd *cobra.Command) string {
	words := fmt.Sprintf("parterre-bench %s --seed %d", cmd.Name(), c.Seed)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if f.Name != "seed" && f.Name != "keep" && f.Name != "record" {
			words += " --" + f.Name + "=" + f.Value.String()
		}
	})
	return words
}

// complete derives options from the flags that do not set one directly.
func (c *chaosConfig) complete(std cli.Streams) (err error) {
	if c.Kinds, err = chaos.ParseKinds(c.faults); err != nil {
		return err
	}
	if c.Netns {
		c.Kinds = chaos.WithoutProxy(c.Kinds)
	}
	if c.Seed == 0 {
		c.Seed = rand.Uint64N(1 << 32)
	}
	c.Duration, c.Out = time.Duration(c.minutes*float64(time.Minute)), std.Out
	if c.Binary, err = cli.NodeBinary(); err != nil {
		return err
	}
	return c.Check()
}

func runChaos(cmd *cobra.Command, c *chaosConfig, std cli.Streams) (err error) {
	if err := c.complete(std); err != nil {
		return err
	}
	o := &c.Options
	if o.Dir, err = c.dir(); err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	again := c.again(cmd)
	fmt.Fprintln(std.Out, again)

	// Partial result: a run that could not be checked still has a result, which is printed and recorded.
	result, err := c.runScenario(cmd.Context())
	if result != nil {
		result.Print(std.Out)
		err = errors.Join(err, result.Err(), addRecord(c.record, result.Record(o, again)))
	}

	fmt.Fprintln(std.Out, "the same again:", again)
	if err == nil {
		return cli.Fail(cli.ExitFailure, os.RemoveAll(o.Dir))
	}
	fmt.Fprintln(std.Out, "kept:", o.Dir)
	return cli.Fail(cli.ExitFailure, err)
}

// runScenario runs the kind of test that the flags choose.
func (c *chaosConfig) runScenario(ctx context.Context) (*chaos.Result, error) {
	switch {
	case c.isOneShow:
		return chaos.Stadium(ctx, c.Options)
	case c.availability > 0:
		return chaos.Availability(ctx, c.Options, c.availability)
	default:
		return chaos.Run(ctx, c.Options)
	}
}

// dir creates a directory for the run.
func (c *chaosConfig) dir() (string, error) {
	if c.keep == "" {
		return os.MkdirTemp("", "parterre-chaos-")
	}
	dir := filepath.Join(c.keep, fmt.Sprintf("seed-%d-%s", c.Seed, c.LogStore))
	if err := os.MkdirAll(c.keep, 0o750); err != nil {
		return "", err
	}
	return dir, os.Mkdir(dir, 0o750)
}
