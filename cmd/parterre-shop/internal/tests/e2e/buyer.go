package e2e

import (
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

// MapToken finds the token of a page's seat map.
var MapToken = regexp.MustCompile(` token="([^"]+)"`)

// Buyer is a browser without script.
type Buyer struct {
	T    *testing.T
	HTTP *http.Client
	At   *url.URL
	Page string
}

var (
	forms  = regexp.MustCompile(`(?s)<form[^>]*>.*?</form>`)
	action = regexp.MustCompile(`^<form[^>]*action="([^"]*)"`)
	Hidden = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`)
	// ownAction finds buttons that send a form to an address of their own.
	ownAction = regexp.MustCompile(`<button[^>]* formaction="([^"]*)".*?</button>`)
	Links     = regexp.MustCompile(`href="([^"]*)"`)
)

// NewBuyer returns a buyer without cookies.
func NewBuyer(t *testing.T) *Buyer {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &Buyer{T: t, HTTP: &http.Client{Jar: jar}, At: &url.URL{}}
}

// Lacks checks that the page does not have a text.
func (b *Buyer) Lacks(text string) *Buyer {
	b.T.Helper()
	if strings.Contains(b.Page, text) {
		b.T.Errorf("%s says %q: %s", b.At, text, b.Page)
	}
	return b
}

// FieldOf returns the value of a hidden field of the page.
func (b *Buyer) FieldOf(name string) string {
	for _, found := range Hidden.FindAllStringSubmatch(b.Page, -1) {
		if found[1] == name {
			return found[2]
		}
	}
	return ""
}

// ComesFrom follows a link on another page.
func (b *Buyer) ComesFrom(page, address string) *Buyer {
	b.T.Helper()
	r, err := http.NewRequestWithContext(b.T.Context(), http.MethodGet, address, nil)
	Succeeds(b.T, err)
	r.Header.Set("Referer", page)
	b.Take(b.HTTP.Do(r))
	return b
}

// AskForPlaces leaves an address on the page of an event that is sold out.
func (b *Buyer) AskForPlaces(mail string) {
	b.T.Helper()
	b.Send("Email me", url.Values{"mail": {mail}}).Sees("We have sent you an email")
}

// ReadWhole sends a request, and follows redirects within the shop. It returns the last status, and all that the
// answers reveal: their addresses, and the text of the last page or PDF file.
func (b *Buyer) ReadWhole(method, address string, fields url.Values) (status int, text string) {
	b.T.Helper()
	body := fields.Encode()
	if method == http.MethodGet && body != "" {
		address, body = address+"?"+body, ""
	}
	request, err := http.NewRequestWithContext(b.T.Context(), method, address, strings.NewReader(body))
	Succeeds(b.T, err)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	browser := *b.HTTP
	browser.CheckRedirect = func(next *http.Request, before []*http.Request) error {
		text += next.URL.String() + "\n"
		if next.URL.Host != request.URL.Host || len(before) == 10 {
			return http.ErrUseLastResponse
		}
		return nil
	}
	answer, err := browser.Do(request)
	Succeeds(b.T, err)
	defer func() { _ = answer.Body.Close() }()
	file, err := io.ReadAll(answer.Body)
	Succeeds(b.T, err)
	if answer.Header.Get("Content-Type") == "application/pdf" {
		return answer.StatusCode, text + WordsOfPDF(b.T, file)
	}
	return answer.StatusCode, text + string(file)
}

// Matches checks the page against a regular expression.
func (b *Buyer) Matches(pattern string) {
	b.T.Helper()
	if !regexp.MustCompile(pattern).MatchString(b.Page) {
		b.T.Errorf("%s does not match %s: %s", b.At, pattern, b.Page)
	}
}

// Answers sends the names of fields and their values.
func (b *Buyer) Answers(fields ...string) *Buyer {
	b.T.Helper()
	form := url.Values{}
	for pair := range slices.Chunk(fields, 2) {
		form.Set(pair[0], pair[1])
	}
	return b.Send(`id="answers"`, form).Says("Your details are saved")
}

// Shows checks how many codes a page has, and how many fields for names without a tap.
func (b *Buyer) Shows(codes, names int) {
	b.T.Helper()
	gotCodes := strings.Count(b.Page, `class="code"`)
	gotNames := strings.Count(folded.ReplaceAllString(b.Page, ""), `/name"`)
	if gotCodes != codes || gotNames != names {
		b.T.Errorf("%d codes and %d fields, want %d and %d: %s", gotCodes, gotNames, codes, names, b.Page)
	}
}

// File downloads the file behind a link.
func (b *Buyer) File(text string) string {
	b.T.Helper()
	at, page := b.At, b.Page
	b.Get(b.Link(text))
	file := b.Page
	b.At, b.Page = at, page
	return file
}

// IsRefused sends a form that must not be taken.
func (b *Buyer) IsRefused(to string, form url.Values, status int, why string) {
	b.T.Helper()
	answer, err := b.HTTP.PostForm(to, form)
	if err != nil {
		b.T.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()

	text, err := io.ReadAll(answer.Body)
	if err != nil {
		b.T.Fatal(err)
	}
	if answer.StatusCode != status || !strings.Contains(string(text), why) {
		b.T.Errorf("%s %s", answer.Status, text)
	}
}

// Get loads a page, which must answer with 200.
func (b *Buyer) Get(address string) *Buyer {
	b.T.Helper()
	b.Take(b.HTTP.Get(b.Resolve(address)))
	return b
}

// Resolve returns the whole address of a link on the page.
func (b *Buyer) Resolve(address string) string {
	u, err := b.At.Parse(html.UnescapeString(address))
	if err != nil {
		b.T.Fatal(err)
	}
	return u.String()
}

// Take makes an answer the current page. Its status must be 200.
func (b *Buyer) Take(answer *http.Response, err error) {
	b.T.Helper()
	if err != nil {
		b.T.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		b.T.Fatalf("%s: %s: %s", answer.Request.URL, answer.Status, body)
	}
	b.At, b.Page = answer.Request.URL, string(body)
}

// Send presses the button with an address of its own that has a text, or else fills the form that has it, and sends it.
func (b *Buyer) Send(text string, fields url.Values) *Buyer {
	b.T.Helper()
	if text == "card" {
		b.GoToPayment()
	}
	for _, button := range ownAction.FindAllStringSubmatch(b.Page, -1) {
		if strings.Contains(button[0], text) {
			b.Take(b.HTTP.PostForm(b.Resolve(button[1]), fields))
			return b
		}
	}
	for _, form := range forms.FindAllString(b.Page, -1) {
		if !strings.Contains(form, text) {
			continue
		}
		to := b.At.String()
		if a := action.FindStringSubmatch(form); a != nil {
			to = b.Resolve(a[1])
		}
		for _, h := range Hidden.FindAllStringSubmatch(form, -1) {
			fields.Set(h[1], h[2])
		}
		b.Take(b.HTTP.PostForm(to, fields))
		return b
	}
	b.T.Fatalf("%s has no form with %q: %s", b.At, text, b.Page)
	return nil
}

// Status returns the status of a response whose body does not matter.
func (b *Buyer) Status(answer *http.Response, err error) int {
	b.T.Helper()
	if err == nil {
		err = answer.Body.Close()
	}
	if err != nil {
		b.T.Error(err)
		return 0
	}
	return answer.StatusCode
}

// Link returns the first link that contains a text.
func (b *Buyer) Link(text string) string {
	b.T.Helper()
	for _, l := range Links.FindAllStringSubmatch(b.Page, -1) {
		if strings.Contains(l[1], text) {
			return l[1]
		}
	}
	b.T.Fatalf("%s has no link with %q: %s", b.At, text, b.Page)
	return ""
}

// Sees waits until the page has a text, asking for it again as browsers do.
func (b *Buyer) Sees(text string) *Buyer {
	b.T.Helper()
	poll.Until(b.T, func() error {
		if !strings.Contains(b.Page, text) {
			b.Get(b.At.String())
		}
		return poll.Expect(strings.Contains(b.Page, text), "%s does not say %q: %s", b.At, text, b.Page)
	})
	return b
}

// Says checks that the page has some texts, without waiting.
func (b *Buyer) Says(texts ...string) *Buyer {
	b.T.Helper()
	for _, text := range texts {
		if !strings.Contains(b.Page, text) {
			b.T.Errorf("%s does not say %q: %s", b.At, text, b.Page)
		}
	}
	return b
}
