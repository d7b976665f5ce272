package codes

import (
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// The kinds of codes that buyers type.
const (
	Plain    = "code"
	GiftCard = "gift_card"
)

// Code is a row of codes.
type Code struct {
	ID           string // a keyed hash of Text
	Kind, Name   string
	Text         string // as it is given to buyers
	Batch, Who   string
	Scope        string
	Types        []string // beginnings of the keys of ticket types that it opens
	Allotments   []string // that it opens
	Percent      int64    // off each place, in hundredths of a percent
	Amount       int64    // off each place; of a gift card: its first value
	Balance      int64    // of a gift card
	Currency     string
	Uses         int64 // places that may have it; 0 = any number
	PerBuyer     int64
	PerOrder     int64 // places of one date in an order with the code; 0 = as many as the event allows
	Used         int64
	Bank         bool // its buyers may pay by bank transfer
	Purchase     string
	Ticket       string // of a gift card that was bought
	Import       string // the name of the import that has brought a gift card; "" = none
	IsForTill    bool   // the gift card is unknown online, since its imported code could be guessed
	Created      int64
	Since, Until int64 // 0 = no bound

	EndedWhy  string // of a gift card: Lost, Fraud or Returned; "" = it is valid, or nobody has said why
	Successor string // of a code that was replaced: the present ID of its gift card
	Losses    int    // how many new codes a gift card has got since it was first lost
	firstID   string // of a gift card whose code was replaced
}

// Whole is 100 % in the unit of Percent.
const Whole = 100_00

// Plainest returns the letters and digits of a typed code, in capitals.
func Plainest(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToUpper(r)
	}, norm.NFKC.String(text))
}

// IDOf returns the key of a typed code's row.
func IDOf(keys *store.Keys, text string) string {
	return base64.RawURLEncoding.EncodeToString(keys.HashCode(Plainest(text)))
}

// Find returns a code or gift card, or nil if it does not exist.
func Find(ctx context.Context, s *store.Store, id string) (*Code, error) {
	if id == "" {
		return nil, nil
	}

	all, err := read(ctx, s, `code = $1 and kind != 'member'`, id)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	return all[0], nil
}

const typedColumn = "code" // for which texts are sealed

func read(ctx context.Context, s *store.Store, which string, values ...any) (all []*Code, err error) {
	const query = `select code, kind, name, typed, batch, who, scope, types, allotments, percent, amount, balance,
		currency, uses, per_buyer, used, bank = 1, purchase, ticket, created, since, until, per_order,
		ended_why, successor, losses, first_code, imported, for_till = 1 from codes where `
	for scan := range s.Rows(ctx, query+which, values...) {
		c := &Code{}
		var sealed []byte
		var types, allotments string
		err := scan(&c.ID, &c.Kind, &c.Name, &sealed, &c.Batch, &c.Who, &c.Scope, &types, &allotments, &c.Percent,
			&c.Amount, &c.Balance, &c.Currency, &c.Uses, &c.PerBuyer, &c.Used, &c.Bank, &c.Purchase, &c.Ticket, &c.Created,
			&c.Since, &c.Until, &c.PerOrder, &c.EndedWhy, &c.Successor, &c.Losses, &c.firstID, &c.Import, &c.IsForTill)
		if err != nil {
			return nil, err
		}
		c.Text, err = s.Unseal(sealed, typedColumn, c.ID)
		if err = errors.Join(err, readList(types, &c.Types), readList(allotments, &c.Allotments)); err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

func readList(text string, into *[]string) error {
	if text == "" {
		return nil
	}
	return json.Unmarshal([]byte(text), into)
}

func writeList(list []string) string {
	if len(list) == 0 {
		return ""
	}
	text, _ := json.Marshal(list) // texts never fail
	return string(text)
}

// insert writes a code under a text, and reports whether no other code has that text.
func (c *Code) insert(tx *sql.Tx, keys *store.Keys, text string) (isNew bool, err error) {
	id := IDOf(keys, text)
	bank := store.Bit(c.Bank)
	name := c.Name
	var balance int64
	var alike string
	if c.Kind == GiftCard {
		name = CardName(text)
		balance = c.Amount
	} else if text == name {
		alike = spellingsOf(text).key()
	}

	isNew, err = store.Insert(tx, `insert into codes (code, created, kind, name, typed, batch, who, scope, types,
		allotments, percent, amount, balance, currency, uses, per_buyer, bank, purchase, ticket, since, until, alike,
		per_order, ended_why, successor, imported, for_till)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, $22,
		$23, $24, $25, $26, $27)`,
		id, jobs.Now(), c.Kind, name, keys.Seal(text, typedColumn, id), c.Batch, c.Who, c.Scope, writeList(c.Types),
		writeList(c.Allotments), c.Percent, c.Amount, balance, c.Currency, c.Uses, c.PerBuyer, bank, c.Purchase, c.Ticket,
		c.Since, c.Until, alike, c.PerOrder, c.EndedWhy, c.Successor, c.Import, store.Bit(c.IsForTill))
	if err != nil {
		return false, err
	}

	if isNew && c.Purchase == "" {
		made := *c
		made.ID = id
		err = made.post(tx, jobs.Now(), false)
	}
	return isNew, err
}

// HasBegun reports whether the code's time has begun.
func (c *Code) HasBegun() bool { return c.Since <= jobs.Now() }

// HasEnded reports whether the code's time is over.
func (c *Code) HasEnded() bool { return c.Until != 0 && c.Until <= jobs.Now() }

// IsValid reports whether the code counts now.
func (c *Code) IsValid() bool { return c.HasBegun() && !c.HasEnded() }

// IsUsedUp reports whether the code has no use left, or the gift card no money.
func (c *Code) IsUsedUp() bool {
	return c.Uses > 0 && c.Used >= c.Uses || c.Kind == GiftCard && c.Balance <= 0
}

// Covers reports whether the code counts at an event. Codes do not count for extras, and gift cards count in their
// currency for all but gift cards.
func (c *Code) Covers(event string, show *shows.Show, currency string) bool {
	switch {
	case c.Currency != "" && c.Currency != currency, c.Kind == Plain && show.Kind.IsNoEvent(),
		show.Kind == shows.GiftCard:
		return false
	case c.Scope == shows.All:
		return true
	}
	return c.Scope == event || c.Scope == shows.Group(event) || c.Scope == show.DateOf
}

// Reduces reports whether the code takes something off.
func (c *Code) Reduces() bool { return c.Kind == Plain && c.Percent+c.Amount > 0 }

// Reduce returns what a place costs with the code. A share is rounded to the currency's smallest coin.
func (c *Code) Reduce(price int64, currency string) int64 {
	if c.Percent == 0 {
		return max(0, price-c.Amount)
	}
	coin := i18n.SmallestCoin(currency)
	return min(price, (price*(Whole-c.Percent)+coin*Whole/2)/(coin*Whole)*coin)
}

// Take changes how many uses a purchase has from had to at most wanted, and returns the new number. The purchase has a
// right to granted uses. Further uses need a code that is valid and has them left.
func Take(tx *sql.Tx, id string, had, wanted, granted int64) (has int64, err error) {
	has = min(wanted, granted)
	if has < wanted {
		// The update locks the row and reads it as it is now. A buyer who is too late waits for no lock.
		var uses, used int64
		err = tx.QueryRow(`update codes set used = used where code = $1 and (uses = 0 or used < uses)
			and since <= $2 and (until = 0 or until > $2) returning uses, used`, id, jobs.Now()).Scan(&uses, &used)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			err = nil
		case err != nil:
			return had, err
		case uses > 0:
			has = min(wanted, has+uses-used)
		default:
			has = wanted
		}
	}
	if has != had {
		_, err = tx.Exec(`update codes set used = used + $2 where code = $1`, id, has-had)
	}
	return has, err
}

// Lock makes other transactions wait that count the uses of a code.
func Lock(tx *sql.Tx, id string) error {
	_, err := tx.Exec(`update codes set used = used where code = $1`, id)
	return err
}
