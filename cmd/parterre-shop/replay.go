package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/replay"
	"github.com/parterre/parterre/internal/guard"
)

// replayed is an on-sale that is played through a shop of its own.
type replayed struct {
	*demo
	std     cli.Streams
	trace   string
	speed   float64
	budgets map[string]string

	limits      replay.Budgets
	events      []*replay.Event
	paymentHost string // the only payment page that buyers may open; "" = any
}

func newReplay(std cli.Streams) *cobra.Command {
	r := &replayed{demo: newDemoShop(std), std: std}
	r.demo.open, r.addressHeader = r.openEvents, replay.AddressHeader
	cmd := &cobra.Command{
		Use:   "replay",
		Short: "Play a trace of an on-sale through a shop, as buyers' browsers do",
		Long: "Play a trace from `parterre-bench trace` through a shop of its own, as buyers' browsers do: event page,\n" +
			"seat map, cart, payment, tickets. It says how long each step took, how many calls a second the payment\n" +
			"provider had to bear, and whether money and tickets agree. Exit code 1: they do not, or a step took longer\n" +
			"than its budget for more than one buyer in a hundred.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if r.trace == "" || r.speed <= 0 {
				return errors.New("--trace must name a file, and --speed must be above 0")
			}
			if r.limits, err = readBudgets(r.budgets); err != nil {
				return err
			}
			return cli.Fail(cli.ExitFailure, r.run(cmd.Context(), r.play))
		},
	}
	r.playFlags(cmd.Flags())
	return cmd
}

func (r *replayed) playFlags(f *pflag.FlagSet) {
	r.flags(f)
	f.StringVar(&r.trace, "trace", "", "trace to play, from parterre-bench trace")
	f.Float64Var(&r.speed, "speed", 1, "how many times faster than the trace")
	f.StringToStringVar(&r.budgets, "budget", nil, "how long a step may take, as hold=500ms,ticket=2s; steps: "+
		strings.Join(replay.Steps, ", "))
}

// readBudgets returns the default budgets, overridden by the flags.
func readBudgets(flags map[string]string) (replay.Budgets, error) {
	budgets := replay.DefaultBudgets()
	for _, step := range slices.Sorted(maps.Keys(flags)) {
		budget, err := typed.Duration(flags[step])
		if _, known := budgets[step]; !known || err != nil || budget <= 0 {
			return nil, fmt.Errorf("--budget: %s=%s: want one of %s and a time, as 500ms", step, flags[step],
				strings.Join(replay.Steps, ", "))
		}
		budgets[step] = budget
	}
	return budgets, nil
}

// run starts the shop, calls play once it serves, and stops it.
func (r *replayed) run(ctx context.Context, play func(context.Context) error) error {
	r.bank.Second = time.Duration(float64(time.Second) / r.speed) // its limits are for seconds of the trace
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var playing sync.WaitGroup
	var played error
	r.ready = func() {
		guard.Process("a replay with a missing part measures nothing").GoIn(&playing, func() {
			defer stop()
			played = play(ctx)
		})
	}
	err := r.start(ctx)
	stop()
	playing.Wait()
	return errors.Join(err, played)
}

// openTrace opens a trace with one of package trace's functions. The caller closes the file.
func (r *replayed) openTrace(read func(io.Reader) (*trace.Reader, error)) (*os.File, *trace.Reader, error) {
	file, err := os.Open(r.trace)
	if err != nil {
		return nil, nil, err
	}
	reader, err := read(bufio.NewReader(file))
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("%s: %w", r.trace, err), file.Close())
	}
	return file, reader, nil
}

func (r *replayed) openEvents(ctx context.Context, _ string) error {
	file, front, err := r.openTrace(trace.ReadFront) // recorded ones have events anywhere
	if err != nil {
		return err
	}
	r.events, err = replay.Open(ctx, r.core, front, r.speed)
	return errors.Join(err, file.Close())
}

// playTrace plays the trace. It returns a result even if it was interrupted.
func (r *replayed) playTrace(ctx context.Context) (*replay.Result, error) {
	file, source, err := r.openTrace(trace.NewReader)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	o := r.options()
	o.Source = source
	return replay.Play(ctx, o)
}

func (r *replayed) options() *replay.Options {
	return &replay.Options{
		Events: r.events, Speed: r.speed, Shop: r.url, Provider: r.paymentHost, Core: r.core, Progress: r.std.Err,
	}
}

func (r *replayed) play(ctx context.Context) error {
	result, err := r.playTrace(ctx)
	if result == nil {
		return err
	}
	r.print(result)
	if err == nil { // the run was not interrupted
		err = r.compare(ctx)
	}
	if err != nil {
		return err
	}
	if broken := result.Broken(r.limits); len(broken) > 0 {
		return fmt.Errorf("over the budget: %s", strings.Join(broken, ", "))
	}
	return nil
}

func (r *replayed) print(result *replay.Result) {
	result.Print(r.std.Out, r.limits)
	result.PrintCalls(r.std.Out, r.bank.Calls(), r.speed)
}

// compare waits until the last purchases are settled.
func (r *replayed) compare(ctx context.Context) error {
	totals, err := replay.Agree(ctx, r.core, r.bank, replay.Names(r.events)...)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.std.Out, "\n%d places sold; the provider took %d and gave back %d, in minor units.\n", totals.Places,
		totals.Captured, totals.Refunded)
	if len(totals.Differences) > 0 {
		return fmt.Errorf("money and tickets do not agree:\n%s", strings.Join(totals.Differences, "\n"))
	}
	if totals.Captured > 0 || totals.Places > 0 {
		fmt.Fprintln(r.std.Out, "Money and tickets agree, purchase by purchase.")
	}
	return nil
}
