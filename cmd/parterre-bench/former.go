package main

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
)

// formerCommands creates the commands of the first release. Each is another name for a command of today, with the flags
// that it had. A flag without a counterpart is accepted, and says on standard error that it has no effect.
func formerCommands(std cli.Streams) []*cobra.Command {
	audit, judge := renamed("audit", newCheck(std), nil), renamed("judge", newCheck(std), nil)
	ignore(audit.Flags(), "orders", "all orders are read back")
	ignore(judge.Flags(), "save", "violations are printed, and no pictures are made")
	return []*cobra.Command{
		renamed("http", newOrders(std), nil), formerMany(std), formerKills(std), formerMemory(std), audit, judge,
	}
}

// renamed hides a command under a former name. Before it runs, its flags get the values that translate returns.
func renamed(name string, cmd *cobra.Command, translate func() (map[string]string, error)) *cobra.Command {
	cmd.Long = fmt.Sprintf("%s is a former name of `parterre-bench %s`.\n\n%s", name, cmd.Name(), cmd.Short)
	cmd.Use = name
	cmd.Hidden = true
	if translate == nil {
		return cmd
	}

	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		values, err := translate()
		if err != nil {
			return err
		}
		for flag, value := range values {
			if !cmd.Flags().Changed(flag) {
				err = errors.Join(err, cmd.Flags().Set(flag, value))
			}
		}
		return err
	}
	return cmd
}

func ignore(f *pflag.FlagSet, name, instead string) {
	if f.Lookup(name) == nil {
		f.String(name, "", "")
	}
	f.Lookup(name).Deprecated, f.Lookup(name).Hidden = "and has no effect: "+instead, true
}

func formerMany(std cli.Streams) *cobra.Command {
	cmd := newOrders(std)
	f := cmd.Flags()
	batch := f.Int("batch", 0, "operations of a batch (1 to 1000)")
	stream := f.Bool("stream", false, "measure streams")
	outstanding := f.Int("outstanding", 4096, "operations under way on all streams together")
	msgpack := f.Bool("msgpack", false, "streams in msgpack, not JSON")
	f.Bool("keyless", false, "")
	ignore(f, "keyless", "every operation has an idempotency key")
	return renamed("many", cmd, func() (map[string]string, error) {
		by := "batch:" + strconv.Itoa(*batch)
		switch {
		case *stream == (*batch > 0):
			return nil, errors.New("give either --stream or --batch N")
		case *stream && *msgpack:
			by = "msgpack:" + strconv.Itoa(*outstanding)
		case *stream:
			by = "stream:" + strconv.Itoa(*outstanding)
		}
		return map[string]string{"by": by}, nil
	})
}

func formerKills(std cli.Streams) *cobra.Command {
	cmd := newChaos(std)
	kills := cmd.Flags().Uint("kills", 10, "number of kills")
	for _, flag := range []string{"connections", "seats", "between"} {
		ignore(cmd.Flags(), flag, "chaos has its own load, and waits until the cluster has settled")
	}
	return renamed("kills", cmd, func() (map[string]string, error) {
		if *kills == 0 {
			return nil, errors.New("--kills: want a positive value")
		}
		return map[string]string{"faults": "kill-leader", "availability": fmt.Sprint(*kills)}, nil
	})
}

func formerMemory(std cli.Streams) *cobra.Command {
	cmd := newCell(std)
	sell := cmd.Flags().Duration("sell", 10*time.Second, "sell seats for this long")
	return renamed("memory", cmd, func() (map[string]string, error) {
		return map[string]string{"duration": sell.String(), "sold": "0", "seats": "50000", "connections": "64"}, nil
	})
}
