package codes

import (
	"context"
	"crypto/rand"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// ActionKind says what was done with a gift card.
type ActionKind string

// The kinds of actions. They are stored.
const (
	Replaced        ActionKind = "replaced"
	Readdressed     ActionKind = "readdressed" // its order got another email address, and so the card another code
	Blocked         ActionKind = "blocked"
	BlockedForFraud ActionKind = "fraud"
)

// actionLabels take the card's name. Logs store them, so their English must never change.
var actionLabels = map[ActionKind]i18n.Label{
	Replaced:        "Gift card %s replaced",
	Readdressed:     "Gift card %s replaced, and sent to another address",
	Blocked:         "Gift card %s blocked",
	BlockedForFraud: "Gift card %s blocked for fraud",
}

// Action is a line of a gift card's history.
type Action struct {
	At   int64
	Who  string // the name of the staff's key; "" = the buyer
	What ActionKind
	Name string // the card's name before the action
}

// Text returns what was done.
func (a *Action) Text() *i18n.Text { return i18n.NewText(actionLabels[a.What], a.Name) }

// AddAction writes an action into a gift card's history, which follows the card through all its codes.
func (c *Code) AddAction(tx *sql.Tx, a *Action) error {
	_, err := tx.Exec(`insert into card_actions (action, card, at, who, what, name) values ($1, $2, $3, $4, $5, $6)`,
		rand.Text(), c.FirstID(), jobs.Now(), a.Who, string(a.What), a.Name)
	return err
}

// History returns what was done with a gift card, the newest action first.
func (l List) History(ctx context.Context, c *Code) ([]Action, error) {
	rows := l.Store.Rows(ctx, `select at, who, what, name from card_actions where card = $1 order by at desc, action`,
		c.FirstID())
	return store.All(rows, func(a *Action) []any { return []any{&a.At, &a.Who, &a.What, &a.Name} })
}
