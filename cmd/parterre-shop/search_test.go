package main

import (
	"crypto/rand"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// sellsTo sells a seat at the till, and returns the number of the purchase.
func (b *plainBrowser) sellsTo(name, mail, seat string) (id string) {
	b.t.Helper()
	id = rand.Text()
	b.take(b.http.PostForm(b.shop+"/staff/events/"+shoptest.Event+"/sell", url.Values{
		"id": {id}, "places": {seat}, "name": {name}, "mail": {mail}, "pay": {"till"},
	}))
	b.sees("1 ticket")
	return id
}

var letIn = regexp.MustCompile(`aria-label="Let in ([^"]*)"`)

// findsAtGate returns the labels of the places that a text finds, and that can be let in.
func (b *plainBrowser) findsAtGate(text string) string {
	b.t.Helper()
	b.take(b.http.PostForm(b.shop+gatePath+"/tickets", url.Values{"wanted": {text}}))
	var places []string
	for _, found := range letIn.FindAllStringSubmatch(b.page, -1) {
		places = append(places, strings.NewReplacer(" · Row ", "-", " · Seat ", "-").Replace(found[1]))
	}
	return strings.Join(places, " ")
}

func TestTicketsAreFoundAtTheGateAsAtTheDesk(t *testing.T) {
	s := open(t)
	books := s.openBooks(t)
	o := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office", "gate"))
	id := o.sellsTo("Jürgen Groß", "j@buyer.test", "A-1-5")
	o.press("The order")
	name, _ := attribute(o.field("A · Row 1 · Seat 5"), "value")
	o.sellsTo("Siobhán O’Brien", "s@buyer.test", "A-1-50")
	byName := []string{"jurgen", "Groß Jürgen", "Gross", "JUERGEN", "j gro"}
	finds := func(event string, texts ...string) {
		t.Helper()
		for _, text := range texts {
			if got := o.findsAtGate(text); got != "A-1-5" {
				t.Errorf("at the gate %q finds %q", text, got)
			}
			o.take(o.http.PostForm(s.shop+"/staff/orders", url.Values{"text": {text}, "event": {event}}))
			if !strings.HasSuffix(o.at.Path, id) {
				t.Errorf("at the desk %q does not find the order", text)
			}
		}
	}
	finds("", byName...)
	finds("", "Jürgen <J@buyer.test>", strings.ToLower(id), strings.NewReplacer("O", "0", "I", "1").Replace(id),
		strings.NewReplacer("0", "O", "1", "l").Replace(name),
		onAGermanKeyboard(ticket.Code(books.TicketSigner, shoptest.Event, name)))
	finds(shoptest.Event, "a-1-5", "A 1 5", name[18:], "gross")
	if got := o.findsAtGate("O'Brien") + ", " + o.findsAtGate("a 1"); got != "A-1-50, A-1-5 A-1-50" {
		t.Error(got)
	}

	steward := s.newSteward(t, "stella")
	for text, want := range map[string]string{"Jürgen": "", "j@buyer.test": "", id: "A-1-5", "a 1 5": "A-1-5"} {
		if got := steward.findsAtGate(text); got != want {
			t.Errorf("a steward, who may know no names, finds %q with %q", got, text)
		}
	}

	// Earlier versions indexed whole words, with ß as a letter of its own.
	_, err := books.Exec(`update people set indexed = 0`)
	if err == nil {
		_, err = books.Exec(`delete from name_words`)
	}
	if err == nil {
		_, err = books.Exec(`insert into name_words (word, purchase) values ($1, $3), ($2, $3)`,
			books.HashName("jurgen"), books.HashName("groß"), id)
	}
	if err != nil {
		t.Fatal(err)
	}
	finds("", byName...)
	(&sale.Sale{Store: books, Log: s.log}).IndexNames(t.Context())
	if left, err := books.Texts(t.Context(), `select purchase from people where indexed = 0`); err != nil || left != nil {
		t.Errorf("%v are not indexed: %v", left, err)
	}
	finds("", byName...)
}

func TestTicketsThatWerePassedOnAreTheirNewOwners(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "2")
	places, old := anna.places(), anna.tickets()[0]
	given := anna.passes("ben").tickets()[0]
	s.awaitCopy(t, shoptest.Event)
	o := s.signIn(t, gatePath, s.key(t, "olga", "box_office", "gate"))
	for text, want := range map[string]string{
		"Anna": places[1], "anna@buyer.test": places[1], "Ben": places[0], "ben@buyer.test": places[0], old: "",
	} {
		if got := o.findsAtGate(text); got != want {
			t.Errorf("%q finds %q, want %q", text, got, want)
		}
	}
	o.get(s.shop+gatePath+"/tickets.csv").says("\ufeffPlace,", given+",ben,", old+",anna,Passed on")
	if o.get(s.shop + gatePath + "/tickets.xlsx"); !strings.HasPrefix(o.page, "PK") {
		t.Errorf("the list for Excel is %q", o.page)
	}
	o.take(o.http.PostForm(s.shop+"/staff/orders", url.Values{"text": {places[0]}, "event": {shoptest.Event}}))
	o.says("ben@buyer.test")

	type listed struct{ Ticket, Void string }
	var offline struct{ Tickets []listed }
	if err := json.Unmarshal([]byte(o.get(s.shop+gatePath+"/tickets.json").page), &offline); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(offline.Tickets, listed{old, "split"}) || !slices.Contains(offline.Tickets, listed{given, ""}) {
		t.Errorf("phones have %v", offline.Tickets)
	}
}

// These return what arrives of a code from a scanner that is set to the United States. The key for + is one for accents.
var (
	onAGermanKeyboard = strings.NewReplacer("+A", "À", "+E", "È", "+ ", "`", "+", "`",
		"Y", "Z", "Z", "Y", "-", "ß", "/", "-", ":", "Ö", "*", "(").Replace
	onAFrenchKeyboard = strings.NewReplacer("1", "&", "2", "é", "3", `"`, "4", "'", "5", "(", "6", "-", "7", "è", "8", "_",
		"9", "ç", "0", "à", "A", "Q", "Q", "A", "W", "Z", "Z", "W", "M", "?", "-", ")", "/", "!", ":", "M", ".", ":",
		"$", "4", "%", "5", "*", "8").Replace
	// fromAGermanScanner is the reverse: the phone is set to the United States.
	fromAGermanScanner = strings.NewReplacer("Y", "Z", "Z", "Y", "-", "/", "/", "&", ":", ">", "*", "}", "+", "]").Replace
)

// mistypings returns ways in which a code can arrive, all of which let its owner in.
func mistypings() []func(code string) string {
	return []func(string) string{
		strings.ToLower, onAGermanKeyboard, onAFrenchKeyboard, fromAGermanScanner,
		func(code string) string { return strings.ToLower(onAGermanKeyboard(code)) },
		func(code string) string { return onAGermanKeyboard(code[:len(code)-3] + "+ A") }, // the space is swallowed
		func(code string) string {
			name, _, _ := strings.Cut(code, "/")
			return strings.NewReplacer("0", "O", "1", "l", "-", " ").Replace(name)
		},
	}
}

func TestTicketsAreReadFromAnyKeyboard(t *testing.T) {
	s := open(t)
	signer := s.openBooks(t).TicketSigner
	_, tickets := s.sellSeats(t, len(mistypings()))
	parking, err := s.core.Sell(t.Context(), shoptest.Parking, client.SaleRequest{
		Selection: client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: 1}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	car := parking.Places[0].Ticket
	steward := s.newSteward(t, "stella").sees("of 7 are in")
	steward.get(s.shop + "/staff/gate/" + shoptest.Parking).sees("of 1 are in")
	shows := func(code, word string) {
		t.Helper()
		steward.take(steward.http.PostForm(s.shop+gatePath, url.Values{"id": {rand.Text()}, "code": {code}, "gate": {"N"}}))
		if !strings.Contains(steward.page, "<strong>"+word) {
			t.Errorf("%s is not %q: %s", code, word, regexp.MustCompile(`<strong>.*`).FindString(steward.page))
		}
	}
	for i, mistype := range mistypings() {
		code := ticket.Code(signer, shoptest.Event, tickets[i])
		shows(mistype(code), "Come in")
		shows(code, "Already in")
		shows(mistype(ticket.Code(signer, shoptest.Parking, car)), "Other event")
	}
	shows(strings.Repeat("ก", 130), "The code is not readable")
	shows(onAGermanKeyboard(ticket.Code(signer, shoptest.Event, car)[:130]), "The code is not readable")
}
