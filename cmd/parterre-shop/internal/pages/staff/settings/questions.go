package settings

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	asked "github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// questionsPage lists an event's questions, and has the form for one of them.
type questionsPage struct {
	*catalog.Event
	List   asked.List
	Scope  string // of the list: the event's, or its show's
	Edited asked.Question
	IsNew  bool
}

// IsShared reports whether the list is that of all dates of the show.
func (p *questionsPage) IsShared() bool { return p.Scope != p.Key() }

// Choices returns the edited question's choices in a language, one on each line.
func (p *questionsPage) Choices(lang string) string {
	return strings.Join(p.Edited.Texts[lang].Choices, "\n")
}

func readQuestions(v *frame.Visit) (*questionsPage, error) {
	e, err := frame.ReadEvent(v)
	if err != nil {
		return nil, err
	}
	own, err := v.Settings.ReadShow(v.R.Context(), e.Key())
	if err != nil {
		return nil, err
	}
	p := &questionsPage{Event: e, Scope: e.Key()}
	if own.Questions == "" && own.DateOf != "" {
		p.Scope = own.DateOf
	}
	p.List, err = asked.Read(e.Questions)
	return p, err
}

func showQuestions(v *frame.Visit, p *questionsPage) error {
	if i := p.List.Index(v.R.FormValue("question")); i >= 0 {
		p.Edited = p.List[i]
	} else {
		p.Edited, p.IsNew = asked.Question{ID: rand.Text()[:8]}, true
	}
	return v.Show("questions", "Questions", p)
}

func changeQuestions(v *frame.Visit, p *questionsPage) (err error) {
	i, scope := p.List.Index(v.R.FormValue("question")), p.Scope
	switch do := v.R.FormValue("do"); {
	case do == "own":
		scope = p.Key()
	case do == "shared" && p.DateOf == "": // a single event has no other questions to go back to
		return frame.ErrIncomplete
	case do == "shared":
		if !v.IsSure() {
			return v.Ask(v.T("Ask the event’s questions again?"), v.T("Ask the event’s questions"),
				v.T("The questions that only this performance has are removed, and their answers are no longer shown."))
		}
		return saveQuestions(v, p, p.Key(), "")
	case do == "names" && p.List.Index(asked.Name) < 0:
		p.List = slices.Insert(p.List, 0,
			asked.Question{ID: asked.Name, Kind: asked.Name, For: asked.ForTicket, Required: true, Gate: true})
	case do == "up" && i > 0:
		p.List[i-1], p.List[i] = p.List[i], p.List[i-1]
	case do == "remove" && i >= 0:
		if !v.IsSure() {
			return v.Ask(v.T("Remove “%s”?", p.List[i].Label(v.Words)), v.T("Remove the question"),
				v.T("Customers are not asked any more, and the answers that they gave are no longer shown."))
		}
		p.List = slices.Delete(p.List, i, i+1)
	case do == "save":
		if err := takeQuestion(v, p, i); err != nil {
			return err
		}
	}
	if len(p.List) > asked.MaxQuestions {
		return frame.Invalid("An event can have at most %s questions. Remove one first.", asked.MaxQuestions)
	}
	return saveQuestions(v, p, scope, p.List.Column())
}

func saveQuestions(v *frame.Visit, p *questionsPage, scope, column string) error {
	if err := v.CheckCovers(scope, frame.ErrOtherEvents); err != nil && scope != p.Key() {
		return err
	}
	if err := v.Settings.SaveShow(shows.Show{Questions: column}, scope, shows.QuestionsColumn); err != nil {
		return err
	}
	return v.Done(v.EventPath("/questions"), "Saved.")
}

// takeQuestion puts the form's question at a position of the list, or at its end. A question keeps its kind, and what
// it is asked for, since answers may exist.
func takeQuestion(v *frame.Visit, p *questionsPage, i int) error {
	q := asked.Question{ID: v.Field("question"), Kind: v.Field("kind"), For: v.Field("for")}
	if i >= 0 {
		q = p.List[i]
	} else if q.ID == "" || q.ID == asked.Name || q.For != asked.ForTicket && q.For != asked.ForOrder ||
		!slices.Contains([]string{asked.Text, asked.Choice, asked.YesNo}, q.Kind) {
		return frame.ErrIncomplete
	}
	q.Required, q.Gate, q.Texts = v.Field("required") != "", v.Field("gate") != "", map[string]asked.Wording{}
	label, choices := "", 0
	for _, lang := range i18n.Languages {
		w, err := wordingIn(v, lang)
		switch {
		case err != nil:
			return err
		case len(w.Choices) > 0 && q.Kind != asked.Choice:
			return frame.InvalidAt("choices_"+lang, "Only a choice has a list. Choose that kind, or empty the list.")
		case len(w.Choices) > 0 && choices > 0 && len(w.Choices) != choices:
			return frame.InvalidAt("choices_"+lang, "Each language needs the same %s lines, in the same order.", choices)
		}
		q.Texts[lang], label, choices = w, cmp.Or(label, w.Label), cmp.Or(choices, len(w.Choices))
	}
	switch {
	case label == "" && q.Kind != asked.Name:
		return frame.InvalidAt("label_"+v.Lang, "Write the question in at least one language.")
	case choices == 0 && q.Kind == asked.Choice:
		return frame.InvalidAt("choices_"+v.Lang, "Write what customers can choose, one on each line.")
	case i >= 0:
		p.List[i] = q
	default:
		p.List = append(p.List, q)
	}
	return nil
}

// wordingIn reads the form's fields of one language.
func wordingIn(v *frame.Visit, lang string) (asked.Wording, error) {
	const tooLong = "This may have at most %s characters on a line."
	w := asked.Wording{Label: asked.Clean(v.R.FormValue("label_" + lang))}
	if utf8.RuneCountInString(w.Label) > asked.MaxLabel {
		return w, frame.InvalidAt("label_"+lang, tooLong, asked.MaxLabel)
	}
	for line := range strings.Lines(v.R.FormValue("choices_" + lang)) {
		line = asked.Clean(line)
		switch {
		case line == "":
		case utf8.RuneCountInString(line) > asked.MaxLabel:
			return w, frame.InvalidAt("choices_"+lang, tooLong, asked.MaxLabel)
		case slices.Contains(w.Choices, line):
			return w, frame.InvalidAt("choices_"+lang, "“%s” is on the list twice.", line)
		case len(w.Choices) == asked.MaxChoices:
			return w, frame.InvalidAt("choices_"+lang, "A list can have at most %s lines.", asked.MaxChoices)
		default:
			w.Choices = append(w.Choices, line)
		}
	}
	return w, nil
}
