package ticket

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// KeepGreeting stores the greeting for the gift cards of a choice, and returns the key by which the choice names it.
// secret is a value that only the buyer knows: a form that is sent twice gets the same key, which tells nothing.
func (m *Maker) KeepGreeting(secret, text string) (key string, err error) {
	key = fmt.Sprintf("%.16x", sha256.Sum256([]byte(secret+"\n"+text)))
	return key, m.Sale.Store.Tx(func(tx *sql.Tx) error {
		_, err := store.Insert(tx, `insert into greetings (greeting, created, words) values ($1, $2, $3)`,
			key, jobs.Now(), m.Sale.Store.Seal(text, "greeting", key))
		return err
	})
}

// addGreetings reads the greetings of an order's gift cards, unless those were erased or have expired.
func (m *Maker) addGreetings(ctx context.Context, o *Order) error {
	o.greetings = map[string]string{"": ""}
	for _, l := range o.Lines {
		if _, isRead := o.greetings[l.Greeting]; isRead {
			continue
		}
		var sealed []byte
		err := m.Sale.Store.QueryRowContext(ctx, `select words from greetings where greeting = $1`, l.Greeting).Scan(&sealed)
		o.greetings[l.Greeting] = ""
		if err == nil {
			o.greetings[l.Greeting], err = m.Sale.Store.Unseal(sealed, "greeting", l.Greeting)
		}
		if store.Optional(err) != nil {
			return err
		}
	}
	for i := range o.Tickets {
		if l := o.LineOf(o.Tickets[i].Name); l != nil {
			o.Tickets[i].Greeting = o.GreetingOf(l)
		}
	}
	return nil
}

// GreetingOf returns what the buyer has written for the gift cards of a line.
func (o *Order) GreetingOf(l *sale.Line) string { return o.greetings[l.Greeting] }
