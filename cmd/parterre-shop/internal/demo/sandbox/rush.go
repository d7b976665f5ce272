package sandbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
)

// rushFlags say what a run measures.
type rushFlags struct {
	seats             int
	purchases, warmUp int
	minutes           float64
	buyers            int
	limit             string // of the provider
	json              string // file for the report; "" = none
	history           rush.History
	waiting           int           // visitors in the waiting room
	streams           string        // where theirs go
	stay              time.Duration // how long they wait

	providerDelay, mailDelay time.Duration
	mailWorkers              int // of the shop; 0 = its default
	noAttachments            bool
}

// rushed is a benchmark of the whole system. Buyers, payment provider and mail server run in this process, so that they
// do not count as the shop's time.
type rushed struct {
	*Stage
	rushFlags
	mailsBeforeLinks int // how many mails the history has caused before chooseLinks

	shop   string // its binary
	today  time.Time
	texts  string // the directory
	events []*replay.Event
	bought []*replay.Result // also before the measurement
	meter  rush.Meter
	report rush.Report
}

// Limits of a run.
const (
	maxPurchases = 1_000_000
	maxMinutes   = 60
	maxDelay     = 5 * time.Second
	// maxPerMinute is how many purchases the seats of a run by minutes suffice for.
	maxPerMinute = 15_000
)

// Values of --provider-limit.
const (
	usualLimit  = "usual"
	raisedLimit = "raised"
)

// buyersGCPercent lets this process collect its garbage rarely, since it shares the cores with shop and nodes.
const buyersGCPercent = 400

func newRushed(std cli.Streams, flags rushFlags) *rushed {
	r := &rushed{Stage: New(std, nil), rushFlags: flags}
	r.Open, r.Serve, r.Box.TextOnly = r.openDates, r.measureShop, true
	return r
}

// NewRush returns the command rush.
func NewRush(std cli.Streams) *cobra.Command {
	r := newRushed(std, rushFlags{})
	c := &comparison{usual: r}
	cmd := &cobra.Command{
		Use:   "rush",
		Short: "Measure how many tickets an hour the whole system sells, and what a purchase costs",
		Long: "Start three nodes and a shop as processes of their own, and let browsers buy three tickets each,\n" +
			"without a pause. Payment provider and mail server are simulated. It prints tickets an hour, the\n" +
			"processor time, SQL statements and transactions of a purchase, and how long buyers waited. It needs\n" +
			"Linux. Exit code 1: a buyer got no tickets, or money, tickets and mails do not agree.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("purchases") && cmd.Flags().Changed("minutes") {
				return errors.New("give --purchases or --minutes, not both")
			}
			if err := errors.Join(r.checkFlags(), c.checkFlags(cmd.Flags())); err != nil {
				return err
			}
			defer debug.SetGCPercent(debug.SetGCPercent(buyersGCPercent))
			if c.beside != "" {
				return cli.Fail(cli.ExitFailure, c.run(cmd.Context()))
			}
			return cli.Fail(cli.ExitFailure, r.rush(cmd.Context()))
		},
	}
	f := cmd.Flags()
	f.IntVar(&r.purchases, "purchases", 2000, "purchases to measure")
	f.Float64Var(&r.minutes, "minutes", 0, "how long to measure, instead of --purchases")
	f.IntVar(&r.warmUp, "warm-up", 100, "purchases before the measurement")
	f.IntVar(&r.buyers, "buyers", 16, "buyers at once")
	f.IntVar(&r.seats, "seats", 20_000, "seats of the hall; there are as many dates as the run needs")
	f.StringVar(&r.limit, "provider-limit", raisedLimit,
		"the payment provider's limit of calls: usual (Stripe's default), or raised (none)")
	f.DurationVar(&r.providerDelay, "provider-delay", 0, "how long the payment provider takes for a call, up to 5s")
	f.DurationVar(&r.mailDelay, "mail-delay", 0, "how long the mail server takes for a mail, up to 5s")
	f.IntVar(&r.mailWorkers, "mail-workers", 0, "mails that the shop sends at once (default: as for serve)")
	f.BoolVar(&r.noAttachments, "no-attachments", false,
		"send links in place of PDF files, as an organiser can choose; the build of --beside still attaches them")
	f.StringVar(&c.beside, "beside", "",
		"parterre of a build to compare with, in turns; the delays then get a run of their own (default: none)")
	f.IntVar(&c.rounds, "rounds", 5, "rounds of --beside")
	f.StringVar(&r.Database, "postgres", "", "URL of a new database, which the run fills (default: SQLite)")
	f.StringVar(&r.node, "binary", "",
		"parterre of another build, with that build's parterre-shop beside it (default: this build)")
	f.StringVar(&r.json, "json", "", "file to write the report to, as JSON (default: none)")
	f.IntVar(&r.history.Purchases, "earlier-purchases", 0, "purchases that the shop's database has before the run")
	f.IntVar(&r.history.Events, "past-events", 0, "past events that cluster and shop have before the run")
	f.IntVar(&r.waiting, "waiting", 0, "visitors who join a waiting room after the purchases, to measure the memory")
	f.StringVar(&r.streams, "streams", toNodes,
		"where the streams of the --waiting visitors go: nodes (past the shop), or shop")
	f.DurationVar(&r.stay, "stay", 30*time.Second,
		"how long the memory is watched once all visitors of --waiting have come")
	return cmd
}

func (r *rushed) checkFlags() error {
	switch {
	case r.purchases < 1 || r.purchases > maxPurchases:
		return fmt.Errorf("--purchases must be 1 to %d", maxPurchases)
	case r.warmUp < 0 || r.warmUp > maxPurchases:
		return fmt.Errorf("--warm-up must be 0 to %d", maxPurchases)
	case r.history.Purchases < 0 || r.history.Purchases > maxPurchases:
		return fmt.Errorf("--earlier-purchases must be 0 to %d", maxPurchases)
	case r.history.Events < 0 || r.history.Events > maxPastEvents:
		return fmt.Errorf("--past-events must be 0 to %d", maxPastEvents)
	case !(r.minutes >= 0 && r.minutes <= maxMinutes):
		return fmt.Errorf("--minutes must be 0 to %d", maxMinutes)
	case r.buyers < 1 || r.buyers > replay.MaxAtOnce:
		return fmt.Errorf("--buyers must be 1 to %d", replay.MaxAtOnce)
	case r.providerDelay < 0 || r.providerDelay > maxDelay:
		return fmt.Errorf("--provider-delay must be 0 to %s", maxDelay)
	case r.mailDelay < 0 || r.mailDelay > maxDelay:
		return fmt.Errorf("--mail-delay must be 0 to %s", maxDelay)
	case r.mailWorkers < 0 || r.mailWorkers > jobs.MaxWorkers:
		return fmt.Errorf("--mail-workers must be 1 to %d", jobs.MaxWorkers)
	case r.limit != usualLimit && r.limit != raisedLimit:
		return fmt.Errorf("--provider-limit must be %s or %s", usualLimit, raisedLimit)
	}
	if _, err := os.Stat(filepath.Dir(r.json)); err != nil {
		return fmt.Errorf("--json: %w", err)
	}
	if r.minutes > 0 {
		r.purchases = 1 + int(r.minutes*maxPerMinute)
	}
	if r.history.Purchases > 0 { // they belong to past events
		r.history.Events = max(1, r.history.Events)
	}
	return errors.Join(r.checkSeats(), r.checkRoom())
}

func (r *rushed) rush(ctx context.Context) error {
	r.report = rush.Report{
		Format: rush.Format, Database: rush.SQLite, ProviderLimit: r.limit, Cores: runtime.NumCPU(),
		Buyers: r.buyers, EarlierPurchases: r.history.Purchases, PastEvents: r.history.Events,
		ProviderDelayMillis: r.providerDelay.Milliseconds(), MailDelayMillis: r.mailDelay.Milliseconds(),
		NoAttachments: r.noAttachments,
	}
	r.Bank.Delay, r.Box.Scan = r.providerDelay, r.mailDelay
	if r.limit == usualLimit {
		r.Bank.Second = time.Second
	}
	if err := r.findPrograms(ctx); err != nil {
		return err
	}
	if err := r.checkPostgres(ctx); err != nil {
		return err
	}
	if err := r.Start(ctx); err != nil {
		return err
	}
	r.report.Print(r.Std.Out)
	if err := r.writeJSON(r.report); err != nil {
		return err
	}
	if len(r.report.Problems) > 0 {
		return fmt.Errorf("the run has failed:\n- %s", strings.Join(r.report.Problems, "\n- "))
	}
	return nil
}

// writeJSON writes reports to the file of --json, if there is one.
func (f *rushFlags) writeJSON(reports any) error {
	if f.json == "" {
		return nil
	}
	text, _ := json.MarshalIndent(reports, "", "  ") // plain structs
	if err := os.WriteFile(f.json, append(text, '\n'), 0o666); err != nil {
		return fmt.Errorf("--json: %w", err)
	}
	return nil
}

// measure warms the shop up, and fills the report with the purchases after that, and with the waiting room.
func (r *rushed) measure(ctx context.Context) error {
	buyers := replay.Buyers{Count: r.warmUp, AtOnce: r.buyers, PerEvent: r.buyersPerDate()}
	if r.warmUp > 0 {
		fmt.Fprintln(r.Std.Err, replay.Plural(r.warmUp, "purchase warms", "purchases warm"), "the shop up.")
	}
	if _, err := r.buy(ctx, buyers); err != nil {
		return err
	}
	before, err := r.meter.Read(ctx)
	if err != nil {
		return err
	}
	calls, refusals := len(r.Bank.Calls()), r.Bank.Counts()[fakestripe.OverTheLimit]
	buyers.First, buyers.Count, buyers.For = r.warmUp, r.purchases, time.Duration(r.minutes*float64(time.Minute))
	fmt.Fprintln(r.Std.Err, "The rush begins.")
	result, err := r.buy(ctx, buyers)
	if err != nil {
		return err
	}
	if result.Sold() == 0 {
		return fmt.Errorf("there is nothing to measure: %s", result.People())
	}
	p := &r.report
	p.Purchases, p.Seconds, p.MailSeconds = result.Sold(), result.Seconds, result.LastMail(r.Box).Seconds()
	if p.ShopPeakBytes, err = r.meter.ShopPeakBytes(); err != nil {
		return fmt.Errorf("memory of the shop: %w", err)
	}
	after, err := r.meter.Read(ctx)
	if err != nil {
		return err
	}
	p.SetCost(before, after)
	p.TicketsPerHour = float64(p.Purchases*replay.Party) / p.Seconds * time.Hour.Seconds()
	p.ProviderCalls = float64(len(r.Bank.Calls())-calls) / float64(p.Purchases)
	p.ProviderRefusals = r.Bank.Counts()[fakestripe.OverTheLimit] - refusals
	p.Waits, p.Errors = result.Waits(), result.Errors()
	if err := r.compare(ctx); err != nil {
		return err
	}
	return r.measureRoom(ctx)
}

func (r *rushed) options() *replay.Options {
	return &replay.Options{Events: r.events, Speed: 1, Shop: r.URL, Core: r.Core, Progress: r.Std.Err}
}

// buy lets buyers buy, and waits for their mails.
func (r *rushed) buy(ctx context.Context, buyers replay.Buyers) (*replay.Result, error) {
	result, err := replay.Rush(ctx, r.options(), buyers)
	if err != nil {
		return nil, err
	}
	r.bought = append(r.bought, result)
	r.note(result.WithoutTickets(), "buyers got no tickets: "+result.People())
	r.note(result.AwaitMails(ctx, r.Box, replay.DefaultBudgets()), "buyers had no mail a minute after the end")
	return result, ctx.Err()
}

// compare notes where money, tickets and mails differ.
func (r *rushed) compare(ctx context.Context) error {
	totals, err := replay.Agree(ctx, r.Core, r.Bank, replay.Names(r.events)...)
	if err != nil {
		return err
	}
	r.report.Problems = append(r.report.Problems, totals.Differences...)
	shown, repeated := int64(0), 0
	for _, result := range r.bought {
		shown += int64(result.Sold()) * replay.Party
		repeated += result.RepeatedMails(r.Box)
	}
	if shown != totals.Places {
		r.report.Problems = append(r.report.Problems,
			fmt.Sprintf("%d places were sold, but buyers saw %d tickets", totals.Places, shown))
	}
	r.note(repeated, "mails came more than once")
	r.checkLinks()
	return nil
}

// note adds a problem to the report, if there are cases of it.
func (r *rushed) note(cases int, what string) {
	if cases > 0 {
		r.report.Problems = append(r.report.Problems, fmt.Sprint(cases, " ", what))
	}
}
