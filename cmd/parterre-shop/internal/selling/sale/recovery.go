package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// The reasons, besides ErrOlderDatabase, for which the shop must not work before a [Recovery].
var (
	ErrOlderCluster = errors.New("the cluster was recovered or restored, or is the wrong one")
	ErrRecovering   = errors.New("a recovery is unfinished")
)

// CheckHistory returns one of those errors unless database and cluster belong together. Any other error means that
// it cannot tell yet.
func (s *Sale) CheckHistory(ctx context.Context) error {
	var since int64
	if err := s.Store.QueryRowContext(ctx, `select recovering from shop`).Scan(&since); err != nil {
		return err
	}
	if since > 0 {
		return ErrRecovering
	}
	missing, err := s.preview(ctx, s.Inspect)
	if len(missing) > 0 {
		s.Log.Warn("the cluster lacks events with valid tickets; unless they were deleted, run `parterre-shop recover`",
			"events", missing)
	}
	if errors.Is(err, salesdb.ErrOtherHistory) {
		return ErrOlderCluster
	}
	return err
}

func (s *Sale) copier(inspect func(context.Context, []client.Metadata) error) *salesdb.Copier {
	return &salesdb.Copier{API: s.Core, DB: s.Store.DB, Log: s.Log, Write: s.Store.Background, Inspect: inspect}
}

// Recovery makes database and cluster agree again after one of them, or both, went back in time. No shop may run
// meanwhile. It moves no money, and can be interrupted at any point and planned again.
//
// An older database gets its purchases back from their records (recover_purchases.go, recover_money.go and
// recover_invoices.go). An older cluster gets its orders back from the shop's copy (recover_cluster.go,
// recover_family.go and recover_owners.go). With both, the database comes first.
type Recovery struct {
	IsClusterOlder, IsUnfinished bool
	LastPurchase                 int64 // when the database's newest purchase began; 0 = it has none
	// The database lacks Purchases, or has them in an older state, and it lacks the invoices with these numbers.
	Purchases int
	Invoices  []string
	// The cluster lacks tickets that can be issued again, and has tickets that have ended. Others counts both kinds for
	// other sellers.
	LostTickets, EndedTickets, Others int
	// It lacks events that are still to come, and has others with an older date, chart or cancellation.
	LostEvents, OlderEvents []string
	TakenSeats              []string // of lost tickets, which others have bought since
	Losses                  []Loss
	// CarryOut counts the lost tickets that it has issued again, and the rest.
	Issued, NotIssued int

	sale    *Sale
	began   int64
	since   int64 // the provider's payments are read from then on
	kinds   kinds
	events  map[string]*client.Event
	deleted []string           // events that only the copy has
	records map[string]*record // that are ahead of the database
	// ordersOf has the orders of those purchases, of the purchases that they have exchanged, and of gift cards, by payer
	// and by owner.
	ordersOf    map[string]orderSet
	skips       []string        // the invoice numbers with which the operator goes on
	lastInvoice recordedInvoice // see noteLastInvoice

	copied     []*copiedEvent
	visible    scope.Names // the events that the shop's key sees
	hasRecords bool        // an order has a record, whichever shop has signed it
	revived    orderSet    // see findRevived
	givenUp    []string    // the events to whose losses the operator has agreed
}

// paymentPageTime is how long a payment page is open at most.
const paymentPageTime = 24 * time.Hour

// PlanRecovery compares the database with all orders of the cluster, and changes nothing.
func (s *Sale) PlanRecovery(ctx context.Context) (*Recovery, error) {
	if _, err := s.Core.Me(ctx); client.CodeOf(err) == client.CodeKeyUnknown {
		return nil, s.explainUnknownKey(ctx)
	}
	r := &Recovery{
		sale: s, began: jobs.Now(), events: map[string]*client.Event{}, records: map[string]*record{},
		ordersOf: map[string]orderSet{}, revived: orderSet{},
	}
	missing, err := s.preview(ctx, r.noteRecords) // the feed also has the records of events that were deleted since
	r.IsClusterOlder = errors.Is(err, salesdb.ErrOtherHistory) || len(missing) > 0
	if err != nil && !r.IsClusterOlder {
		return nil, err
	}
	err = s.Store.QueryRowContext(ctx, `select recovering, (select coalesce(max(created), 0) from purchases) from shop`).
		Scan(&r.since, &r.LastPurchase)
	if err != nil {
		return nil, err
	}
	if r.IsUnfinished = r.since > 0; !r.IsUnfinished {
		r.since = max(1, r.LastPurchase-paymentPageTime.Milliseconds())
	}
	if r.kinds, err = readKinds(ctx, s.Store); err != nil {
		return nil, err
	}
	if r.copied, err = s.copiedEvents(ctx); err != nil {
		return nil, err
	}
	for e, err := range s.Core.AllEvents(ctx) {
		if err != nil {
			return nil, err
		}
		r.events[e.Event] = e
	}
	return r, inTurn(ctx, r.findRecords, r.checkKey, r.findOrders, r.findInvoices, r.compareEvents, r.countTickets,
		r.findRevived)
}

// IsNeeded reports whether there is anything to repair.
func (r *Recovery) IsNeeded() bool {
	return r.IsClusterOlder || r.IsUnfinished || r.IsDatabaseOlder() || len(r.Losses) > 0
}

// IsDatabaseUnused reports whether a shop has sold on the cluster, but not with this database. A backup from before the
// first sale has events, and its keys read the records.
func (r *Recovery) IsDatabaseUnused() bool {
	return r.LastPurchase == 0 && r.hasRecords && (len(r.copied) == 0 || r.Purchases == 0)
}

// IsDatabaseOlder reports whether records or the operator say that the database comes from a backup.
func (r *Recovery) IsDatabaseOlder() bool {
	return r.Purchases > 0 || len(r.skips) > 0 || r.lastInvoice.Number > 0
}

// CarryOut repairs what was found. The shop settles the repaired purchases when it starts. The caller first
// makes sure that there are no [Recovery.UnconfirmedLosses].
func (r *Recovery) CarryOut(ctx context.Context) error {
	if err := r.sale.Store.Tx(r.begin); err != nil {
		return err
	}
	err := inTurn(ctx, r.restorePurchases, r.restoreMoney, r.countInvoices, r.readPayments, r.voidRevived,
		r.repairCluster, r.endStaleOffers, r.rejoinCluster)
	if err != nil {
		return err
	}
	return r.sale.Store.ExecTx(`update shop set recovering = 0`)
}

// CheckCarts is for a recovery that is not needed. A backup's carts may still have been paid since, or its offers ended.
func (r *Recovery) CheckCarts(ctx context.Context) error {
	return inTurn(ctx, r.readPayments, r.endStaleOffers)
}

func inTurn(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// The reasons of the cases that a recovery opens. Each names the next step.
const (
	whyLetters = string(i18n.Label(
		"The database comes from a backup. Repeat the erasures, the unsubscriptions and the blocks of gift " +
			"cards since then. Newsletters wait until this is settled."))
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
	whyDeleted = string(i18n.Label(
		"Events of this order were deleted, so it is unknown which of their tickets were returned. They are charged " +
			"as one sum. If it was refunded, waive what is listed as missing."))
	whyCard  = string(i18n.Label("The gift card has a new code. Give it to the customer, who still has the old one."))
	whyTotal = string(i18n.Label(
		"The tickets were sold again, but cost another sum now. Check the fees. A difference is refunded or " +
			"listed once this is settled."))
)

// IsAboutInvoices reports whether a case has invoice numbers in the place of its Payment.
func (c *Case) IsAboutInvoices() bool {
	return strings.Contains(c.ID, "/invoice/") || c.Detail == whyGap
}

// lettersCase is the ID of the case that pauses newsletters.
const lettersCase = CaseRestored + "/letters"

// begin keeps shops from starting, and pauses newsletters if readers may have come back with a backup.
func (r *Recovery) begin(tx *sql.Tx) error {
	if _, err := tx.Exec(`update shop set recovering = $1`, r.since); err != nil || !r.IsDatabaseOlder() {
		return err
	}
	c := &Case{ID: lettersCase, Kind: CaseRestored, Detail: whyLetters}
	return store.InOrder(store.Statement(`delete from money_cases where id = $1`, c.ID), c.open,
		store.Statement(`update money_cases set since = $2 where id = $1`, c.ID,
			r.since+paymentPageTime.Milliseconds()))(tx) // about when the backup was made
}

// AreLettersPaused reports whether staff have yet to repeat the unsubscriptions that a backup has undone.
func AreLettersPaused(ctx context.Context, db *store.Store) (are bool, err error) {
	err = db.QueryRowContext(ctx, `select exists (select 1 from money_cases where id = $1 and settled_at = 0)`,
		lettersCase).Scan(&are)
	return are, err
}

// tell opens a case about a purchase.
func (r *Recovery) tell(p *Purchase, name, why string) func(*sql.Tx) error {
	return p.newCase(CaseRestored, fmt.Sprint(name, ".", r.since), p.Amount, why).open
}

// doubt opens the case that keeps all money of a purchase where it is, until staff settle it.
func (p *Purchase) doubt(at int64, why string) func(*sql.Tx) error {
	if p.doubted > 0 {
		at = p.doubted
	}
	return store.InOrder(p.set(`doubted = $2`, at), p.newCase(CaseRestored, fmt.Sprint(at), p.Amount, why).open)
}

// IsDoubted reports whether the purchase's Owed waits for staff after a recovery.
func (p *Purchase) IsDoubted() bool { return p.doubted > 0 }

// endDoubt lets a purchase's money move again, if this is the case that has kept it.
func (c *Case) endDoubt(tx *sql.Tx) error {
	_, err := tx.Exec(`update purchases set doubted = 0 where purchase = $1
		and purchase || '/restored/' || cast(doubted as text) = $2`, c.Purchase, c.ID)
	return err
}

// readPayments compares the provider's payments since the backup with the purchases.
func (r *Recovery) readPayments(ctx context.Context) error {
	for _, provider := range r.sale.Providers() {
		_, err := r.sale.comparePayments(ctx, provider, time.UnixMilli(r.since), r.adopt)
		if err != nil {
			return fmt.Errorf("reading the payments of %s: %w", provider.Name(), err)
		}
	}
	return nil
}

// adopt works like [Sale.compare]. It also continues a cart of the backup that was paid since, and has no order.
func (r *Recovery) adopt(ctx context.Context, provider string, money *pay.Payment) (differed bool, _ error) {
	s := r.sale
	p, err := s.Find(ctx, money.Purchase)
	if err != nil || money.State == pay.Open || p.Payment == money.ID || !BeforeConfirm.Has(p.Step) {
		return s.compare(ctx, provider, money)
	}
	if isKnown, err := s.isKnown(ctx, money); err != nil {
		return false, err
	} else if !isKnown {
		return false, s.unknown(money)
	}
	gifts := readGiftShares(money.Gifts, p.ID, money.Currency)
	p.Lines, p.Currency = linesOf(&money.About), money.Currency
	return true, s.Store.Tx(store.InOrder(p.writeLines, p.restart(Pay),
		p.set(`payment = $2, provider = $3, amount = credit + $4, bill = ''`, money.ID, provider, money.Amount+gifts.Sum()),
		func(tx *sql.Tx) error { return p.bookUpTo(tx, gifts.sums()) }))
}

// restart makes a step of a purchase due, whatever it was doing.
func (p *Purchase) restart(step string) func(*sql.Tx) error {
	return p.set(`step = $2, due = $3, busy = 0, tries = 0, version = version + 1`, step, jobs.Now())
}
