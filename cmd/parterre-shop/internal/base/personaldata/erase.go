package personaldata

import (
	"context"
	"database/sql"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// ErrUnknown says that the database has nothing of a person.
var ErrUnknown = errors.New("nothing was erased: this --database does not know this address, order or text")

// Erased says what was erased, and what stays.
type Erased struct {
	Purchases, Texts int64
	Records          int64    // of customers
	Invoices         int64    // keep the name and the postal address
	Keys             []string // of a member of the staff; they stay in the cluster
	HasImports       bool     // the shop has imported files, which would bring the person back
	// The erased orders and records led to these addresses and records. They stay, since they may be somebody else's.
	OtherAddresses, OtherRecords []string
	// SharedAddresses stay, too. Erasing one of them would erase another customer's record.
	SharedAddresses []string
	// Namesakes are the texts that stay although they have the person's name, since they may tell of somebody else.
	Namesakes []Text
	// Erasure outlasts a restore once the caller has called [Erasure.Keep].
	Erasure *Erasure
}

// Text is a note of the staff, or what a bank says of an open transfer.
type Text struct {
	ID, Text string
	of       *data
	key      string
}

// person is what the shop knows a person by.
type person struct {
	orders, records  []string // that are meant whatever address they have
	recordNames      []string // in the order of records
	addresses, names []string
	otherAddresses   []string // that are not erased
}

// Erase removes what who names: all data of a mail address with the texts that have it, the buyer of one order, a
// customer's record with the orders that name it, or the text with that ID. A name alone removes no text: a namesake's
// money must stay attributable, and buyers choose their names.
// hasName finds these texts for the operator. Erase returns [ErrOwed] while money is owed for one of the orders.
func Erase(ctx context.Context, db *store.Store, who string, hasName func(text, name string) bool) (Erased, error) {
	p, err := find(ctx, db, who, &Erased{})
	if err != nil {
		return Erased{}, err
	}
	if err := p.refuseDebts(ctx, db); err != nil {
		return Erased{}, err
	}
	return EraseEvenIfOwed(ctx, db, who, hasName)
}

// EraseEvenIfOwed works like [Erase], for an operator who has confirmed that debts do not matter.
func EraseEvenIfOwed(
	ctx context.Context, db *store.Store, who string, hasName func(text, name string) bool,
) (Erased, error) {
	var erased Erased
	p, err := find(ctx, db, who, &erased)
	if err != nil {
		return erased, err
	}
	if erased.SharedAddresses, erased.OtherAddresses, err = p.splitOtherAddresses(ctx, db); err != nil {
		return erased, err
	}
	if erased.OtherRecords, err = p.otherRecords(ctx, db); err != nil {
		return erased, err
	}
	if err := db.QueryRowContext(ctx, `select exists (select 1 from move_imports)`).Scan(&erased.HasImports); err != nil {
		return erased, err
	}
	texts, err := findTexts(ctx, db, func(t *Text) bool {
		return t.ID == who || slices.ContainsFunc(p.addresses, func(a string) bool { return hasAddress(t.Text, a) })
	})
	if err != nil {
		return erased, err
	}
	erased.Texts, erased.Records = int64(len(texts)), int64(len(p.records))

	e, err := newErasure(ctx, db, p, texts)
	if err != nil {
		return erased, err
	}
	if err := db.Tx(func(tx *sql.Tx) error { return e.apply(tx, db.Keys, texts, &erased) }); err != nil {
		return erased, err
	}
	erased.Erasure = e

	erased.Namesakes, err = findTexts(ctx, db, func(t *Text) bool {
		return slices.ContainsFunc(p.names, func(name string) bool { return hasName(t.Text, name) })
	})
	return erased, err
}

// apply removes a person's rows and some texts, and counts the purchases and invoices. It does nothing if the database
// has this erasure.
func (e *Erasure) apply(tx *sql.Tx, keys *store.Keys, texts []Text, erased *Erased) error {
	isNew, err := store.Changed(tx.Exec(`insert into erasures (erasure) values ($1) on conflict do nothing`, e.ID))
	if err != nil {
		return err
	}
	if !isNew {
		return nil
	}

	isKnown := false
	change := func(statement string, values ...any) error {
		changed, err := store.Changed(tx.Exec(statement, values...))
		if err != nil {
			return err
		}
		isKnown = isKnown || changed
		return nil
	}

	for _, o := range e.Owners {
		for _, order := range o.Orders {
			if err := change(`update people set mail_hash = $2 where purchase = $1`, order, o.Mail); err != nil {
				return err
			}
		}
	}
	for _, order := range e.Orders { // the order leaves its address, and gets the hash of a buyer without one
		err := change(`update people set mail_hash = $2 where purchase = $1`, order, keys.HashMail(order))
		if err != nil {
			return err
		}
	}
	for _, id := range e.Records { // so does a record
		err := change(`update customers set mail_hash = $2 where customer = $1`, id, keys.HashMail(id))
		if err != nil {
			return err
		}
	}

	// The transaction may be repeated.
	erased.Purchases = 0
	erased.Invoices = 0
	for _, o := range slices.Concat(e.Owners, ownersOf(keys, e.Orders, e.Records)) {
		var purchases, invoices int64
		err := tx.QueryRow(`select count(*), (select count(*) from invoices where `+bought+`)
			from people where `+byMail, o.Mail).Scan(&purchases, &invoices)
		if err != nil {
			return err
		}
		erased.Purchases += purchases
		erased.Invoices += invoices

		for _, d := range removable {
			if d.whose == never {
				continue
			}
			hash := o.Mail
			if d.whose == byMailbox {
				hash = o.Mailbox
			}
			if err := change(d.remove+` where `+d.whose, hash); err != nil {
				return err
			}
		}
	}

	for _, t := range texts {
		if err := change(t.of.remove+` where `+t.of.key+` = $1`, t.key); err != nil {
			return err
		}
	}
	if !isKnown {
		return ErrUnknown
	}
	return nil
}

// find reads the addresses and names of a person.
func find(ctx context.Context, db *store.Store, who string, erased *Erased) (*person, error) {
	p := &person{addresses: mailaddr.Spellings(who)}
	var id string
	var name, mail []byte
	err := db.QueryRowContext(ctx, `select purchase, name, mail from people where purchase in ($1, $2)`,
		who, strings.ToUpper(strings.Join(strings.Fields(who), ""))).Scan(&id, &name, &mail)
	if err == nil {
		buyer, err := db.Unseal(name, "name", id)
		if err != nil {
			return nil, err
		}
		address, err := db.Unseal(mail, "mail", id)
		if err != nil {
			return nil, err
		}
		p = &person{orders: []string{id}, names: []string{buyer}}
		p.addOtherAddress(address)
		return p, nil
	}
	if !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}

	if err := p.addRecords(ctx, db, strings.ToUpper(strings.TrimSpace(who)), nil); err != nil {
		return nil, err
	}
	for _, address := range p.addresses {
		if err := p.addRecords(ctx, db, "", db.HashMail(address)); err != nil {
			return nil, err
		}
		buyers, err := db.UnsealAll(ctx, "name", `select purchase, name from people where `+byMail, db.HashMail(address))
		if err != nil {
			return nil, err
		}
		keys, err := db.Texts(ctx, `select person from staff_people where removed = 0 and `+byMail, db.HashMail(address))
		if err != nil {
			return nil, err
		}
		erased.Keys = append(erased.Keys, keys...)
		for _, buyer := range buyers {
			p.names = append(p.names, buyer.Text)
		}
	}
	return p, p.refuseSeveralRecords()
}

// findTexts returns the texts for which is reports true.
func findTexts(ctx context.Context, db *store.Store, is func(*Text) bool) (found []Text, err error) {
	for i := range removable {
		d := &removable[i]
		if d.texts == "" {
			continue
		}
		texts, err := db.UnsealAll(ctx, store.SealedAs(d.table, d.columns), d.texts)
		if err != nil {
			return nil, err
		}
		for _, text := range texts {
			if t := (Text{d.table + "/" + text.Row, text.Text, d, text.Row}); is(&t) {
				found = append(found, t)
			}
		}
	}
	return found, nil
}

// anyAddress matches the mail addresses in a text, and JSON's escapes, which are no part of them.
var anyAddress = regexp.MustCompile(`\\u....|\\.|[\pL\pN._+'-]+@[\pL\pN.-]*[\pL\pN]`)

// hasAddress reports whether a text has a whole mail address: joanna@ is not anna@.
func hasAddress(text, address string) bool {
	isIt := func(found string) bool { return strings.EqualFold(found, address) }
	return slices.ContainsFunc(anyAddress.FindAllString(text, -1), isIt)
}
