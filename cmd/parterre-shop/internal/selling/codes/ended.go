package codes

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// The reasons why a gift card has ended.
const (
	Lost     = "lost"     // or sent to a wrong address: its balance and its refunds go to its successor
	Fraud    = "fraud"    // its balance and its refunds are blocked
	Returned = "returned" // its balance has gone to its buyer, and staff pay its refunds out
	// ReturnedWhileBlocked is a spent card that was blocked without a reason when its order was cancelled. It cannot
	// become valid again, and its refunds still wait for staff.
	ReturnedWhileBlocked = "returned_blocked"
)

// ErrChanged says that a gift card has got a new code since it was read, or has ended for good.
var ErrChanged = errors.New("codes: the gift card has changed")

// FirstID returns the ID that a gift card had before its code was ever replaced.
func (c *Code) FirstID() string { return cmp.Or(c.firstID, c.ID) }

// IsBlocked reports whether staff have blocked a gift card, for fraud or without a reason.
func (c *Code) IsBlocked() bool {
	return c.HasEnded() && (c.EndedWhy == "" || c.EndedWhy == Fraud || c.EndedWhy == ReturnedWhileBlocked)
}

// PresentID returns the successor of a gift card's ID, or else that ID.
func PresentID(tx *sql.Tx, id string) (string, error) {
	var successor string
	err := tx.QueryRow(`select successor from codes where code = $1`, id).Scan(&successor)
	return cmp.Or(successor, id), store.Optional(err)
}

// Block ends a gift card for [Fraud], or without a reason. A card that has ended before only gets the reason.
func Block(tx *sql.Tx, id, why string) error {
	c := &Code{}
	err := tx.QueryRow(`update codes set ended_why = case $2 when '' then ended_why else $2 end
		where code = $1 and ended_why != $3 returning `+posted, id, why, Lost).Scan(postedFields(c)...)
	if errors.Is(err, sql.ErrNoRows) {
		return ErrChanged
	}
	if err != nil {
		return err
	}
	if c.HasEnded() {
		return nil
	}
	now := jobs.Now()
	if _, err := tx.Exec(`update codes set until = $2 where code = $1`, id, now); err != nil {
		return err
	}
	return c.post(tx, now, true)
}

// Unblock makes a gift card valid again that was blocked without a reason. It leaves a valid card as it is.
func Unblock(tx *sql.Tx, id string) error {
	c := &Code{}
	err := tx.QueryRow(`update codes set until = 0 where code = $1 and ended_why = '' returning `+posted, id).
		Scan(postedFields(c)...)
	if errors.Is(err, sql.ErrNoRows) {
		return ErrChanged
	}
	if err != nil {
		return err
	}
	return c.post(tx, jobs.Now(), false)
}

// Replace gives a gift card another code, and updates c. edition is that of its purchase's corrected address; "" = the
// card was lost. From its first loss on, a card's codes are numbered, so that a recovery can make them again.
func (c *Code) Replace(tx *sql.Tx, keys *store.Keys, edition string) error {
	next := *c
	next.IsForTill = false
	next.firstID = c.FirstID()
	next.Text = textOf(keys, c.Ticket, edition)
	if edition == "" || c.Losses > 0 {
		next.Losses++
		next.Text = generate(keys, fmt.Sprint("loss ", next.Losses, " of ", cmp.Or(c.Ticket, next.firstID)), cardGroups)
	}
	next.ID = IDOf(keys, next.Text)
	next.Name = CardName(next.Text)

	isSame, err := store.Changed(tx.Exec(`update codes set code = $2, name = $3, typed = $4, first_code = $5,
		losses = $6, for_till = 0 where code = $1 and ended_why != $7`,
		c.ID, next.ID, next.Name, keys.Seal(next.Text, typedColumn, next.ID), next.firstID, next.Losses, Lost))
	if err != nil {
		return err
	}
	if !isSame {
		return ErrChanged
	}

	_, err = tx.Exec(`update codes set successor = $2 where successor = $1 and successor != ''`, c.ID, next.ID)
	if err != nil {
		return err
	}

	old := &Code{Kind: GiftCard, Currency: c.Currency, Until: jobs.Now(), EndedWhy: Lost, Successor: next.ID}
	old.IsForTill = c.IsForTill
	_, err = old.insert(tx, keys, c.Text)
	*c = next
	return err
}
