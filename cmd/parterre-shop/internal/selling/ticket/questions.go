package ticket

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Form has the questions for a ticket, or for all of an order's tickets at an event.
type Form struct {
	sale.AnswerSubject
	Title  string
	Fields []*Field
	IsOpen bool // it lacks an answer, or was never sent
}

// Field is a question with its answer.
type Field struct {
	*question.Question
	Name     string // in a request
	Answer   string // as it is stored
	Typed    string // as it is shown in the form
	Problem  string // with what was typed
	IsLocked bool   // the buyer cannot change it any more
}

// IsRefused reports whether a required yes was answered with no.
func (f *Field) IsRefused() bool { return f.Answer != "" && !f.IsMet(f.Answer) }

// Paste is the box for a list with the names of an event's tickets.
type Paste struct {
	Name, Title    string
	Typed, Problem string
	Fields         []*Field // in the order of the seats
	understood     string   // says what was read
}

// minPasted is the number of tickets from which a list of names is offered.
const minPasted = 4

// ask adds the questions of an order's events, and keeps back the codes of tickets that lack a required answer.
func (m *Maker) ask(ctx context.Context, o *Order) error {
	if !slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Of.Questions != "" }) {
		return nil
	}
	answered, err := m.Sale.Answers(ctx, o.ID)
	if err != nil {
		return err
	}
	who, err := m.Sale.BuyerOf(o.Purchase)
	if err != nil {
		return err
	}
	o.IsAsked = who != sale.Person{} // nothing more is stored of a person who was erased
	lists, whole := map[string]question.List{}, map[string]*Form{}
	for i := range o.Tickets {
		t := &o.Tickets[i]
		if t.Of.IsPast() && len(answered) == 0 {
			continue
		}
		list, isKnown := lists[t.Event]
		if !isKnown {
			if list, err = question.Read(t.Of.Questions); err != nil {
				return err
			}
			lists[t.Event], whole[t.Event] = list, o.addForm(t, question.ForOrder, list, answered)
		}
		own := o.addForm(t, question.ForTicket, list, answered)
		if list.Index(question.Name) >= 0 {
			t.Holder = answered[own.AnswerSubject][question.Name]
		}
		if o.IsAsked && !t.IsUsed && !t.Of.IsPast() && !(own.isMet(answered) && whole[t.Event].isMet(answered)) {
			t.IsUnanswered, t.keptCode, t.Code = true, t.Code, ""
		}
	}
	o.offerPastes()
	return nil
}

// addForm adds the form for a ticket, or for its order, if there are such questions.
func (o *Order) addForm(t *Ticket, forWhat string, list question.List, answered sale.Answered) *Form {
	f := &Form{AnswerSubject: sale.AnswerSubject{Purchase: o.ID, Event: t.Event, Ticket: t.Name}, Title: t.Title}
	if t.Type != "" {
		f.Title += " · " + o.Type(t.Type)
	}
	hasBegun := t.Of.StartsAt != nil && time.Now().After(*t.Of.StartsAt)
	if forWhat == question.ForOrder {
		f.Ticket, f.Title = "", o.T("answers_order", t.Of.TitleIn(o.Lang))
	}
	answers, wasSent := answered[f.AnswerSubject]
	for i := range list {
		if q := &list[i]; q.For == forWhat {
			answer := answers[q.ID]
			f.Fields = append(f.Fields, &Field{
				Question: q, Name: f.Event + "/" + f.Ticket + "/" + q.ID, Answer: answer, Typed: answer,
				IsLocked: t.Of.IsPast() || hasBegun && answer != "" && q.IsMet(answer),
			})
		}
	}
	f.IsOpen = !t.Of.IsPast() && (!wasSent || !f.isMet(answered))
	if len(f.Fields) > 0 {
		o.Forms = append(o.Forms, f)
	}
	return f
}

func (f *Form) isMet(answered sale.Answered) bool {
	return !slices.ContainsFunc(f.Fields, func(field *Field) bool {
		return !field.IsMet(answered[f.AnswerSubject][field.ID])
	})
}

func (o *Order) offerPastes() {
	o.Pastes = nil
	byEvent := map[string]*Paste{}
	for _, f := range o.Forms {
		for _, field := range f.Fields {
			if field.Kind != question.Name || field.IsLocked {
				continue
			}
			if byEvent[f.Event] == nil {
				byEvent[f.Event] = &Paste{Name: "names/" + f.Event, Title: o.events[f.Event].TitleIn(o.Lang)}
			}
			p := byEvent[f.Event]
			p.Fields = append(p.Fields, field)
			if len(p.Fields) == minPasted {
				o.Pastes = append(o.Pastes, p)
			}
		}
	}
}

// ForStaff releases the codes that wait for answers or for their day, and lets all answers be changed.
func (o *Order) ForStaff() {
	for i := range o.Tickets {
		if t := &o.Tickets[i]; t.IsUnanswered || t.IsEarly {
			t.Code = t.keptCode
		}
	}
	for _, f := range o.Forms {
		for _, field := range f.Fields {
			field.IsLocked = false
		}
	}
	o.offerPastes()
}

// Missing returns the required questions for which codes are kept back, each once.
func (o *Order) Missing() (labels []string) {
	if !slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.IsUnanswered }) {
		return nil
	}
	for _, f := range o.Forms {
		for _, field := range f.Fields {
			if label := field.Label(o.Words); !field.IsMet(field.Answer) && !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	return labels
}

// Problem says what is wrong with a field of a request.
type Problem struct{ Field, Text string }

// Answer stores the answers of a request, or none of them if there is a problem. The order's fields then have what was
// typed, and their problems. If the request has the field preview, a pasted list only fills the fields, and nothing is
// stored: see [Order.Understood]. a is what staff do, or nil.
func (m *Maker) Answer(ctx context.Context, o *Order, request url.Values, a *orderhistory.Action) (*Problem, error) {
	for _, f := range o.Forms {
		for _, field := range f.Fields {
			if request.Has(field.Name) && !field.IsLocked {
				field.Typed = request.Get(field.Name)
			}
		}
	}
	var first *Problem
	refuse := func(field, text string) {
		if text != "" && first == nil {
			first = &Problem{field, text}
		}
	}
	listed := map[*Field]string{}
	for _, p := range o.Pastes {
		p.Typed = request.Get(p.Name)
		o.readPaste(p, listed, request.Has("preview"))
		refuse(p.Name, p.Problem)
	}
	changes := sale.Answered{}
	for _, f := range o.Forms {
		changes[f.AnswerSubject] = question.Answers{}
		for _, field := range f.Fields {
			answer, isPasted := listed[field]
			if !isPasted && field.Typed != field.Answer {
				answer, field.Problem = field.Check(o.Words, field.Typed, field.Answer)
				refuse(field.Name, field.Problem)
			}
			if isPasted || field.Typed != field.Answer {
				changes[f.AnswerSubject][field.ID] = answer
			}
		}
	}
	if first != nil {
		return first, nil
	}
	if request.Has("preview") && len(listed) > 0 {
		for field, name := range listed {
			field.Typed = name
		}
		for _, p := range o.Pastes {
			p.Typed = ""
			if p.understood != "" {
				o.Understood = append(o.Understood, p.understood)
			}
		}
		return nil, nil
	}
	return nil, m.Sale.Answer(ctx, o.Purchase, changes, func(all sale.Answered) bool {
		return !o.IsAsked || !slices.ContainsFunc(o.Forms, func(f *Form) bool { return !f.isMet(all) })
	}, a)
}

// readPaste gives the names of a list to the tickets without a name. A list with a name for each ticket replaces all.
func (o *Order) readPaste(p *Paste, listed map[*Field]string, isFromPage bool) {
	fields := p.Fields
	list, err := pastedlist.Names(p.Typed, len(fields))
	if err == nil && isFromPage {
		err = list.Doubt
	}
	switch wrong, isWrong := errors.AsType[*pastedlist.Error](err); {
	case errors.Is(err, pastedlist.ErrTitleOrName):
		p.Problem = o.T("answers_title_or_name", wrong.Text)
	case errors.Is(err, pastedlist.ErrOneOrMany):
		p.Problem = o.T("answers_one_or_many", wrong.Text)
	case isWrong:
		p.Problem = o.T("answers_columns", wrong.Text)
	case err != nil:
		p.Problem = o.T("answers_long_list", len(fields))
	}
	if err != nil {
		return
	}
	names := list.Values
	if len(names) == 0 && len(list.LeftOut) > 0 && isFromPage { // else the page would say "Saved"
		names = []string{""}
	}
	if gap := slices.Index(names, ""); gap >= 0 { // the later names would go to the wrong seats
		p.Problem = o.T("answers_gap", gap+1)
		return
	}
	if len(names) != len(fields) {
		fields = slices.DeleteFunc(slices.Clone(fields), func(f *Field) bool { return question.Clean(f.Typed) != "" })
	}
	if len(names) > len(fields) || len(names) == 0 && question.Clean(p.Typed) != "" {
		p.Problem = o.T("answers_count", len(names), len(fields))
		return
	}
	for i, name := range names {
		if listed[fields[i]], p.Problem = fields[i].Check(o.Words, name, ""); p.Problem != "" {
			p.Problem = o.T("answers_line", i+1, p.Problem)
			return
		}
	}
	if len(names) > 0 {
		p.understood = o.T("answers_understood", len(names))
	}
	if len(list.LeftOut) > 0 {
		p.understood += " " + o.T("answers_left_out", strings.Join(list.LeftOut, " · "))
	}
}
