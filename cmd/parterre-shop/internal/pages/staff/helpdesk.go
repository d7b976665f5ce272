package staff

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	maxWebhook = 64 << 10
	maxNoted   = 10
)

// answerHelpDesk adds a note with the requester's orders to a new ticket. Zendesk and Freshdesk send the body that is
// configured there, and retry if they get no answer.
func answerHelpDesk(s *frame.Server, w http.ResponseWriter, r *http.Request) {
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
	write := func(ctx context.Context) (string, error) { return noteOn(ctx, s, asked.Mail) }
	if err := s.HelpDesk.NoteOnce(r.Context(), asked.Ticket.String(), write); err != nil {
		s.Log.Warn("the help desk's ticket has no note yet", "ticket", asked.Ticket, "error", err)
		w.Header().Set("Retry-After", "30") // Zendesk repeats a 503 only if this is below 60
		http.Error(w, "try again", http.StatusServiceUnavailable)
	}
}

// noteOn names the last orders of a mail address, with links that staff can open; "" = there are none.
func noteOn(ctx context.Context, s *frame.Server, mail string) (string, error) {
	ids, err := ordersearch.Search(ctx, s.Sale, mail)
	if err != nil {
		return "", err
	}
	var lines []string
	for _, id := range ids[:min(len(ids), maxNoted)] {
		o, err := s.Tickets.Order(ctx, id, "en")
		if client.CodeOf(err) == client.CodeUnknownEvent { // the cluster has lost it
			continue
		}
		if err != nil {
			return "", err
		}
		lines = append(lines, fmt.Sprintf("%s, tickets: %d", o.Title(), len(o.WithPast())),
			s.Tickets.URL+"/staff/orders/"+id)
	}
	return strings.Join(lines, "\n"), nil
}

// allowFrames lets help desks show the search for orders beside their tickets. All other pages stay without frames.
func allowFrames(origins []string, next http.Handler) http.Handler {
	if len(origins) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/staff/orders") || strings.HasPrefix(r.URL.Path, "/staff/sign-in") {
			const policy = "Content-Security-Policy"
			allowed := "frame-ancestors " + strings.Join(origins, " ")
			w.Header().Set(policy, strings.Replace(w.Header().Get(policy), "frame-ancestors 'none'", allowed, 1))
		}
		next.ServeHTTP(w, r)
	})
}
