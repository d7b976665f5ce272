package ctl

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// eventListConfig holds the settings of `parterre event list`.
type eventListConfig struct {
	AskConfig
	query   client.EventQuery
	remarks io.Writer
}

// listedEvent is a line of `parterre event list`.
type listedEvent struct {
	Event  string        `json:"event"`
	Name   string        `json:"name"`
	State  string        `json:"state"`
	Places client.Counts `json:"places"`
}

func newEventList(std cli.Streams) *cobra.Command {
	c := &eventListConfig{remarks: std.Err}
	cmd := c.command(std, "list", "List events with their sold, held and free places", cobra.NoArgs, c.list)
	cmd.Flags().StringVar(&c.query.Group, "group", "", "only the events of this group")
	cmd.Flags().StringVar(&c.query.State, "state", "", "only the events in this state, such as on_sale or paused")
	c.Register(cmd.Flags(), 5*time.Minute, "give up after this long")
	c.RegisterOutput(cmd.Flags())
	return cmd
}

// list prints the events with their counts of places. It does not read the live figures of `event show`: reading those
// makes the nodes track an event, and they should track only the running sales.
func (c *eventListConfig) list(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
	// Other commands name all events of a group as "tour:*", so --group accepts that form as well as "tour".
	if group, isWhole := strings.CutSuffix(c.query.Group, wholeGroup); isWhole && group != "" {
		c.query.Group = group
	}

	events := []listedEvent{}
	var meta client.Meta
	for e, err := range api.AllEvents(ctx, client.Matching(c.query), client.WithMeta(&meta)) {
		if err != nil {
			return err
		}
		places, err := api.Availability(ctx, e.Event)
		if client.CodeOf(err) == client.CodeUnknownEvent { // it was deleted meanwhile
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", e.Event, err)
		}
		events = append(events, listedEvent{Event: e.Event, Name: e.Name, State: e.State, Places: places.Total})
	}

	if meta.AgeSeconds > 0 { // the node that answered has no leader
		fmt.Fprintln(c.remarks, staleWarning)
	}
	if len(events) == 0 && c.query.Group != "" { // the group's name may be mistyped
		if err := checkEventsExist(ctx, api, c.query.Group+wholeGroup); err != nil {
			return err
		}
	}

	return c.Print(out, events, func(out io.Writer) error {
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "EVENT\tSTATE\t"+countsHeading+"\tNAME")
		for _, e := range events {
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", e.Event, e.State, countsCells(e.Places), e.Name)
		}
		return table.Flush()
	})
}

const countsHeading = "SOLD\tHELD\tFREE\tKEPT BACK"

func countsCells(c client.Counts) string {
	return fmt.Sprintf("%d\t%d\t%d\t%d", c.Sold, c.Held, c.Free, c.Blocked)
}
