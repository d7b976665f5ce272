package sale

import (
	"context"
	"database/sql"
	"fmt"
	"maps"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// Buyers answer the questions of a show, such as the name of a ticket's holder. This file reads and stores the answers,
// encrypted (sealed), under the ticket's name. ticket_answers_follow.go moves them when that name changes.

// AnswerSubject names what answers are given for: a ticket, or all of a purchase's tickets at an event if Ticket is "".
type AnswerSubject struct{ Purchase, Event, Ticket string }

// row returns the text that binds the encrypted answers to their row, so that they cannot be read as another row's.
func (a AnswerSubject) row() string { return a.Purchase + " " + a.Event + " " + a.Ticket }

// Answered has rows of the table answers, decrypted: for each subject, the answers to its questions.
type Answered map[AnswerSubject]question.Answers

func (all Answered) has(subject AnswerSubject) bool {
	_, has := all[subject]
	return has
}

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
		var subject AnswerSubject
		var sealed []byte
		if err := scan(&subject.Purchase, &subject.Event, &subject.Ticket, &sealed); err != nil {
			return nil, err
		}

		answers := question.Answers{}
		if err := s.unsealJSON(sealed, "answers", subject.row(), &answers); err != nil {
			return nil, err
		}
		all[subject] = answers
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

		if err := s.mergeAnswers(tx, all, changes); err != nil {
			return err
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

// mergeAnswers merges changes into all, the stored answers, and writes the rows that are new or differ.
func (s *Sale) mergeAnswers(tx *sql.Tx, all, changes Answered) error {
	for subject, changed := range changes {
		merged := question.Answers{}
		maps.Copy(merged, all[subject])
		maps.Copy(merged, changed)
		maps.DeleteFunc(merged, func(_, answer string) bool { return answer == "" })

		if !all.has(subject) || !maps.Equal(merged, all[subject]) {
			if err := s.writeAnswers(tx, subject, merged); err != nil {
				return err
			}
		}
		all[subject] = merged
	}
	return nil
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
