package staff

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	asked "github.com/parterre/parterre/cmd/parterre-shop/internal/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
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

func (p *questionsPage) path() string { return "/staff/events/" + p.Key() + "/questions" }

func (v *Visit) readQuestions() (*questionsPage, error) {
	e, err := v.readEvent()
	if err != nil {
		return nil, err
	}
	show, err := v.Settings.ShowOf(v.R.Context(), e.Key())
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
	p.List, err = asked.Read(show.Questions)
	return p, err
}

func (v *Visit) showQuestions(p *questionsPage) error {
	if i := p.List.Index(v.R.FormValue("question")); i >= 0 {
		p.Edited = p.List[i]
	} else {
		p.Edited, p.IsNew = asked.Question{ID: rand.Text()[:8]}, true
	}
	return v.Show("questions", "Questions", p)
}

func (v *Visit) changeQuestions(p *questionsPage) (err error) {
	i, scope := p.List.Index(v.R.FormValue("question")), p.Scope
	switch do := v.R.FormValue("do"); {
	case do == "own":
		scope = p.Key()
	case do == "shared":
		if !v.isSure() {
			return v.ask(v.T("Ask the show’s questions again?"), v.T("Ask the show’s questions"),
				v.T("The questions that only this date has are removed, and their answers are no longer shown."))
		}
		return v.saveQuestions(p, p.Key(), "")
	case do == "names" && p.List.Index(asked.Name) < 0:
		p.List = slices.Insert(p.List, 0,
			asked.Question{ID: asked.Name, Kind: asked.Name, For: asked.ForTicket, Required: true, Gate: true})
	case do == "up" && i > 0:
		p.List[i-1], p.List[i] = p.List[i], p.List[i-1]
	case do == "remove" && i >= 0:
		if !v.isSure() {
			return v.ask(v.T("Remove “%s”?", p.List[i].Label(v.Words)), v.T("Remove the question"),
				v.T("Buyers are not asked any more, and the answers that they gave are no longer shown."))
		}
		p.List = slices.Delete(p.List, i, i+1)
	case do == "save":
		if err := v.takeQuestion(p, i); err != nil {
			return err
		}
	}
	if len(p.List) > asked.MaxQuestions {
		return invalid("An event can have at most %s questions. Remove one first.", asked.MaxQuestions)
	}
	return v.saveQuestions(p, scope, p.List.Column())
}

func (v *Visit) saveQuestions(p *questionsPage, scope, column string) error {
	if scope != p.Key() && !v.covers(scope) {
		return errOtherEvents
	}
	if err := v.Settings.SaveShow(setting.Show{Questions: column}, scope, setting.QuestionsColumn); err != nil {
		return err
	}
	return v.Done(p.path(), "Saved.")
}

// takeQuestion puts the form's question at a position of the list, or at its end. A question keeps its kind, and what
// it is asked for, since answers may exist.
func (v *Visit) takeQuestion(p *questionsPage, i int) error {
	q := asked.Question{ID: v.text("question"), Kind: v.text("kind"), For: v.text("for")}
	if i >= 0 {
		q = p.List[i]
	} else if q.ID == "" || q.ID == asked.Name || q.For != asked.ForTicket && q.For != asked.ForOrder ||
		!slices.Contains([]string{asked.Text, asked.Choice, asked.YesNo}, q.Kind) {
		return errIncomplete
	}
	q.Required, q.Gate, q.Texts = v.text("required") != "", v.text("gate") != "", map[string]asked.Wording{}
	label, choices := "", 0
	for _, lang := range words.Languages {
		w, err := v.wordingIn(lang)
		switch {
		case err != nil:
			return err
		case len(w.Choices) > 0 && q.Kind != asked.Choice:
			return invalidAt("choices_"+lang, "Only a choice has a list. Choose that kind, or empty the list.")
		case len(w.Choices) > 0 && choices > 0 && len(w.Choices) != choices:
			return invalidAt("choices_"+lang, "Each language needs the same %s lines, in the same order.", choices)
		}
		q.Texts[lang], label, choices = w, cmp.Or(label, w.Label), cmp.Or(choices, len(w.Choices))
	}
	switch {
	case label == "" && q.Kind != asked.Name:
		return invalidAt("label_"+v.Lang, "Write the question in at least one language.")
	case choices == 0 && q.Kind == asked.Choice:
		return invalidAt("choices_"+v.Lang, "Write what buyers can choose, one on each line.")
	case i >= 0:
		p.List[i] = q
	default:
		p.List = append(p.List, q)
	}
	return nil
}

// wordingIn reads the form's fields of one language.
func (v *Visit) wordingIn(lang string) (asked.Wording, error) {
	const tooLong = "This may have at most %s characters on a line."
	w := asked.Wording{Label: asked.Clean(v.R.FormValue("label_" + lang))}
	if utf8.RuneCountInString(w.Label) > asked.MaxLabel {
		return w, invalidAt("label_"+lang, tooLong, asked.MaxLabel)
	}
	for line := range strings.Lines(v.R.FormValue("choices_" + lang)) {
		switch line = asked.Clean(line); {
		case line == "":
		case utf8.RuneCountInString(line) > asked.MaxLabel:
			return w, invalidAt("choices_"+lang, tooLong, asked.MaxLabel)
		case slices.Contains(w.Choices, line):
			return w, invalidAt("choices_"+lang, "“%s” is on the list twice.", line)
		case len(w.Choices) == asked.MaxChoices:
			return w, invalidAt("choices_"+lang, "A list can have at most %s lines.", asked.MaxChoices)
		default:
			w.Choices = append(w.Choices, line)
		}
	}
	return w, nil
}
