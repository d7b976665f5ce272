package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/bench/quality"
	"github.com/parterre/parterre/cmd/cli"
)

// qualityConfig holds the flags of `parterre-bench quality`.
type qualityConfig struct {
	venue  venue.Options
	rounds int
	insist bool
	out    string

	compare func(quality.Options) (*chart.Document, []*quality.Result, error) // tests replace it
}

func newQuality(std cli.Streams) *cobra.Command {
	c := qualityConfig{compare: quality.Compare}
	cmd := &cobra.Command{
		Use:   "quality",
		Short: "Compare the seating of best available and greedy allocators, with the same crowd and venue",
		Long: "Sell a venue to the same crowd by Parterre's best available and by greedy allocators, in this\n" +
			"process, and report the seating: medians over several venues and crowds, the least and the most in\n" +
			"brackets.",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return runQuality(c, std) },
	}
	f := cmd.Flags()
	f.StringVar((*string)(&c.venue.Kind), "kind", string(venue.Theatre), "theatre, arena or stadium")
	f.IntVar(&c.venue.Seats, "seats", 5_000, fmt.Sprintf("numbered seats, %d to %d", venue.MinSeats, venue.MaxSeats))
	f.Uint64Var(&c.venue.Seed, "seed", 7, "seed of the first round's venue and crowd; each further round has the next")
	f.IntVar(&c.rounds, "rounds", 5, "rounds, each with a venue and a crowd of its own")
	f.BoolVar(&c.insist, "insist", false, "parties accept only adjacent seats (default: they accept any seats)")
	f.StringVar(&c.out, "out", "",
		"directory for images of the first round when 80 % are taken, one SVG for each allocator")
	return cmd
}

func runQuality(c qualityConfig, std cli.Streams) error {
	if c.rounds < 1 {
		return fmt.Errorf("--rounds: want 1 or more, not %d", c.rounds)
	}

	runs := make([][]*quality.Result, c.rounds)
	for i := range runs {
		o := quality.Options{Venue: c.venue, Crowd: c.venue.Seed + uint64(i), Insist: c.insist}
		o.Venue.Seed = o.Crowd
		d, results, err := c.compare(o)
		if errors.Is(err, venue.ErrKind) || errors.Is(err, venue.ErrSeats) {
			return err // a mistake in the call: the venue cannot be made
		}
		if err != nil {
			return cli.Fail(cli.ExitFailure, err)
		}

		if i == 0 && c.out != "" {
			if err := drawQuality(c.out, d, results); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
		}
		runs[i] = results
	}
	return cli.Fail(cli.ExitFailure, quality.Report(std.Out, runs))
}

// drawQuality writes <allocator>.svg for each result.
func drawQuality(dir string, d *chart.Document, results []*quality.Result) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, r := range results {
		var image bytes.Buffer
		if err := quality.Draw(&image, d, r); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, r.Allocator+".svg"), image.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}
