package planning

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestSixStepsOpenANewShop(t *testing.T) {
	t.Parallel()
	s := e2e.OpenClosed(t, shoptest.StartEmptyNode(t))
	ada := s.Admin
	next := func(step, button string, isTillOpen bool) {
		t.Helper()
		ada.IsRefused(s.Shop+"/staff/open", url.Values{}, http.StatusUnprocessableEntity, "“"+step+"”")
		if status := ada.Status(ada.HTTP.Get(s.Shop + "/staff/sell")); status == http.StatusOK != isTillOpen {
			t.Errorf("before the step %s the till answers %d", step, status)
		}
		ada.Open("/staff/")
		ada.Press(button)
	}
	ada.Says("6 steps are left")
	next("Organisation", "Enter the address", false)
	ada.Fills(e2e.Playhouse...)
	ada.Press("Save")
	ada.Says("5 steps are left", "Playhouse Association, 4 Canal Street")
	next("Email", "Set up email", false)
	s.SetMail()
	next("VAT", "Set the VAT", false)
	ada.Fill("VAT in prices and fees", "2.6")
	ada.Press("Save")
	next("Payments", "Set up payments", true)
	ada.Fill(e2e.KeyLabel, e2e.LiveKey)
	ada.Press("Save")
	next("Terms and privacy", "Add the texts", true)
	ada.Fills("Terms (en)", "# Tickets\r\nAll <sales> are 100% final.")
	ada.Press("Save")
	ada.Says("The privacy notice is still missing", "a number of places", "shop/backup.md")
	ada.Press("Add the texts")
	ada.Fill("Privacy (en)", "We keep your name.")
	ada.Press("Save")
	next("Your first event", "Create an event", true)
	ada.Fills("Name", "The Seagull", "Begins", time.Now().AddDate(0, 1, 0).Format("2 January 2006")+", 19:30",
		"Standing places", "100", "Ticket price", "40", "Currency", "CHF")
	ada.Press("Put on sale")

	// A step is computed: it is undone when its webhook goes.
	account := s.Payments.Stripe(e2e.LiveKey, "")
	e2e.Succeeds(t, account.RemoveWebhooks(t.Context(), s.Shop+"/webhooks/payment", ""))
	s.AllowReturns("24")
	ada.Says("One step is left", "no webhook leads to")
	s.SetPayments("online", "")

	anna := e2e.NewBuyer(t).Get(s.Shop).Says("Tickets soon").Lacks("Seagull")
	ada.Says("Everything is in place")
	ada.Press("Open the shop")
	ada.Says("Your shop is open").Lacks("need you").Lacks("needs you")
	anna.Get(s.Shop).Sees("Seagull").Get(anna.Link("/e/")).Send("quantity", url.Values{"quantity": {"1"}})
	anna.Sees(`href="/terms"`).Pay("anna")
	mail := s.Mail(t, "anna@buyer.test", "Your tickets")
	seller := []string{"Playhouse Association", "4 Canal Street", "8001 Zurich", "CHE-123.456.788 MWST"}
	var papers string
	for _, file := range mail.Files {
		papers += e2e.WordsOfPDF(t, file.Content)
	}
	e2e.HasAll(t, "the mail's receipt", papers, append(seller, "2.6")...)
	e2e.HasAll(t, "the mail", mail.Text, append(seller, "19:30")...)
	anna.Get(s.Shop + "/imprint").Says(seller...)
	anna.Get(s.Shop+"/language/de?to=/terms").Says("Tickets</h2>", "All &lt;sales&gt; are 100% final.")

	e2e.Succeeds(t, shopsettings.BeginClosed(t.Context(), s.DB)) // as a second setup might
	if s.Parts(t).House.IsClosed {
		t.Error("the shop is closed again")
	}
}

func TestATestKeySellsOnlyThroughThePreview(t *testing.T) {
	s := e2e.OpenClosed(t, shoptest.StartNode(t))
	ada, books := s.Admin, &e2e.House{DB: s.DB}
	ada.Sets("/staff/organisation", e2e.Playhouse...)
	s.SetMail()
	ada.Sets("/staff/paper", "VAT in prices and fees", "0")
	ada.Sets("/staff/legal", "Privacy (en)", "Yours")
	ada.Says("The terms are still missing")
	ada.Sets("/staff/legal", "Terms (en)", "Ours")
	s.SetPayments("online", "sk_test_1")
	ada.Says("One step is left", "Try a purchase through the preview")
	ada.Press("Preview it as a customer")
	first, second := ada.Buy(s.Street, "ada", "1").CartID(), ada.Buy(s.Street, "ben", "1").CartID()
	s.Mail(t, "ada@buyer.test", "Your tickets")
	ada.IsRefused(s.Shop+"/staff/open", url.Values{}, http.StatusUnprocessableEntity, "“Payments”")
	ada.Get(s.Shop+"/staff/payments").Says("valid tickets: 2", "before you paste the live key")
	ada.RefundsOne(first)
	books.Becomes(t, 5000, `select refunded from purchases where purchase = $1 and due is null`, first)

	s.SetPayments("offline", "") // which keeps the key
	ada.Press("Open the shop")
	for _, key := range []string{"", "rk_test_2"} {
		ada.Open("/staff/payments")
		ada.TicksRadio("online")
		ada.Fill(e2e.KeyLabel, key)
		ada.RefusesAt("Save", e2e.KeyLabel, "Paste the live key")
	}
	s.SetPayments("online", e2e.LiveKey)
	ada.Says("Saved.", "valid tickets: 1", "becomes an open item", "/staff/orders/"+second).Lacks(first)
	ada.RefundsOne(second)
	books.Becomes(t, 1, `select count(*) from money_cases where purchase = $1`, second)
	ada.Get(s.Shop + "/staff/payments?tests=1").Lacks("valid tickets")
}

func TestAClosedShopShowsNoEventOnAnyRoute(t *testing.T) {
	s := e2e.OpenClosed(t, shoptest.StartNode(t))
	b, wildcard := e2e.NewBuyer(t), regexp.MustCompile(`\{\w+\}`)
	for _, route := range storefront.AllRoutes(s.Parts(t).Storefront) {
		method, path, hasMethod := strings.Cut(strings.TrimSuffix(route.Pattern, "{$}"), " ")
		if !hasMethod {
			method, path = http.MethodPost, method
		}
		r, err := http.NewRequest(method, s.Shop+wildcard.ReplaceAllString(path, shoptest.Event), nil)
		e2e.Succeeds(t, err)
		r.AddCookie(&http.Cookie{Name: "preview", Value: s.DB.Link("preview", fmt.Sprint(time.Now().Unix()-1))})
		answer, err := b.HTTP.Do(r)
		e2e.Succeeds(t, err)
		body, err := io.ReadAll(answer.Body)
		e2e.Succeeds(t, err)
		page, isFeed := string(body), path == "/events.json" || path == "/sitemap.xml"
		showsEvents := route.Scope == site.Announced || route.Scope == site.Rooms
		if b.Status(answer, nil) >= http.StatusInternalServerError || strings.Contains(page, "Opening night") ||
			isFeed && strings.Contains(page, "/e/") || showsEvents && !isFeed && !strings.Contains(page, "Tickets soon") {
			t.Errorf("%s: %s: %.300s", route.Pattern, answer.Status, page)
		}
	}
	s.Admin.Press("Preview it as a customer")
	s.Admin.Says("Opening night")

	s.Admin.Sets("/staff/organisation", e2e.Playhouse...)
	s.Admin.Sets("/staff/paper", "VAT in prices and fees", "0")
	id := s.Admin.Holds("1")
	s.Admin.Press("Cash")
	b.Get(s.Shop + s.Parts(t).Tickets.Path(id)).Sees("Your tickets")
}

// Besides its sections and their pages, a page may only have links that filter the page itself.
func TestNoPageHasAThirdMenu(t *testing.T) {
	s := e2e.Open(t)
	b := s.SignIn(t, "/staff/", s.Key(t, "ada", "operator", "planner", "box_office", "gate"))
	paths := []string{"/staff/", "/staff/events/" + shoptest.Event}
	for i := 0; i < len(paths); i++ {
		b.Open(paths[i])
		for _, menu := range b.All(e2e.IsA("nav")) {
			id, _ := e2e.Attribute(menu, "id")
			for _, link := range e2e.Within(menu, e2e.IsA("a")) {
				href, _ := e2e.Attribute(link, "href")
				to, err := b.At.Parse(href)
				e2e.Succeeds(t, err)
				switch {
				case id != "sections" && id != "pages" && to.Path != b.At.Path:
					t.Errorf("%s has a third menu, which leads to %s", paths[i], href)
				case !slices.Contains(paths, to.Path):
					paths = append(paths, to.Path)
				}
			}
		}
	}
	if !slices.Contains(paths, "/staff/returns") {
		t.Errorf("the menus lead only to %q", paths)
	}
}
