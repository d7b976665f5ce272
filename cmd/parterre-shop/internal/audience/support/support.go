package support

import (
	"context"
	"errors"
	"html"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/sync/singleflight"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Account says where a help desk is, and how it and the shop know each other.
type Account struct {
	Freshdesk      bool // else it is Zendesk
	URL            string
	User, Password string
	Secret         string // that its webhooks bring
}

// HelpDesk writes into the tickets of one account.
type HelpDesk struct {
	Account
	Store *store.Store

	noting singleflight.Group // by ticket
}

// errAddress says what the address of a help desk looks like. It does not repeat it, since it has secrets.
var errAddress = errors.New("the help desk's address must be " +
	"zendesk://MAIL%2Ftoken:TOKEN@NAME.zendesk.com?webhook=SECRET, with %40 for the @ in MAIL, or " +
	"freshdesk://KEY:X@NAME.freshdesk.com?webhook=SECRET")

// Read reads the address of a help desk; "" = there is none.
func Read(address string) (*Account, error) {
	if address == "" {
		return nil, nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "zendesk" && u.Scheme != "freshdesk" || u.User == nil || u.Query().Get("webhook") == "" {
		return nil, errAddress
	}
	d := &Account{
		Freshdesk: u.Scheme == "freshdesk", URL: "https://" + u.Host,
		User: u.User.Username(), Secret: u.Query().Get("webhook"),
	}
	d.Password, _ = u.User.Password()
	return d, nil
}

// NoteOnce adds a note to a ticket that has none yet. write returns its text; "" = there is nothing to note. The work
// goes on after ctx has ended, since a help desk that hangs up retries.
func (d *HelpDesk) NoteOnce(ctx context.Context, ticket string, write func(context.Context) (string, error)) error {
	ctx = context.WithoutCancel(ctx)
	_, err, _ := d.noting.Do(ticket, func() (any, error) {
		noted, err := d.Store.Texts(ctx, `select ticket from noted_tickets where ticket = $1`, ticket)
		if err != nil {
			return nil, err
		}
		if len(noted) > 0 {
			return nil, nil
		}
		note, err := write(ctx)
		if err != nil {
			return nil, err
		}
		if note == "" {
			return nil, nil
		}
		if err := d.addNote(ctx, ticket, note); err != nil {
			return nil, err
		}
		return nil, d.Store.ExecTx(`insert into noted_tickets (ticket, at) values ($1, $2) on conflict do nothing`,
			ticket, jobs.Now())
	})
	return err
}

// addNote writes a note into a ticket that only staff see.
func (d *HelpDesk) addNote(ctx context.Context, ticket, text string) error {
	r := jsonapi.Request{Method: http.MethodPut, URL: d.URL + "/api/v2/tickets/" + url.PathEscape(ticket) + ".json"}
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
	r := jsonapi.Request{Method: http.MethodGet, URL: d.URL + "/api/v2/users/me.json", Answer: &me}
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
