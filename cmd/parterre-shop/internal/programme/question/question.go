// Package question has what an organiser asks buyers after they have paid: the names on tickets, texts, choices, and
// yes or no. It reads and checks questions and answers, and stores nothing: questions are a
// column of package shows, and package sale keeps the answers.
package question

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// The kinds of questions. A list has at most one question of the kind Name, and its ID is Name, too.
const (
	Name   = "name"
	Text   = "text"
	Choice = "choice"
	YesNo  = "yes"
)

// A question is asked for each ticket, or once for an order.
const (
	ForTicket = "ticket"
	ForOrder  = "order"
)

// The answers to a question of the kind YesNo.
const (
	Yes = "yes"
	No  = "no"
)

// Limits.
const (
	MaxQuestions = 20
	MaxChoices   = 100
	MaxLabel     = 300 // letters, also of a choice
	MaxName      = 100
	MaxAnswer    = 1000
)

// Question is asked once for each ticket, or once for an order.
type Question struct {
	ID       string             `json:"id"`
	Kind     string             `json:"kind"`
	For      string             `json:"for"`
	Required bool               `json:"required,omitempty"` // codes are kept back until it is met
	Gate     bool               `json:"gate,omitempty"`     // stewards see the answer
	Texts    map[string]Wording `json:"texts,omitempty"`    // by language
}

// Wording is a question in one language. All languages that have choices have the same ones, in the same order.
type Wording struct {
	Label   string   `json:"label,omitempty"`
	Choices []string `json:"choices,omitempty"`
}

// List has the questions of an event.
type List []Question

// Answers are by the IDs of their questions. A choice is stored as its text, so that it outlasts a change of the list.
type Answers map[string]string

// Read reads the column questions.
func Read(column string) (l List, err error) {
	if column != "" {
		if err := json.Unmarshal([]byte(column), &l); err != nil {
			return nil, fmt.Errorf("the table shows, column questions: %w", err)
		}
	}
	return l, nil
}

// Column returns the list for the column questions. An empty list is not an empty text, which would inherit another.
func (l List) Column() string {
	text, _ := json.Marshal(append(List{}, l...)) // texts never fail
	return string(text)
}

// Index returns the position of a question, or -1.
func (l List) Index(id string) int {
	return slices.IndexFunc(l, func(q Question) bool { return q.ID == id })
}

// Label returns the question in a language, or else in the first language that has it.
func (q *Question) Label(w *i18n.Words) string {
	label := q.Texts[w.Lang].Label
	for _, lang := range i18n.Languages {
		label = cmp.Or(label, q.Texts[lang].Label)
	}
	return cmp.Or(label, w.T("answers_name"))
}

// choices returns the choices in a language, or else in the first language that has them.
func (q *Question) choices(lang string) []string {
	for _, lang := range append([]string{lang}, i18n.Languages...) {
		if choices := q.Texts[lang].Choices; len(choices) > 0 {
			return choices
		}
	}
	return nil
}

// position returns where an answer is among the choices of any language, or -1.
func (q *Question) position(answer string) int {
	for _, lang := range i18n.Languages {
		if i := slices.Index(q.Texts[lang].Choices, answer); i >= 0 {
			return i
		}
	}
	return -1
}

// Show returns an answer in words.
func (q *Question) Show(w *i18n.Words, answer string) string {
	if q.Kind == YesNo && answer != "" {
		return w.T("answers_" + answer)
	}
	if i, choices := q.position(answer), q.choices(w.Lang); i >= 0 && i < len(choices) {
		return choices[i]
	}
	return answer
}

// Option is an answer that can be chosen.
type Option struct{ Value, Text string }

// Options returns what can be chosen. An earlier answer stays among them, even if it was taken off the list.
func (q *Question) Options(w *i18n.Words, earlier string) (options []Option) {
	values := slices.Clone(q.choices(""))
	switch i := q.position(earlier); {
	case q.Kind == YesNo:
		values = []string{Yes, No}
	case q.Kind != Choice:
		return nil
	case i >= 0 && i < len(values):
		values[i] = earlier
	case earlier != "":
		values = append(values, earlier)
	}
	for _, value := range values {
		options = append(options, Option{value, q.Show(w, value)})
	}
	return options
}

// IsMet reports whether an answer lets the question release a code.
func (q *Question) IsMet(answer string) bool {
	return !q.Required || answer != "" && (q.Kind != YesNo || answer == Yes)
}

// MaxChars returns how many letters an answer may have.
func (q *Question) MaxChars() int {
	if q.Kind == Name {
		return MaxName
	}
	return MaxAnswer
}

// Check returns the answer in a typed text, or a sentence on what is wrong with it.
func (q *Question) Check(w *i18n.Words, text, earlier string) (answer, problem string) {
	answer = Clean(text)
	if q.Kind == Text {
		answer = strings.TrimSpace(strings.Map(withoutControls, strings.ToValidUTF8(text, "")))
	}
	isOffered := func(o Option) bool { return o.Value == answer }
	switch options := q.Options(w, earlier); {
	case utf8.RuneCountInString(answer) > q.MaxChars():
		problem = w.T("answers_too_long", q.MaxChars())
	case answer == "" && earlier != "" && q.Required:
		problem = w.T("answers_needed")
	case answer != "" && options != nil && !slices.ContainsFunc(options, isOffered):
		problem = w.T("answers_not_offered")
	}
	return answer, problem
}

func withoutControls(r rune) rune {
	switch {
	case r == '\t':
		return ' '
	case r != '\n' && unicode.IsControl(r):
		return -1
	}
	return r
}

// Clean returns a text as one line, with single spaces and in one Unicode form.
func Clean(text string) string {
	text = strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ")
	return typed.Name(strings.Map(withoutControls, text))
}
