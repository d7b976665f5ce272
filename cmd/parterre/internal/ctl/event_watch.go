package ctl

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre event watch`, which prints a line about a sale at intervals. Each line comes from a "pulse":
// the live figures of an event or of a group of events.

// saleWatch holds the settings and the state of `parterre event watch`.
type saleWatch struct {
	AskConfig
	std    cli.Streams
	events string
	every  time.Duration
	last   *salePulse // nil before the first line
}

func newEventWatch(std cli.Streams) *cobra.Command {
	w := &saleWatch{std: std}
	cmd := &cobra.Command{
		Use:   "watch " + eventOrGroup,
		Short: "Print a line about a sale every ten seconds, until Ctrl-C",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			w.events = args[0]
			return w.watch(cmd.Context())
		},
	}

	cmd.Flags().DurationVar(&w.every, "every", 10*time.Second, "time between two lines; at least 1s")
	w.Register(cmd.Flags(), 10*time.Second, "give up on one answer after this long")
	return cmd
}

// watch prints lines until the context ends, or a node's refusal is final. After its first line, it outlasts outages.
func (w *saleWatch) watch(ctx context.Context) error {
	if w.every < time.Second {
		return cli.Fail(cli.ExitUsage, errors.New("--every: want at least 1s"))
	}

	ticker := time.NewTicker(w.every)
	defer ticker.Stop()
	for {
		pulse, err := w.read(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			if _, err := fmt.Fprintln(w.std.Out, pulse.line(w.last)); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			w.last = pulse
		case client.CodeOf(err) == client.CodeKeyUnknown, client.CodeOf(err) == client.CodeKeyExpired:
			// The node's own message gives advice about repeating writes, which would confuse here.
			const advice = "the key is unknown, revoked or expired: watch with another key that has the role reader"
			return cli.Fail(cli.ExitFailure, errors.New(advice))
		case w.last == nil || isFinalRefusal(err):
			return err
		default:
			fmt.Fprintf(w.std.Err, "%s  no figures: %v\n", time.Now().In(w.last.zone).Format(time.TimeOnly), err)
		}

		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
}

// read reads the pulse with a new client, which renews a sign-in. After a failure, or an answer from a node without a
// leader, the next read begins with another node, since the first may hang or be cut off.
func (w *saleWatch) read(ctx context.Context) (pulse *salePulse, err error) {
	var query client.PulseQuery
	if w.last != nil {
		query.After = w.last.At // keeps the answer short: a line does not use the series of earlier figures
	}

	err = w.Run(ctx, func(ctx context.Context, api *client.Client) error {
		pulse, err = readPulse(ctx, api, w.events, query)
		return err
	})
	if err != nil {
		w.rotateEndpoints()
		return nil, err
	}

	if pulse.Cluster.Leaderless {
		w.rotateEndpoints()
	}
	return pulse, nil
}

func (w *saleWatch) rotateEndpoints() {
	if len(w.endpoints) > 1 {
		w.endpoints = append(w.endpoints[1:], w.endpoints[0])
	}
}

// isFinalRefusal reports whether a node has answered with a 4xx status other than 429, so that a retry is useless.
func isFinalRefusal(err error) bool {
	p, isRefusal := errors.AsType[*client.Problem](err)
	return isRefusal && p.Status < http.StatusInternalServerError && p.Status != http.StatusTooManyRequests
}

// line returns the pulse in one line, with the places sold since an earlier pulse, which may be nil.
func (p *salePulse) line(earlier *salePulse) string {
	sold := fmt.Sprint("sold ", p.Places.Sold)
	if earlier != nil {
		sold += fmt.Sprintf(" (%+d)", p.Places.Sold-earlier.Places.Sold)
	}

	parts := []string{
		p.At.In(p.zone).Format(time.TimeOnly), sold, fmt.Sprint("held ", p.Places.Held), fmt.Sprint("in line ", p.Waiting),
		revenueText(p.Revenue),
	}
	if outlook := p.outlook(); outlook != "" {
		parts = append(parts, outlook)
	}
	return strings.Join(append(parts, p.troubles()...), "  ")
}

// outlook returns why nothing sells, or when the sale ends, or "".
func (p *salePulse) outlook() string {
	event, isEvent := p.answer.(*client.Pulse)
	group, isGroup := p.answer.(*client.GroupPulse)
	switch {
	case isEvent && event.State != "on_sale":
		return event.State
	case isGroup && len(group.Events) == 0:
		return "no event is on sale"
	case p.SellOutAt != nil:
		return "sells out " + p.sellOutText(p.SellOut)
	case p.Places.Free+p.Places.Held+p.Places.Blocked == 0:
		return "sold out"
	}
	return ""
}
