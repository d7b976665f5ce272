package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/importer"
	"github.com/parterre/parterre/cmd/cli"
)

// This file has `parterre chart check`, which prints the problems of a chart's file, or a summary of a valid chart.

func newChartCheck(std cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE",
		Short: "Show all errors of a chart, or a summary",
		Long: "Show all errors of a chart, with the path of each field, or a summary if it is valid.\n" +
			"FILE may be - for standard input. Exit code 0: valid; 1: invalid.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			data, err := readIn(cmd, args[0], chart.MaxDocumentBytes)
			if err != nil {
				return err
			}

			d, _, err := importer.Read(data, importer.Chart, nil) // nil = keep the chart's own focal point
			if err != nil {
				// For another program's drawing, the advice to import it helps more than the parser's error.
				err = explain(std.Out, cmp.Or(importer.RefuseOthers(data), err))
				return cli.Fail(cli.ExitFailure, fmt.Errorf("%s: %w", args[0], err))
			}

			err = summarize(std.Out, d)
			return cli.Fail(cli.ExitFailure, err) // nil if err is nil
		},
	}
}

// explain writes a chart's problems, one per line, and returns a summary error.
func explain(w io.Writer, err error) error {
	var invalid *chart.Invalid
	if !errors.As(err, &invalid) {
		return err
	}

	for _, p := range invalid.Problems {
		fmt.Fprintln(w, p)
	}
	switch n := len(invalid.Problems); n {
	case 1:
		return errors.New("1 problem")
	case chart.MaxProblems:
		return fmt.Errorf("%d problems or more: further ones are not shown", n)
	default:
		return fmt.Errorf("%d problems", n)
	}
}

// inventory counts a chart's contents.
type inventory struct {
	rows, seats, accessible, companions, restricted int
	whole, bySeat                                   int // tables that are sold whole, or by seat
	chairs                                          int // at the tables that are sold whole
	standing                                        int64
	byCategory                                      map[string]int64 // counts all places for sale
}

func takeInventory(d *chart.Document) inventory {
	n := inventory{byCategory: map[string]int64{}}
	for i := range d.Sections {
		n.rows += len(d.Sections[i].Rows)
	}
	d.EachSeat(func(_ *chart.Section, _ *chart.Row, seat chart.Seat) { n.addSeat(&seat) })

	for _, t := range d.Tables {
		if t.Book == chart.BookWhole {
			n.whole++
			n.chairs += int(t.Seats)
			n.byCategory[t.Category]++
		} else {
			n.bySeat++
			n.seats += int(t.Seats)
			n.byCategory[t.Category] += t.Seats
		}
	}

	for _, a := range d.Areas {
		n.standing += a.Capacity
		n.byCategory[a.Category] += a.Capacity
	}
	return n
}

func (n *inventory) addSeat(seat *chart.Seat) {
	n.seats++
	n.byCategory[seat.Category]++

	if seat.Accessible {
		n.accessible++
	}
	if seat.Companion {
		n.companions++
	}
	if seat.RestrictedView {
		n.restricted++
	}
}

// printReordered names the rows or sections whose seats or rows are drawn in another order than the file lists them.
// Neighbours follow from the drawing, which may surprise the chart's author.
func printReordered(w io.Writer, what string, names []string) {
	const maxNames = 5
	if len(names) == 0 {
		return
	}

	list := strings.Join(names[:min(len(names), maxNames)], ", ")
	more := ""
	if len(names) > maxNames {
		more = fmt.Sprintf(" and %d more", len(names)-maxNames)
	}
	fmt.Fprintf(w, "neighbours\tby position, not in the listed order: %s %s%s\n", what, list, more)
}

// summarize prints a chart's inventory.
func summarize(w io.Writer, d *chart.Document) error {
	n := takeInventory(d)
	categories := make([]string, len(d.Categories))
	for i, c := range d.Categories {
		categories[i] = fmt.Sprintf("%s (%d places)", c.Key, n.byCategory[c.Key])
	}

	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "name\t%s\n", d.Name)
	fmt.Fprintf(table, "seats\t%d numbered, in %d rows of %d sections\n", n.seats, n.rows, len(d.Sections))
	fmt.Fprintf(table, "accessible\t%d wheelchair places, %d companion seats\n", n.accessible, n.companions)
	fmt.Fprintf(table, "restricted\t%d seats with a restricted view\n", n.restricted)
	fmt.Fprintf(table, "categories\t%d: %s\n", len(d.Categories), strings.Join(categories, ", "))
	fmt.Fprintf(table, "areas\t%d with %d places\n", len(d.Areas), n.standing)
	fmt.Fprintf(table, "tables\t%d sold whole with %d chairs, %d sold by seat\n", n.whole, n.chairs, n.bySeat)

	if len(d.Floors) > 0 {
		names := make([]string, len(d.Floors))
		for i, f := range d.Floors {
			names[i] = cmp.Or(f.Name, f.Key)
		}
		fmt.Fprintf(table, "floors\t%d: %s\n", len(names), strings.Join(names, ", "))
	}
	if covered := importer.Covered(d); covered != "" { // a warning about seats that are drawn on top of each other
		fmt.Fprintf(table, "covered\t%s\n", covered)
	}
	rows, sections := d.Reordered()
	printReordered(table, "seats of rows", rows)
	printReordered(table, "rows of sections", sections)
	return table.Flush()
}
