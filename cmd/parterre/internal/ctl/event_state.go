package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	statePaused    = "paused"
	stateCancelled = "cancelled"
	// maxStateAttempts limits how often an event's state is sent while others change the event's settings.
	maxStateAttempts = 10
)

var states = []string{"on_sale", statePaused, "draft", "closed", stateCancelled}

var errCancelledEvents = errors.New("these events are cancelled, and their buyers may have been refunded")

// stateConfig holds the settings of `parterre event state`.
type stateConfig struct {
	AskConfig
	revive bool
}

// newState creates `parterre event state`.
func newState(std cli.Streams) *cobra.Command {
	c := &stateConfig{}
	cmd := c.command(std, "state STATE EVENT…", "Put events on sale (on_sale), or pause them (paused)",
		cobra.MinimumNArgs(2), c.set)
	cmd.Long = "Put events on sale (on_sale), or pause them (paused). " +
		"The other states are draft, closed and cancelled.\n" +
		"cancelled ends all holds at once, and refunds nobody."
	cmd.Flags().BoolVar(&c.revive, "revive", false,
		"also change cancelled events, although their buyers may have been refunded")
	c.Register(cmd.Flags(), 5*time.Minute, "give up after this long")
	return cmd
}

// set checks all events before it changes any, unless it pauses them. It stops at the first event that it cannot
// change.
func (c *stateConfig) set(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	state, events := args[0], args[1:]
	if !slices.Contains(states, state) {
		return cli.Fail(cli.ExitFailure,
			fmt.Errorf("%q is no state: begin with one of %s", state, strings.Join(states, ", ")))
	}
	if state == statePaused {
		return c.pause(ctx, api, events, out)
	}

	versions, err := c.check(ctx, api, state, events)
	if err != nil {
		code, cause := c.explain(ctx, err)
		return &cli.Error{Code: code, Err: fmt.Errorf("%w\nNo event was changed", cause)}
	}

	for i, event := range events {
		if err := c.setOne(ctx, api, state, event, versions[event]); err != nil {
			code, cause := c.explain(ctx, fmt.Errorf("%s: %w", event, err))
			if code == cli.ExitUnreachable {
				cause = fmt.Errorf("%w\nThe event %s may or may not have its new state", cause, event)
			}
			return &cli.Error{Code: code, Err: withUntried(cause, events[i+1:])}
		}
		fmt.Fprintln(out, event, state)
	}
	return nil
}

// explain returns an error's exit code and final text. A caller must add its own text afterwards, since asFailure
// replaces the text of a timeout.
func (c *stateConfig) explain(ctx context.Context, err error) (code int, cause error) {
	if coded, hasExitCode := errors.AsType[*cli.Error](err); hasExitCode {
		return coded.Code, err
	}

	failure := c.asFailure(ctx, err)
	return failure.Code, failure.Err
}

// withUntried adds to an error the events that the command has not reached.
func withUntried(err error, untried []string) error {
	if len(untried) == 0 {
		return err
	}
	return fmt.Errorf("%w\nThese events were not tried: %s", err, strings.Join(untried, " "))
}

// concernsOneEvent reports whether a request has failed for a reason that other events need not share.
func concernsOneEvent(err error) bool {
	code := client.CodeOf(err)
	return errors.Is(err, errCancelledEvents) ||
		code == client.CodeUnknownEvent || code == client.CodeInvalid || code == client.CodeNotAllowed
}

// pause is the emergency stop, so a mistyped or cancelled event keeps no other event on sale.
func (c *stateConfig) pause(ctx context.Context, api *client.Client, events []string, out io.Writer) error {
	var skipped []string // the reasons
	for i, event := range events {
		err := c.pauseOne(ctx, api, event)
		if concernsOneEvent(err) {
			skipped = append(skipped, err.Error())
			continue
		}
		if err != nil {
			failure := c.asFailure(ctx, err) // first, since it replaces the whole text of a timeout
			lines := append(skipped, failure.Error(), "The event "+event+" may still be on sale")
			return cli.Fail(failure.Code, withUntried(errors.New(strings.Join(lines, "\n")), events[i+1:]))
		}
		fmt.Fprintln(out, event, statePaused)
	}

	if len(skipped) > 0 {
		return cli.Fail(cli.ExitFailure, errors.New(strings.Join(skipped, "\n")))
	}
	return nil
}

// pauseOne checks and pauses an event. Its error names the event.
func (c *stateConfig) pauseOne(ctx context.Context, api *client.Client, event string) error {
	versions, err := c.check(ctx, api, statePaused, []string{event})
	if err != nil {
		return err
	}
	if err := c.setOne(ctx, api, statePaused, event, versions[event]); err != nil {
		return fmt.Errorf("%s: %w", event, err)
	}
	return nil
}

// check returns the version of each event's settings, or an error if an event must not get the state.
//
// A strong read writes to the log, and can wake an idle event, which the change of its state then leaves awake. After a
// restore, a node may lack the memory for that. A stale version does no harm, since the cluster refuses it.
func (c *stateConfig) check(
	ctx context.Context, api *client.Client, state string, events []string, options ...client.Option,
) (map[string]uint32, error) {
	versions := map[string]uint32{}
	var cancelled []string
	for _, event := range events {
		e, err := api.Event(ctx, event, options...)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", event, err)
		}
		if c.mustKeep(e, state) { // the event may just have been revived
			if e, err = api.Event(ctx, event, client.Strong()); err != nil {
				return nil, fmt.Errorf("%s: %w", event, err)
			}
		}

		versions[event] = e.Version
		if c.mustKeep(e, state) {
			cancelled = append(cancelled, event)
		}
	}

	if len(cancelled) > 0 {
		return nil, cli.Fail(cli.ExitFailure, fmt.Errorf(
			"%w: %s\nLeave them out, or add --revive if they take place after all",
			errCancelledEvents, strings.Join(cancelled, " ")))
	}
	return versions, nil
}

// mustKeep reports whether the state would revive a cancelled event without --revive.
func (c *stateConfig) mustKeep(e *client.Event, state string) bool {
	return e.State == stateCancelled && state != stateCancelled && !c.revive
}

// setOne changes an event only at a version that was checked, since the event may be cancelled at any moment.
func (c *stateConfig) setOne(ctx context.Context, api *client.Client, state, event string, version uint32) error {
	for attempt := 1; ; attempt++ {
		_, err := api.PatchEvent(ctx, event, client.Settings{State: state, IfVersion: version})
		if client.CodeOf(err) == client.CodeUpgradePending { // a level without versions has no cancelled events
			_, err = api.PatchEvent(ctx, event, client.Settings{State: state})
		}
		if client.CodeOf(err) != client.CodeVersionChanged || attempt == maxStateAttempts {
			return err
		}

		versions, err := c.check(ctx, api, state, []string{event}, client.Strong())
		if err != nil {
			return err
		}
		version = versions[event]
	}
}
