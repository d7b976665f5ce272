package access

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

const asForm = "Content-Type: application/x-www-form-urlencoded\r\n"

// sendAndStop sends a request line, the browser's cookies and the rest as it is. Then it stops sending, and returns the
// answer.
func sendAndStop(b *e2e.Buyer, method, address, rest string) (status int, page string) {
	b.T.Helper()
	return sendAsItIs(b, method, address, rest, true)
}

func sendAsItIs(b *e2e.Buyer, method, address, rest string, stops bool) (status int, page string) {
	b.T.Helper()
	conn := beginRequest(b, method, address, rest)
	defer func() { _ = conn.Close() }()
	if stops { // this also cancels a request that was whole
		_ = conn.CloseWrite()
	}
	return readAnswer(b, conn, method+" "+address)
}

func beginRequest(b *e2e.Buyer, method, address, rest string) *net.TCPConn {
	b.T.Helper()
	to, err := url.Parse(address)
	if err != nil {
		b.T.Fatal(err)
	}
	conn, err := net.Dial("tcp", to.Host)
	if err != nil {
		b.T.Fatal(err)
	}
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: %s\r\n", method, to.RequestURI(), to.Host)
	for _, cookie := range b.HTTP.Jar.Cookies(to) {
		head += "Cookie: " + cookie.String() + "\r\n"
	}
	_ = conn.SetDeadline(time.Now().Add(e2e.Patience))
	_, _ = io.WriteString(conn, head+rest) // the answer is then missing
	return conn.(*net.TCPConn)
}

func readAnswer(b *e2e.Buyer, conn net.Conn, request string) (status int, page string) {
	b.T.Helper()
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		b.T.Fatalf("%s: %v", request, err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(answer.Body) // the caller checks it
	return answer.StatusCode, string(text)
}

// losesSignal sends the header of a form, and none of its fields.
func losesSignal(b *e2e.Buyer, address, fields string) {
	b.T.Helper()
	status, page := sendAndStop(b, "POST", address, fmt.Sprintf("%sContent-Length: %d\r\n\r\n", asForm, len(fields)))
	if status != http.StatusBadRequest || !strings.Contains(page, "nothing was done") {
		b.T.Errorf("%s: %d %s", address, status, page)
	}
}

// subscribe returns the page on which a visitor of a sold-out event confirms the wish for mails.
func subscribe(t *testing.T, s *e2e.Street) (order *e2e.Buyer, question string) {
	t.Helper()
	booth := e2e.OpenBooth(t, s)
	order = e2e.BuyBooth(t, booth)
	e2e.NewBuyer(t).Get(booth).Sees("Sold out").AskForPlaces("ben@buyer.test")
	return order, s.Question(t, "ben@buyer.test")
}

// An empty form would mean no.
func TestAYesThatBreaksOffKeepsTheSubscriber(t *testing.T) {
	_, question := subscribe(t, e2e.Open(t))
	ben := e2e.NewBuyer(t)
	losesSignal(ben, question, "yes=1")
	ben.Get(question).Send("Yes", url.Values{}).Says("email you when tickets")
}

// An empty form would mean the suggested amount.
func TestARemovalThatBreaksOffDoesNotRaiseTheDonation(t *testing.T) {
	s := e2e.Open(t)
	s.SellDonations(t)
	dora := e2e.NewBuyer(t).Choose(s, "1").Sees("Your donation in CHF")
	dora.Send("Donate", url.Values{"donation": {"2"}}).Sees("CHF\u00a052.00")
	cart := s.Shop + dora.At.Path
	losesSignal(dora, cart+"/donate", "remove=1")
	dora.Get(cart).Says("CHF\u00a052.00")
}

// Mail programs are careless with the body. The example in RFC 8058, 8.3 is itself no valid multipart form.
func TestAMailProgramUnsubscribesWithAnyWholeBody(t *testing.T) {
	s := e2e.Open(t)
	_, question := subscribe(t, s)
	letters := (&mailer.Post{Store: s.OpenBooks(t), Tickets: &ticket.Maker{URL: s.Shop}}).LettersLink("ben@buyer.test")
	ben := e2e.NewBuyer(t)
	ben.Get(question).Send("Yes", url.Values{}).Says("email you when tickets")
	for header, body := range map[string]string{
		"":                             "List-Unsubscribe=One-Click",
		"Content-Type: text/plain\r\n": "List-Unsubscribe=One-Click",
		"Content-Type: multipart/form-data; boundary=---b\r\n": "---b\r\n" +
			"Content-Disposition: form-data; name=\"List-Unsubscribe\"\r\n\r\nOne-Click\r\n---b--",
		"Content-Type: multipart/form-data; boundary=b\r\n": "--b\r\n" +
			"Content-Disposition: form-data; name=List-Unsubscribe; filename=a\r\n\r\nOne-Click\r\n--b--",
	} {
		for _, address := range []string{question, letters} {
			rest := fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", header, len(body), body)
			if got, _ := sendAndStop(e2e.NewBuyer(t), "POST", address, rest); got != http.StatusOK {
				t.Errorf("%s with %q: %d", address, header, got)
			}
		}
	}
	ben.Get(question).Says("You are off the list")
}

// A purchase with such a field could never succeed, and its tries would hold up refunds.
func TestAFieldOutsideItsLimitBeginsNoPurchase(t *testing.T) {
	s := e2e.Open(t)
	event := s.Shop + "/e/" + shoptest.Event
	anna := e2e.NewBuyer(t).Get(event + "?utm_campaign=M%E4rz&fbclid=" + strings.Repeat("x", 600))
	id := regexp.MustCompile(`name="id" value="([^"]*)"`).FindStringSubmatch(anna.Page)[1]
	for field, values := range map[string][]string{
		"pass":  {"a\nb", "a b", "ü", strings.Repeat("a", 2049)},
		"hold":  {"../holds", strings.Repeat("A", 27)},
		"where": {"area:\x00", "area:" + strings.Repeat("a", 60_000)},
	} {
		for _, value := range values {
			fields := url.Values{"id": {id}, "quantity": {"1"}, field: {value}}
			anna.IsRefused(event, fields, http.StatusUnprocessableEntity, "The field “"+field+"”")
			anna.IsRefused(s.Shop+"/embed/e/"+shoptest.Event+"/cart", fields, http.StatusUnprocessableEntity, field)
		}
	}
	if rows := allRows(t, s.OpenBooks(t))["purchases"]; len(rows) > 0 {
		t.Errorf("purchases: %.500s", rows)
	}
	anna.Send("quantity", url.Values{"quantity": {"1\n"}, "pass": {strings.Repeat("a", 2048)}}).Sees("Your cart")
	e2e.NewBuyer(t).Get(s.Shop + "/members/back?error_description=a%0D%0Ab&code=" + strings.Repeat("a", 3000))
}

func TestARefusedCartKeepsItsOtherFields(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Choose(s, "1")
	cart, fields := s.Shop+anna.At.Path, url.Values{"name": {"Anna\x1bMuster"}, "mail": {"anna@buyer.test"}}
	anna.IsRefused(cart+"/checkout", fields, http.StatusUnprocessableEntity, "The field “name”")
	anna.Get(cart).Says(`name="mail" value="anna@buyer.test"`)
}

// refusesFiles sends files of unknown length to forms that take none. TestTheLargestUploadNeedsNoTemporaryFile is about
// the forms that do.
func refusesFiles(t *testing.T, shop string) {
	for size, want := range map[int]int{10: http.StatusUnprocessableEntity, 70_000: http.StatusRequestEntityTooLarge} {
		body := "--b\r\nContent-Disposition: form-data; name=a; filename=a\r\n\r\n" + strings.Repeat("x", size) + "\r\n--b--"
		rest := fmt.Sprintf("Content-Type: multipart/form-data; boundary=b\r\nTransfer-Encoding: chunked\r\n\r\n"+
			"%x\r\n%s\r\n0\r\n\r\n", len(body), body)
		for _, path := range []string{"/orders", "/staff/sign-in"} {
			if got, _ := sendAndStop(e2e.NewBuyer(t), "POST", shop+path, rest); got != want {
				t.Errorf("a file of %d bytes to %s: %d, want %d", size, path, got, want)
			}
		}
	}
}
