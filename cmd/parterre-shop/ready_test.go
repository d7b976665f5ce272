package main

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/cmd/released"
)

// openClosed starts a shop as the command setup leaves it.
func openClosed(t *testing.T, node string) *bareShop {
	t.Helper()
	s := openBare(t, node, func(*config) {})
	succeeds(t, shopsettings.BeginClosed(t.Context(), s.db))
	s.admin.sees("Get ready to sell")
	return s
}

// wordsOfPDF returns the glyphs of a PDF file as each of its fonts reads them.
func wordsOfPDF(t *testing.T, file []byte) string {
	t.Helper()
	var all strings.Builder
	for _, stream := range regexp.MustCompile(`(?s)stream\r?\n.*?endstream`).FindAll(file, -1) {
		if packed, err := zlib.NewReader(bytes.NewReader(stream[bytes.IndexByte(stream, '\n')+1:])); err == nil {
			_, err = io.Copy(&all, packed)
			succeeds(t, err)
		}
	}
	var text []rune
	for font := range strings.SplitSeq(all.String(), "endcmap") {
		letters := map[string]rune{}
		for _, m := range regexp.MustCompile(`<(\w\w)> ?<(\w{4})>`).FindAllStringSubmatch(font, -1) {
			letter, _ := strconv.ParseInt(m[2], 16, 32)
			letters[strings.ToLower(m[1])] = rune(letter)
		}
		for _, m := range regexp.MustCompile(`<(\w\w)> Tj`).FindAllStringSubmatch(all.String(), -1) {
			text = append(text, cmp.Or(letters[m[1]], '?'))
		}
	}
	return string(text)
}

func TestSixStepsOpenANewShop(t *testing.T) {
	t.Parallel()
	s := openClosed(t, shoptest.StartEmptyNode(t))
	ada := s.admin
	next := func(step, button string, isTillOpen bool) {
		t.Helper()
		ada.isRefused(s.shop+"/staff/open", url.Values{}, http.StatusUnprocessableEntity, "“"+step+"”")
		if status := ada.status(ada.http.Get(s.shop + "/staff/sell")); status == http.StatusOK != isTillOpen {
			t.Errorf("before the step %s the till answers %d", step, status)
		}
		ada.open("/staff/")
		ada.press(button)
	}
	ada.says("6 steps are left")
	next("Organisation", "Enter the address", false)
	ada.fills(playhouse...)
	ada.press("Save")
	ada.says("5 steps are left", "Playhouse Association, 4 Canal Street")
	next("Email", "Set up email", false)
	s.setMail()
	next("VAT", "Set the VAT", false)
	ada.fill("VAT in prices and fees", "2.6")
	ada.press("Save")
	next("Payments", "Set up payments", true)
	ada.fill(keyLabel, liveKey)
	ada.press("Save")
	next("Terms and privacy", "Add the texts", true)
	ada.fills("Terms (en)", "# Tickets\r\nAll <sales> are 100% final.")
	ada.press("Save")
	ada.says("The privacy notice is still missing", "a number of places", "shop/backup.md")
	ada.press("Add the texts")
	ada.fill("Privacy (en)", "We keep your name.")
	ada.press("Save")
	next("Your first event", "Create an event", true)
	ada.fills("Name", "The Seagull", "Begins", time.Now().AddDate(0, 1, 0).Format("2 January 2006")+", 19:30",
		"Standing places", "100", "Ticket price", "40", "Currency", "CHF")
	ada.press("Put on sale")

	// A step is computed: it is undone when its webhook goes.
	account := s.payments.stripe(liveKey, "")
	succeeds(t, account.RemoveWebhooks(t.Context(), s.shop+"/webhooks/payment", ""))
	s.allowReturns("24")
	ada.says("One step is left", "no webhook leads to")
	s.setPayments("online", "")

	anna := newBuyer(t).get(s.shop).says("Tickets soon").lacks("Seagull")
	ada.says("Everything is in place")
	ada.press("Open the shop")
	ada.says("Your shop is open").lacks("need you").lacks("needs you")
	anna.get(s.shop).sees("Seagull").get(anna.link("/e/")).send("quantity", url.Values{"quantity": {"1"}})
	anna.sees(`href="/terms"`).pay("anna")
	mail := s.mail(t, "anna@buyer.test", "Your tickets")
	seller := []string{"Playhouse Association", "4 Canal Street", "8001 Zurich", "CHE-123.456.788 MWST"}
	var papers string
	for _, file := range mail.Files {
		papers += wordsOfPDF(t, file.Content)
	}
	hasAll(t, "the mail's receipt", papers, append(seller, "2.6")...)
	hasAll(t, "the mail", mail.Text, append(seller, "19:30")...)
	anna.get(s.shop + "/imprint").says(seller...)
	anna.get(s.shop+"/language/de?to=/terms").says("Tickets</h2>", "All &lt;sales&gt; are 100% final.")

	succeeds(t, shopsettings.BeginClosed(t.Context(), s.db)) // as a second setup might
	if s.parts(t).House.IsClosed {
		t.Error("the shop is closed again")
	}
}

func TestATestKeySellsOnlyThroughThePreview(t *testing.T) {
	s := openClosed(t, shoptest.StartNode(t))
	ada, books := s.admin, &house{db: s.db}
	ada.sets("/staff/organisation", playhouse...)
	s.setMail()
	ada.sets("/staff/paper", "VAT in prices and fees", "0")
	ada.sets("/staff/legal", "Privacy (en)", "Yours")
	ada.says("The terms are still missing")
	ada.sets("/staff/legal", "Terms (en)", "Ours")
	s.setPayments("online", "sk_test_1")
	ada.says("One step is left", "Try a purchase through the preview")
	ada.press("Preview it as a customer")
	first, second := ada.buy(s.street, "ada", "1").cartID(), ada.buy(s.street, "ben", "1").cartID()
	s.mail(t, "ada@buyer.test", "Your tickets")
	ada.isRefused(s.shop+"/staff/open", url.Values{}, http.StatusUnprocessableEntity, "“Payments”")
	ada.get(s.shop+"/staff/payments").says("valid tickets: 2", "before you paste the live key")
	ada.refundsOne(first)
	books.becomes(t, 5000, `select refunded from purchases where purchase = $1 and due is null`, first)

	s.setPayments("offline", "") // which keeps the key
	ada.press("Open the shop")
	for _, key := range []string{"", "rk_test_2"} {
		ada.open("/staff/payments")
		ada.ticksRadio("online")
		ada.fill(keyLabel, key)
		ada.refusesAt("Save", keyLabel, "Paste the live key")
	}
	s.setPayments("online", liveKey)
	ada.says("Saved.", "valid tickets: 1", "becomes an open item", "/staff/orders/"+second).lacks(first)
	ada.refundsOne(second)
	books.becomes(t, 1, `select count(*) from money_cases where purchase = $1`, second)
	ada.get(s.shop + "/staff/payments?tests=1").lacks("valid tickets")
}

func TestAClosedShopShowsNoEventOnAnyRoute(t *testing.T) {
	s := openClosed(t, shoptest.StartNode(t))
	b, wildcard := newBuyer(t), regexp.MustCompile(`\{\w+\}`)
	for _, route := range storefront.AllRoutes(s.parts(t).storefront) {
		method, path, hasMethod := strings.Cut(strings.TrimSuffix(route.Pattern, "{$}"), " ")
		if !hasMethod {
			method, path = http.MethodPost, method
		}
		r, err := http.NewRequest(method, s.shop+wildcard.ReplaceAllString(path, shoptest.Event), nil)
		succeeds(t, err)
		r.AddCookie(&http.Cookie{Name: "preview", Value: s.db.Link("preview", fmt.Sprint(time.Now().Unix()-1))})
		answer, err := b.http.Do(r)
		succeeds(t, err)
		body, err := io.ReadAll(answer.Body)
		succeeds(t, err)
		page, isFeed := string(body), path == "/events.json" || path == "/sitemap.xml"
		showsEvents := route.Scope == site.Announced || route.Scope == site.Rooms
		if b.status(answer, nil) >= http.StatusInternalServerError || strings.Contains(page, "Opening night") ||
			isFeed && strings.Contains(page, "/e/") || showsEvents && !isFeed && !strings.Contains(page, "Tickets soon") {
			t.Errorf("%s: %s: %.300s", route.Pattern, answer.Status, page)
		}
	}
	s.admin.press("Preview it as a customer")
	s.admin.says("Opening night")

	s.admin.sets("/staff/organisation", playhouse...)
	s.admin.sets("/staff/paper", "VAT in prices and fees", "0")
	id := s.admin.holds("1")
	s.admin.press("Cash")
	b.get(s.shop + s.parts(t).Tickets.Path(id)).sees("Your tickets")
}

func TestAnUpgradedShopStaysOpenAndGetsTasks(t *testing.T) {
	t.Parallel()
	released.Each(t, (&storedShop{onPostgres: storetest.OnPostgres()}).fixture(), func(t *testing.T, file string) {
		dir, given := released.Unpack(t, file), &givenOut{}
		released.ReadJSON(t, filepath.Join(dir, "given.json"), given)
		stored := newStoredShop(t, dir)
		stored.migrate(t, dir)
		s := stored.open(t, dir, given)
		succeeds(t, shopsettings.BeginClosed(t.Context(), s.openBooks(t)))
		if shop := s.parts(t); shop.House.IsClosed || given.Office != nil && shop.Tickets.InvoiceZone == nil {
			t.Errorf("closed: %v; the zone of its invoices: %p", shop.House.IsClosed, shop.Tickets.InvoiceZone)
		}
		newBuyer(t).get(s.shop+"/e/"+shoptest.Event).send("quantity", url.Values{"quantity": {"1"}}).pay("ida")
		s.signIn(t, "/staff/payments", given.OperatorKey).says("How customers pay")
		paula := s.signIn(t, "/staff/", s.key(t, "paula", "planner"))
		paula.says("Terms and privacy").lacks("Get ready to sell")
		paula.press("Add the texts")
		paula.fills("Terms (en)", "Ours", "Privacy (en)", "Yours")
		paula.press("Save")
		paula.get(s.shop + "/staff/").lacks("Terms and privacy")
	})
}

// Besides its sections and their pages, a page may only have links that filter the page itself.
func TestNoPageHasAThirdMenu(t *testing.T) {
	s := open(t)
	b := s.signIn(t, "/staff/", s.key(t, "ada", "operator", "planner", "box_office", "gate"))
	paths := []string{"/staff/", "/staff/events/" + shoptest.Event}
	for i := 0; i < len(paths); i++ {
		b.open(paths[i])
		for _, menu := range b.all(isA("nav")) {
			id, _ := attribute(menu, "id")
			for _, link := range within(menu, isA("a")) {
				href, _ := attribute(link, "href")
				to, err := b.at.Parse(href)
				switch succeeds(t, err); {
				case id != "sections" && id != "pages" && to.Path != b.at.Path:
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
