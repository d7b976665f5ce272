package sale

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// This file corrects the mail address of a purchase, and sends its tickets again.
//
// The mails to the wrong address may have reached a stranger, so all that they contain must stop working. One
// transaction writes the right address, gives the purchase's gift cards new codes, and begins a new edition, which ends
// its links. The step Reissue (change_reissue.go) then gives the tickets new codes.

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
	edition, err := s.redeliver(ctx, redelivery{
		purchase: p.ID, address: address, nextEdition: next, by: byBuyer,
		allow: store.InOrder(p.countCorrection, checkPersonLimit),
	})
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
	_, err := s.redeliver(ctx, redelivery{
		purchase: id, address: address, nextEdition: rand.Text(), by: by,
		allow: func(tx *sql.Tx) error { return s.History().Add(tx, id, a) },
	})
	return err
}

// redelivery asks for a purchase's tickets to be sent again.
type redelivery struct {
	purchase, address string
	nextEdition       string // begins if another mailbox had the tickets
	by                Author
	allow             func(*sql.Tx) error // is called in the transaction, and may refuse
}

// redeliver sends a purchase's tickets to an address, and returns the edition of its links. It waits while the purchase
// is busy.
func (s *Sale) redeliver(ctx context.Context, r redelivery) (edition string, err error) {
	err = whenFree(ctx, func() (err error) {
		edition, err = s.tryRedelivery(ctx, r)
		return err
	})
	return edition, err
}

// tryRedelivery makes one attempt of redeliver.
func (s *Sale) tryRedelivery(ctx context.Context, r redelivery) (edition string, _ error) {
	p, err := s.Find(ctx, r.purchase)
	if err != nil {
		return "", err
	}
	buyer, err := s.BuyerOf(p)
	if err != nil {
		return "", err
	}
	cards, err := codes.BoughtBy(ctx, s.Store, r.purchase)
	if err != nil {
		return "", err
	}

	isNewMailbox := p.SoldAt > 0 && buyer.Mail != "" && !strings.EqualFold(buyer.Mail, r.address)
	edition = p.Edition
	if isNewMailbox {
		edition = r.nextEdition
	}

	return edition, s.change(ctx, r.purchase, func(tx *sql.Tx) error {
		if err := p.lockForRedelivery(tx, isNewMailbox); err != nil {
			return err
		}
		if err := r.allow(tx); err != nil {
			return err
		}
		if err := s.writePerson(tx, r.purchase, Person{Name: buyer.Name, Mail: r.address}); err != nil {
			return err
		}

		if isNewMailbox {
			return s.beginEdition(tx, p, r.nextEdition, cards, r.by)
		}
		return p.mailAgain(tx, fmt.Sprint("again.", jobs.Now()))
	})
}

// lockForRedelivery locks the purchase's row, by an update that changes nothing. It returns ErrBusy if p's edition has
// ended. For a new mailbox, no worker may have the row and no cancellation may be under way either, since the step
// Reissue would replace their step.
func (p *Purchase) lockForRedelivery(tx *sql.Tx, isNewMailbox bool) error {
	var isFree bool
	err := tx.QueryRow(`update purchases set stale = stale where purchase = $1
		returning edition = $2 and (not $3 or busy = 0 and step not in `+StepsWith(Returning)+`)`,
		p.ID, p.Edition, isNewMailbox).Scan(&isFree)
	if err != nil {
		return err
	}
	if !isFree {
		return ErrBusy
	}
	return nil
}

// beginEdition replaces the codes of the purchase's gift cards, ends its links, and schedules the step Reissue. The
// column old_codes lists the events whose tickets have yet to get new codes.
func (s *Sale) beginEdition(tx *sql.Tx, p *Purchase, edition string, cards []*codes.Code, by Author) error {
	for _, card := range cards {
		_, err := s.replaceCard(tx, *card, edition)
		if errors.Is(err, codes.ErrChanged) { // redeliver then reads the cards again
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
