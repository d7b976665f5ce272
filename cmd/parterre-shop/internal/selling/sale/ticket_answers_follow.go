package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
)

// A buyer's answers to questions are stored under their ticket's name: its order's ID, a dash and its number. This file
// makes the answers follow a ticket whose name changes:
//
//   - A ticket that gets a new barcode moves to another order, and keeps its number (followNewBarcodes).
//   - A ticket that gets another seat gets another number. If the shop knows which ticket it became, renameAnswers
//     moves the answers. Otherwise copyToHeirs guesses.
//   - An exchange makes a new purchase with new tickets (inheritAnswers).
//
// The step Settle calls renameAnswers and then settleAnswers. An "heir" is a valid ticket that has no answers yet, and
// can take over those of an old one.

// renameAnswers moves the answers of moved tickets to their new names, which may be each other's old names.
func (s *Sale) renameAnswers(ctx context.Context, tx *sql.Tx, p *Purchase, moves []renaming) error {
	if len(moves) == 0 {
		return nil
	}
	answers, err := s.readAnswers(ctx, tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}

	// All old rows are deleted before any new row is written, since two tickets may have swapped names.
	renamed := Answered{}
	for subject, given := range answers {
		// The move must be that of this ticket: it has the same number and the same line, and its new order is in the
		// same event.
		at := slices.IndexFunc(moves, func(r renaming) bool {
			return TicketNumber(r.from) == TicketNumber(subject.Ticket) && p.LineOf(subject.Ticket) == r.line &&
				slices.Contains(p.PartsOf(r.line), Part{subject.Event, orderIn(r.to)})
		})
		if at < 0 {
			continue
		}

		renamed[AnswerSubject{p.ID, subject.Event, moves[at].to}] = given
		if err := deleteAnswers(tx, subject); err != nil {
			return err
		}
	}

	for subject, given := range renamed {
		if err := s.writeAnswers(tx, subject, given); err != nil {
			return err
		}
	}
	return nil
}

// settleAnswers runs in the transaction of the step Settle that writes a purchase's tickets. If the purchase was
// settled before, its answers follow its own tickets. If it is a new exchange, it takes over the old purchase's
// answers.
func (s *Sale) settleAnswers(ctx context.Context, tx *sql.Tx, p *Purchase) error {
	switch {
	case p.SoldAt > 0:
		return s.followTickets(ctx, tx, p)
	case p.Request.Instead != "":
		return s.inheritAnswers(ctx, tx, p, p.Request.Instead)
	}
	return nil
}

// followTickets moves a purchase's answers from tickets that have got a new barcode or another seat to their
// successors, and deletes the answers of all tickets that have ended.
func (s *Sale) followTickets(ctx context.Context, tx *sql.Tx, p *Purchase) error {
	answers, err := s.readAnswers(ctx, tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}
	if len(answers) == 0 {
		return nil
	}
	tickets, err := answeredTickets(ctx, tx, p.ID, p.Parts())
	if err != nil {
		return err
	}

	heirs, err := s.followNewBarcodes(tx, answers, tickets)
	if err != nil {
		return err
	}

	var reseated []answeredTicket
	for _, t := range tickets {
		if t.endedWhy == WhyChanged && answers.has(t.AnswerSubject) {
			reseated = append(reseated, t)
		}
	}
	if err := s.copyToHeirs(tx, answers, reseated, heirs); err != nil {
		return err
	}

	return deleteEndedAnswers(tx, answers, tickets)
}

// followNewBarcodes copies the answers of tickets that have got a new barcode. Such a ticket has left its order as
// "passed on", and has the same number in another order. It returns the valid tickets that are still without answers.
func (s *Sale) followNewBarcodes(
	tx *sql.Tx, answers Answered, tickets []answeredTicket,
) (heirs []answeredTicket, _ error) {
	type numberAt struct{ event, number string }
	passedOn := map[numberAt]question.Answers{}
	for _, t := range tickets {
		if t.endedWhy == WhyPassedOn && answers.has(t.AnswerSubject) {
			passedOn[numberAt{t.Event, TicketNumber(t.Ticket)}] = answers[t.AnswerSubject]
		}
	}

	for _, t := range tickets {
		if t.hasEnded() || answers.has(t.AnswerSubject) {
			continue
		}
		given, hasNewBarcode := passedOn[numberAt{t.Event, TicketNumber(t.Ticket)}]
		if !hasNewBarcode {
			heirs = append(heirs, t)
			continue
		}
		if err := s.writeAnswers(tx, t.AnswerSubject, given); err != nil {
			return nil, err
		}
	}
	return heirs, nil
}

// copyToHeirs copies the answers of each old ticket to one heir at the same event. The first pass pairs tickets of the
// same type, and the second pairs those that are left. Both go in the order of the places. For example, an adult and a
// child had seats 1 and 2, and the heirs are a child's ticket for seat 5 and an adult's for seat 6. The answers go from
// seat 1 to seat 6, and from seat 2 to seat 5.
func (s *Sale) copyToHeirs(tx *sql.Tx, answers Answered, old, heirs []answeredTicket) error {
	sameType := func(from, to answeredTicket) bool { return to.ticketType == from.ticketType }
	anyType := func(_, _ answeredTicket) bool { return true }

	isCopied := map[AnswerSubject]bool{}
	for _, fits := range []func(from, to answeredTicket) bool{sameType, anyType} {
		for _, from := range old {
			i := slices.IndexFunc(heirs, func(to answeredTicket) bool { return to.Event == from.Event && fits(from, to) })
			if i < 0 || isCopied[from.AnswerSubject] {
				continue
			}

			if err := s.writeAnswers(tx, heirs[i].AnswerSubject, answers[from.AnswerSubject]); err != nil {
				return err
			}
			isCopied[from.AnswerSubject] = true
			heirs = slices.Delete(heirs, i, i+1)
		}
	}
	return nil
}

// deleteEndedAnswers deletes the answers of ended tickets, and those for an event at which no valid ticket is left.
func deleteEndedAnswers(tx *sql.Tx, answers Answered, tickets []answeredTicket) error {
	stays := map[AnswerSubject]bool{}
	for _, t := range tickets {
		if !t.hasEnded() {
			wholeEvent := AnswerSubject{Purchase: t.Purchase, Event: t.Event}
			stays[t.AnswerSubject] = true
			stays[wholeEvent] = true
		}
	}

	for subject := range answers {
		if stays[subject] {
			continue
		}
		if err := deleteAnswers(tx, subject); err != nil {
			return err
		}
	}
	return nil
}

// inheritAnswers gives the exchange p the answers of the purchase oldID, whose tickets it replaces.
func (s *Sale) inheritAnswers(ctx context.Context, tx *sql.Tx, p *Purchase, oldID string) error {
	// Answers are personal data, so they follow only if both purchases have the same mail address.
	answers, err := s.readAnswers(ctx, tx, `purchase = $1 and (select mail_hash from people where purchase = $1)
		= (select mail_hash from people where purchase = $2)`, oldID, p.ID)
	if err != nil {
		return err
	}
	if len(answers) == 0 {
		return nil
	}

	// Answers for a whole event are copied as they are. Those for a ticket tell which old orders must be read.
	var oldOrders []Part
	for subject, given := range answers {
		order := Part{Event: subject.Event, Hold: orderIn(subject.Ticket)}
		if order.Hold == "" {
			wholeEvent := AnswerSubject{Purchase: p.ID, Event: subject.Event}
			if err := s.writeAnswers(tx, wholeEvent, given); err != nil {
				return err
			}
		} else if !slices.Contains(oldOrders, order) {
			oldOrders = append(oldOrders, order)
		}
	}

	oldTickets, err := answeredTickets(ctx, tx, oldID, oldOrders)
	if err != nil {
		return err
	}
	newTickets, err := answeredTickets(ctx, tx, p.ID, p.Parts())
	if err != nil {
		return err
	}

	isKept := func(t answeredTicket) bool { return !slices.Contains(p.Cancelling, t.Ticket) }
	exchanged := slices.DeleteFunc(oldTickets, isKept)
	heirs := slices.DeleteFunc(newTickets, answeredTicket.hasEnded)
	if err := s.copyToHeirs(tx, answers, exchanged, heirs); err != nil {
		return err
	}

	// This deletes the copied answers for events at which the new purchase has no ticket.
	return s.followTickets(ctx, tx, p)
}

// answeredTicket is a ticket that has answers, or could take some over.
type answeredTicket struct {
	AnswerSubject
	place, ticketType string
	endedWhy          string // "" = it is valid
}

func (t answeredTicket) hasEnded() bool { return t.endedWhy != "" }

// answeredTickets returns all tickets that some orders of a purchase ever had, in the order of their places.
func answeredTickets(
	ctx context.Context, tx *sql.Tx, purchase string, orders []Part,
) (tickets []answeredTicket, _ error) {
	const query = `select ticket, place, ticket_type, case when cancelled_at is null then '' when cancelled_why = ''
		then 'cancelled' else cancelled_why end from tickets where event = $1 and order_id = $2 order by ticket`
	for _, order := range orders {
		for scan := range store.RowsIn(ctx, tx, query, order.Event, order.Hold) {
			t := answeredTicket{AnswerSubject: AnswerSubject{Purchase: purchase, Event: order.Event}}
			if err := scan(&t.Ticket, &t.place, &t.ticketType, &t.endedWhy); err != nil {
				return nil, err
			}
			tickets = append(tickets, t)
		}
	}

	slices.SortStableFunc(tickets, func(a, b answeredTicket) int { return CompareLabels(a.place, b.place) })
	return tickets, nil
}
