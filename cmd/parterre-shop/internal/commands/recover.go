package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// recovering is the command recover.
type recovering struct {
	*app.Settings
	isConfirmed, isCurrent      bool
	hasNoBackup, hasNewAccount  bool
	nextInvoices, givenUpEvents []string
	skippedInvoices             uint16
	out                         io.Writer
}

// NewRecover returns the command recover, which reads its variables with secret.
func NewRecover(std cli.Streams, secret func(string) string) *cobra.Command {
	c := &recovering{Settings: app.NewSettings(slog.New(slog.DiscardHandler)), out: std.Out}
	var file string
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Make database and cluster agree after one of them was restored",
		Long: "Make database and cluster agree after one of them was restored, or both. Stop all shops first.\n" +
			"It takes the flags and variables of serve, and prints its plan. --yes carries the plan out, and can be\n" +
			"repeated. It moves no money, and lists under Finance, Open items what needs a person.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			switch {
			case file == "":
				err = c.Load(fromConfig(c.Settings, cmd, secret))
			case !strings.HasSuffix(file, ".yaml"):
				err = errors.New("--shops: recover one shop after the other, and name its file, as shops/city.yaml")
			default:
				if err = refuseOthers(cmd.Flags()); err == nil {
					c.Settings, err = app.ReadShop(file, app.OpenFiles{}, c.Log)
				}
			}
			if err != nil {
				return err
			}
			defer c.Core.Close()
			c.Log = slog.New(slog.NewTextHandler(std.Err, nil))
			return cli.Fail(cli.ExitFailure, adviseOnDamage(c.recover(cmd.Context())))
		},
	}
	f := cmd.Flags()
	c.Define(f)
	c.HTTPS.Define(f)
	f.StringVar(&file, "shops", "", "file of one of several shops, as shops/city.yaml (default: one shop)")
	f.BoolVar(&c.isConfirmed, "yes", false, "carry the plan out")
	f.BoolVar(&c.isCurrent, "database-is-current", false, "only the cluster was restored: the database has lost nothing")
	f.StringSliceVar(&c.nextInvoices, "next-invoice", nil,
		"the database comes from a backup: go on with this invoice number, above all that were sent (one for each prefix)")
	f.Uint16Var(&c.skippedInvoices, "skip-invoices", 0,
		"in place of --next-invoice: go on this `number` above the highest known invoice")
	f.StringSliceVar(&c.givenUpEvents, "give-up-events", nil,
		"go on although customers lose tickets of these events, as when the cluster lacks them (keys, with commas)")
	f.BoolVar(&c.hasNoBackup, "without-backup", false, "go on although the database is empty")
	f.BoolVar(&c.hasNewAccount, "new-payment-account", false,
		"go on although the payment provider's account lacks the shop's latest payments")
	cmd.MarkFlagsMutuallyExclusive("database-is-current", "next-invoice")
	cmd.MarkFlagsMutuallyExclusive("database-is-current", "skip-invoices")
	cmd.MarkFlagsMutuallyExclusive("next-invoice", "skip-invoices")
	ignoreAddresses(f)
	return cmd
}

func (c *recovering) recover(ctx context.Context) error {
	keys, err := store.ReadKeysOf(ctx, c.Keys, c.Database)
	if err != nil {
		return err
	}
	db, err := app.OpenDatabase(ctx, c.Database, keys, c.Log)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	shop, err := c.Build(db)
	if err != nil {
		return err
	}
	c.Zone = shop.Tickets.Zone

	if err := shop.Sale.CheckKeys(ctx); err != nil {
		return fmt.Errorf("%w: give this command the variables of serve", err)
	}
	if len(shop.Sale.Providers()) == 0 {
		fmt.Fprintln(c.out, "No payment provider is asked. If Stripe was connected after the backup, first set\n"+
			stripe.KeyVariable+" and "+stripe.WebhookVariable+".")
	}

	r, err := recovery.Plan(ctx, shop.Sale)
	if err != nil {
		return fmt.Errorf("comparing the database with the cluster: %w", err)
	}
	r.MayBeBackup = !c.isCurrent
	if err := c.skipInvoices(ctx, r); err != nil {
		return err
	}
	for _, event := range c.givenUpEvents {
		if err := r.GiveUp(ctx, event); err != nil {
			return fmt.Errorf("--give-up-events: %w", err)
		}
	}

	c.printPlan(r)
	if err := c.refusal(ctx, r); err != nil {
		return err
	}
	if err := c.planErasures(ctx, db); err != nil {
		return err
	}
	if !r.IsNeeded() {
		fmt.Fprintln(c.out, nothingToRecover)
		// The check of the carts can restore purchases, after which a second run would repeat no erasure.
		if err := cmp.Or(c.repeatErasures(ctx, db), c.endSignIns(ctx, db)); err != nil {
			return err
		}
		return c.checkCarts(ctx, r)
	}

	err = c.obstacle(ctx, r)
	if !c.isConfirmed {
		fmt.Fprintln(c.out, "Nothing was changed. To carry this out, stop all shops, and add --yes.")
		if err != nil {
			fmt.Fprintf(c.out, "Also, %v.\n", err)
		}
		return c.endSignIns(ctx, db)
	}
	if err != nil {
		return err
	}

	if err := cmp.Or(c.repeatErasures(ctx, db), c.endSignIns(ctx, db)); err != nil {
		return err
	}
	if err := r.CarryOut(ctx); err != nil {
		return fmt.Errorf("%w. The recovery is unfinished: run the same command again", err)
	}
	if r.AssumesBackup() && !r.IsDatabaseOlder() { // for an older database, the plan has said so
		fmt.Fprintln(c.out, lettersArePaused)
	}
	if r.IsClusterOlder {
		fmt.Fprintf(c.out, "Tickets issued again: %d. Tickets that customers have lost: %d.\n", r.Issued, r.NotIssued)
	}

	// The recovery is complete, and the operator must learn that even if the open items cannot be counted.
	const done = "Done. Back the database up, and start the shops."
	open, err := shop.Sale.CountCases(ctx)
	if err != nil {
		fmt.Fprintln(c.out, done, "See Finance, Open items.")
		return fmt.Errorf("counting the open items: %w", err)
	}
	items := open[sale.CaseRestored] + open[sale.CaseUnknown] + open[sale.CaseUnreserved]
	fmt.Fprintf(c.out, "%s Items for staff under Finance, Open items: %d.\n", done, items)
	return nil
}

// skipInvoices tells the recovery with which invoice numbers the shop goes on.
func (c *recovering) skipInvoices(ctx context.Context, r *recovery.Recovery) error {
	if c.skippedInvoices > 0 {
		return r.SkipAhead(ctx, int64(c.skippedInvoices))
	}
	for _, number := range c.nextInvoices {
		if err := r.SkipTo(ctx, number); err != nil {
			return fmt.Errorf("--next-invoice: %w", err)
		}
	}
	return nil
}

// checkCarts brings the open carts of a backup up to date, if the operator has said --yes.
func (c *recovering) checkCarts(ctx context.Context, r *recovery.Recovery) error {
	switch {
	case c.isCurrent:
	case !c.isConfirmed:
		fmt.Fprintln(c.out, "After a restore, add --yes all the same: it checks open carts, offers and payments.")
		c.printAssumedBackup()
	default:
		c.printAssumedBackup()
		if err := r.CheckCarts(ctx); err != nil {
			return fmt.Errorf("%w. Open carts are not checked yet: run the same command again", err)
		}
		fmt.Fprintln(c.out, "Open carts, offers and payments are checked. See Finance, Open items.\n"+lettersArePaused)
	}
	return nil
}

// obstacle returns what the operator has yet to say or to change.
func (c *recovering) obstacle(ctx context.Context, r *recovery.Recovery) error {
	const askNext = "--next-invoice with a number above all invoices that were sent, or 1 if there are none"
	switch {
	case c.isCurrent && r.IsDatabaseOlder():
		return errors.New(notCurrent)
	case !r.IsClusterOlder:
		return nil
	case r.IsDatabaseOlder() && len(r.Skips()) == 0:
		return errors.New("add " + askNext)
	case !c.isCurrent && len(r.Skips()) == 0:
		return errors.New("add --database-is-current if the database has lost nothing.\n" +
			"If it comes from a backup, add " + askNext)
	}
	if me, err := c.Core.Me(ctx); err == nil && !catalog.MayOverride(me) { // a cluster may need no key
		return errors.New("put a key with the roles box_office and planner into " + cli.KeyVariable +
			": it must sell seats again at their old prices")
	}
	return nil
}

const (
	notCurrent       = "leave out --database-is-current: the database is not current"
	lettersArePaused = "Newsletters are paused until staff have repeated the erasures and unsubscriptions, and settle " +
		"that open item."
	backupIsAssumed = "The database may come from a backup, so the recovery deletes customers' bank accounts for\n" +
		"refunds, and pauses newsletters."
	nothingToRecover = "The database and the cluster agree: there is nothing to repair.\n" +
		"If the database comes from a backup, repeat the unsubscriptions and blocks of gift cards since then, and the\n" +
		"deletions of customers' records. Repeat the erasures that have left no note here, as those of another machine,\n" +
		"of Kubernetes or of release 1.0.0.\n" +
		"Also check the settings, such as the VAT rates and the bank account: a backup has the former ones."
	lostWithDatabase = `  Lost since the backup: names, addresses, answers, settings, waivers, uses of promo codes,
  reservations, cash-ups, closed periods, and gift cards that were given away.
  Refunds by bank transfer may have been paid since: check the bank statement before you transfer one.
  The recovery deletes customers' bank accounts for refunds, and asks again for those that open refunds need.
  Back again: readers who unsubscribed, blocked gift cards, deleted customers' records, and people whose erasure
  has left no note here, as one of another machine, of Kubernetes or of release 1.0.0.
  Newsletters are paused until staff have repeated those, and settle that open item.
`
)

func (c *recovering) printPlan(r *recovery.Recovery) {
	list := func(what string, names []string) {
		const maxNames = 20
		if more := len(names) - maxNames; more > 0 {
			names = append(names[:maxNames:maxNames], fmt.Sprintf("and %d more", more))
		}
		if len(names) > 0 {
			fmt.Fprintf(c.out, "  %s: %s\n", what, strings.Join(names, ", "))
		}
	}
	if r.IsUnfinished {
		fmt.Fprintln(c.out, "An earlier recovery is unfinished.")
	}
	if r.IsDatabaseOlder() {
		state := "The database is EMPTY. Check --database: go on only if there is no backup at all."
		if c.hasNoBackup {
			state = "The database has no purchases: all come back without their names."
		}
		if r.LastPurchase > 0 {
			state = "The database comes from a backup. Its last purchase began at " +
				time.UnixMilli(r.LastPurchase).In(c.Zone).Format("2006-01-02 15:04 MST.")
		}
		fmt.Fprintf(c.out, "%s\n  Purchases to restore from the cluster: %d\n", state, r.Purchases)
		list("Invoices to restore", r.Invoices)
		list("Next invoice", r.Skips())
		fmt.Fprint(c.out, lostWithDatabase)
	}
	if r.IsClusterOlder {
		fmt.Fprintf(c.out, "The cluster was recovered or restored, or is another one.\n"+
			"  Tickets to issue again, and to email: %d\n  Tickets to void again: %d\n", r.LostTickets, r.EndedTickets)
		if r.Others > 0 {
			fmt.Fprintf(c.out, "  Tickets of other sellers that differ, and are not repaired: %d\n", r.Others)
		}
		list("Seats that others have bought since (free them first, or your customers lose them)", r.TakenSeats)
		list("Lost events (create them again first, or their customers lose their seats)", r.LostEvents)
		list("Events that lost a change of date, seating plan or cancellation (see the manual)", r.OlderEvents)
		fmt.Fprintln(c.out, "  API keys that were revoked since the cluster's backup work again: revoke them again.")
		fmt.Fprintln(c.out, "  Lost since then: check-ins, and changes of prices and allotments.")
		fmt.Fprintln(c.out, "  If fans resell tickets: withdraw the open offers after this recovery. Their events wait for that.")
	}
	for _, loss := range r.Losses {
		fmt.Fprintf(c.out, "The event %s %s. Tickets at stake: %d\n", loss.Event, loss.Why, loss.Tickets)
	}
	if r.AssumesBackup() && !r.IsDatabaseOlder() {
		c.printAssumedBackup()
	}
}

// printAssumedBackup announces what happens to a database that does not look older. It names the flag that prevents
// this only while the operator can still add it.
func (c *recovering) printAssumedBackup() {
	fmt.Fprintln(c.out, backupIsAssumed)
	if !c.isConfirmed {
		fmt.Fprintln(c.out, "To prevent both, add --database-is-current if the database has lost nothing.")
	}
}
