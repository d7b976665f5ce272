package ctl

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/cli"
)

// This file has `parterre ballot verify`, with which anybody can check a ballot's draw from its published record.
// Entries that are "set aside" keep their rank, but get no offer of tickets.

// maxRecordBytes has room for a million entries that are set aside, each on an indented line.
const maxRecordBytes = 32 << 20

// newBallot creates `parterre ballot verify`. A ballot gives its entries a random order. The order follows from a
// number that the public service drand publishes and signs, so anybody can compute it again.
func newBallot(std cli.Streams) *cobra.Command {
	cmd := &cobra.Command{Use: "ballot", Short: "Check the draw of a ballot"}
	cli.Group(cmd)
	cmd.AddCommand(newBallotVerify(std))
	return cmd
}

func newBallotVerify(std cli.Streams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify the random number in a ballot's record, and compute the ranks",
		Long: "Verify the random number in a ballot's record, and compute the ranks. The signature must be that of drand's\n" +
			"chain quicknet. It needs neither cluster nor network. FILE is the ballot's record.json; - = standard input.",
		Example: "  parterre ballot verify record.json --entry 3284",
		Args:    cobra.ExactArgs(1),
	}

	entry := cmd.Flags().String("entry", "", "show the rank of the entry with this `number`")
	all := cmd.Flags().Bool("all", false, "list all entries in the order of their ranks, as CSV")
	cmd.MarkFlagsMutuallyExclusive("entry", "all")

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		data, err := readIn(cmd, args[0], maxRecordBytes)
		if err != nil {
			return err
		}
		b, err := verifyBallot(data)
		if err != nil {
			return cli.Fail(cli.ExitFailure, fmt.Errorf("%s: %w", args[0], err))
		}

		switch {
		case *all:
			b.describe(std.Err) // standard output gets only the CSV
			err = b.listRanks(std.Out)
		case cmd.Flags().Changed("entry"):
			err = b.showEntry(std.Out, *entry)
		default:
			b.describe(std.Out)
		}
		return cli.Fail(cli.ExitFailure, err) // Fail returns nil if err is nil
	}
	return cmd
}

// drawnBallot is a verified record. Its SetAside is sorted.
type drawnBallot struct {
	beacon.Record
	ranks *beacon.Ranks
}

// verifyBallot parses a ballot's record, verifies drand's signature in it, and computes the ranks.
func verifyBallot(data []byte) (b *drawnBallot, err error) {
	b = &drawnBallot{}
	if err = json.Unmarshal(data, &b.Record); err != nil {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
			err = fmt.Errorf("%s cannot be this %s", wrong.Field, wrong.Value)
		}
		return nil, fmt.Errorf("this is no ballot's record: %w", err)
	}

	switch {
	case b.Count == 0:
		return nil, errors.New("count is 0 or missing, so there are no ranks")
	case b.SetAside == nil: // with a misspelt field name, no entry would count as set aside
		return nil, errors.New("set_aside is missing: write [] if no entry is set aside")
	}

	slices.Sort(b.SetAside)
	b.SetAside = slices.Compact(b.SetAside)
	b.ranks, err = beacon.Quicknet().Draw(&b.Record)
	return b, err
}

func (b *drawnBallot) isAside(entry uint64) bool {
	_, found := slices.BinarySearch(b.SetAside, entry)
	return found
}

// describe says what is verified, and what is left to the reader.
func (b *drawnBallot) describe(out io.Writer) {
	fmt.Fprintf(out, "The signature is that of drand's round %d, which appeared at %s.\n", b.Round,
		beacon.Quicknet().TimeOf(b.Round).UTC().Format(time.RFC3339))
	fmt.Fprintf(out, "Ballot: %+q. Entries: %d. Set aside: %d.\n", b.Ballot, b.Count, len(b.SetAside))
	if len(b.EarlierRounds) > 0 {
		fmt.Fprintf(out, "The organiser had announced other rounds before: %v. Ask why.\n", b.EarlierRounds)
	}
	fmt.Fprintln(out, "The draw is fair only if this name, count and round were public before that time.")
}

func (b *drawnBallot) showEntry(out io.Writer, text string) error {
	number, err := typed.Whole(text)
	if err != nil {
		return fmt.Errorf("--entry %w", err)
	}
	entry := uint64(number)
	if number < 1 || entry > b.Count {
		return fmt.Errorf("--entry must be from 1 to %d", b.Count)
	}

	b.describe(out)
	fmt.Fprintf(out, "Entry %d has rank %d.\n", entry, b.ranks.Of(entry))
	if b.isAside(entry) {
		fmt.Fprintln(out, "It was set aside, and gets no offer.")
	}
	return nil
}

func (b *drawnBallot) listRanks(out io.Writer) error {
	w := bufio.NewWriter(out)
	fmt.Fprintln(w, "entry,rank,set_aside")
	for rank := uint64(1); rank <= b.Count; rank++ {
		entry := b.ranks.At(rank)
		if _, err := fmt.Fprintf(w, "%d,%d,%t\n", entry, rank, b.isAside(entry)); err != nil {
			return err
		}
	}
	return w.Flush()
}
