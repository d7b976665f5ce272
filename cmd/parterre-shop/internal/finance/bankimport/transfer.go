package bankimport

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// The states of a transfer.
const (
	stateOpen   = "open"
	stateBooked = "booked"
	stateAside  = "aside"
)

// transfer is a row of transfers: money that has arrived or left.
type transfer struct {
	id       string
	at       int64  // the day of its booking, at midnight in UTC
	amount   int64  // below 0 = it has left; in hundredths if there is no currency
	currency string // "" = it is not known
	state    string
	reason   reason
	// otherwise is the reason that follows maybeTwice once files have told it from the others; "" = they cannot.
	otherwise reason
	purchases []string // that its references name, if it is on the shop's account
	about     about

	sightings []*sighting
	takenBy   []int // the statements of the file of which a row is this transfer, in their order
}

// write is a statement of a transaction.
type write = func(*sql.Tx) error

// about is what a bank says of a transfer beside its sum. It is kept while the transfer is open.
type about struct {
	Payer, Text string
	Doubt       i18n.Label `json:",omitempty"`
}

func (t *transfer) reasonText() i18n.Label {
	if t.reason == doubted {
		return t.about.Doubt
	}
	return reasonTexts[t.reason]
}

func (im Import) seal(value any, column, row string) []byte {
	return im.Sale.Store.Seal(asJSON(value), column, row)
}

// unseal leaves into as it is if the value was erased, or has expired.
func (im Import) unseal(sealed []byte, column, row string, into any) error {
	if sealed == nil {
		return nil
	}
	text, err := im.Sale.Store.Unseal(sealed, column, row)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), into)
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // of texts and numbers only
	return string(text)
}

// openTransfers returns the open transfers that meet a condition.
func (im Import) openTransfers(ctx context.Context, which string, args ...any) (all []*transfer, err error) {
	const columns = `select transfer, at, amount, currency, reason, about,
		(select coalesce(string_agg(purchase, ' '), '') from transfer_purchases n where n.transfer = transfers.transfer)
		from transfers where state = 'open' `
	for scan := range im.Sale.Store.Rows(ctx, columns+which, args...) {
		t := &transfer{state: stateOpen}
		var sealed []byte
		var purchases string
		err := scan(&t.id, &t.at, &t.amount, &t.currency, &t.reason, &sealed, &purchases)
		t.purchases = sortedSet(strings.Fields(purchases))
		if err == nil {
			err = im.unseal(sealed, "transfer", t.id, &t.about)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

// write returns the statements that add a transfer. They also replace and list one that has the state was.
func (im Import) write(t *transfer, format, was string) []write {
	writes := []write{store.Statement(`insert into transfers as known
		(transfer, at, amount, currency, format, name, reason, otherwise, about) values ($1, $2, $3, $4, $5, '', $6, $7, $8)
		on conflict (transfer) do update set at = $2, amount = $3, currency = $4, reason = $6, otherwise = $7, about = $8,
		state = 'open' where known.state = $9`, t.id, t.at, t.amount, t.currency, format, string(t.reason),
		string(t.otherwise), im.seal(t.about, "transfer", t.id), was)}
	for _, purchase := range t.purchases {
		writes = append(writes, store.Statement(`insert into transfer_purchases (transfer, purchase) values ($1, $2)
			on conflict do nothing`, t.id, purchase))
	}
	return writes
}

// relist gives a transfer other reasons, and returns the statement that stores them unless staff have decided about it.
func (t *transfer) relist(why, otherwise reason) write {
	t.reason, t.otherwise = why, otherwise
	return store.Statement(`update transfers set reason = $2, otherwise = $3 where transfer = $1 and state = 'open'`,
		t.id, string(why), string(otherwise))
}

// ErrGone says that a transfer is not on the list any more.
var ErrGone = errors.New("banking: the transfer is booked or set aside already")

// decide gives an open transfer a state and a reason. One that leaves the list loses its payer and its text.
func (t *transfer) decide(tx *sql.Tx, state string, why reason) error {
	wasOpen, err := store.Changed(tx.Exec(`update transfers set state = $2, reason = $3, amount = $4, currency = $5,
		about = case when $2 = 'open' then about end where transfer = $1 and state = 'open'`,
		t.id, state, string(why), t.amount, t.currency))
	if err != nil {
		return err
	}
	if !wasOpen {
		return ErrGone
	}

	t.state = state
	t.reason = why
	if state != stateOpen && t.amount < 0 {
		for _, purchase := range t.purchases {
			err = errors.Join(err, sale.SettleAgain(tx, purchase)) // its tickets may have waited for this
		}
	}
	return err
}

// book books a transfer for purchases, unless check has an error.
func (im Import) book(
	ctx context.Context, t *transfer, ids []string, who string, check func([]sale.Purchase) error,
) error {
	m := sale.Payment{ID: t.id, Amount: t.amount, Currency: t.currency, Who: who, At: t.at}
	return im.Sale.BookTransfer(ctx, m, t.about.Payer, ids, func(tx *sql.Tx, now []sale.Purchase) error {
		if err := check(now); err != nil {
			return err
		}
		return t.decide(tx, stateBooked, t.reason)
	})
}
