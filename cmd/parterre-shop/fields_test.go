package main

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestOrganisationLeavesTheFieldsOfBankAccount(t *testing.T) {
	o := openOffice(t)
	sales := o.parts(t).Sale
	want, err := sales.Account(t.Context())
	succeeds(t, err)
	o.open("/staff/organisation")
	o.take(o.http.PostForm(o.at.String()+"?exemption=None", url.Values{
		"version": {o.fieldOf("version")}, "name": {"Theatre"}, "time-zone": {"UTC"}, "to_name": {want.Name},
		"tax_number": {"12/345"}, "holder": {"Eve"}, "footer": {"New account!"}, "to_vat_number": {"DE1"},
	}))
	want.TaxNumber = "12/345"
	got, err := sales.Account(t.Context())
	succeeds(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A form without an action is sent with the query of the link that has opened its page.
func TestALinkTicksNoBoxOfAForm(t *testing.T) {
	s := open(t)
	paula := s.signIn(t, "/staff/", s.key(t, "paula", "planner"))
	paula.open(eventPages + "/questions?required=on")
	paula.fill("Question in English", "Any allergies?")
	paula.press("Save the question")
	paula.says("Any allergies?").lacks("· Required")
}

func TestASingleEventCannotGoBackToSharedQuestions(t *testing.T) {
	s := open(t)
	paula := s.signIn(t, "/staff/", s.key(t, "paula", "planner"))
	paula.isRefused(s.shop+eventPages+"/questions", url.Values{"do": {"shared"}, "sure": {"yes"}},
		http.StatusUnprocessableEntity, "incomplete")
}

func TestCheckingOutOnAnOrderNeedsTheGatesRole(t *testing.T) {
	s := open(t)
	carl := s.signIn(t, "/staff/", s.key(t, "carl", "box_office"))
	order := "/staff/orders/" + carl.sellsTo("Anna", "anna@buyer.test", "A-1-1")
	carl.open(order)
	carl.lacks("Check out")
	ticket, _ := attribute(carl.all(named("ticket"))[0], "value")
	carl.isRefused(s.shop+order, url.Values{"do": {"out"}, "ticket": {ticket}, "why": {"Left"}},
		http.StatusForbidden, "This needs the role")
}

func TestABallotsWaitingListTakesNoSetting(t *testing.T) {
	h := openBallotHouse(t, shoptest.Event)
	h.open()
	h.olga.isRefused(h.shop+eventPages+"/waiting", url.Values{"keep": {"30"}},
		http.StatusUnprocessableEntity, "The ballot sets this list")
}

func TestTicketLayoutSavesTheRatesThatItShows(t *testing.T) {
	o := openOffice(t)
	tables := shows.Tables{Store: o.db}
	hasRates := func(scope string, want shows.Rates) {
		t.Helper()
		got, err := tables.ReadRates(t.Context(), scope)
		succeeds(t, err)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the rates of %q: %s", scope, diff)
		}
	}
	o.take(o.http.PostForm(o.street.shop+"/staff/paper", url.Values{"vat:": {"2.6"}, "vat:1": {"0"}}))
	hasRates(shows.All, shows.Rates{"": 260}) // only an event's page has categories

	ofFormerPlan := shows.Rates{"1": 260, "dinner": 810}
	succeeds(t, tables.SaveLayout(&shows.Layout{}, shoptest.Event, ofFormerPlan))
	o.sets("/staff/paper?for=" + shoptest.Event)
	hasRates(shoptest.Event, ofFormerPlan)
}
