package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	drawn "github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/replay"
	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/bench/tour"
	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/cli/settingsfile"
)

// tourConfig holds the flags of `parterre-bench tour`.
type tourConfig struct {
	day         tour.Day
	shoppers    traceConfig
	replay      replayConfig
	admitWithin time.Duration
	page, out   string
}

// tourGroup is the group of the tour's events.
const tourGroup = "tour"

// ofTheDay are the flags of `parterre-bench trace` that a tour derives from its day.
var ofTheDay = []string{
	"venue", "seats", "standing", "tables", "out", "event", "users", "users-per-ticket", "minutes", "admit",
	"bot-sessions", "bot-requests",
}

func newTour(std cli.Streams) *cobra.Command {
	c := tourConfig{shoppers: traceConfig{parameters: trace.DefaultParameters()}}
	cmd := &cobra.Command{
		Use:   "tour FILE",
		Short: "Replay the on-sale of a whole tour to scale, with codes, waiting rooms and robots, and show it on the desk",
		Long: "Replay the on-sale of a whole tour to scale on three fresh nodes. FILE has a flag on each line, as in\n" +
			"bench/tour/2022-11-15.yaml. Exit code 1: a promise was broken, or a person with a code saw an error.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.read(cmd.Flags(), args[0]); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			return cli.Fail(cli.ExitFailure, c.run(cmd.Context(), std))
		},
	}
	c.register(cmd.Flags())
	return cmd
}

func (c *tourConfig) register(f *pflag.FlagSet) {
	d, r := &c.day, &c.replay
	f.StringVar(&d.Title, "title", "An on-sale", "title of the page")
	f.IntVar(&d.Shows, "shows", 0, "shows that go on sale at once")
	f.Int64Var(&d.Tickets, "tickets", 0, "tickets of all shows, at full size")
	f.Int64Var(&d.WithCode, "with-code", 0, "people with a code, at full size")
	f.Int64Var(&d.Visitors, "visitors", 0, "visitors with and without a code, at full size")
	f.Int64Var(&d.Requests, "requests", 0, "requests of the whole day, at full size")
	f.DurationVar(&d.Length, "day", 12*time.Hour, "time within which the requests of --requests came")
	f.Int64Var(&d.Scale, "scale", 1, "divides seats, people and the rate of requests")
	f.Int64Var(&d.Speed, "speed", 1, "divides the shoppers' times")
	r.room, r.invitations = replay.DefaultRooms(replay.Random), true
	f.DurationVar(&r.room.Before, "room-opens-after", 15*time.Minute, "time from the first arrivals to the draw")
	f.DurationVar(&c.admitWithin, "admit-within", 45*time.Minute, "time in which a room can call all people with a code")
	f.DurationSliceVar(&r.killLeaderAt, "kill-leader-at", nil, "kill the leader at these times, and start it again")
	f.IntVar(&r.connections, "connections", 1_024, "connections at most, spread over the nodes")
	f.StringVar(&c.page, "page", "127.0.0.1:8070", "address that leads a browser to the on-sale desk")
	f.StringVar(&c.out, "report", "record-report", "directory for the trace, the conclusion, and the replay's report")
	r.flags(f)
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.shoppers.register(all)
	all.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(ofTheDay, flag.Name) {
			f.AddFlag(flag)
		}
	})
}

// read sets the flags that the command line has not set from a file, and completes the configuration.
func (c *tourConfig) read(f *pflag.FlagSet, file string) error {
	settings, err := settingsfile.Read(file)
	if err != nil {
		return err
	}
	for _, s := range settings {
		flag, err := s.Flag(f)
		if err != nil {
			return err
		}
		if flag.Changed || s.IsNull {
			continue
		}
		if err := flag.Value.Set(s.Value); err != nil {
			return s.Wrong(err)
		}
	}
	if err := c.day.Check(); err != nil {
		return err
	}
	if c.admitWithin <= 0 {
		return errors.New("admit-within: want a positive time")
	}
	p, r := &c.shoppers.parameters, &c.replay
	p.Event, p.Users, p.BotSessions, p.BotRequests = tourGroup+":show", c.day.Shoppers(), 0, 0
	r.trace = filepath.Join(c.out, "tour.trace")
	r.speed, r.output, r.reportDir = fmt.Sprint(c.day.Speed), "table", filepath.Join(c.out, "replay")
	r.clockSlack, r.room.PerMinute = 10*time.Millisecond, 1+int64(float64(p.Users)/c.admitWithin.Minutes())
	r.room.MaxInside = int64(p.Users)
	r.public = true
	c.shoppers.out = r.trace
	if _, err := r.validate(); err != nil {
		return err
	}
	return c.shoppers.finish(f)
}

// run writes the trace, and replays it.
func (c *tourConfig) run(ctx context.Context, std cli.Streams) error {
	// An arena keeps the shape of a stadium concert at any size: a horseshoe around the stage.
	hall, err := benchVenue{kind: drawn.Arena, seats: c.day.Seats(), seed: c.shoppers.venueSeed}.make()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.out, 0o755); err != nil {
		return err
	}
	p := c.shoppers.parameters
	seconds := p.DurationSeconds / float64(c.day.Speed)
	w := &tourWatch{board: tour.NewBoard(c.day, nil, p.DurationSeconds), std: std, page: filepath.Join(c.out, report.PageFile)}
	address, stop, err := w.serve(c.page)
	if err != nil {
		return fmt.Errorf("--page: %w", err)
	}
	defer stop()
	fmt.Fprintf(std.Out, "%s, at 1 : %d. The sale takes about %s. Watch it at http://%s\n", c.day.Title, c.day.Scale,
		report.Seconds(seconds), address)
	if _, err := writeTrace(c.replay.trace, func(out *bufio.Writer) (*trace.Summary, error) {
		return trace.GenerateTour(ctx, out, p, c.day.Tour(p.DurationSeconds), "stadium", hall)
	}); err != nil {
		return err
	}
	r := &replayRun{replayConfig: c.replay, std: std, speed: replay.Speed(c.day.Speed), name: c.day.Title}
	if err := r.open(); err != nil {
		return err
	}
	err = r.run(std, func(cluster *nodes.Cluster) error {
		if err := cluster.WaitReady(ctx); err != nil {
			return err
		}
		r.cluster, r.endpoints = cluster, cluster.Endpoints()
		w.follow(ctx, r)
		return r.play(ctx)
	})
	if err == nil && w.errors > 0 {
		err = errors.New("people with a code saw errors: if the machine was overloaded, raise --scale")
	}
	return err
}
