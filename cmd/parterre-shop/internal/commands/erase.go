package commands

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/install"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// NewErase returns the command erase.
func NewErase(std cli.Streams) *cobra.Command {
	var database, keyFile string
	var evenIfOwed bool
	cmd := &cobra.Command{
		Use:   "erase MAIL|ORDER|RECORD|TEXT",
		Short: "Erase a person: all that the shop knows of a mail address, or the buyer of one order",
		Long: "Erase a person: all that the shop knows of a mail address, or the buyer of one order.\n\n" +
			"A customer's record goes with its mail address, or by its ID. The orders that name it lose their buyer, too.\n\n" +
			"Notes and open bank transfers that have only the person's name stay, since they may tell of a namesake.\n" +
			"The command lists them. Erase each by the ID before it, once you are sure.\n\n" +
			"While the person is to get money back, or has yet to pay, the command erases nothing, and lists those orders.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			keys, err := store.ReadKeysOf(cmd.Context(), keyFile, database)
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			db, err := app.OpenDatabase(cmd.Context(), database, keys, slog.New(slog.DiscardHandler))
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			defer func() { _ = db.Close() }()

			erase := personaldata.Erase
			if evenIfOwed {
				erase = personaldata.EraseEvenIfOwed
			}
			// Partial result: an error may come after the erasure.
			erased, err := erase(cmd.Context(), db, args[0], nameindex.HasName)
			if errors.Is(err, personaldata.ErrOwed) {
				return cli.Fail(cli.ExitFailure, fmt.Errorf("%w\nsettle these first, or add --even-if-owed", err))
			}
			if erased.Erasure != nil { // the person is erased, even if the search for namesakes has failed
				defer keepErasure(std.Out, erased.Erasure, database, keys)
			}
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			printErased(std.Out, &erased)
			return nil
		},
	}
	app.DatabaseFlags(cmd.Flags(), &database, &keyFile)
	cmd.Flags().BoolVar(&evenIfOwed, "even-if-owed", false,
		"erase although money is owed; its open item stays, without name, address and bank account")
	return cmd
}

// keepErasure writes an erasure's file, and says what a restore would do. Root writes as the owner of the shop's files,
// so that the shop can read it.
func keepErasure(w io.Writer, e *personaldata.Erasure, database string, keys *store.Keys) {
	keep := func() error { return e.Keep(keys) }
	var err error
	if owner := install.Owner(database, keys.Path()); os.Geteuid() == 0 && owner.ID != 0 {
		err = owner.Do(keep)
	} else {
		err = keep()
	}

	if err != nil {
		fmt.Fprintf(w, "backups still have this data, and the erasure could not be noted beside the key file (%v): "+
			"make a backup now, note the request elsewhere, and erase again after a restore\n", err)
		return
	}
	fmt.Fprintf(w, "backups still have this data; after a restore, the shop repeats the erasure from %s\n"+
		"make a backup now, and copy it off this machine: then the erasure survives the loss of that folder\n",
		personaldata.ErasuresFolder(keys))
}

func printErased(w io.Writer, erased *personaldata.Erased) {
	fmt.Fprintf(w, "erased from %d purchases\n", erased.Purchases)
	if erased.Records > 0 {
		fmt.Fprintf(w, "erased customers' records: %d\n", erased.Records)
	}
	for _, record := range erased.OtherRecords {
		fmt.Fprintf(w, "the customer's record stays, until you erase %s\n", record)
	}
	if erased.Texts > 0 {
		fmt.Fprintf(w, "erased notes and texts of open bank transfers: %d\n", erased.Texts)
	}
	if erased.Invoices > 0 {
		fmt.Fprintf(w, "invoices that keep the name and the postal address, since they must be kept for ten years: %d\n",
			erased.Invoices)
	}
	for _, address := range erased.OtherAddresses {
		fmt.Fprintf(w, "other orders and subscriptions of its mail address stay, until you erase %q\n", address)
	}
	for _, address := range erased.SharedAddresses {
		fmt.Fprintf(w, "%q stays, since another record has it; erase this person's other orders by their IDs\n", address)
	}
	if erased.HasImports {
		fmt.Fprintln(w, "also erase the person in your old system and its files, or another import brings the person back")
	}
	for _, key := range erased.Keys {
		fmt.Fprintf(w, "this member of the staff can no longer sign in; also run: parterre key revoke %s\n", key)
	}
	if len(erased.Namesakes) > 0 {
		fmt.Fprintln(w, "these texts have the name and stay; if one tells of this person, erase it by its ID:")
	}
	for _, t := range erased.Namesakes {
		fmt.Fprintf(w, "  %q %q\n", t.ID, t.Text)
	}
}
