package sale

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file corrects the mail address of a purchase, and sends its tickets again.
//
// The mails to the wrong address may have reached a stranger, so all that they contain must stop working. One
// transaction writes the right address, gives the purchase's gift cards new codes, and begins a new edition, which ends
// its links. The step Reissue then gives the tickets new codes: the core moves them to new orders with the same buyer.
// The core moves no ticket of a cancelled event, so the step is repeated if that event takes place after all.

// maxCorrections is how often a buyer may correct the address. There is a limit since each correction sends a mail to
// an address that the buyer may choose freely.
const maxCorrections = 3

// ErrCorrectedOften says that a buyer may not correct the address again.
var ErrCorrectedOften = errors.New("sale: the address was corrected too often")

// CorrectAddress gives a sold purchase the mail address that its buyer has typed, and updates p.Edition. next is the
// edition that begins if the old address loses the purchase. It returns sql.ErrNoRows if p's edition has ended.
func (s *Sale) CorrectAddress(ctx context.Context, p *Purchase, address, next string) error {
	who, err := s.BuyerOf(p)
	if err != nil {
		return err
	}
	if who.Mail == address {
		return nil
	}

	// Another address could give the tickets to another person. So it is refused if a ticket is bound to its buyer, or
	// if the new mailbox would get more places than an event allows for one person.
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	if err := s.checkUnbound(ctx, p, namesOf(tickets)); err != nil {
		return err
	}
	checkPersonLimit, err := s.limitCorrection(ctx, p, who.Mail, address)
	if err != nil {
		return err
	}

	byBuyer := Author{}
	edition, err := s.sendTo(ctx, p.ID, address, next, byBuyer, store.InOrder(p.countCorrection, checkPersonLimit))
	if err != nil {
		return err
	}
	p.Edition = edition
	return nil
}

// countCorrection counts a buyer's correction, unless it is one too many or p's edition has ended.
func (p *Purchase) countCorrection(tx *sql.Tx) error {
	var corrections int
	err := tx.QueryRow(`update purchases set corrections = corrections + 1 where purchase = $1 and edition = $2
		returning corrections`, p.ID, p.Edition).Scan(&corrections)
	if err != nil {
		return err
	}
	if corrections > maxCorrections {
		return ErrCorrectedOften
	}
	return nil
}

// WasMailedToOther reports whether staff have mailed the link of a cart to another mailbox than the given one.
func (s *Sale) WasMailedToOther(p *Purchase, address string) bool {
	old, err := s.BuyerOf(p)
	if err != nil { // an address that cannot be read may be another one
		return p.Request.ByStaff
	}
	return p.Request.ByStaff && old.Mail != "" && !strings.EqualFold(old.Mail, address)
}

// CorrectCart gives a cart another buyer, ends its link and mails a new link. It closes a payment page first, which
// would lead back to the old link. next is the new link's edition. It returns sql.ErrNoRows if the purchase is no cart
// now, or p's edition has ended.
func (s *Sale) CorrectCart(ctx context.Context, p *Purchase, who Person, next string) error {
	if err := s.BackToCart(ctx, p.ID); err != nil {
		return err
	}
	if _, err := s.Await(ctx, p.ID, busyLimit); err != nil { // the first of two clicks may be closing the page
		return err
	}

	return s.change(ctx, p.ID, func(tx *sql.Tx) error {
		if err := p.countCorrection(tx); err != nil {
			return err
		}

		var edition string
		err := tx.QueryRow(`update purchases set edition = $2 where purchase = $1 and step = $3 and busy = 0
			returning edition`, p.ID, next, Cart).Scan(&edition)
		if err != nil {
			return err
		}

		if err := s.writePerson(tx, p.ID, who); err != nil {
			return err
		}
		return AddMail(tx, p.ID+".pay"+edition, p.ID, MailPay)
	})
}

// SendAgain sends a purchase's tickets again for staff, who may correct the address any number of times. If its gift
// cards get new codes, their history says that the author has done that.
func (s *Sale) SendAgain(ctx context.Context, id, address string, a *orderhistory.Action, by Author) error {
	_, err := s.sendTo(ctx, id, address, rand.Text(), by, func(tx *sql.Tx) error { return s.History().Add(tx, id, a) })
	return err
}

// sendTo sends a purchase's tickets to an address, and returns the edition of its links. The edition next begins if
// another mailbox had the tickets. allow is called in the transaction, and may refuse.
func (s *Sale) sendTo(
	ctx context.Context, id, address, next string, by Author, allow func(*sql.Tx) error,
) (string, error) {
	var edition string
	err := whenFree(ctx, func() error {
		p, err := s.Find(ctx, id)
		if err != nil {
			return err
		}
		old, err := s.BuyerOf(p)
		if err != nil {
			return err
		}
		cards, err := codes.BoughtBy(ctx, s.Store, id)
		if err != nil {
			return err
		}

		isNewMailbox := p.SoldAt > 0 && old.Mail != "" && !strings.EqualFold(old.Mail, address)
		edition = p.Edition
		if isNewMailbox {
			edition = next
		}

		return s.change(ctx, id, func(tx *sql.Tx) error {
			// "stale = stale" changes nothing, and only locks the row. The row is free if its edition is still the one
			// that was read. For a new mailbox ($3), no worker may have it and no cancellation may be under way either,
			// since the step Reissue would replace their step.
			var isFree bool
			err := tx.QueryRow(`update purchases set stale = stale where purchase = $1
				returning edition = $2 and (not $3 or busy = 0 and step not in `+StepsWith(Returning)+`)`,
				id, p.Edition, isNewMailbox).Scan(&isFree)
			if err != nil {
				return err
			}
			if !isFree {
				return ErrBusy
			}

			if err := allow(tx); err != nil {
				return err
			}
			if err := s.writePerson(tx, id, Person{Name: old.Name, Mail: address}); err != nil {
				return err
			}

			if isNewMailbox {
				return s.beginEdition(tx, p, next, cards, by)
			}
			return p.mailAgain(tx, fmt.Sprint("again.", jobs.Now()))
		})
	})
	return edition, err
}

// beginEdition replaces the codes of the purchase's gift cards, ends its links, and schedules the step Reissue. The
// column old_codes lists the events whose tickets have yet to get new codes.
func (s *Sale) beginEdition(tx *sql.Tx, p *Purchase, edition string, cards []*codes.Code, by Author) error {
	for _, card := range cards {
		_, err := s.replaceCard(tx, *card, edition)
		if errors.Is(err, codes.ErrChanged) { // sendTo then reads the cards again
			return ErrBusy
		}
		if err != nil {
			return err
		}
		if err := by.record(tx, card, codes.Readdressed); err != nil {
			return err
		}
	}

	return p.set(`edition = $2, old_codes = $3, step = $4, due = $5, tries = 0, version = version + 1`,
		edition, strings.Join(p.Events(), " "), Reissue, jobs.Now())(tx)
}

// mailAgain queues a mail with the tickets. If they are withheld until an invoice is paid, it sends that invoice
// instead. An invoice is unrecorded, and must not be shown, until the cluster has its number. name tells the mail from
// the purchase's other mails: it becomes a part of the mail's ID.
func (p *Purchase) mailAgain(tx *sql.Tx, name string) error {
	var unpaid News
	err := tx.QueryRow(`select coalesce(max(i.number), 0) from invoices i join purchases p on p.purchase = i.purchase
		where p.purchase = $1 and p.billing = $2 and i.unrecorded = 0`, p.ID, Withheld).Scan(&unpaid.Invoice)
	if err != nil {
		return err
	}
	if unpaid.Invoice == 0 {
		return AddMail(tx, p.ID+"."+name, p.ID, MailTickets)
	}

	_, err = addNews(tx, p.ID+"."+name, p.ID, MailInvoice, &unpaid)
	return err
}

// reissue gives new codes to the tickets that have old codes, and sends them. It needs no payment provider.
func (s *Sale) reissue(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// An interrupted change of seats or types (the purchase's intent, which its first line stores) names the present
	// orders. It must be finished before the tickets leave them.
	if p.Lines[0].Intent.orders() > 0 {
		return s.completeIntent(ctx, p, Reissue)
	}

	kinds, err := readEventKinds(ctx, s.Store)
	if err != nil {
		return jobs.Next{}, err
	}

	events := strings.Fields(p.oldCodes)
	cancelled := "" // the events whose tickets keep their old codes for now
	for _, part := range p.Parts() {
		if !slices.Contains(events, part.Event) || kinds.isGiftCard(part.Event) { // a gift card's ticket has no code
			continue
		}
		err := s.reissuePart(ctx, part)
		if client.CodeOf(err) == client.CodeEventCancelled {
			cancelled += " " + part.Event
		} else if err != nil {
			return jobs.Next{}, err
		}
	}

	sold, err := s.sold(ctx, p) // finds the new orders, also those that were made before a crash
	if err != nil {
		return jobs.Next{}, err
	}
	moves := p.followMoves(sold) // the old and new names of the tickets

	ctx = context.WithoutCancel(ctx) // Write runs after the step has returned, when its context is cancelled
	return jobs.Next{Step: Settle, Write: func(tx *sql.Tx) error {
		if err := p.writeOrders(ctx, tx, sold.orders); err != nil {
			return err
		}
		err := p.set(`reissued = $2, old_codes = $3, lines = $4, code_tickets = $5`,
			asJSON{p.Reissued}, cancelled, asJSON{p.Lines}, asJSON{p.codeTickets})(tx)
		if err != nil {
			return err
		}

		// What the buyer has answered to an event's questions is stored by ticket, and must follow the new names.
		if err := s.renameAnswers(ctx, tx, p, moves); err != nil {
			return err
		}
		if err := s.followTickets(ctx, tx, p); err != nil {
			return err
		}

		// One edition has a second mail if a cancelled event takes place after all. So the name counts the new orders.
		return p.mailAgain(tx, fmt.Sprint("address.", p.Edition, ".", len(p.Reissued)))
	}}, nil
}

// canReissue reports whether an event whose tickets have kept their old codes is not cancelled any more.
func (s *Sale) canReissue(ctx context.Context, p *Purchase) (bool, error) {
	for key := range strings.FieldsSeq(p.oldCodes) {
		event, err := s.Core.Event(ctx, key, client.Strong())
		if IsRefusal(err) { // the event was deleted
			continue
		}
		if err != nil {
			return false, err
		}
		if event.State != stateCancelled {
			return true, nil
		}
	}
	return false, nil
}

// settleOldCodes schedules the purchases for settling whose tickets for an event have kept their old codes. The column
// busy is 1 while a worker has the row, and else 0. A busy row is only marked as stale, so that it is settled again
// afterwards. Any other row gets the step Settle, and a new version.
func settleOldCodes(ctx context.Context, tx *sql.Tx, event string) error {
	_, err := tx.ExecContext(ctx, `update purchases set stale = busy, version = version + 1 - busy,
		step = case busy when 0 then $2 else step end, due = case busy when 0 then $3 else due end
		where old_codes != '' and `+store.Contains(`' ' || old_codes || ' '`, `$1`)+`
		and (busy = 1 or step in `+StepsWith(Resting)+`)`,
		" "+event+" ", Settle, jobs.Now())
	return err
}

// reissuePart moves the tickets of an order to a new order. A ticket stays if its holder is inside, since a new code
// would let a second person in.
func (s *Sale) reissuePart(ctx context.Context, part Part) error {
	o, err := s.Core.Order(ctx, part.Event, part.Hold, client.Strong())
	if IsRefusal(err) { // the event is long over, and was deleted
		return nil
	}
	if err != nil {
		return err
	}

	err = s.splitOff(ctx, o, o.Places, o.Version)
	if refusal, is := errors.AsType[*client.Problem](err); is && refusal.Code == client.CodeAlreadyInside {
		err = s.splitOffOutside(ctx, o, refusal.Seats)
	}

	// A temporary refusal goes to the caller. Any other is only logged, since it would keep the purchase in this step
	// for ever, and its buyer without a mail.
	temporary := []string{client.CodeAlreadyInside, client.CodeVersionChanged, client.CodeEventCancelled}
	if IsRefusal(err) && !slices.Contains(temporary, client.CodeOf(err)) {
		s.Log.Error("tickets keep their old codes", "event", part.Event, "order", part.Hold, "error", err)
		return nil
	}
	return err
}

// splitOff moves places of an order to a new order.
func (s *Sale) splitOff(ctx context.Context, o *client.Order, places []client.Place, version uint32) error {
	if len(places) == 0 {
		return nil
	}

	request := client.OrderSplitRequest{IfVersion: version}
	for _, place := range places {
		request.Tickets = append(request.Tickets, place.Ticket)
	}
	_, err := s.Core.SplitOrder(ctx, o.Event, o.Order, request)
	return err
}

// splitOffOutside moves the tickets whose holders have not entered the venue to new orders. inside has the places that
// the core's refusal has named. For a standing area that is only the area, and the shop's key may not read tickets to
// learn who is inside. So the tickets of such an area are tried one by one.
func (s *Sale) splitOffOutside(ctx context.Context, o *client.Order, inside []string) error {
	isNamed := func(place client.Place) bool { return slices.Contains(inside, labelOf(&place)) }
	if err := s.splitOff(ctx, o, slices.DeleteFunc(slices.Clone(o.Places), isNamed), o.Version); err != nil {
		return err
	}

	for i, place := range o.Places {
		if place.Area == "" || !isNamed(place) {
			continue
		}

		const anyVersion = 0 // each split raises the order's version, so o.Version is out of date
		err := s.splitOff(ctx, o, o.Places[i:i+1], anyVersion)
		if err != nil && client.CodeOf(err) != client.CodeAlreadyInside {
			return err
		}
	}
	return nil
}

// HasLostExchange reports whether p is an exchange that must not go on, because the address of the old purchase was
// corrected after it began. The stranger with the wrong address may have begun it. An exchange by staff goes on if it
// has the corrected address, too, since no stranger then has a valid link to it.
func (s *Sale) HasLostExchange(ctx context.Context, p *Purchase) (bool, error) {
	r := &p.Request
	if r.Instead == "" { // Instead is the old purchase of an exchange
		return false, nil
	}

	var hasNewEdition, hasSameAddress bool
	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from purchases where purchase = $1 and edition != $2),
		exists (select 1 from people where purchase = $1
			and mail_hash = (select mail_hash from people where purchase = $3))`,
		r.Instead, r.InsteadEdition, p.ID).Scan(&hasNewEdition, &hasSameAddress)
	if err != nil {
		return false, err
	}
	return hasNewEdition && (!r.ByStaff || !hasSameAddress), nil
}
