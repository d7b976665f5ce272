package codes

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// Limits of the codes that staff make.
const (
	MaxBatch  = 10_000
	MinLength = 4 // letters and digits
	MaxLength = 40
)

const (
	// alphabet has no characters that look alike.
	alphabet    = "23456789ABCDEFGHJKMNPQRSTUVWXYZ"
	groupLength = 4
	codeGroups  = 3 // 59 bits
	cardGroups  = 4 // 79 bits
)

// generate returns the code that the shop's key makes of a seed, such as 7F3K-M2QX-9HTA.
func generate(keys *store.Keys, seed string, groups int) string {
	var text strings.Builder
	for i, octet := range keys.HashCode("made of " + seed)[:groups*groupLength] { // no typed code has a space
		if i > 0 && i%groupLength == 0 {
			text.WriteByte('-')
		}
		text.WriteByte(alphabet[int(octet)%len(alphabet)])
	}
	return text.String()
}

// ErrTaken says that another code has the same letters and digits.
var ErrTaken = errors.New("codes: this code exists already")

// List has the codes and gift cards. Pages read and write them through it, since they have no database.
type List struct{ Store *store.Store }

// Make stores a code that buyers type as its Name says. Repeating it with the same Batch changes nothing.
func (l List) Make(c *Code) error {
	return l.Store.Tx(func(tx *sql.Tx) error {
		isNew, err := c.insert(tx, l.Store.Keys, c.Name)
		if err != nil {
			return err
		}
		if isNew {
			return nil
		}

		var batch string
		err = tx.QueryRow(`select batch from codes where code = $1`, IDOf(l.Store.Keys, c.Name)).Scan(&batch)
		if err != nil {
			return err
		}
		if batch != c.Batch {
			return ErrTaken
		}
		return nil
	})
}

// MakeMany stores codes or gift cards with generated texts and the same rights. It writes small portions, so that
// buyers do not wait. Repeating it with the same Batch makes only the missing codes.
func (l List) MakeMany(ctx context.Context, c *Code, count int) error {
	groups := codeGroups
	if c.Kind == GiftCard {
		groups = cardGroups
	}
	for first := 0; first < count; first += store.Portion {
		err := l.Store.Background(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
			for i := first; i < min(count, first+store.Portion); i++ {
				text := generate(l.Store.Keys, fmt.Sprint("batch ", c.Batch, " ", i), groups)
				if _, err := c.insert(tx, l.Store.Keys, text); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// OfBatch returns the codes that one form has made. A form chooses its batch, so a gift card may be in it, too: it is
// left out.
func (l List) OfBatch(ctx context.Context, batch string) ([]*Code, error) {
	return read(ctx, l.Store, `batch = $1 and batch != '' and kind = $2 order by code`, batch, Plain)
}

// FirstOf returns one code of a batch, or nil if there is no such batch.
func (l List) FirstOf(ctx context.Context, batch string) (*Code, error) {
	all, err := read(ctx, l.Store, `batch = $1 and batch != '' limit 1`, batch)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, nil
	}
	return all[0], nil
}

// EndBatch ends the codes of a batch now. Carts that have them keep them.
func (l List) EndBatch(batch string) error {
	return l.Store.ExecTx(`update codes set until = $1
		where (until = 0 or until > $1) and batch = $2 and batch != '' and kind = $3`, jobs.Now(), batch, Plain)
}

// SetUses changes how many places may have each code of a batch. Places that have a code keep it.
func (l List) SetUses(batch string, uses int64) error {
	return l.Store.ExecTx(`update codes set uses = $2 where batch = $1 and batch != ''`, batch, uses)
}

// Batch is one code, or the codes that one form has made, with what buyers did with them.
type Batch struct {
	*Code // one of them
	Count int64
	Sales []Sales // by currency
}

// Sales sums up the purchases with a code in one currency.
type Sales struct {
	Currency                         string
	Carts, Places, Discount, Takings int64 // all but Carts count sold purchases only
}

// Batches returns the batches of plain codes, the newest first.
func (l List) Batches(ctx context.Context) ([]*Batch, error) {
	const isBatch = `batch != '' and kind = 'code'`
	first, err := read(ctx, l.Store, `code in (select min(code) from codes where `+isBatch+` group by batch)
		order by created desc`)
	if err != nil {
		return nil, err
	}
	all, byName := make([]*Batch, len(first)), map[string]*Batch{}
	for i, c := range first {
		all[i] = &Batch{Code: c}
		byName[c.Batch] = all[i]
	}
	for scan := range l.Store.Rows(ctx, `select batch, count(*) from codes where `+isBatch+` group by batch`) {
		var name string
		var count int64
		if err := scan(&name, &count); err != nil {
			return nil, err
		}
		if b := byName[name]; b != nil { // else it was made just now
			b.Count = count
		}
	}
	return all, addSales(ctx, l.Store, byName)
}

// addSales adds the purchases with a code to their batches.
func addSales(ctx context.Context, s *store.Store, batches map[string]*Batch) error {
	sold := map[string]*Batch{} // by purchase
	for scan := range s.Rows(ctx, `select c.batch, p.purchase, p.currency, sold_at > 0, code_uses, discount
		from purchases p join codes c on c.code = p.code where p.code != '' and code_uses > 0 order by p.currency`) {
		var name, purchase, currency string
		var isSold bool
		var places, discount int64
		if err := scan(&name, &purchase, &currency, &isSold, &places, &discount); err != nil {
			return err
		}
		b := cmp.Or(batches[name], &Batch{}) // it may have been made just now
		if len(b.Sales) == 0 || b.Sales[len(b.Sales)-1].Currency != currency {
			b.Sales = append(b.Sales, Sales{Currency: currency})
		}
		if sum := &b.Sales[len(b.Sales)-1]; isSold {
			sum.Places, sum.Discount, sold[purchase] = sum.Places+places, sum.Discount+discount, b
		} else {
			sum.Carts++
		}
	}
	for l, err := range journal.SumOf(ctx, s, slices.Collect(maps.Keys(sold))) {
		if err != nil {
			return err
		}
		for i, sum := range sold[l.Subject].Sales {
			if l.Kind == journal.KindSale && l.Currency == sum.Currency {
				sold[l.Subject].Sales[i].Takings += l.Amount
			}
		}
	}
	return nil
}
