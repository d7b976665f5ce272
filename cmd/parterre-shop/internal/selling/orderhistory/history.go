// Package orderhistory keeps what staff did with a purchase, and lists it together with what the shop did.
package orderhistory

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// History has the histories of all purchases.
type History struct{ Store *store.Store }

// Action is a line of a purchase's history. A staff member's action for a buyer is stored with the purchase, in the
// transaction that begins the action.
type Action struct {
	At       int64
	Who, Why string
	What     i18n.Label
	Values   []any // of What; they are not sealed, and name no person
}

// Text returns what was done.
func (a *Action) Text() *i18n.Text { return i18n.NewText(a.What, a.Values...) }

// Add writes an action into a purchase's history. It writes nothing for nil.
func (h History) Add(tx *sql.Tx, purchase string, a *Action) error {
	return h.AddAs(tx, rand.Text(), purchase, a)
}

// AddAs writes an action under an ID, by which it can be withdrawn.
func (h History) AddAs(tx *sql.Tx, id, purchase string, a *Action) error {
	if a == nil {
		return nil
	}
	text, err := json.Marshal(a.Text())
	if err != nil {
		return err
	}
	_, err = tx.Exec(`insert into staff_actions (action, purchase, at, who, what, what_parts, why)
		values ($1, $2, $3, $4, $5, $6, $7)`,
		id, purchase, jobs.Now(), a.Who, a.Text().Error(), string(text), h.Store.Seal(a.Why, "why", id))
	return err
}

// Withdraw deletes an action that was refused.
func (h History) Withdraw(id string) error {
	return h.Store.ExecTx(`delete from staff_actions where action = $1`, id)
}

// actions returns what staff did for the buyer of a purchase.
func (h History) actions(ctx context.Context, purchase string) (actions []Action, err error) {
	for scan := range h.Store.Rows(ctx, `select action, at, who, what, what_parts, why from staff_actions
		where purchase = $1 order by at, action`, purchase) {
		var id, english, parts string
		var why []byte
		a := Action{}
		err := scan(&id, &a.At, &a.Who, &english, &parts, &why)
		text := retell(english)
		if err == nil && parts != "" {
			err = json.Unmarshal([]byte(parts), text)
		}
		if err == nil && len(why) > 0 {
			a.Why, err = h.Store.Unseal(why, "why", id)
		}
		if err != nil {
			return nil, err
		}
		a.What, a.Values = text.Key, text.Values
		actions = append(actions, a)
	}
	return actions, nil
}

// releasedLabels are the labels with a value in the rows that releases stored as finished English. The list never
// grows.
var releasedLabels = []i18n.Label{
	"Checked out: %s", "Passed on: %s", "Refund: %s", "Other seats: %s", "Paid: %s", "Given back: %s", "Tried again: %s",
}

// retell returns the key and the value of a line that a release has stored.
func retell(english string) *i18n.Text {
	before, value, _ := strings.Cut(english, ": ")
	if key := i18n.Label(before + ": %s"); slices.Contains(releasedLabels, key) {
		return i18n.NewText(key, value)
	}
	return i18n.NewText(i18n.Label(english))
}

// Of returns what the shop and the staff did with a purchase, in no order.
func (h History) Of(ctx context.Context, purchase string) (all []Action, err error) {
	var created, soldAt int64
	err = h.Store.QueryRowContext(ctx, `select created, sold_at from purchases where purchase = $1`, purchase).
		Scan(&created, &soldAt)
	if err != nil {
		return nil, err
	}
	all = []Action{{At: created, What: "Places chosen"}}
	if soldAt > 0 {
		all = append(all, Action{At: soldAt, What: "Tickets made"})
	}

	for scan := range h.Store.Rows(ctx, `select at, decision, rule, facts from risk_checks
		where purchase = $1 and decision != 'go_on'`, purchase) {
		a := Action{What: "Rules against fraud: %s"}
		var decision, rule, facts string
		if err := scan(&a.At, &decision, &rule, &facts); err != nil {
			return nil, err
		}
		a.Values = []any{decision + ", " + rule + ", " + facts}
		all = append(all, a)
	}

	byStaff, err := h.actions(ctx, purchase)
	if err != nil {
		return nil, err
	}
	return append(all, byStaff...), nil
}
