package sale

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the type Purchase, which is one row of the table purchases, and the functions that read and write that
// row. An exchange is a purchase that replaces tickets of an earlier one. An offer is a purchase that the shop has
// begun for a person on a waiting list, or for the winner of a ballot.

// Reasons why a purchase has ended without tickets, besides the codes of the core.
const (
	ReasonGone          = "gone"            // another person has taken the tickets that were passed on
	ReasonNotPaid       = "not_paid"        // the time for paying has run out
	ReasonPaymentLost   = "payment_lost"    // the bank withdrew its authorisation
	ReasonPaymentFailed = "payment_failed"  // the money was on its way, and never came
	ReasonPriceChanged  = "price_changed"   // its places or prices are not the cart's
	ReasonNotPayable    = "not_payable"     // the provider does not take such an amount
	ReasonUnknownPayer  = "unknown_payer"   // a limit for each person cannot count its payment method
	ReasonRefusedByRule = "refused_by_rule" // see the table risk_checks
)

// Request is what a buyer asks for.
type Request struct {
	// Choice is what the first line asks for. If the purchase has no lines yet, Start makes its first line from this.
	Choice
	// ByStaff allows all ticket types.
	ByStaff bool `json:"staff,omitempty"`
	// WaivesFee sells all lines without their fees per order, if the shop may do that.
	WaivesFee bool `json:"waives_fee,omitempty"`
	// KeepUntil is when an offer of the waiting list ends; 0 = it is no offer.
	KeepUntil int64 `json:"keep_until,omitempty"`
	// Entry is the entry of a ballot whose offer this is.
	Entry string `json:"entry,omitempty"`
	// Take has the names of the tickets that another buyer transfers to this purchase.
	Take []string `json:"take,omitempty"`
	// Instead is a purchase whose tickets are given back once this one is paid: see [Purchase.MakeExchange].
	Instead string `json:"instead,omitempty"`
	// Exchanged is the [Plan.Key] that names the tickets to give back. It is "" in rows of release 0.3.0, where an
	// exchange replaced all old tickets and got no credit for them.
	Exchanged string `json:"exchanged,omitempty"`
	// InsteadEdition is the edition that the links of the purchase Instead had when the exchange began.
	InsteadEdition string `json:"instead_edition,omitempty"`
	// PaidBy is the purchase that paid for the old tickets. It is set only if they came by a transfer, or replace
	// tickets that did.
	PaidBy string `json:"paid_by,omitempty"`
	// HasEvenings says that some old tickets have a subscription's price, which the new tickets take over.
	HasEvenings bool `json:"evenings,omitempty"`
	// WaivesSurcharge keeps that price for dearer seats, too.
	WaivesSurcharge bool `json:"waives_surcharge,omitempty"`
	// Old is set if the purchase was imported from another system.
	Old *record.Old `json:"old,omitempty"`
}

// Purchase is a row of the table purchases. Its amounts are in minor units of its Currency.
type Purchase struct {
	ID, Step, Event, Language string
	Busy                      bool // the step is being made now
	isRetried                 bool // the step has failed before
	Request                   Request
	Lines                     []*Line // extras come last. Event and Hold are the first line's
	Hold                      string
	// Refused has the lines that left the cart with its last change, or the line for which the sale was undone.
	Refused             []Refusal
	Joined              string // set if this row's places went into another cart: that cart's ID
	Bill                Bill   // what it costs
	Payer               string // the purchase that paid for tickets which were passed on
	Created, PayUntil   int64  // in milliseconds, as all times here
	Payment, PaymentURL string
	Provider            string // the name of the provider that has the payment, if HasProvider
	Method              string // as [pay.Payment.Method], once it is settled
	RefundUntil         int64  // when that method stops taking refunds; 0 = no limit is known
	Currency            string
	Amount              int64
	Captured, Refunded  int64
	Unfunded            int64    // the part of Refunded that waits until the seller's balance covers it
	Owed                int64    // what the buyer should get back, and the provider did not send
	Outstanding         int64    // a debt outside the provider: above 0 the buyer owes it, below 0 staff do
	ChargedBack         int64    // what the buyer's bank has taken back
	SoldAt              int64    // 0 = it never came to tickets
	Reason              string   // why it has ended without tickets, or why its last change was refused
	Cancelling          []string // the tickets that the step Cancel or Swap is to cancel
	Origin              string   // a keyed hash of where the buyer's connection came from

	Edition  string     // the generation of its links; their signatures cover it (purchase_links.go)
	Reissued []NewOrder // the orders that its tickets have moved to for new codes, each after the order that had them
	oldCodes string     // the events whose tickets have yet to get new codes, with spaces between them

	Import string // the name of the import that it belongs to; "" = none, or it was refused or taken back

	// Billing is Invoiced, Withheld or Lapsed; "" = it gets no invoices.
	Billing string
	// Payments did not go through the provider. Captured and Refunded do not count them.
	Payments Payments

	Code      string // its promo code, as the key of a row in the table codes; "" = none
	CodeUses  int64  // how many places have the code
	CodeLimit int64  // how many uses were left for its buyer at the checkout; below 0 = no limit is known
	Discount  int64  // what the code takes off in all; the lines keep their list prices
	GiftCard  string // the gift card that is to pay at the checkout

	// Worth is the value of the old tickets that an exchange gives back. Credit is the part of that value which will
	// pay for this cart. Once the old tickets are cancelled, the credit is among the Payments instead.
	Worth, Credit int64
	isSwapped     bool // the exchange has cancelled the old tickets

	codeTickets []string // the tickets that have the code's uses, as useOf names them; nil = not assigned yet
	borrowed    []string // the same for the old tickets whose uses an exchange has borrowed

	// ReservedUntil is the deadline of a reservation, also after it is paid or has ended; 0 = it was none.
	ReservedUntil int64
	reservedFor   int64 // when its first performance began as that deadline was set; 0 = it had no date

	dueFor  int64 // when its event began as PayUntil was set for an invoice; 0 = it had no date
	askedAt int64 // when the payment page was opened
	round   int   // part of the idempotency keys; it rises when new keys are needed, as for a new choice

	isSettledByHand bool        // staff have settled it while it was stuck
	hasOtherNames   bool        // the core knows its buyer by another name in some of its orders
	settling        *soldOrders // its orders, once the step Settle has read them

	accepted *acceptedPlan // the terms of its refund, once the step Cancel has read them

	recorded int64  // how often its record was rewritten
	doubted  int64  // when a recovery found that staff must decide before money goes back; 0 = they need not
	lost     []Part // its orders that a restored cluster lacks
	hasCases bool   // it has a case for staff, open or settled

	unclaimed int64 // what staff were to give back, and have settled without paying

	IsNew bool // Start has just created it, and did not find it from an earlier request

	sealed   sealedPerson  // its buyer's name, mail address and customer ID, as the table people stores them
	hasMarks bool          // the provider has reported a refund or a dispute
	justPaid *pay.Payment  // as this worker read it before the step Confirm; nil = it has to be read
	justSold *client.Order // as this worker got it in the step Confirm; nil = it has to be read
}

// Find reads a purchase; sql.ErrNoRows = there is none.
func (s *Sale) Find(ctx context.Context, id string) (*Purchase, error) {
	p, hasPayments, err := readRow(s.Store.Brief(ctx), s.Store, id)
	if err != nil {
		return p, err
	}

	if hasPayments { // most purchases have none, and save the query
		if p.Payments, err = paymentsOf(s.Store, id); err != nil {
			return p, err
		}
	}

	if p.SoldAt > 0 {
		for _, l := range p.Lines {
			if err := s.findSoldSeats(ctx, p, l); err != nil {
				return p, err
			}
		}
	}
	return p, nil
}

// readRow reads a purchase without its payments.
func readRow(ctx context.Context, db rowReader, id string) (p *Purchase, hasPayments bool, err error) {
	p = &Purchase{ID: id}
	var old oldRow
	err = db.QueryRowContext(ctx, `select step, busy = 1, tries > 0, event, language, request, places, hold, extras, payer,
		pay_until, payment, payment_url, currency, amount, captured, refunded, sold_at, reason, cancelling, origin,
		season, bill, asked_at, unfunded, owed, outstanding, charged_back, billing, due_for, imported,
		code, code_uses, code_limit, discount, gift_card, provider, created, marks != '', edition, reissued,
		old_codes, code_tickets, borrowed, exists (select 1 from payments where purchase = $1), people.name, people.mail,
		people.customer, reserved_until, reserved_for,
		exists (select 1 from money_cases where purchase = $1 and kind = $2 and settled_at > 0),
		lines, refused, joined, round, worth, credit, swapped = 1, recorded, doubted, lost, method, refund_until,
		exists (select 1 from money_cases where purchase = $1),
		(select cast(coalesce(sum(c.amount), 0) as bigint) from money_cases c
			where c.purchase = $1 and kind = $3 and settled_at > 0)
		from purchases left join people using (purchase) where purchases.purchase = $1`, id, CaseStuck, CaseGiveBack).
		Scan(&p.Step, &p.Busy, &p.isRetried, &p.Event, &p.Language, asJSON{&p.Request}, asJSON{&old.places}, &p.Hold,
			asJSON{&old.extras}, &p.Payer,
			&p.PayUntil, &p.Payment, &p.PaymentURL, &p.Currency, &p.Amount, &p.Captured, &p.Refunded, &p.SoldAt,
			&p.Reason, asJSON{&p.Cancelling}, &p.Origin, asJSON{&old.season}, asJSON{&p.Bill},
			&p.askedAt, &p.Unfunded, &p.Owed, &p.Outstanding, &p.ChargedBack, &p.Billing, &p.dueFor, &p.Import,
			&p.Code, &p.CodeUses, &p.CodeLimit, &p.Discount, &p.GiftCard, &p.Provider, &p.Created, &p.hasMarks,
			&p.Edition, asJSON{&p.Reissued}, &p.oldCodes, asJSON{&p.codeTickets}, asJSON{&p.borrowed},
			&hasPayments, &p.sealed.name, &p.sealed.mail, &p.sealed.customer, &p.ReservedUntil, &p.reservedFor,
			&p.isSettledByHand,
			asJSON{&p.Lines}, asJSON{&p.Refused}, &p.Joined, &p.round, &p.Worth, &p.Credit, &p.isSwapped,
			&p.recorded, &p.doubted, asJSON{&p.lost}, &p.Method, &p.RefundUntil, &p.hasCases, &p.unclaimed)

	if len(p.Lines) == 0 { // the row is from release 0.3.0 or earlier
		p.Lines = old.lines(p)
	}
	p.arrange()
	return p, hasPayments, err
}

// writeLines stores the lines of a purchase that is not sold, and Refused, which says why other lines have left it.
func (p *Purchase) writeLines(tx *sql.Tx) error {
	p.arrange()
	return p.set(`event = $2, hold = $3, lines = $4, refused = $5, currency = $6, dates = $7`,
		p.Event, p.Hold, asJSON{p.Lines}, asJSON{p.Refused}, p.Currency, p.dates())(tx)
}

// HasProvider reports whether the provider was asked for a payment.
func (p *Purchase) HasProvider() bool { return p.Payment != "" && !p.IsPaidToStaff() }

// IsPaidToStaff reports whether it is paid at a till or by bank transfer, so that staff give its money back.
func (p *Purchase) IsPaidToStaff() bool { return p.Payment == AtTill || p.Payment == ByInvoice }

// IsHeld reports whether the time for paying still runs.
func (p *Purchase) IsHeld() bool { return jobs.Now() < p.PayUntil }

// IsHeldUp reports whether a sold purchase is delayed in the middle of a change: an exchange has halted it, or its
// cancellation or settling has failed and is being retried. Its other tickets stay valid meanwhile.
func (p *Purchase) IsHeldUp() bool {
	isBeingRetried := p.isRetried && (p.Step == Cancel || (p.Step == Settle && p.Busy))
	return p.SoldAt > 0 && (p.Step == Halted || isBeingRetried)
}

// Await returns a purchase once no worker has it, or as it is after a while. A webhook often comes just before the
// buyer, who would otherwise see a waiting page.
func (s *Sale) Await(ctx context.Context, id string, maxWait time.Duration) (*Purchase, error) {
	p, err := s.Find(ctx, id)
	if err != nil {
		return p, err
	}
	if !p.Busy || maxWait <= 0 {
		return p, nil
	}

	// AwaitProgress returns sql.ErrNoRows if the edition has changed meanwhile. store.Optional ignores that error, so
	// the purchase is still returned, with its new edition.
	if _, err := s.AwaitProgress(ctx, p, maxWait); store.Optional(err) != nil {
		return nil, err
	}
	return s.Find(ctx, id)
}

// Progress says how far a purchase has come.
type Progress struct{ Step, PaymentURL string }

// AwaitProgress waits as [Sale.Await] does, and reads only a few columns. It returns sql.ErrNoRows if the links of the
// purchase have ended since it was read.
func (s *Sale) AwaitProgress(ctx context.Context, p *Purchase, maxWait time.Duration) (now Progress, err error) {
	const first, last = 20 * time.Millisecond, 200 * time.Millisecond // the shortest and the longest pause
	end := time.Now().Add(maxWait)
	for pause := first; ; pause = min(2*pause, last) {
		var isBusy bool
		err := s.Store.QueryRowContext(s.Store.Brief(ctx), `select step, payment_url, busy = 1 from purchases
			where purchase = $1 and edition = $2`, p.ID, p.Edition).Scan(&now.Step, &now.PaymentURL, &isBusy)
		if err != nil {
			return now, err
		}
		if !isBusy || time.Now().After(end) {
			return now, nil
		}

		if err := jobs.Sleep(ctx, pause); err != nil {
			return now, err
		}
	}
}

// asJSON reads and writes a value as a column of JSON text. An empty column leaves the value as it is.
type asJSON struct{ of any }

// Scan implements sql.Scanner.
func (j asJSON) Scan(column any) error {
	text, isText := column.(string)
	if !isText { // drivers give a string or bytes
		text = fmt.Sprintf("%s", column)
	}
	if text == "" {
		return nil
	}
	return json.Unmarshal([]byte(text), j.of)
}

// Value implements driver.Valuer.
func (j asJSON) Value() (driver.Value, error) {
	text, err := json.Marshal(j.of)
	return string(text), err
}

// set returns the function that writes columns of the purchase's row. columns is SQL such as `reason = $2`: the values
// begin at $2, since $1 is the purchase's ID.
func (p *Purchase) set(columns string, values ...any) func(*sql.Tx) error {
	return store.Statement(`update purchases set `+columns+` where purchase = $1`, append([]any{p.ID}, values...)...)
}

// withStep writes columns of a purchase in the statement that writes its next step. Their values begin at $8, after
// those of [jobs.StepColumns] and [jobs.IfClaimed].
func withStep(columns string, values ...any) func(*sql.Tx, ...any) (sql.Result, error) {
	return func(tx *sql.Tx, step ...any) (sql.Result, error) {
		return tx.Exec(`update purchases set `+jobs.StepColumns+`, `+columns+` where purchase = $1 and `+jobs.IfClaimed,
			append(step, values...)...)
	}
}

// undo returns the step that gives the places back, with a reason.
func (p *Purchase) undo(reason string) jobs.Next {
	return jobs.Next{Step: Undo, Write: p.set(`reason = $2`, reason)}
}

// key returns an idempotency key for the provider. A step that is repeated after a crash gets the same key, and so
// moves no money twice. call tells the purchase's different calls to the provider apart.
func (p *Purchase) key(t *jobs.Task, call any) string {
	return fmt.Sprintf("%s/%v/%d", p.ID, call, t.Round)
}
