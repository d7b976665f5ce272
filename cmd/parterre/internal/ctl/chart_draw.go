package ctl

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/svg"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// chartDrawConfig holds the settings of `parterre chart draw`.
type chartDrawConfig struct {
	AskConfig
	event string // the event whose state is drawn; "" = only the chart is drawn
	out   string // the file to write; "-" = standard output
}

func newChartDraw(std cli.Streams) *cobra.Command {
	c := chartDrawConfig{}
	cmd := &cobra.Command{
		Use:   "draw [FILE]",
		Short: "Draw a chart as SVG, or an event's current state",
		Long: "Draw a chart as one SVG file. With --event, also show the current state of each place: free, held, sold or\n" +
			"blocked; FILE may then be omitted, and the event's own chart is drawn. FILE may be - for standard input.\n" +
			"Exit code 1: the chart has faults, or is not the event's; 3: no node answered.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && c.event == "" {
				return errors.New("nothing to draw: name a FILE, or an event with --event")
			}

			var d *chart.Document
			if len(args) == 1 {
				var err error
				if d, err = readChart(cmd, args[0]); err != nil {
					return err
				}
			}
			return drawChart(cmd.Context(), c, std, d)
		},
	}

	f := cmd.Flags()
	f.StringVar(&c.event, "event", "", "key of an event whose state to draw")
	c.Register(f, 10*time.Second, "give up after this long")
	outFlag(cmd, &c.out)
	return cmd
}

// drawChart draws d, or the chart of the event if d is nil.
func drawChart(ctx context.Context, c chartDrawConfig, std cli.Streams, d *chart.Document) error {
	o := svg.Options{}
	if c.event != "" {
		err := c.Run(ctx, func(ctx context.Context, api *client.Client) (err error) {
			if d == nil {
				if d, err = askChart(ctx, api, c.event); err != nil {
					return err
				}
			}
			o.State, err = askState(ctx, api, c.event)
			return err
		})
		if err != nil {
			return err
		}
	}

	return writeImage(c.out, std, d, o)
}

func writeImage(out string, std cli.Streams, d *chart.Document, o svg.Options) error {
	var image bytes.Buffer
	if err := svg.Draw(&image, d, o); err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}
	return writeOut(out, std, image.Bytes())
}

// askChart fetches the chart that an event uses.
func askChart(ctx context.Context, api *client.Client, event string) (*chart.Document, error) {
	settings, err := api.Event(ctx, event)
	if err != nil {
		return nil, err
	}
	drawing, err := api.Chart(ctx, settings.Chart)
	if err != nil {
		return nil, err
	}

	d, err := chart.Parse(drawing)
	if err != nil {
		return nil, cli.Fail(cli.ExitFailure, err)
	}
	return d, nil
}

// askState fetches the states of an event's places, in the form that package svg expects.
func askState(ctx context.Context, api *client.Client, event string) (*svg.State, error) {
	m, err := api.SeatMap(ctx, event)
	if err != nil {
		return nil, err
	}

	s := &svg.State{
		Event: m.Event, Revision: m.Revision, Seats: m.States,
		Tables: make(map[string]byte, len(m.Tables)), Areas: make(map[string]svg.Counts, len(m.Areas)),
	}
	for _, t := range m.Tables {
		if t.State != "" {
			s.Tables[t.Table] = t.State[0] // svg wants the first letter of the state's name, such as f for "free"
		}
	}
	for _, a := range m.Areas {
		s.Areas[a.Area] = svg.Counts{Free: a.Free, Held: a.Held, Sold: a.Sold, Blocked: a.Blocked}
	}
	return s, nil
}
