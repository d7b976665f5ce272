package commands

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
)

// refusal returns an error if database, cluster or payment account look like the wrong ones. --yes confirms only a
// routine repair, so each of these cases has a flag of its own.
func (c *recovering) refusal(ctx context.Context, r *recovery.Recovery) error {
	if losses := r.UnconfirmedLosses(); len(losses) > 0 {
		return lossRefusal(losses)
	}
	if r.IsDatabaseUnused() && !c.hasNoBackup {
		return errors.New("the database has no purchases, but the cluster has orders of a shop. Nothing was changed.\n" +
			"Check --database and --keys, and restore the database's backup.\n" +
			"If there is no better backup, add --without-backup")
	}

	if c.hasNewAccount {
		return nil
	}
	payment, err := r.UnknownPayment(ctx)
	if err != nil {
		return err
	}
	if payment != "" {
		return fmt.Errorf("the payment provider's account lacks the shop's latest payments, such as %s. "+
			"Nothing was changed.\nGive this command the keys of the account that took them.\n"+
			"If the shop has moved to another account since, add --new-payment-account", payment)
	}
	return nil
}

func lossRefusal(losses []recovery.Loss) error {
	var events, disputed []string
	for _, loss := range losses {
		events = append(events, loss.Event)
		disputed = append(disputed, loss.Disputed...)
	}
	slices.Sort(events)
	advice := "Check --endpoints and --database, and that the cluster's restore has succeeded.\n" +
		"If these events were made or changed after the cluster's backup, repeat that first.\n" +
		"If others have bought the places, move or cancel their orders first."
	if slices.ContainsFunc(losses, recovery.Loss.IsRevived) {
		advice = "An earlier recovery gave tickets up that the cluster has again. Start no shop.\n" +
			"Restore the database's backup from before that recovery, and run this command again."
	}
	if len(disputed) > 0 {
		advice += "\nThese tickets would be voided, but may have been bought again: " + strings.Join(disputed, ", ") +
			".\nTo keep a ticket, first split it off from its order in the API."
	}
	return fmt.Errorf("this recovery would give up events, with their tickets. Nothing was changed.\n%s\n"+
		"See docs/how-to/shop/recover.md. Only if their customers are to lose these tickets, add --give-up-events %s",
		advice, strings.Join(slices.Compact(events), ","))
}
