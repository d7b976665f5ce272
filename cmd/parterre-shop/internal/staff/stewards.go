package staff

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	joinPath = "/staff/steward/"
	codeTime = 10 * time.Minute
	// stewardMark begins the cookie of a steward's phone.
	stewardMark = "steward."
	// These marks begin what a steward borrows. A provider's token ends within minutes, so its session is borrowed.
	lentKey, lentSession = "key ", "session "
	maxStewardName       = 60
)

// steward is a row of the table stewards.
type steward struct {
	Secret, Name, Manager string
	Since, Until          int64
	event, lender         string
}

// stewardsPage has a new code, and the phones that are signed in.
type stewardsPage struct {
	Code     template.HTML // "" = the page shows none
	Link     string
	Until    int64 // when the last code ends; 0 = no code is valid
	Phones   []steward
	IsOnLoan bool // the phones stop when the manager signs out
}

func (v *Visit) showStewards(e *catalog.Event) error { return v.listStewards(e, &stewardsPage{}) }

func (v *Visit) listStewards(e *catalog.Event, p *stewardsPage) (err error) {
	if p.Phones, err = v.stewards(v.R.Context(), `is_code = 0 and event = $2`, e.Key()); err != nil {
		return err
	}
	codes, err := v.stewards(v.R.Context(), `is_code = 1 and event = $2`, e.Key())
	if err != nil {
		return err
	}
	for i := range codes {
		p.Until = max(p.Until, codes[i].Until)
	}
	return v.Show("stewards", "Stewards", p)
}

// stewards reads the rows that have not ended. The condition's parameter is $2.
func (s *Server) stewards(ctx context.Context, condition, value string) (all []steward, err error) {
	query := `select secret, event, name, manager, lender, since, until from stewards where until > $1 and ` + condition
	for scan := range s.store().Rows(ctx, query+` order by since`, time.Now().UnixMilli(), value) {
		var row steward
		var name, lender []byte
		if err := scan(&row.Secret, &row.event, &name, &row.Manager, &lender, &row.Since, &row.Until); err != nil {
			return nil, err
		}
		if row.Name, err = s.store().Unseal(name, "name", row.Secret); err != nil {
			return nil, err
		}
		if row.lender, err = s.store().Unseal(lender, "lender", row.Secret); err != nil {
			return nil, err
		}
		all = append(all, row)
	}
	return all, nil
}

// addSteward writes a code or a phone, which lasts for a time.
func (s *Server) addSteward(secret string, isCode int, row steward, lasts time.Duration) error {
	now, hash := time.Now(), hashOf(secret)
	return s.store().Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`insert into stewards (secret, is_code, event, name, manager, lender, since, until)
			values ($1, $2, $3, $4, $5, $6, $7, $8)`, hash, isCode, row.event, s.store().Seal(row.Name, "name", hash),
			row.Manager, s.store().Seal(row.lender, "lender", hash), now.UnixMilli(), now.Add(lasts).UnixMilli())
		if err == nil {
			_, err = tx.Exec(`delete from stewards where until < $1`, now.UnixMilli())
		}
		return err
	})
}

// changeStewards shows a new code, ends the codes, or signs a phone out.
func (v *Visit) changeStewards(e *catalog.Event) error {
	condition, args, note := `is_code = 1`, []any{e.Key()}, "The code signs nobody in any more."
	switch {
	case v.text("do") == "code":
		return v.showCode(e)
	case v.text("phone") != "":
		condition, args, note = `secret = $2`, append(args, v.text("phone")), "The phone is signed out."
	}
	_, err := v.store().ExecContext(v.R.Context(), `delete from stewards where event = $1 and `+condition, args...)
	if err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, note)
}

func (v *Visit) showCode(e *catalog.Event) error {
	if err := v.need(gate); err != nil {
		return err
	}
	token, err := v.readToken(v.R.Context(), v.session)
	if err != nil {
		return err
	}
	code, row := rand.Text(), steward{event: e.Key(), Manager: v.Me.Key, lender: lentKey + token.ID}
	p := &stewardsPage{Link: v.Tickets.URL + joinPath + code, IsOnLoan: !token.ExpiresAt.IsZero()}
	if p.IsOnLoan {
		row.lender = lentSession + v.session
	}
	if err := v.addSteward(code, 1, row, codeTime); err != nil {
		return err
	}
	if p.Code, err = ticket.SVG(p.Link, v.T("Code for stewards")); err != nil {
		return err
	}
	return v.listStewards(e, p)
}

var errNoCode = &refusal{http.StatusNotFound, "This code has ended. Ask the manager for a new one."}

// join asks for a steward's name, and then signs the phone in.
func (s *Server) join(w http.ResponseWriter, r *http.Request) {
	v := s.nobody(w, r)
	codes, err := s.stewards(r.Context(), `is_code = 1 and secret = $2`, hashOf(r.PathValue("code")))
	switch {
	case err != nil:
	case len(codes) == 0:
		err = errNoCode
	case r.Method == http.MethodPost:
		err = v.signStewardIn(codes[0])
	default:
		var e *catalog.Event
		if e, err = s.Catalog.Event(r.Context(), codes[0].event); err == nil {
			err = v.Show("steward", "Sign in at the gate", e)
		}
	}
	if err != nil {
		v.fail(err)
	}
}

func (v *Visit) signStewardIn(row steward) error {
	if row.Name = v.text("name"); row.Name == "" || utf8.RuneCountInString(row.Name) > maxStewardName {
		return invalidAt("name", "Type your name, in at most %s characters.", maxStewardName)
	}
	cookie := stewardMark + rand.Text()
	if err := v.addSteward(cookie, 0, row, sessionTime); err != nil {
		return err
	}
	http.SetCookie(v.W, v.sessionCookie(cookie, int(sessionTime.Seconds())))
	return v.Done("/staff/gate/"+row.event, "")
}

// visitAsSteward gives a visit the gate of one event, for as long as the manager may scan there.
func (v *Visit) visitAsSteward() error {
	ctx := v.R.Context()
	phones, err := v.stewards(ctx, `is_code = 0 and secret = $2`, v.session)
	if err != nil || len(phones) == 0 {
		return cmp.Or(err, errNobody)
	}
	phone := phones[0]
	key, isKey := strings.CutPrefix(phone.lender, lentKey)
	if !isKey {
		token, err := v.token(ctx, strings.TrimPrefix(phone.lender, lentSession))
		if err != nil {
			return err
		}
		key = token.ID
	}
	core := v.Cluster.As(key)
	manager, err := v.identify(ctx, core)
	if err != nil {
		return err
	}
	if !slices.Contains(manager.Roles, gate) || !reports.Matches(manager.Events, phone.event) {
		return errNobody
	}
	v.Core = core
	v.Me = &client.Key{Key: phone.Name, KeySettings: client.KeySettings{Roles: []string{gate}, Events: []string{phone.event}}}
	return nil
}
