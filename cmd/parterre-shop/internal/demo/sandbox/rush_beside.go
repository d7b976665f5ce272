package sandbox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
)

const (
	maxRounds = 100
	// A run with delays has so many times the buyers, who mostly wait. It has more purchases, too, since the cores are
	// idle while its last buyers wait.
	delayedBuyers, delayedPurchases = 16, 6
)

// comparison measures two builds in turns, with the same buyers. Each run has new nodes and a new shop.
type comparison struct {
	usual  *rushed // has the flags, and never runs
	beside string  // the other build's node; "" = nothing is compared
	rounds int
}

// turn is a run of each round.
type turn struct {
	name  rush.Run
	node  string
	flags rushFlags
}

func (c *comparison) checkFlags(f *pflag.FlagSet) error {
	switch {
	case c.beside == "" && f.Changed("rounds"):
		return errors.New("--rounds needs --beside")
	case c.beside != "" && f.Changed("postgres"):
		return errors.New("give --beside or --postgres, not both: each run needs a new database")
	case c.rounds < 1 || c.rounds > maxRounds:
		return fmt.Errorf("--rounds must be 1 to %d", maxRounds)
	}
	return nil
}

func (c *comparison) turns() []turn {
	plain, delayed := c.usual.rushFlags, c.usual.rushFlags
	plain.providerDelay, plain.mailDelay = 0, 0
	other := plain
	other.noAttachments = false
	turns := []turn{{rush.OtherBuild, c.beside, other}, {rush.ThisBuild, c.usual.node, plain}}
	if !plain.noAttachments {
		linked := plain
		linked.noAttachments = true
		turns = append(turns, turn{rush.WithoutAttachments, c.usual.node, linked})
	}
	if delayed.providerDelay+delayed.mailDelay > 0 {
		delayed.buyers = min(delayed.buyers*delayedBuyers, replay.MaxAtOnce)
		delayed.purchases *= delayedPurchases
		prompt := delayed // more buyers share more commits, which would hide what the delays cost
		prompt.providerDelay, prompt.mailDelay = 0, 0
		turns = append(turns, turn{rush.WithoutDelays, c.usual.node, prompt}, turn{rush.WithDelays, c.usual.node, delayed})
	}
	return turns
}

// run prints the comparison. The report of each run goes to the stream for progress.
func (c *comparison) run(ctx context.Context) error {
	rounds, turns, progress := make(rush.Rounds, c.rounds), c.turns(), c.usual.Std.Err
	for i := range rounds {
		rounds[i] = map[rush.Run]rush.Report{}
		for _, t := range turns {
			fmt.Fprintf(progress, "\nRound %d of %d: %s.\n", i+1, c.rounds, t.name)
			r := newRushed(cli.Streams{Out: progress, Err: progress}, t.flags)
			r.node, r.json = t.node, ""
			if err := r.rush(ctx); err != nil {
				return fmt.Errorf("round %d, %s: %w", i+1, t.name, err)
			}
			rounds[i][t.name] = r.report
		}
		slices.Reverse(turns) // a machine that gets slower must favour no build
	}
	rounds.Print(c.usual.Std.Out)
	return c.usual.writeJSON(rounds)
}
