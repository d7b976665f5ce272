package e2e

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// The staff's pages of [Cosi].
const (
	CosiQuestions = "/staff/events/" + Cosi + "/questions"
	CosiGate      = "/staff/gate/" + Cosi
)

// Asking is a shop that asks for names and meals, with its staff.
type Asking struct {
	*Inbox
	Olga, Steward *PlainBrowser
}

var folded = regexp.MustCompile(`(?s)<details class="row"><summary>Names and answers.*?</details>`)

// OpenAsking opens the playhouse, with staff at its questions and at its gate.
func OpenAsking(t *testing.T) *Asking {
	t.Helper()
	in := OpenPlayhouse(t)
	a := &Asking{
		in, in.SignIn(t, CosiQuestions, in.Key(t, "olga", "planner", "box_office", "gate")),
		in.SignIn(t, CosiGate, in.Key(t, "sam", "gate")),
	}
	a.Olga.Press("Ask for a name on each ticket")
	a.Adds("Kind of answer", "A choice from a list", "Question in English", "Meal", "Question in German", "Essen",
		"List in English", "Meat\r\nFish\r\nVegetarian", "Shown at check-in", "x")
	a.Adds("Question in English", "Allergies")
	// The shop caches an event together with its questions. A page that has this later change has the questions, too.
	a.OpensDoors(t, -time.Hour)
	return a
}

// OpensDoors sets the doors to a time from now, and waits until the shop's pages have it.
func (a *Asking) OpensDoors(t *testing.T, from time.Duration) {
	t.Helper()
	doors := time.Now().Add(from).UTC()
	_, err := a.Core.PatchEvent(t.Context(), Cosi, client.Settings{DoorsOpenAt: &doors})
	Succeeds(t, err)
	NewBuyer(t).Get(a.Shop + "/e/" + Cosi).Sees(`"doorTime":"` + doors.Format(time.DateOnly))
}

// Adds fills the form for a question with labels and their values, and saves it.
func (a *Asking) Adds(fields ...string) {
	a.Olga.T.Helper()
	for pair := range slices.Chunk(fields, 2) {
		a.Olga.Fill(pair[0], pair[1])
	}
	a.Olga.Press("Save the question")
	a.Olga.Says("Saved.")
}

// Field returns the name of a ticket's field, by the position of its question.
func (a *Asking) Field(t *testing.T, ticket string, position int) string {
	t.Helper()
	show, err := shows.Tables{Store: a.Books}.ShowOf(t.Context(), Cosi)
	Succeeds(t, err)
	list, err := question.Read(show.Questions)
	Succeeds(t, err)
	return Cosi + "/" + ticket + "/" + list[position].ID
}
