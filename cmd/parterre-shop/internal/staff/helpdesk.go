package staff

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/remote"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// HelpDesk is Zendesk or Freshdesk. It tells of new tickets, and gets notes for staff. This follows their public
// documentation, and was not tried against either.
type HelpDesk struct {
	Freshdesk      bool // else it is Zendesk
	URL            string
	User, Password string
	Secret         string // that its webhooks bring
}

// errHelpDesk says what the address of a help desk looks like. It does not repeat it, since it has secrets.
var errHelpDesk = errors.New("the help desk's address must be " +
	"zendesk://MAIL%2Ftoken:TOKEN@NAME.zendesk.com?webhook=SECRET, with %40 for the @ in MAIL, or " +
	"freshdesk://KEY:X@NAME.freshdesk.com?webhook=SECRET")

// ReadHelpDesk reads the address of a help desk; "" = there is none.
func ReadHelpDesk(address string) (*HelpDesk, error) {
	if address == "" {
		return nil, nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "zendesk" && u.Scheme != "freshdesk" || u.User == nil || u.Query().Get("webhook") == "" {
		return nil, errHelpDesk
	}
	d := &HelpDesk{
		Freshdesk: u.Scheme == "freshdesk", URL: "https://" + u.Host,
		User: u.User.Username(), Secret: u.Query().Get("webhook"),
	}
	d.Password, _ = u.User.Password()
	return d, nil
}

// addNote writes a note into a ticket that only staff see.
func (d *HelpDesk) addNote(ctx context.Context, ticket, text string) error {
	r := remote.Request{Method: http.MethodPut, URL: d.URL + "/api/v2/tickets/" + url.PathEscape(ticket) + ".json"}
	r.User, r.Password = d.User, d.Password
	r.Body = map[string]any{"ticket": map[string]any{"comment": map[string]any{"body": text, "public": false}}}
	if d.Freshdesk {
		r.Method, r.URL = http.MethodPost, d.URL+"/api/v2/tickets/"+url.PathEscape(ticket)+"/notes"
		r.Body = map[string]any{"body": strings.ReplaceAll(html.EscapeString(text), "\n", "<br>"), "private": true}
	}
	return r.Do(ctx)
}

// Check asks the help desk whose key the shop has. It changes nothing.
func (d *HelpDesk) Check(ctx context.Context) error {
	var me struct {
		ID   int64              // at Freshdesk
		User struct{ ID int64 } // at Zendesk, which answers strangers, too
	}
	r := remote.Request{Method: http.MethodGet, URL: d.URL + "/api/v2/users/me.json", Answer: &me}
	r.User, r.Password = d.User, d.Password
	if d.Freshdesk {
		r.URL = d.URL + "/api/v2/agents/me"
	}
	err := r.Do(ctx)
	if err == nil && me.ID == 0 && me.User.ID == 0 {
		err = errors.New("it does not know this user and token")
	}
	return err
}

const (
	maxWebhook = 64 << 10
	mostNoted  = 10
)

// answerHelpDesk adds a note with the requester's orders to a new ticket. Zendesk and Freshdesk send the body that is
// configured there, and retry if they get no answer.
func (s *Server) answerHelpDesk(w http.ResponseWriter, r *http.Request) {
	if s.HelpDesk == nil {
		http.NotFound(w, r)
		return
	}
	if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+s.HelpDesk.Secret)) == 0 {
		http.Error(w, "the secret is wrong", http.StatusUnauthorized)
		return
	}
	if refused := form.Read(w, r, form.Raw(maxWebhook)); refused != nil {
		form.Send(w, r, refused)
		return
	}
	var asked struct {
		Ticket json.Number `json:"ticket"`
		Mail   string      `json:"mail"`
	}
	err := json.Unmarshal(form.Bytes(r), &asked)
	if err != nil || asked.Ticket == "" || !strings.Contains(asked.Mail, "@") {
		http.Error(w, `want {"ticket": 81, "mail": "anna@buyer.example"}`, http.StatusBadRequest)
		return
	}
	ticket := asked.Ticket.String()
	_, err, _ = s.noting.Do(ticket, func() (any, error) {
		return nil, s.noteOnce(context.WithoutCancel(r.Context()), ticket, asked.Mail) // a caller that hangs up retries
	})
	if err != nil {
		s.Log.Warn("the help desk's ticket has no note yet", "ticket", asked.Ticket, "error", err)
		w.Header().Set("Retry-After", "30") // Zendesk repeats a 503 only if this is below 60
		http.Error(w, "try again", http.StatusServiceUnavailable)
	}
}

// noteOnce writes a note into a ticket that has none yet.
func (s *Server) noteOnce(ctx context.Context, ticket, mail string) error {
	var isNoted bool
	err := s.store().QueryRowContext(ctx, `select count(*) > 0 from noted_tickets where ticket = $1`, ticket).Scan(&isNoted)
	if err != nil || isNoted {
		return err
	}
	note, err := s.noteOn(ctx, mail)
	if err != nil || note == "" {
		return err
	}
	if err := s.HelpDesk.addNote(ctx, ticket, note); err != nil {
		return err
	}
	_, err = s.store().ExecContext(ctx, `insert into noted_tickets (ticket, at) values ($1, $2) on conflict do nothing`,
		ticket, work.Now())
	return err
}

// noteOn names the last orders of a mail address, with links that staff can open; "" = there are none.
func (s *Server) noteOn(ctx context.Context, mail string) (string, error) {
	ids, err := s.Sale.Search(ctx, mail)
	if err != nil {
		return "", err
	}
	var lines []string
	for _, id := range ids[:min(len(ids), mostNoted)] {
		o, err := s.Tickets.Order(ctx, id, "en")
		if client.CodeOf(err) == client.CodeUnknownEvent { // it was deleted
			continue
		}
		if err != nil {
			return "", err
		}
		lines = append(lines, fmt.Sprintf("%s, tickets: %d", o.Title(), len(o.Tickets)), s.Tickets.URL+"/staff/orders/"+id)
	}
	return strings.Join(lines, "\n"), nil
}

// allowFrames lets help desks show the search for orders beside their tickets. All other pages stay without frames.
func (s *Server) allowFrames(next http.Handler) http.Handler {
	if len(s.Frames) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/staff/orders") || strings.HasPrefix(r.URL.Path, "/staff/sign-in") {
			const policy = "Content-Security-Policy"
			allowed := "frame-ancestors " + strings.Join(s.Frames, " ")
			w.Header().Set(policy, strings.Replace(w.Header().Get(policy), "frame-ancestors 'none'", allowed, 1))
		}
		next.ServeHTTP(w, r)
	})
}

// IsFramed reports whether a browser shows the page in a frame, which offers only the pages for helping buyers.
func (v *Visit) IsFramed() bool { return v != nil && v.R.Header.Get("Sec-Fetch-Dest") == "iframe" }

// inFrames makes browsers send a cookie in frames of help desks, too. They keep it apart from the cookie of other
// windows.
func (s *Server) inFrames(c *http.Cookie) *http.Cookie {
	if len(s.Frames) > 0 && strings.HasPrefix(s.Tickets.URL, "https:") {
		c.SameSite, c.Secure, c.Partitioned = http.SameSiteNoneMode, true, true
	}
	return c
}
