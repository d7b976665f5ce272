package ctl

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/waitroom/draw"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre room verify`. Visitors who come before a waiting room opens get a number in one of its lanes
// (queues), and a draw then gives each number a random place in line. Here a "place" is such a position, counted from
// 0. The draw follows from a seed, so anybody can compute it again.

// verifyConfig holds the settings of `parterre room verify`.
type verifyConfig struct {
	file, hash, lane string
	number           int64
	all              bool
	remarks          io.Writer // standard error, so that warnings stay out of the CSV
}

var (
	errNotDrawn  = errors.New("there was no draw yet, or the room does not use one")
	errOtherSeed = errors.New("the seed is NOT the one that was promised")
)

func newRoomVerify(std cli.Streams, c *roomConfig) *cobra.Command {
	v := verifyConfig{remarks: std.Err}
	cmd := &cobra.Command{
		Use:   "verify [EVENT]",
		Short: "Check that the draw is the one that was promised, and compute places from the published data",
		Long: "Check that the draw is the one that was promised, and compute places from the published data: the seed must have the\n" +
			"SHA-256 that was shown before the pre-queue opened (--hash, as you noted it then), and every place follows from the\n" +
			"seed, the lane, and how many numbers were drawn. With --file nothing is asked of any node: the file is what\n" +
			"GET /v1/events/EVENT/room or /v1/events/EVENT/rooms/ROOM answered.",
		Args: cobra.MaximumNArgs(1),
	}

	f := cmd.Flags()
	f.StringVar(&v.file, "file", "", "read the room's figures from a file; - = standard input")
	f.StringVar(&v.hash, "hash", "", "the seed's SHA-256 as published before the draw (default: the room's current value)")
	f.StringVar(&v.lane, "lane", "public", "lane whose draw is checked")
	f.Int64Var(&v.number, "number", -1, "show the place of this number")
	f.BoolVar(&v.all, "all", false, "list the place of every number that was drawn, as CSV")

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if (v.file == "") == (len(args) == 0) { // exactly one of them is needed
			return errors.New("name an event, or --file")
		}

		if v.file != "" {
			room, err := readRoomFile(cmd, v.file, c.room)
			if err != nil {
				return err
			}
			err = v.verify(room, std.Out)
			return cli.Fail(cli.ExitFailure, err)
		}

		return c.Run(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			room, err := api.Room(ctx, args[0], c.inRoom())
			if err != nil {
				return err
			}
			err = v.verify(room, std.Out)
			return cli.Fail(cli.ExitFailure, err)
		})
	}
	return cmd
}

// readRoomFile reads a room's figures as the API has returned them. wantedRoom is the value of --room, or "".
func readRoomFile(cmd *cobra.Command, file, wantedRoom string) (*client.Room, error) {
	data, err := readIn(cmd, file, chart.MaxDocumentBytes)
	if err != nil {
		return nil, err
	}

	var room client.Room
	if err := json.Unmarshal(data, &room); err != nil {
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf("%s: %w", file, err))
	}
	if wantedRoom != "" && wantedRoom != room.Room {
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf("%s does not show the room %s", file, wantedRoom))
	}
	return &room, nil
}

// verify checks the seed and recomputes the draw. A room publishes the hash of its seed before the draw, and the seed
// afterwards. So the organiser cannot choose the seed once the visitors have their numbers.
func (v *verifyConfig) verify(r *client.Room, out io.Writer) error {
	seed, err := parseSeed(r.Seed)
	if err != nil {
		return err
	}
	promised := cmp.Or(v.hash, r.SeedHash)
	hash := draw.SeedHash(seed)
	if got := hex.EncodeToString(hash[:]); got != promised || got != r.SeedHash {
		return fmt.Errorf("%w: its SHA-256 is %s, the promised hash is %s, and the room shows %s",
			errOtherSeed, got, promised, r.SeedHash)
	}

	laneIndex := slices.IndexFunc(r.Lanes, func(l client.LaneFigure) bool { return l.Lane == v.lane })
	if laneIndex < 0 {
		return fmt.Errorf("the room has no lane %q", v.lane)
	}
	lane := r.Lanes[laneIndex]
	d := draw.New(seed, uint8(laneIndex), lane.Drawn) // Drawn is how many numbers took part in the draw

	if v.hash == "" {
		fmt.Fprintln(v.remarks, "Without --hash, the seed is only compared with the hash that came with it, which does not "+
			"prove the promise.\nGive --hash the SHA-256 that was published before the draw.")
	}
	if v.all {
		return listPlaces(out, d)
	}

	printDraw(out, promised, lane, d)
	printOtherDraws(out, r)
	if v.number < 0 { // --number is not set
		return nil
	}
	return printPlace(out, uint64(v.number), lane, d)
}

func parseSeed(text string) (*[draw.SeedBytes]byte, error) {
	if text == "" {
		return nil, errNotDrawn
	}

	const wrongSeed = "the seed %q is not 32 bytes in hexadecimal"
	raw, err := hex.DecodeString(text)
	if err != nil {
		return nil, fmt.Errorf(wrongSeed, text)
	}
	if len(raw) != draw.SeedBytes {
		return nil, fmt.Errorf(wrongSeed, text)
	}
	return (*[draw.SeedBytes]byte)(raw), nil
}

func printDraw(out io.Writer, seedHash string, lane client.LaneFigure, d *draw.Draw) {
	fmt.Fprintf(out, "The seed is the one that was promised: its SHA-256 is %s.\n", seedHash)
	if d.Count() == 1 {
		fmt.Fprintf(out, "1 number of lane %s was drawn.\n", lane.Lane)
	} else {
		fmt.Fprintf(out, "%d numbers of lane %s were drawn.\n", d.Count(), lane.Lane)
	}
}

// printPlace prints the place in line that one number has got.
func printPlace(out io.Writer, number uint64, lane client.LaneFigure, d *draw.Draw) error {
	// Given is how many numbers the lane has handed out, from 0 on. It includes those that came after the draw.
	if number >= lane.Given {
		return fmt.Errorf("the number %d was not given: lane %s has %d", number, lane.Lane, lane.Given)
	}

	place := d.Place(number)
	reason := "drawn"
	if number >= d.Count() {
		reason = "it came after the draw, so its place is its number"
	}
	_, err := fmt.Fprintf(out, "Number %d has place %d (position %d; %s).\n", number, place, place+1, reason)
	return err
}

func listPlaces(out io.Writer, d *draw.Draw) error {
	w := bufio.NewWriter(out)
	fmt.Fprintln(w, "number,place")
	for n := range d.Count() {
		fmt.Fprintf(w, "%d,%d\n", n, d.Place(n))
	}
	return w.Flush()
}
