package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre room list` and `delete`, and the flag --room. A "draw" is the lottery that orders the
// visitors who came before a room opened. A room shows the event's other draws, also those of deleted rooms, so that an
// organiser cannot secretly repeat a draw.

// generalRoomLabel stands in tables for the general room, which has no name. An event can also have named rooms, each
// of which guards some of its allotments.
const generalRoomLabel = "(general)"

// nameRoom takes the value of --room. An empty value, as of an unset variable, must not mean the general room.
func (c *roomConfig) nameRoom(name string) error {
	if name == "" {
		return errors.New("name a room, or leave the flag out for the general room")
	}
	c.room = name
	return nil
}

func (c *roomConfig) inRoom() client.Option { return client.InRoom(c.room) }

// list shows the general room and the named rooms.
func (c *roomConfig) list(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	list, err := api.Rooms(ctx, args[0])
	if err != nil {
		return err
	}

	general, err := api.Room(ctx, args[0])
	if err == nil {
		list.Rooms = append([]client.Room{*general}, list.Rooms...)
	} else if client.CodeOf(err) != client.CodeUnknownRoom { // an event need not have a general room
		return err
	}

	return c.Print(out, list, func(out io.Writer) error {
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "ROOM\tMODE\tPHASE\tOPENS\tCLOSES\tWAITING\tINSIDE\tFREE\tALLOTMENTS")
		for _, r := range list.Rooms {
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\t%s\n",
				cmp.Or(r.Room, generalRoomLabel), r.Mode, r.Phase,
				timeOr(r.OpensAt, "at once"), timeOr(r.ClosesAt, "never"), r.Present, r.Inside, r.Free,
				strings.Join(r.Allotments, ","))
		}
		return table.Flush()
	})
}

const roomDeletionHelp = `Deleting a room ends its invitations, tokens and passes, and the proof of its draw.
To verify the draw later, first save the output of "parterre room show -o json".
Visitors of the event's other and later rooms see that a drawn room was deleted.`

func newRoomDelete(std cli.Streams, c *roomConfig) *cobra.Command {
	confirmed := false
	remove := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		if confirmed {
			return api.DeleteRoom(ctx, args[0], c.inRoom())
		}

		r, err := api.Room(ctx, args[0], c.inRoom())
		if err != nil {
			return err
		}
		e, err := api.Event(ctx, args[0], client.Strong())
		if err != nil {
			return err
		}

		if err := c.showRoom(out, r); err != nil {
			return err
		}
		fmt.Fprintf(c.remarks, "\n%s\n", roomDeletionHelp)
		printObstacles(c.remarks, r, e)
		_, err = fmt.Fprintln(c.remarks, "Nothing was changed. To delete this room, add --yes.")
		return err
	}

	cmd := c.command(std, "delete EVENT", "Delete a room, so that it can be made anew", cobra.ExactArgs(1), remove)
	cmd.Long = cmd.Short + ". Without --yes, the room is only shown.\n" + roomDeletionHelp + "\n" +
		"Close the room first, and let the visits end. If its places are on sale and have no other guard, pause the sale\n" +
		`with "parterre event state paused EVENT".`
	cmd.Flags().BoolVar(&confirmed, "yes", false, "delete the room")
	return cmd
}

// printObstacles writes what must happen before a room can be deleted, as far as its figures show it.
func printObstacles(out io.Writer, r *client.Room, e *client.Event) {
	hasQueue := r.Mode != "open" // the mode "open" lets everybody in; it is not the same as the phase "open"
	anyoneWaits := r.Called > 0 || slices.ContainsFunc(r.Lanes, func(l client.LaneFigure) bool { return l.Waiting > 0 })

	// An empty general room can be deleted without closing it.
	mustBeClosed := r.Room != "" || anyoneWaits || r.Inside > 0
	if hasQueue && r.Phase != "closed" && mustBeClosed {
		fmt.Fprintln(out, `The room is not closed. First close it with "parterre room close".`)
	}

	if r.Inside > 0 {
		fmt.Fprintf(out, "Visitors inside: %d. Wait until they have been idle for %d s and their holds have ended, "+
			"or let them leave (POST …/visitors/me/leave).\n", r.Inside, r.IdleSeconds)
	}

	isOnSale := e.State == "on_sale" && r.SaleOpensAt == nil // SaleOpensAt is set only until the sale opens
	if hasQueue && isOnSale && r.Free+r.Held > 0 {
		fmt.Fprintf(out, "The event is on sale. Unless another room would guard these places, pause the sale with "+
			"\"parterre event state paused %s\".\n", r.Event)
	}
}

// printOtherDraws writes a line for each other draw of a room's event.
func printOtherDraws(out io.Writer, r *client.Room) {
	// DeletedDraws counts all deleted draws, and OtherDraws lists only the largest.
	unlisted := r.DeletedDraws
	for _, d := range r.OtherDraws {
		fmt.Fprintf(out, "Another draw of this event: room %s, %d drawn, SHA-256 %s",
			cmp.Or(d.Room, generalRoomLabel), d.Drawn, d.SeedHash)
		if d.DeletedAt != nil {
			unlisted--
			fmt.Fprintf(out, "; deleted at %s", timeOr(d.DeletedAt, ""))
		}
		fmt.Fprintln(out, ".")
	}
	if unlisted > 0 {
		fmt.Fprintf(out, "Further deleted draws, none of them larger: %d.\n", unlisted)
	}
}
