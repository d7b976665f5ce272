package gate

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	gates "github.com/parterre/parterre/cmd/parterre-shop/internal/gate"
	asked "github.com/parterre/parterre/cmd/parterre-shop/internal/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// answerBook has the answers at an event, and the questions whose answers the user may see.
type answerBook struct {
	v         *desk.Visit
	event     string
	questions asked.List
	answered  sale.Answered
}

// answersAt reads the answers of an order's owner, or of all if order is "". It leaves out the questions that are not
// for the gate, unless all is true.
func answersAt(v *desk.Visit, e *catalog.Event, order string, all bool) (b *answerBook, err error) {
	b = &answerBook{v: v, event: e.Key()}
	list, err := asked.Read(e.Questions)
	for _, q := range list {
		if all || q.Gate {
			b.questions = append(b.questions, q)
		}
	}
	if len(b.questions) > 0 {
		b.answered, err = v.Sale.AnswersAt(v.R.Context(), e.Key(), order)
	}
	return b, err
}

// addAnswers adds the answers to the valid tickets of a list, and returns their questions in words.
func addAnswers(v *desk.Visit, e *catalog.Event, tickets []gateTicket, all bool) (labels []string, err error) {
	b, err := answersAt(v, e, "", all)
	for i := range b.questions {
		labels = append(labels, b.questions[i].Label(v.Words))
	}
	for i := range tickets {
		t := &tickets[i]
		if t.Answers = make([]string, len(labels)); t.Void == "" {
			t.Answers, t.Holder = b.of(t.Owner, t.Ticket), b.line(t.Owner, t.Ticket)
		}
	}
	return labels, err
}

// of returns the answers that count for a purchase's ticket, in words and in the order of the questions.
func (b *answerBook) of(purchase, name string) (answers []string) {
	for i := range b.questions {
		q, about := &b.questions[i], sale.About{Purchase: purchase, Event: b.event, Ticket: name}
		if q.For == asked.ForOrder {
			about.Ticket = ""
		}
		answers = append(answers, q.Show(b.v.Words, b.answered[about][q.ID]))
	}
	return answers
}

// line returns the same as one line for a steward: "Anna Muster · Vegetarian". A yes or no needs its question.
func (b *answerBook) line(purchase, name string) string {
	answers := b.of(purchase, name)
	for i, answer := range answers {
		if q := &b.questions[i]; q.Kind == asked.YesNo && answer != "" {
			answers[i] = q.Label(b.v.Words) + ": " + answer
		}
	}
	return asked.Clean(ticket.Join(" · ", answers...))
}

// holderOf returns that line for a scanned ticket. People come in even if it cannot be read.
func holderOf(v *desk.Visit, e *catalog.Event, s *gates.Scan) string {
	order, _, _ := strings.Cut(s.Ticket.Ticket, "-")
	if isVoid := slices.Contains([]string{"cancelled", "changed", "split"}, s.Result); order == "" || isVoid || s.Offline {
		return ""
	}
	b, err := answersAt(v, e, order, false)
	if err != nil {
		v.Log.Warn("the answers of a scanned ticket were not read", "event", e.Key(), "error", err)
	}
	for about := range b.answered { // all are of the ticket's owner
		return b.line(about.Purchase, s.Ticket.Ticket)
	}
	return ""
}

// mayFindHolders reports whether the user may look for the names on an event's tickets.
func mayFindHolders(v *desk.Visit, e *catalog.Event) bool {
	list, _ := asked.Read(e.Questions) // addAnswers reports an error
	i := list.Index(asked.Name)
	return i >= 0 && (list[i].Gate || v.Has(desk.BoxOffice))
}
