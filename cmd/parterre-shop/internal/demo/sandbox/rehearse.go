package sandbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/httpapi/client"
)

// Rehearsal is a whole evening before the real one: waiting room, shop, payment, mails and gate.
type Rehearsal struct {
	*Replay
	cluster []string // where the real event is
	trusted string   // authority of its certificates
	event   string
	Crowd   replay.Crowd
	Phones  int
	Copied  *replay.Copy // nil = the events are the trace's

	Existing string         // the address of a shop that exists; "" = the rehearsal starts a shop
	trial    *replay.Result // the first purchase in a shop that exists
}

// NewRehearse returns the command rehearse.
func NewRehearse(std cli.Streams, serve Serve) *cobra.Command {
	r := &Rehearsal{Replay: &Replay{Stage: New(std, serve)}}
	r.Open, r.AddressHeader = r.OpenEvents, replay.AddressHeader
	cmd := &cobra.Command{
		Use:   "rehearse",
		Short: "Play the whole evening of an event before the real one, against a copy",
		Long: "Copy an event from your cluster, which is only read, and play its evening through nodes and a shop of their\n" +
			"own on this machine: waiting room, seat map, cart, payment, mails, and then everybody at the gate. It says\n" +
			"how much was sold, and what would have broken. Exit code 1: something would have, or nobody bought.\n\n" +
			"  " + cli.KeyVariable + "  API key of your cluster, if keys are on: role reader, with --shop box_office",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if err = r.check(); err != nil {
				return err
			}
			return cli.Fail(cli.ExitFailure, r.rehearse(cmd.Context()))
		},
	}
	f := cmd.Flags()
	r.playFlags(f)
	f.Lookup("port").Usage += "; with --shop, start that shop with this port plus 1 in --stripe, and plus 3 in " +
		mailVariable
	f.StringVar(&r.event, "event", "", "event of your cluster (default: those of --trace)")
	f.StringSliceVar(&r.cluster, "endpoints", []string{"http://127.0.0.1:8080"}, "HTTP addresses of your cluster's nodes")
	f.StringVar(&r.trusted, "ca", "",
		"certificate authority that signed the nodes' certificates "+
			"(PEM; default: the authorities that this machine trusts)")
	f.Float64Var(&r.Crowd.PerPlace, "visitors", 5, "visitors for each place, without --trace")
	f.Float64Var(&r.Crowd.Minutes, "minutes", 0, "how much of the sale is played, without --trace (default: all)")
	f.IntVar(&r.Phones, "phones", 10, "phones that scan tickets at the gates")
	f.StringVar(&r.Existing, "shop", "",
		"address of a test shop of yours, in which --event itself is sold; its key must contain "+testEventMark+
			" (default: a copy, in a shop of its own)")
	return cmd
}

func (r *Rehearsal) check() (err error) {
	switch {
	case r.event == "" && r.Trace == "":
		return errors.New("name an --event of your cluster, or a --trace")
	case r.Speed <= 0 || r.Crowd.PerPlace <= 0 || r.Crowd.Minutes < 0 || r.Phones <= 0:
		return errors.New("--speed, --visitors and --phones must be above 0, and --minutes not below")
	}
	if err := r.checkExisting(); err != nil {
		return err
	}
	r.Limits, err = readBudgets(r.budgets)
	return err
}

func (r *Rehearsal) rehearse(ctx context.Context) error {
	if r.event != "" {
		core, err := cli.Client("parterre-shop", r.cluster, r.trusted)
		if err != nil {
			return err
		}
		defer core.Close()
		if err := r.copyEvent(ctx, core); err != nil {
			return err
		}
		if r.Existing != "" {
			r.Core = core
		}
	}
	if r.Trace == "" {
		defer func() { _ = os.Remove(r.Trace) }() // a temporary file, also if it was not finished
		if err := r.MakeTrace(ctx); err != nil {
			return err
		}
	}
	if r.Existing != "" {
		r.Bank.Second, r.smtp, r.Serve = time.Second, r.At(smtpPort), r.PlayInExisting
		return r.serveAll(ctx, "")
	}
	return r.run(ctx, r.Play)
}

// copyEvent reads the real event. The rehearsal's own nodes and shop do not get the key of its cluster.
func (r *Rehearsal) copyEvent(ctx context.Context, core *client.Client) (err error) {
	if r.Copied, err = replay.ReadCopy(ctx, core, r.event); err != nil {
		return fmt.Errorf("event %s of your cluster: %w", r.event, err)
	}
	return os.Unsetenv(cli.KeyVariable)
}

// MakeTrace generates the visitors of the copied event, in a temporary file.
func (r *Rehearsal) MakeTrace(ctx context.Context) error {
	file, err := os.CreateTemp("", "parterre-rehearsal-*.trace")
	if err != nil {
		return err
	}
	r.Trace = file.Name()
	return errors.Join(r.Copied.Trace(ctx, file, r.Crowd), file.Close())
}

// checkTrace refuses a trace that does not fit one event.
func (r *Rehearsal) checkTrace() error {
	return r.withTrace(trace.ReadFront, func(front *trace.Reader) error {
		if n := len(front.Events()); n != 1 {
			return fmt.Errorf("--trace has %d events, and can be played at --event if it has one", n)
		}
		return nil
	})
}

// OpenEvents puts the copy on sale, or else the events of the trace.
func (r *Rehearsal) OpenEvents(ctx context.Context) (err error) {
	if r.Copied == nil {
		return r.Replay.OpenEvents(ctx)
	}
	if err := r.checkTrace(); err != nil {
		return err
	}
	if r.events, err = replay.Open(ctx, r.Core, r.Copied, r.Speed); err != nil {
		return err
	}
	return r.Copied.Block(ctx, r.Core, r.events[0])
}

// Play plays the sale, and then lets everybody in.
func (r *Rehearsal) Play(ctx context.Context) error {
	if r.Copied != nil && r.Existing == "" {
		if err := r.Copied.OpenRoom(ctx, r.Core.As(r.Manager), r.events[0], r.Speed); err != nil {
			return err
		}
	}

	fmt.Fprintf(r.Std.Out, "The evening begins. Open %s to watch it.\n", r.URL)
	// Partial result: a run that ends early still prints what it has measured.
	result, err := r.playTrace(ctx)
	if result == nil {
		return err
	}
	if r.trial != nil {
		result.AddTrial(r.trial)
	}

	var problems []string
	if err == nil {
		problems, err = r.finish(ctx, result)
	}
	r.print(result)
	if err != nil {
		return err
	}

	for _, step := range result.Broken(r.Limits) {
		problems = append(problems, step+" takes longer than its budget")
	}
	problems = slices.Concat(problems, result.Errors(), replay.TooManyCalls(r.Bank.Calls(), r.Speed))
	places, err := replay.CountPlaces(ctx, r.Core, r.events)
	if err != nil {
		return err
	}

	// Partial result: a failing verdict still says what was sold.
	verdict, err := result.Verdict(places, problems, r.hasGates())
	fmt.Fprint(r.Std.Out, "\n", verdict)
	return err
}

// hasGates reports whether the gates are rehearsed.
func (r *Rehearsal) hasGates() bool { return r.Existing == "" }

// finish looks at what comes after the sale: mails, money, and the gates.
func (r *Rehearsal) finish(ctx context.Context, result *replay.Result) (problems []string, err error) {
	fmt.Fprintln(r.Std.Out, "The sale is over. The checks begin.")
	if missing := result.AwaitMails(ctx, r.Box, r.Limits); missing > 0 {
		problems = append(problems, replay.Plural(missing, "buyer has", "buyers have")+" no mail with their tickets")
	}
	if err := r.compare(ctx); err != nil {
		problems = append(problems, err.Error())
	}
	if !r.hasGates() {
		fmt.Fprintln(r.Std.Out, "The gates are NOT rehearsed: that would need the key file of your shop.")
		return problems, nil
	}
	keys, err := store.ReadKeys(r.Keys)
	if err != nil {
		return nil, err
	}
	gates := &replay.Gates{Shop: r.URL, Key: r.Manager, Signer: keys.TicketSigner, Phones: r.Phones}
	for _, e := range r.events {
		entry, err := gates.LetIn(ctx, r.Core, e.Name, result)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(r.Std.Out, "%s: %s let %s in, %.0f a second.\n", e.Name, replay.Plural(r.Phones, "phone", "phones"),
			replay.Plural(entry.People, "person", "people"), entry.PerSecond())
		for _, word := range slices.Sorted(maps.Keys(entry.Refused)) {
			problems = append(problems, fmt.Sprintf("at the gate: %d times “%s”", entry.Refused[word], word))
		}
	}
	return problems, nil
}
