package main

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

const asForm = "Content-Type: application/x-www-form-urlencoded\r\n"

// sendAndStop sends a request line, the browser's cookies and the rest as it is. Then it stops sending, and returns the
// answer.
func (b *buyer) sendAndStop(method, address, rest string) (status int, page string) {
	b.t.Helper()
	return b.sendAsItIs(method, address, rest, true)
}

func (b *buyer) sendAsItIs(method, address, rest string, stops bool) (status int, page string) {
	b.t.Helper()
	conn := b.beginRequest(method, address, rest)
	defer func() { _ = conn.Close() }()
	if stops { // this also cancels a request that was whole
		_ = conn.CloseWrite()
	}
	return b.readAnswer(conn, method+" "+address)
}

func (b *buyer) beginRequest(method, address, rest string) *net.TCPConn {
	b.t.Helper()
	to, err := url.Parse(address)
	if err != nil {
		b.t.Fatal(err)
	}
	conn, err := net.Dial("tcp", to.Host)
	if err != nil {
		b.t.Fatal(err)
	}
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: %s\r\n", method, to.RequestURI(), to.Host)
	for _, cookie := range b.http.Jar.Cookies(to) {
		head += "Cookie: " + cookie.String() + "\r\n"
	}
	_ = conn.SetDeadline(time.Now().Add(patience))
	_, _ = io.WriteString(conn, head+rest) // the answer is then missing
	return conn.(*net.TCPConn)
}

func (b *buyer) readAnswer(conn net.Conn, request string) (status int, page string) {
	b.t.Helper()
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		b.t.Fatalf("%s: %v", request, err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(answer.Body) // the caller checks it
	return answer.StatusCode, string(text)
}

// losesSignal sends the header of a form, and none of its fields.
func (b *buyer) losesSignal(address, fields string) {
	b.t.Helper()
	status, page := b.sendAndStop("POST", address, fmt.Sprintf("%sContent-Length: %d\r\n\r\n", asForm, len(fields)))
	if status != http.StatusBadRequest || !strings.Contains(page, "nothing was done") {
		b.t.Errorf("%s: %d %s", address, status, page)
	}
}

// sellDonations offers a donation of 10 francs in every cart.
func (s *street) sellDonations(t *testing.T) (manager *plainBrowser) {
	t.Helper()
	manager = s.signIn(t, "/staff/", s.key(t, "olga", "planner", "box_office", "gate"))
	(&showHouse{street: s, plainBrowser: manager}).sell("Friends", "Kind of offer", "A donation", "Ticket price", "10")
	return manager
}

// subscribe returns the page on which a visitor of a sold-out event confirms the wish for mails.
func (s *street) subscribe(t *testing.T) (order *buyer, question string) {
	t.Helper()
	booth := openBooth(t, s)
	order = buyBooth(t, booth)
	newBuyer(t).get(booth).sees("Sold out").askForPlaces("ben@buyer.test")
	return order, s.question(t, "ben@buyer.test")
}

// An empty form would mean no.
func TestAYesThatBreaksOffKeepsTheSubscriber(t *testing.T) {
	_, question := open(t).subscribe(t)
	ben := newBuyer(t)
	ben.losesSignal(question, "yes=1")
	ben.get(question).send("Yes", url.Values{}).says("email you when tickets")
}

// An empty form would mean the suggested amount.
func TestARemovalThatBreaksOffDoesNotRaiseTheDonation(t *testing.T) {
	s := open(t)
	s.sellDonations(t)
	dora := newBuyer(t).choose(s, "1").sees("Your donation in CHF")
	dora.send("Donate", url.Values{"donation": {"2"}}).sees("CHF\u00a052.00")
	cart := s.shop + dora.at.Path
	dora.losesSignal(cart+"/donate", "remove=1")
	dora.get(cart).says("CHF\u00a052.00")
}

// Mail programs are careless with the body. The example in RFC 8058, 8.3 is itself no valid multipart form.
func TestAMailProgramUnsubscribesWithAnyWholeBody(t *testing.T) {
	s := open(t)
	_, question := s.subscribe(t)
	letters := (&mailer.Post{Store: s.openBooks(t), Tickets: &ticket.Maker{URL: s.shop}}).LettersLink("ben@buyer.test")
	ben := newBuyer(t)
	ben.get(question).send("Yes", url.Values{}).says("email you when tickets")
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
			if got, _ := newBuyer(t).sendAndStop("POST", address, rest); got != http.StatusOK {
				t.Errorf("%s with %q: %d", address, header, got)
			}
		}
	}
	ben.get(question).says("You are off the list")
}

// A purchase with such a field could never succeed, and its tries would hold up refunds.
func TestAFieldOutsideItsLimitBeginsNoPurchase(t *testing.T) {
	s := open(t)
	event := s.shop + "/e/" + shoptest.Event
	anna := newBuyer(t).get(event + "?utm_campaign=M%E4rz&fbclid=" + strings.Repeat("x", 600))
	id := regexp.MustCompile(`name="id" value="([^"]*)"`).FindStringSubmatch(anna.page)[1]
	for field, values := range map[string][]string{
		"pass":  {"a\nb", "a b", "ü", strings.Repeat("a", 2049)},
		"hold":  {"../holds", strings.Repeat("A", 27)},
		"where": {"area:\x00", "area:" + strings.Repeat("a", 60_000)},
	} {
		for _, value := range values {
			fields := url.Values{"id": {id}, "quantity": {"1"}, field: {value}}
			anna.isRefused(event, fields, http.StatusUnprocessableEntity, "The field “"+field+"”")
			anna.isRefused(s.shop+"/embed/e/"+shoptest.Event+"/cart", fields, http.StatusUnprocessableEntity, field)
		}
	}
	if rows := allRows(t, s.openBooks(t))["purchases"]; len(rows) > 0 {
		t.Errorf("purchases: %.500s", rows)
	}
	anna.send("quantity", url.Values{"quantity": {"1\n"}, "pass": {strings.Repeat("a", 2048)}}).sees("Your cart")
	newBuyer(t).get(s.shop + "/members/back?error_description=a%0D%0Ab&code=" + strings.Repeat("a", 3000))
}

func TestARefusedCartKeepsItsOtherFields(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).choose(s, "1")
	cart, fields := s.shop+anna.at.Path, url.Values{"name": {"Anna\x1bMuster"}, "mail": {"anna@buyer.test"}}
	anna.isRefused(cart+"/checkout", fields, http.StatusUnprocessableEntity, "The field “name”")
	anna.get(cart).says(`name="mail" value="anna@buyer.test"`)
}

// refusesFiles sends files of unknown length to forms that take none. TestTheLargestUploadNeedsNoTemporaryFile is about
// the forms that do.
func refusesFiles(t *testing.T, shop string) {
	for size, want := range map[int]int{10: http.StatusUnprocessableEntity, 70_000: http.StatusRequestEntityTooLarge} {
		body := "--b\r\nContent-Disposition: form-data; name=a; filename=a\r\n\r\n" + strings.Repeat("x", size) + "\r\n--b--"
		rest := fmt.Sprintf("Content-Type: multipart/form-data; boundary=b\r\nTransfer-Encoding: chunked\r\n\r\n"+
			"%x\r\n%s\r\n0\r\n\r\n", len(body), body)
		for _, path := range []string{"/orders", "/staff/sign-in"} {
			if got, _ := newBuyer(t).sendAndStop("POST", shop+path, rest); got != want {
				t.Errorf("a file of %d bytes to %s: %d, want %d", size, path, got, want)
			}
		}
	}
}
