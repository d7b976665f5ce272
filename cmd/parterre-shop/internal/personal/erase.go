package personal

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
)

// ErrUnknown says that the database has nothing of a person.
var ErrUnknown = errors.New("nothing was erased: this --database does not know this address or order")

// Erased counts the purchases that a person had, the texts that named the person, and the invoices that stay.
type Erased struct{ Purchases, Texts, Invoices int64 }

// person is what the shop knows a person by.
type person struct {
	hashes           [][]byte
	addresses, names []string
}

// Erase removes the data of the person who has a mail address, or who bought the order with a number. It also removes
// the texts that have that address, or one of the person's names as hasName finds them.
func Erase(ctx context.Context, db *store.Store, who string, hasName func(text, name string) bool) (Erased, error) {
	var erased Erased
	p, err := find(ctx, db, who)
	if err != nil {
		return erased, err
	}
	texts, err := p.textsIn(ctx, db, hasName)
	if err != nil {
		return erased, err
	}
	err = db.Tx(func(tx *sql.Tx) (err error) {
		isKnown := false
		remove := func(statement string, value any) {
			if err == nil {
				var changed bool
				changed, err = store.Changed(tx.Exec(statement, value))
				isKnown = isKnown || changed
			}
		}
		for _, hash := range p.hashes {
			var purchases, invoices int64
			err = errors.Join(err, tx.QueryRow(`select count(*), (select count(*) from invoices where `+bought+`)
				from people where `+byMail, hash).Scan(&purchases, &invoices))
			erased.Purchases, erased.Invoices = erased.Purchases+purchases, erased.Invoices+invoices
			for _, d := range removable {
				if d.whose != never {
					remove(d.remove+` where `+d.whose, hash)
				}
			}
		}
		for i, d := range removable {
			for _, key := range texts[i] {
				remove(d.remove+` where `+d.key+` = $1`, key)
				erased.Texts++
			}
		}
		if err == nil && !isKnown {
			return ErrUnknown
		}
		return err
	})
	return erased, err
}

// find reads the hashes, addresses and names of a person.
func find(ctx context.Context, db *store.Store, who string) (*person, error) {
	p := &person{}
	var id string
	var sealed []byte
	err := db.QueryRowContext(ctx, `select purchase, mail from people where purchase in ($1, $2)`,
		who, strings.ToUpper(strings.Join(strings.Fields(who), ""))).Scan(&id, &sealed)
	if err == nil {
		who, err = db.Unseal(sealed, "mail", id)
		who = cmp.Or(who, id) // the hash of a buyer without an address is that of the order's number
	}
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}
	for _, address := range mailaddr.Spellings(who) {
		p.hashes, p.addresses = append(p.hashes, db.HashMail(address)), append(p.addresses, address)
	}
	for _, hash := range p.hashes {
		for scan := range db.Rows(ctx, `select purchase, name from people where `+byMail, hash) {
			err := scan(&id, &sealed)
			name, unsealErr := db.Unseal(sealed, "name", id)
			if err := cmp.Or(err, unsealErr); err != nil {
				return nil, err
			}
			p.names = append(p.names, name)
		}
	}
	return p, nil
}

// textsIn returns the keys of the texts that tell of a person, by their entries in removable.
func (p *person) textsIn(
	ctx context.Context, db *store.Store, hasName func(text, name string) bool,
) (map[int][]string, error) {
	keys := map[int][]string{}
	for i, d := range removable {
		if d.texts == "" {
			continue
		}
		for scan := range db.Rows(ctx, d.texts) {
			var key string
			var sealed []byte
			err := scan(&key, &sealed)
			text, unsealErr := db.Unseal(sealed, d.sealedAs, key)
			if err := cmp.Or(err, unsealErr); err != nil {
				return nil, err
			}
			if slices.ContainsFunc(p.addresses, func(address string) bool { return hasAddress(text, address) }) ||
				slices.ContainsFunc(p.names, func(name string) bool { return hasName(text, name) }) {
				keys[i] = append(keys[i], key)
			}
		}
	}
	return keys, nil
}

// anyAddress matches the mail addresses in a text, and JSON's escapes, which are no part of them.
var anyAddress = regexp.MustCompile(`\\u....|\\.|[\pL\pN._+'-]+@[\pL\pN.-]*[\pL\pN]`)

// hasAddress reports whether a text has a whole mail address: joanna@ is not anna@.
func hasAddress(text, address string) bool {
	isIt := func(found string) bool { return strings.EqualFold(found, address) }
	return slices.ContainsFunc(anyAddress.FindAllString(text, -1), isIt)
}

// ForgetDevices deletes the devices that follow a purchase.
func ForgetDevices(tx *sql.Tx, purchase string) error {
	_, err := tx.Exec(`delete from subscribers where purchase = $1 and purchase != ''`, purchase)
	return err
}
