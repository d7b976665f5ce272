package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	cosiQuestions = "/staff/events/" + cosi + "/questions"
	cosiGate      = "/staff/gate/" + cosi
)

// asking is a shop that asks for names and meals, with its staff.
type asking struct {
	*inbox
	olga, steward *plainBrowser
}

func openAsking(t *testing.T) *asking {
	t.Helper()
	in := openPlayhouse(t)
	a := &asking{
		in, in.signIn(t, cosiQuestions, in.key(t, "olga", "planner", "box_office", "gate")),
		in.signIn(t, cosiGate, in.key(t, "sam", "gate")),
	}
	a.olga.press("Ask for a name on each ticket")
	a.adds("Kind of answer", "A choice from a list", "Question in English", "Meal", "Question in German", "Essen",
		"List in English", "Meat\r\nFish\r\nVegetarian", "Shown at check-in", "x")
	a.adds("Question in English", "Allergies")
	// The shop caches an event together with its questions. A page that has this later change has the questions, too.
	a.opensDoors(t, -time.Hour)
	return a
}

// opensDoors sets the doors to a time from now, and waits until the shop's pages have it.
func (a *asking) opensDoors(t *testing.T, from time.Duration) {
	t.Helper()
	doors := time.Now().Add(from).UTC()
	_, err := a.core.PatchEvent(t.Context(), cosi, client.Settings{DoorsOpenAt: &doors})
	succeeds(t, err)
	newBuyer(t).get(a.shop + "/e/" + cosi).sees(`"doorTime":"` + doors.Format(time.DateOnly))
}

// adds fills the form for a question with labels and their values, and saves it.
func (a *asking) adds(fields ...string) {
	a.olga.t.Helper()
	for pair := range slices.Chunk(fields, 2) {
		a.olga.fill(pair[0], pair[1])
	}
	a.olga.press("Save the question")
	a.olga.says("Saved.")
}

// field returns the name of a ticket's field, by the position of its question.
func (a *asking) field(t *testing.T, ticket string, position int) string {
	t.Helper()
	show, err := shows.Tables{Store: a.books}.ShowOf(t.Context(), cosi)
	succeeds(t, err)
	list, err := question.Read(show.Questions)
	succeeds(t, err)
	return cosi + "/" + ticket + "/" + list[position].ID
}

// answers sends the names of fields and their values.
func (b *buyer) answers(fields ...string) *buyer {
	b.t.Helper()
	form := url.Values{}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	return b.send(`id="answers"`, form).says("Your details are saved")
}

var folded = regexp.MustCompile(`(?s)<details class="row"><summary>Names and answers.*?</details>`)

// shows checks how many codes a page has, and how many fields for names without a tap.
func (b *buyer) shows(codes, names int) {
	b.t.Helper()
	gotCodes := strings.Count(b.page, `class="code"`)
	gotNames := strings.Count(folded.ReplaceAllString(b.page, ""), `/name"`)
	if gotCodes != codes || gotNames != names {
		b.t.Errorf("%d codes and %d fields, want %d and %d: %s", gotCodes, gotNames, codes, names, b.page)
	}
}

// keepPage saves a page for a look at it, if SHOTS names a directory.
func (b *buyer) keepPage(name string) {
	b.t.Helper()
	if dir := os.Getenv("SHOTS"); dir != "" {
		succeeds(b.t, os.WriteFile(filepath.Join(dir, name+".html"), []byte(b.page), 0o600))
	}
}

func (a *asking) export(t *testing.T, wanted ...string) {
	t.Helper()
	a.olga.open(cosiGate + "/tickets.csv")
	hasAll(t, "the export", a.olga.page, wanted...)
}

func (a *asking) findsAtGate(text string) string {
	a.steward.take(a.steward.http.PostForm(a.shop+cosiGate+"/tickets", url.Values{"wanted": {text}}))
	var places []string
	for _, found := range letIn.FindAllStringSubmatch(a.steward.page, -1) {
		places = append(places, regexp.MustCompile(`Seat \d+`).FindString(found[1]))
	}
	return strings.Join(places, ", ")
}

func (a *asking) rows(t *testing.T, which string, values ...any) (n int) {
	t.Helper()
	succeeds(t, a.books.QueryRow(`select count(*) from `+which, values...).Scan(&n))
	return n
}

func TestTheGateSaysWhatIsMissing(t *testing.T) {
	a := openAsking(t)
	a.adds("Kind of answer", "Yes or no", "Asked", "Once for the order", "Question in English", "I am healthy",
		"List in English", "", "Required", "x")
	a.opensDoors(t, -48*time.Hour)
	anna := a.buysCosi(t, "en", "Anna Muster", "anna", "SC-F-1", "SC-F-2", "SC-F-3").sees("I am healthy")
	tickets := anna.tickets()
	a.awaitCopy(t, cosi)
	scan := func(i int, wanted ...string) {
		t.Helper()
		form := url.Values{"id": {rand.Text()}, "code": {tickets[i]}}
		a.steward.take(a.steward.http.PostForm(a.shop+cosiGate, form))
		hasAll(t, "the answer", a.steward.page, append(wanted, "!healthy")...)
	}
	scan(0, "Details missing", "Missing: Name on the ticket · an answer for the box office", "!Come in")
	scan(0, "Already in", "!Missing:")
	anna.answers(a.field(t, tickets[1], 0), "Mia Keller", a.field(t, tickets[2], 0), "Carl Roth", a.field(t, "", 3), "no")
	scan(1, "Details missing", "Mia Keller", "Missing: an answer for the box office")
	for _, list := range []string{"tickets.json", "tickets"} {
		a.steward.open(cosiGate + "/" + list)
		hasAll(t, list, a.steward.page, "Missing: an answer for the box office", "!healthy")
	}
	anna.answers(a.field(t, "", 3), "yes")
	scan(2, "Come in", "Carl Roth", "!Missing:")
}

func TestNamesAndQuestions(t *testing.T) {
	a := openAsking(t)
	const name, meal, allergies = 0, 1, 2
	anna := a.buysCosi(t, "en", "Anna Muster", "anna", "SC-F-1", "SC-F-2", "SC-F-3").sees("Allergies")
	order, tickets := anna.at.Path, anna.tickets()
	example := func(title string, run func(t *testing.T)) {
		if !t.Run(title, func(t *testing.T) { anna.t, a.olga.t, a.steward.t = t, t, t; run(t) }) {
			t.FailNow() // the examples are one story
		}
	}

	example("codes appear as names are given", func(t *testing.T) {
		anna.shows(0, 3)
		if got := anna.status(anna.http.Get(a.shop + order + "/tickets.pdf")); got != http.StatusNotFound {
			t.Errorf("the tickets to print are answered with %d", got)
		}
		anna.answers(a.field(t, tickets[0], name), "Anna Muster", a.field(t, tickets[0], meal), "Vegetarian",
			a.field(t, tickets[0], allergies), "=1+1 <b>nuts", a.field(t, tickets[1], name), "Mia Keller",
			a.field(t, tickets[1], meal), "Vegetarian").shows(2, 1)
		anna.keepPage("answers-buyer")
		if strings.Contains(anna.page, "<b>nuts") {
			t.Error("an answer has become HTML")
		}
	})
	example("staff print tickets all the same", func(t *testing.T) {
		id, _, _ := strings.Cut(strings.TrimPrefix(order, "/o/"), ".")
		a.olga.open("/staff/orders/" + id + "/tickets.pdf")
		if all, some := len(a.olga.page), len(anna.file("tickets.pdf")); all <= some {
			t.Errorf("staff get %d bytes, and the buyer gets %d", all, some)
		}
		anna.get(order)
	})
	example("the tickets are sent after the last answer", func(t *testing.T) {
		a.gets(t, "anna", "One more step", "– Name on the ticket\n", "!Meal", "!attached")
		anna.answers(a.field(t, tickets[2], name), "Carl Roth", a.field(t, tickets[2], meal), "Fish").shows(3, 0)
		a.gets(t, "anna", "Your tickets for Così", "Mia Keller", "attached")
		if first := a.mail(t, "anna@buyer.test", "One more step"); len(first.Files) > 0 {
			t.Errorf("the first mail has %d files", len(first.Files))
		}
		anna.answers(a.field(t, tickets[2], allergies), "None")
		a.getsNone(t, "anna")
	})
	example("a form with a mistake comes back as it was typed", func(t *testing.T) {
		form := url.Values{a.field(t, tickets[0], name): {"Changed"}, a.field(t, tickets[1], meal): {"Lobster"}}
		anna.isRefused(a.shop+order+"/answers", form, http.StatusUnprocessableEntity, "no longer on the list")
		anna.isRefused(a.shop+order+"/answers", form, http.StatusUnprocessableEntity, `value="Changed"`)
		a.export(t, "!Changed")
	})
	example("answers are sealed, and stay text in a spreadsheet", func(t *testing.T) {
		var sealed []byte
		succeeds(t, a.books.QueryRow(`select answers from answers where ticket = $1`, tickets[0]).Scan(&sealed))
		if bytes.Contains(sealed, []byte("Muster")) {
			t.Errorf("%q", sealed)
		}
		a.export(t, "Name on the ticket,Meal,Allergies", "Anna Muster,Vegetarian,'=1+1 <b>nuts")
		a.olga.open(cosiGate + "/tickets")
		a.olga.keepPage("answers-list")
		a.olga.find("keller").says("Anna Muster", "Mia Keller")
		a.olga.keepPage("answers-order")
	})
	example("the gate has the answers that are for it", func(t *testing.T) {
		form := url.Values{"id": {"first"}, "gate": {"N"}, "code": {tickets[0]}}
		a.steward.take(a.steward.http.PostForm(a.shop+cosiGate, form))
		a.steward.keepPage("answers-gate")
		hasAll(t, "the answer", a.steward.page, "Come in", "Anna Muster · Vegetarian", "!nuts")
		for _, list := range []string{"tickets.json", "tickets", "tickets.csv"} {
			a.steward.open(cosiGate + "/" + list)
			hasAll(t, list, a.steward.page, "Mia Keller", "Vegetarian", "!nuts")
		}
	})
	example("new seats keep the answers", func(t *testing.T) {
		a.olga.find("keller").press("Other seats")
		a.olga.take(a.olga.http.PostForm(a.olga.at.String(), url.Values{"seat:" + tickets[1]: {"SC-F-7"}, "why": {"Broken"}}))
		a.gets(t, "anna", "Your new tickets", "Row F · Seat 7\nMia Keller")
		if got := a.findsAtGate("mia"); got != "Seat 7" || !strings.Contains(a.steward.page, "Vegetarian") {
			t.Errorf("%q: %s", got, a.steward.page)
		}
	})
	example("a choice that is taken off the list stays with those who chose it", func(t *testing.T) {
		a.olga.open(cosiQuestions + "?question=" + filepath.Base(a.field(t, "", meal)))
		a.adds("List in English", "Meat\nVegetarian")
		a.olga.keepPage("answers-questions")
		anna.get(order).sees(`Meat</option><option value="Vegetarian"`).says(`value="Fish" selected`)
		anna.answers(a.field(t, tickets[2], meal), "Fish", a.field(t, tickets[2], allergies), "Eggs")
		a.export(t, "Carl Roth,Fish,Eggs")
	})
	example("a ticket that is passed on asks its new owner", func(t *testing.T) {
		moved := anna.tickets()[2]
		anna.take(anna.http.PostForm(a.shop+order+"/pass", url.Values{"ticket": {moved}}))
		ben := newBuyer(t).get(anna.link("/take/")).send(`name="mail"`, who("ben")).sees("Your tickets")
		ben.shows(0, 1)
		a.gets(t, "ben", "One more step")
		ben.answers(a.field(t, ben.tickets()[0], name), "Ben Graf")
		a.gets(t, "anna", "Tickets passed on")
		if ben, mia := a.findsAtGate("Ben"), a.findsAtGate("Mia"); ben != "Seat 7" || mia != "" {
			t.Errorf("Ben has %q, and Mia has %q", ben, mia)
		}
	})
	example("the answers of a returned ticket are deleted", func(t *testing.T) {
		id, _, _ := strings.Cut(tickets[2], "-")
		_, err := a.core.CancelTickets(t.Context(), cosi, id, tickets[2:])
		succeeds(t, err)
		a.gets(t, "anna", "Tickets returned")
		if n := a.rows(t, `answers where ticket = $1`, tickets[2]) + a.rows(t, `holder_words where ticket = $1`,
			tickets[2]); n > 0 {
			t.Errorf("%d rows are left", n)
		}
	})
	example("an exchange keeps the answers", func(t *testing.T) {
		dora := a.buysCosi(t, "en", "Dora", "dora", "SC-F-5")
		dora.answers(a.field(t, dora.tickets()[0], name), "Dora Frei")
		dora.lacks("/exchange") // exchanges have ended, since the doors are open
		a.opensDoors(t, 48*time.Hour)
		defer a.opensDoors(t, -time.Hour)
		dora.get(dora.at.String())
		dora.exchanges("")
		dora.send(`name="hold"`, url.Values{"hold": {a.holdsCosi(t, dora, "SC-F-6")}}).sees("checkout")
		dora.confirms("dora").says("Dora Frei").shows(1, 0)
	})
	example("a pasted list gives names in the order of the seats", func(t *testing.T) {
		var seats, names []string
		for n := 9; n < 9+25; n++ {
			seats, names = append(seats, fmt.Sprint("SC-F-", n)), append(names, fmt.Sprintf("Pupil\t%c", 'A'+n-9))
		}
		teacher, list := a.buysCosi(t, "en", "Teacher", "teacher", seats...), strings.Join(names, "\r\n")
		teacher.isRefused(teacher.at.String()+"/answers", url.Values{"names/" + cosi: {list + "\nOne More"}},
			http.StatusUnprocessableEntity, "Names in this list: 26. Tickets without a name: 25.")
		teacher.isRefused(teacher.at.String()+"/answers", url.Values{"names/" + cosi: {"Ann\n?\nCid"}},
			http.StatusUnprocessableEntity, "Entry 2 of the list is no name.")
		teacher.isRefused(teacher.at.String()+"/answers", url.Values{"names/" + cosi: {strings.Repeat("A\n", 4000)}},
			http.StatusUnprocessableEntity, "This list is too long for 25 tickets.")
		for text, why := range map[string]string{"Ausflug\nA One\nB Two": "Is “Ausflug” a name?", "Kids:": "Entry 1 of"} {
			teacher.isRefused(teacher.at.String()+"/answers", url.Values{"names/" + cosi: {text}, "preview": {"yes"}},
				http.StatusUnprocessableEntity, why)
		}
		page := teacher.at.String()
		titled := url.Values{"names/" + cosi: {"Kids:\n" + list}, "preview": {"yes"}}
		teacher.take(teacher.http.PostForm(page+"/answers", titled))
		teacher.says("Names read from the list: 25.", "Left out: Kids:", `value="Pupil Y"`)
		teacher.get(page).lacks("Pupil Y")
		asOfRelease := url.Values{"names/" + cosi: {strings.Replace(list, "\tY", "\tX\tY", 1)}} // it has no preview
		teacher.take(teacher.http.PostForm(page+"/answers", asOfRelease))
		teacher.says("<strong>Pupil X Y</strong>")
		teacher.take(teacher.http.PostForm(page+"/answers", url.Values{"names/" + cosi: {list}}))
		a.olga.find("pupil y").press("Names and answers")
		a.olga.fill("Up to 25 names, one on each line, in the order of the seats", strings.Replace(list, "\tY", "\tZ", 1))
		a.olga.press("Save")
		a.olga.says("not saved yet", `value="Pupil Z"`)
		teacher.get(page).lacks("Pupil Z")
		a.olga.press("Save")
		teacher.get(page).says("<strong>Pupil Z</strong>")
		teacher.take(teacher.http.PostForm(page+"/answers", url.Values{"names/" + cosi: {list}}))
		a.olga.find("pupil y").press("Names and answers")
		a.olga.keepPage("answers-staff")
		a.olga.fill("Allergies", "Pollen")
		a.olga.press("Save")
		a.export(t, "Pupil A,,Pollen")
		if first, last := a.findsAtGate("Pupil B"), a.findsAtGate("Pupil Y"); first != "Seat 10" || last != "Seat 33" {
			t.Errorf("the second has %q, and the last has %q", first, last)
		}
	})
	example("a required yes that is answered with no keeps the code back", func(t *testing.T) {
		a.olga.open(cosiQuestions)
		a.olga.fill("List in English", "Yes")
		a.olga.pressRefused("Save the question", http.StatusUnprocessableEntity, "Only a choice has a list")
		a.adds("Kind of answer", "Yes or no", "Asked", "Once for the order", "Question in English", "I may be filmed",
			"List in English", "", "Required", "x")
		emil := a.buysCosi(t, "en", "Emil", "emil", "SC-F-36").sees("I may be filmed")
		emil.answers(a.field(t, emil.tickets()[0], name), "Emil", a.field(t, "", 3), "no")
		emil.says("please contact the box office.<br>Box office 000").shows(0, 0)
		emil.answers(a.field(t, "", 3), "yes").shows(1, 0)
	})
	example("the answers of an erased person are gone, and the tickets let people in", func(t *testing.T) {
		teacher := newBuyer(t).get(regexp.MustCompile(`http\S+/o/\S+`).FindString(a.mail(t, "teacher@buyer.test", "").Text))
		_, err := personaldata.Erase(t.Context(), a.books, "teacher@buyer.test", nameindex.HasName)
		succeeds(t, err)
		a.export(t, "!Pupil", "!Pollen", "Ben Graf")
		teacher.get(teacher.at.String()).shows(25, 0)
		form := url.Values{"id": {"second"}, "gate": {"N"}, "code": teacher.tickets()[:1]}
		a.steward.take(a.steward.http.PostForm(a.shop+cosiGate, form))
		a.steward.says("Come in")
	})
	example("buyers cannot change answers once the event has begun, and all go 30 days after its end", func(t *testing.T) {
		ended := func(days int) {
			_, err := a.core.PatchEvent(t.Context(), cosi, client.Settings{
				StartsAt: new(time.Now().AddDate(0, 0, -days)), DoorsOpenAt: new(time.Now().AddDate(0, 0, -60)),
			})
			succeeds(t, err)
			events := &catalog.Catalog{Core: a.core, Store: a.books}
			succeeds(t, forgetAnswers(t.Context(), a.books, events, time.Now().Add(-personaldata.Briefly)))
		}
		ended(0)
		anna.get(order).sees("Name on the ticket<br><strong>Anna Muster").answers(a.field(t, tickets[0], name), "Late")
		ended(30)
		a.export(t, "Ben Graf", "!Late")
		if ended(31); a.rows(t, `answers`)+a.rows(t, `holder_words`) > 0 {
			t.Error("answers are left")
		}
	})
}
