package planning

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestOrganisationLeavesTheFieldsOfBankAccount(t *testing.T) {
	o := e2e.OpenOffice(t)
	sales := o.Parts(t).Sale
	want, err := sales.Account(t.Context())
	e2e.Succeeds(t, err)
	o.Open("/staff/organisation")
	o.Take(o.HTTP.PostForm(o.At.String()+"?exemption=None", url.Values{
		"version": {o.FieldOf("version")}, "name": {"Theatre"}, "time-zone": {"UTC"}, "to_name": {want.Name},
		"tax_number": {"12/345"}, "holder": {"Eve"}, "footer": {"New account!"}, "to_vat_number": {"DE1"},
	}))
	want.TaxNumber = "12/345"
	got, err := sales.Account(t.Context())
	e2e.Succeeds(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A form without an action is sent with the query of the link that has opened its page.
func TestALinkTicksNoBoxOfAForm(t *testing.T) {
	s := e2e.Open(t)
	paula := s.SignIn(t, "/staff/", s.Key(t, "paula", "planner"))
	paula.Open(eventPages + "/questions?required=on")
	paula.Fill("Question in English", "Any allergies?")
	paula.Press("Save the question")
	paula.Says("Any allergies?").Lacks("· Required")
}

func TestASingleEventCannotGoBackToSharedQuestions(t *testing.T) {
	s := e2e.Open(t)
	paula := s.SignIn(t, "/staff/", s.Key(t, "paula", "planner"))
	paula.IsRefused(s.Shop+eventPages+"/questions", url.Values{"do": {"shared"}, "sure": {"yes"}},
		http.StatusUnprocessableEntity, "incomplete")
}

func TestCheckingOutOnAnOrderNeedsTheGatesRole(t *testing.T) {
	s := e2e.Open(t)
	carl := s.SignIn(t, "/staff/", s.Key(t, "carl", "box_office"))
	order := "/staff/orders/" + carl.SellsTo("Anna", "anna@buyer.test", "A-1-1")
	carl.Open(order)
	carl.Lacks("Check out")
	ticket, _ := e2e.Attribute(carl.All(named("ticket"))[0], "value")
	carl.IsRefused(s.Shop+order, url.Values{"do": {"out"}, "ticket": {ticket}, "why": {"Left"}},
		http.StatusForbidden, "This needs the role")
}

func TestABallotsWaitingListTakesNoSetting(t *testing.T) {
	h := e2e.OpenBallotHouse(t, shoptest.Event)
	h.Open()
	h.Olga.IsRefused(h.Shop+eventPages+"/waiting", url.Values{"keep": {"30"}},
		http.StatusUnprocessableEntity, "The ballot sets this list")
}

func TestTicketLayoutSavesTheRatesThatItShows(t *testing.T) {
	o := e2e.OpenOffice(t)
	tables := shows.Tables{Store: o.DB}
	hasRates := func(scope string, want shows.Rates) {
		t.Helper()
		got, err := tables.ReadRates(t.Context(), scope)
		e2e.Succeeds(t, err)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the rates of %q: %s", scope, diff)
		}
	}
	o.Take(o.HTTP.PostForm(o.Street.Shop+"/staff/paper", url.Values{"vat:": {"2.6"}, "vat:1": {"0"}}))
	hasRates(shows.All, shows.Rates{"": 260}) // only an event's page has categories

	ofFormerPlan := shows.Rates{"1": 260, "dinner": 810}
	e2e.Succeeds(t, tables.SaveLayout(&shows.Layout{}, shoptest.Event, ofFormerPlan))
	o.Sets("/staff/paper?for=" + shoptest.Event)
	hasRates(shoptest.Event, ofFormerPlan)
}
