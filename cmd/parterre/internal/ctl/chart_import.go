package ctl

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/importer"
	"github.com/parterre/parterre/cmd/cli"
)

func newChartImport(std cli.Streams) *cobra.Command {
	var from, out, focal string
	cmd := &cobra.Command{
		Use:   "import [--from pretix|seatsio] FILE",
		Short: "Turn another system's seating plan into a chart",
		Long: "Turn another system's seating plan into a chart, and write it as JSON. Unsupported parts are listed\n" +
			"on standard error. FILE may be - for standard input. If the plan has no stage, give its position with\n" +
			"--focal: the nearest seats are the best. If people also sit behind the stage, name its front edge, or\n" +
			"their seats rank as high as the seats in front of it.\n" +
			"Exit code 1: the seating plan cannot be read, or the stage is not known.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			format := importer.Format(from)
			if format != "" && format != importer.Pretix && format != importer.SeatsIO {
				return fmt.Errorf("--from: want pretix or seatsio, not %q", from)
			}

			var stage *chart.Point // nil = the importer looks for the stage in the plan
			if cmd.Flags().Changed("focal") {
				stage = &chart.Point{}
				var rest string
				// The %s catches any text after the two numbers, which makes the count 3.
				if n, _ := fmt.Sscanf(focal, "%g,%g%s", &stage.X, &stage.Y, &rest); n != 2 {
					return fmt.Errorf("--focal: want x,y such as 350,-20, not %q", focal)
				}
			}

			data, err := readIn(cmd, args[0], importer.MaxBytes)
			if err != nil {
				return err
			}
			mayBeChart := format == "" && chart.CheckJSON(data) == nil && importer.FormatOf(data) == importer.Chart
			if mayBeChart {
				return fmt.Errorf("--from: %s is not a seating plan from pretix or seats.io; it may be a chart already",
					args[0])
			}

			document, notes, err := importer.Read(data, format, stage)
			if errors.Is(err, importer.ErrNoStage) {
				err = fmt.Errorf("%w: set --focal x,y to the point that the audience faces", err)
			}
			if err != nil {
				err = explain(std.Err, err) // prints each problem of an invalid chart, and returns only their count
				return cli.Fail(cli.ExitFailure, fmt.Errorf("%s: %w", args[0], err))
			}

			for _, n := range notes {
				fmt.Fprintln(std.Err, n)
			}
			return writeChart(out, std, document)
		},
	}

	cmd.Flags().StringVar(&from, "from", "", "the other system: pretix or seatsio (default: detected from the file)")
	cmd.Flags().StringVar(&focal, "focal", "",
		"x,y of the point that the audience faces, in the plan's units; default: where the plan has its stage")
	outFlag(cmd, &out)
	return cmd
}
