package sale

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// Buyers answer the questions of a show, such as the name of a ticket's holder. [Sale.Answer] stores the answers,
// encrypted (sealed), under the ticket's name: its order's ID, a dash and its number. That name can change, and the
// answers must then follow it:
//
//   - A ticket that gets a new barcode moves to another order, and keeps its number. followTickets finds it by that.
//   - A ticket that gets another seat gets another number. If the shop knows which ticket it became, renameAnswers
//     (ticket_identity.go) moves the answers. Otherwise followTickets guesses, with handDown.
//   - An exchange makes a new purchase with new tickets. settleAnswers copies the answers to them, also with handDown.
//
// The step Settle calls renameAnswers and then settleAnswers. An "heir" is a valid ticket that has no answers yet, and
// can take over those of an old one.

// AnswerSubject names what answers are given for: a ticket, or all of a purchase's tickets at an event if Ticket is "".
type AnswerSubject struct{ Purchase, Event, Ticket string }

// row returns the text that binds the encrypted answers to their row, so that they cannot be read as another row's.
func (a AnswerSubject) row() string { return a.Purchase + " " + a.Event + " " + a.Ticket }

// Answered has rows of the table answers, decrypted: for each subject, the answers to its questions.
type Answered map[AnswerSubject]question.Answers

// Answers returns the answers of a purchase.
func (s *Sale) Answers(ctx context.Context, purchase string) (Answered, error) {
	return s.readAnswers(ctx, s.Store, `purchase = $1`, purchase)
}

// AnswersAt returns the answers of an order's owner at an event, or all answers there if order is "".
func (s *Sale) AnswersAt(ctx context.Context, event, order string) (Answered, error) {
	if order == "" {
		return s.readAnswers(ctx, s.Store, `event = $1`, event)
	}
	return s.readAnswers(ctx, s.Store,
		`purchase = (select buyer from orders where event = $1 and order_id = $2) and event = $1`, event, order)
}

// AnswersByHolder returns the answers of the purchases whose tickets may have all wanted words in their names.
func (s *Sale) AnswersByHolder(ctx context.Context, wanted []nameindex.Word) (Answered, error) {
	candidates, values := nameindex.Holders(s.Store.Keys, wanted)
	return s.readAnswers(ctx, s.Store, `purchase in (`+candidates+`)`, values...)
}

func (s *Sale) readAnswers(ctx context.Context, db store.Querier, which string, values ...any) (Answered, error) {
	const columns = `select purchase, event, ticket, answers from answers where `
	all := Answered{}
	for scan := range store.RowsIn(ctx, db, columns+which, values...) {
		var about AnswerSubject
		var sealed []byte
		if err := scan(&about.Purchase, &about.Event, &about.Ticket, &sealed); err != nil {
			return nil, err
		}

		answers := question.Answers{}
		if err := s.unsealJSON(sealed, "answers", about.row(), &answers); err != nil {
			return nil, err
		}
		all[about] = answers
	}
	return all, nil
}

func deleteAnswers(tx *sql.Tx, a AnswerSubject) error {
	_, err := tx.Exec(`delete from answers where purchase = $1 and event = $2 and ticket = $3`,
		a.Purchase, a.Event, a.Ticket)
	return err
}

func (s *Sale) writeAnswers(tx *sql.Tx, a AnswerSubject, answers question.Answers) error {
	if err := deleteAnswers(tx, a); err != nil {
		return err
	}
	_, err := tx.Exec(`insert into answers (purchase, event, ticket, answers) values ($1, $2, $3, $4)`,
		a.Purchase, a.Event, a.Ticket, s.sealJSON(answers, "answers", a.row()))
	if err != nil {
		return err
	}

	return nameindex.AddHolder(tx, s.Store.Keys, a.Purchase, a.Event, a.Ticket, answers[question.Name])
}

// Answer stores changed answers; the answer "" deletes one. If isComplete reports true for the purchase's answers now,
// and did not before, the mail with the tickets is queued. a is the entry for the history if staff are answering, or
// nil.
func (s *Sale) Answer(
	ctx context.Context, p *Purchase, changes Answered, isComplete func(Answered) bool, a *orderhistory.Action,
) error {
	// On SQLite other requests share the transaction, so the end of this request must not interrupt it.
	ctx = context.WithoutCancel(ctx)
	return s.Store.Tx(func(tx *sql.Tx) error {
		var step string
		// The update changes nothing. It locks the row, as settling does, so that the two do not move answers at once.
		err := tx.QueryRow(`update purchases set stale = stale where purchase = $1 returning step, reissued`, p.ID).
			Scan(&step, asJSON{&p.Reissued})
		if err != nil {
			return err
		}
		if step == Reissue { // the tickets are moving to new orders, so their names are uncertain
			return ErrBusy
		}

		all, err := s.readAnswers(ctx, tx, `purchase = $1`, p.ID)
		if err != nil {
			return err
		}
		wasComplete := isComplete(all)

		// Merge the changes into the stored answers, and write the rows that are new or differ.
		for about, changed := range changes {
			now := question.Answers{}
			maps.Copy(now, all[about])
			maps.Copy(now, changed)
			maps.DeleteFunc(now, func(_, answer string) bool { return answer == "" })

			if earlier, has := all[about]; !has || !maps.Equal(now, earlier) {
				if err := s.writeAnswers(tx, about, now); err != nil {
					return err
				}
			}
			all[about] = now
		}

		if err := s.History().Add(tx, p.ID, a); err != nil {
			return err
		}

		// A ticket may have ended since the form was shown, so the answers are matched with the tickets again. A
		// purchase in the step Settle is left to that step, since only it knows where tickets have just moved.
		if step != Settle {
			if err := s.followTickets(ctx, tx, p); err != nil {
				return err
			}
		}

		if wasComplete || !isComplete(all) || p.HidesCodes() { // withheld tickets are not mailed
			return nil
		}
		return p.mailTicketsAgain(tx)
	})
}

// mailTicketsAgain queues the mail with the tickets. It does nothing if such a mail still waits to be sent, since that
// mail will have the new answers.
func (p *Purchase) mailTicketsAgain(tx *sql.Tx) error {
	var waits bool
	err := tx.QueryRow(`select exists (select 1 from mails
		where purchase = $1 and template in ($2, $3, $4) and due is not null and busy = 0)`,
		p.ID, MailTickets, MailReceived, MailExchanged).Scan(&waits)
	if err != nil {
		return err
	}
	if waits {
		return nil
	}
	return AddMail(tx, fmt.Sprintf("%s.answered.%d", p.ID, jobs.Now()), p.ID, MailTickets)
}

// answeredTicket is a ticket that has answers, or could take some over.
type answeredTicket struct {
	AnswerSubject
	place, ticketType string
	endedWhy          string // "" = it is valid
}

// answeredTickets returns all tickets that some orders of a purchase ever had, in the order of their places.
func answeredTickets(
	ctx context.Context, tx *sql.Tx, purchase string, orders []Part,
) (tickets []answeredTicket, _ error) {
	const query = `select ticket, place, ticket_type, case when cancelled_at is null then '' when cancelled_why = ''
		then 'cancelled' else cancelled_why end from tickets where event = $1 and order_id = $2 order by ticket`
	for _, order := range orders {
		for scan := range store.RowsIn(ctx, tx, query, order.Event, order.Hold) {
			one := answeredTicket{AnswerSubject: AnswerSubject{Purchase: purchase, Event: order.Event}}
			if err := scan(&one.Ticket, &one.place, &one.ticketType, &one.endedWhy); err != nil {
				return nil, err
			}
			tickets = append(tickets, one)
		}
	}

	slices.SortStableFunc(tickets, func(a, b answeredTicket) int { return CompareLabels(a.place, b.place) })
	return tickets, nil
}

// handDown copies the answers of each old ticket to one heir at the same event. The first pass pairs tickets of the
// same type, and the second pairs those that are left. Both go in the order of the places. For example, an adult and a
// child had seats 1 and 2, and the heirs are a child's ticket for seat 5 and an adult's for seat 6. The answers go from
// seat 1 to seat 6, and from seat 2 to seat 5.
func (s *Sale) handDown(tx *sql.Tx, answers Answered, old, heirs []answeredTicket) error {
	done := map[AnswerSubject]bool{}
	for _, anyType := range []bool{false, true} {
		for _, from := range old {
			i := slices.IndexFunc(heirs, func(to answeredTicket) bool {
				return to.Event == from.Event && (anyType || to.ticketType == from.ticketType)
			})
			if i < 0 || done[from.AnswerSubject] {
				continue
			}

			if err := s.writeAnswers(tx, heirs[i].AnswerSubject, answers[from.AnswerSubject]); err != nil {
				return err
			}
			done[from.AnswerSubject] = true
			heirs = slices.Delete(heirs, i, i+1)
		}
	}
	return nil
}

// followTickets moves a purchase's answers from tickets that have got another seat or a new barcode to their
// successors, and deletes the answers of all tickets that have ended. For another seat it has to guess the successor.
// Where the shop knows it, renameAnswers has moved the answers before.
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

	// A ticket with a new barcode has left its order as "passed on", and has the same number in another order. moved
	// has the answers of such tickets, by event and number.
	moved := map[[2]string]question.Answers{}
	for _, one := range tickets {
		if given, has := answers[one.AnswerSubject]; has && one.endedWhy == WhyPassedOn {
			moved[[2]string{one.Event, TicketNumber(one.Ticket)}] = given
		}
	}

	// Give those answers to the valid tickets with the same numbers. The same pass sorts the tickets for the two steps
	// below: old has the tickets that have left a seat and have answers, and stays has the subjects that are still
	// valid.
	var old, heirs []answeredTicket
	stays := map[AnswerSubject]bool{}
	for _, one := range tickets {
		isValid := one.endedWhy == ""
		_, has := answers[one.AnswerSubject]
		if given, isMoved := moved[[2]string{one.Event, TicketNumber(one.Ticket)}]; isMoved && !has && isValid {
			if err := s.writeAnswers(tx, one.AnswerSubject, given); err != nil {
				return err
			}
			has = true
		}

		switch {
		case isValid:
			stays[one.AnswerSubject] = true
			stays[AnswerSubject{Purchase: p.ID, Event: one.Event}] = true // the answers for the whole event
			if !has {
				heirs = append(heirs, one)
			}
		case has && one.endedWhy == WhyChanged:
			old = append(old, one)
		}
	}

	// Guess where the tickets that have left a seat are now.
	if err := s.handDown(tx, answers, old, heirs); err != nil {
		return err
	}

	// Delete the answers of ended tickets, and those for an event at which no valid ticket is left.
	for about := range answers {
		if stays[about] {
			continue
		}
		if err := deleteAnswers(tx, about); err != nil {
			return err
		}
	}
	return nil
}

// settleAnswers runs in the transaction of the step Settle that writes a purchase's tickets. If the purchase was
// settled before, its answers follow its own tickets. If it is new and an exchange, it takes over the answers of the
// old purchase, whose ID is p.Request.Instead.
func (s *Sale) settleAnswers(ctx context.Context, tx *sql.Tx, p *Purchase) error {
	if p.SoldAt > 0 { // it was settled before, so it is not new
		return s.followTickets(ctx, tx, p)
	}
	if p.Request.Instead == "" {
		return nil
	}

	// Answers are personal data, so they follow only if both purchases have the same mail address.
	answers, err := s.readAnswers(ctx, tx, `purchase = $1 and (select mail_hash from people where purchase = $1)
		= (select mail_hash from people where purchase = $2)`, p.Request.Instead, p.ID)
	if err != nil {
		return err
	}
	if len(answers) == 0 {
		return nil
	}

	// Answers for a whole event are copied as they are. Those for a ticket tell which old orders must be read, since a
	// ticket's name begins with its order's ID.
	var orders []Part
	for about := range answers {
		order := orderIn(about.Ticket)
		if order == "" {
			wholeEvent := AnswerSubject{Purchase: p.ID, Event: about.Event}
			if err := s.writeAnswers(tx, wholeEvent, answers[about]); err != nil {
				return err
			}
		} else if !slices.Contains(orders, Part{about.Event, order}) {
			orders = append(orders, Part{about.Event, order})
		}
	}

	old, err := answeredTickets(ctx, tx, p.Request.Instead, orders)
	if err != nil {
		return err
	}
	heirs, err := answeredTickets(ctx, tx, p.ID, p.Parts())
	if err != nil {
		return err
	}

	// Answers go from the old tickets that the exchange cancels (p.Cancelling) to the new tickets that are valid.
	hasEnded := func(one answeredTicket) bool { return one.endedWhy != "" }
	stays := func(one answeredTicket) bool { return !slices.Contains(p.Cancelling, one.Ticket) }
	if err := s.handDown(tx, answers, slices.DeleteFunc(old, stays), slices.DeleteFunc(heirs, hasEnded)); err != nil {
		return err
	}

	// This deletes the copied answers for events at which the new purchase has no ticket.
	return s.followTickets(ctx, tx, p)
}
