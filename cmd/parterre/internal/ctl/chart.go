package ctl

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/importer"
	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/filekind"
)

// newChart creates `parterre chart make|edit|draw|import|check|delete`. Only delete, and drawing an event's state, need
// a cluster.
func newChart(std cli.Streams) *cobra.Command {
	cmd := &cobra.Command{Use: "chart", Short: "Make, edit, draw, import and check charts: drawings of venues"}
	cli.Group(cmd)
	cmd.AddCommand(newChartMake(std), newChartEdit(std), newChartDraw(std), newChartImport(std), newChartCheck(std),
		newDelete(std, "CHART", "Delete a chart that no event uses from the cluster", (*client.Client).DeleteChart))
	return cmd
}

func newChartMake(std cli.Streams) *cobra.Command {
	var o venue.Options
	var out string
	cmd := &cobra.Command{
		Use:   "make",
		Short: "Generate a venue: a theatre, an arena or a stadium",
		Long: "Generate a venue with exactly that many numbered seats, and write its chart as JSON.\n" +
			"The same kind, number and seed give the same bytes. Standing places and whole tables are additional.",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			d, err := venue.Make(o)
			if err != nil {
				return err // only wrong arguments cause this, and an error without cli.Fail counts as a usage error
			}
			return writeChart(out, std, d)
		},
	}

	f := cmd.Flags()
	f.StringVar((*string)(&o.Kind), "kind", string(venue.Theatre), "theatre, arena or stadium")
	f.IntVar(&o.Seats, "seats", 2_000, fmt.Sprintf("numbered seats, %d to %d", venue.MinSeats, venue.MaxSeats))
	f.Uint64Var(&o.Seed, "seed", 1, "random seed; another seed gives another venue of the same size")
	outFlag(cmd, &out)
	return cmd
}

func outFlag(cmd *cobra.Command, out *string) {
	cmd.Flags().StringVar(out, "out", "-", "file to write; - = standard output")
}

// writeChart writes a chart in its canonical form, which a cluster also stores.
func writeChart(out string, std cli.Streams, d *chart.Document) error {
	return writeOut(out, std, append(d.Canonical(), '\n'))
}

// writeOut writes data to a file, or to standard output for "-".
func writeOut(out string, std cli.Streams, data []byte) (err error) {
	if out == "-" {
		_, err = std.Out.Write(data)
	} else {
		err = os.WriteFile(out, data, 0o644)
	}
	return cli.Fail(cli.ExitFailure, err)
}

// readIn reads a file, or standard input for "-". importer.Text converts it to UTF-8, with ordinary spaces. The limit
// applies to the converted bytes.
func readIn(cmd *cobra.Command, name string, limit int64) ([]byte, error) {
	in := cmd.InOrStdin()
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return nil, cli.Fail(cli.ExitFailure, err)
		}
		defer f.Close()
		in = f
	}

	// UTF-16 needs twice the bytes. Leave room for a byte order mark, a line end and one character past the limit.
	data, err := io.ReadAll(io.LimitReader(in, 2*(limit+4)))
	if err != nil {
		return nil, cli.Fail(cli.ExitFailure, err)
	}
	if kind := filekind.Of(data); kind != "" {
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf("%s is a picture or a document (%s), not JSON: "+
			"to trace a picture of a plan, start 'parterre chart edit' with a new file", name, kind))
	}

	data = bytes.TrimSuffix(importer.Text(data), []byte("\n"))
	if int64(len(data)) > limit {
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf("%s: larger than %d MiB", name, limit>>20))
	}
	return data, nil
}

// readChart reads and validates a chart.
func readChart(cmd *cobra.Command, name string) (*chart.Document, error) {
	data, err := readIn(cmd, name, chart.MaxDocumentBytes)
	if err != nil {
		return nil, err
	}

	d, err := chart.Parse(data)
	if err != nil {
		// For another program's drawing, the advice to import it helps more than the parser's error.
		err = cmp.Or(importer.RefuseOthers(data), err)
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf("%s: %w", name, err))
	}
	return d, nil
}
