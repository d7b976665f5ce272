package sale

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// A recovery cannot restore everything. This file has the cases by which it tells staff what is left for them to do,
// and the texts that they read.

// The texts of the cases that a recovery opens. Each tells staff what to do.
const (
	whyLetters = string(i18n.Label(
		"The database comes from a backup. Repeat the erasures, the unsubscriptions and the blocks of gift " +
			"cards since then. Newsletters wait until this is settled."))
	whyReservations = string(i18n.Label(
		"Reservations that were made since the backup are lost, and their seats go back on sale within a day. " +
			"Enter those that you know of again. If you imported any, import the same file again."))
	whyImport = string(i18n.Label(
		"Imported orders may lack their names or old barcodes. Before the doors open, import the same files again " +
			"under Settings, Move in and out. If the files name people whom you have erased, erase them again."))
	whyInvoice = string(i18n.Label(
		"The address and the wording of this invoice were lost. File the copy that was sent, or correct the " +
			"invoice’s address, which writes a new one. If the order has no email address, enter one with Resend: " +
			"tickets and reminders need it."))
	whyGap = string(i18n.Label(
		"These invoice numbers may have been used, and are skipped. Tell your accountant."))
	whyAddress = string(i18n.Label(
		"The email address may have been corrected, so the old one was removed. Enter it when the customer asks."))
	whyOwner = string(i18n.Label(
		"Transferred tickets are valid, but their owner’s address was lost. Ask the customer for it."))
	whyNoAddress = string(i18n.Label(
		"The tickets have new codes, and the customer has no email address. Print them when the customer comes."))
	whySeats = string(i18n.Label(
		"Tickets were lost and could not be sold again. The order’s history names those that are known. " +
			"Their price goes back once this is settled, so charge the usual price for other seats."))
	whyPartly = string(i18n.Label(
		"Part of this order was lost. Its seats, add-ons and prices are those of the backup: compare them with the " +
			"customer’s receipt, and refund what is wrong or of no use. The rest goes back once this is settled."))
	whyChange = string(i18n.Label(
		"A refund or another change of several tickets was under way, and may have reached only some of them. " +
			"Ask the customer, and change the rest."))
	whyDeleted = string(i18n.Label(
		"Events of this order were deleted, so it is unknown which of their tickets were returned. They are charged " +
			"as one sum. If it was refunded, waive what is listed as missing."))
	whyCard  = string(i18n.Label("The gift card has a new code. Give it to the customer, who still has the old one."))
	whyTotal = string(i18n.Label(
		"The tickets were sold again, but cost another sum now. Check the fees. A difference is refunded or " +
			"listed once this is settled."))
	whyCardsBlocked = string(i18n.Label(
		"It is unknown which gift cards of this order were replaced or blocked, so some are blocked as a precaution. " +
			"Open each blocked card from the order, and give it a new code or block it for fraud."))
	whyRegular = string(i18n.Label(
		"Changes of this subscription’s regular seats may be lost. Ask the customer, and name those seats again."))
	whyCheckIn = string(i18n.Label(
		"A guest who was inside has changed seats, and the check-in could not follow. The order’s history names both " +
			"seats. Check the new seat’s ticket in, and the old seat’s out unless its guest is inside."))
)

// IsAboutInvoices reports whether a case has invoice numbers in the place of its Payment.
func (c *Case) IsAboutInvoices() bool {
	return strings.Contains(c.ID, "/invoice/") || c.Detail == whyGap
}

// lettersCase is the ID of the case that pauses newsletters.
const lettersCase = CaseRestored + "/letters"

// AreLettersPaused reports whether staff have yet to repeat the unsubscriptions that a backup has undone.
func AreLettersPaused(ctx context.Context, db *store.Store) (are bool, err error) {
	err = db.QueryRowContext(ctx, `select exists (select 1 from money_cases where id = $1 and settled_at = 0)`,
		lettersCase).Scan(&are)
	return are, err
}

// openCase returns the function that opens a case about a purchase. name tells it from the purchase's other cases.
//
// The case's ID includes r.since, the time from which the recovery reads the provider's payments. Two recoveries have
// the same time if nobody has bought anything in between. So the case is opened even if staff have settled one with the
// same ID.
func (r *Repair) openCase(p *Purchase, name, why string) func(*sql.Tx) error {
	return p.newCase(CaseRestored, fmt.Sprint(name, ".", r.since), p.Amount, why).reopen
}

// askToImportAgain opens one case for all imported orders that the database lacked, or may have only in part.
func askToImportAgain(tx *sql.Tx) error {
	c := &Case{ID: CaseRestored + "/imports", Kind: CaseRestored, Detail: whyImport}
	return c.reopen(tx)
}

// ReportLostOwner opens a case about a purchase whose tickets were passed on to somebody whose address is lost.
func (r *Repair) ReportLostOwner(payer *Purchase) error {
	return r.sale.Store.Tx(r.openCase(payer, "owner", whyOwner))
}

// ReportLostCheckIn opens a case about a ticket whose check-in has not followed it from one seat to another.
func (r *Repair) ReportLostCheckIn(payer *Purchase, ticket, from, to string) error {
	history := r.sale.History()
	id := fmt.Sprint(payer.ID, ".", ticket, ".", r.since)

	// A repeated recovery must not add its entry to the history twice.
	if err := history.Withdraw(id); err != nil {
		return err
	}

	a := &orderhistory.Action{What: "A check-in has not followed its guest from %s to %s", Values: []any{from, to}}
	return r.sale.Store.Tx(store.InOrder(r.openCase(payer, "check-in", whyCheckIn),
		func(tx *sql.Tx) error { return history.AddAs(tx, id, payer.ID, a) }))
}
