package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
)

// This file stores the buyer of a purchase in the table people. Name and mail address are sealed (encrypted), so hashes
// are stored beside them: searches use the hashes of the address and of the name's words, and limits for each person
// use the mailbox. A mailbox is a hash that different spellings of one address share. A buyer may also be linked to a
// customer's record, which is a row of the table customers.

// Person is a buyer's name and mail address.
type Person struct {
	Name, Mail string
	// Customer is the ID of the customer's record. If it is "", writePerson keeps the link that the purchase has.
	Customer string `json:",omitempty"`
}

// NoRecord is a Customer that removes the purchase's link to a customer's record. No record has this ID.
const NoRecord = "none"

// correctPerson replaces the buyer of a purchase that is checked out, unless it is paid. It also raises the serial
// number of the purchase's record in the cluster (the column recorded). So a recovery can tell that an older backup has
// the wrong address.
func (s *Sale) correctPerson(tx *sql.Tx, id string, who Person) error {
	isUnpaid, err := store.Changed(tx.Exec(`update purchases set recorded = recorded + 1
		where purchase = $1 and step in `+StepsWith(Correctable), id))
	if err != nil {
		return err
	}
	if !isUnpaid {
		return nil
	}
	return s.writePerson(tx, id, who)
}

// writePerson stores the buyer of a purchase, sealed, with the hashes by which limits and searches find the buyer.
func (s *Sale) writePerson(tx *sql.Tx, id string, who Person) error {
	address := cmp.Or(who.Mail, id) // buyers without an address must not share a hash
	// Limits count by two hashes of the mailbox. The wide one knows the spellings of more mail providers.
	counted := s.mailboxOf(address)
	row := []any{
		id, s.Store.Seal(who.Name, "name", id), s.Store.Seal(who.Mail, "mail", id), s.Store.HashMail(address),
		counted.mailbox, counted.wide, who.Customer,
	}

	isNew, err := store.Insert(tx,
		`insert into people (purchase, name, mail, mail_hash, mailbox, wide_mailbox, indexed, customer)
		values ($1, $2, $3, $4, $5, $6, 1, (select customer from customers where customer = $7))`, row...)
	if err != nil {
		return err
	}
	if isNew {
		return nameindex.AddBuyer(tx, s.Store.Keys, id, who.Name)
	}

	// The purchase has a buyer already, as after an earlier checkout. An empty Customer keeps the link to the record.
	_, err = tx.Exec(`update people set name = $2, mail = $3, mail_hash = $4, mailbox = $5, wide_mailbox = $6, indexed = 1,
		customer = case when $7 = '' then customer else (select c.customer from customers c where c.customer = $7) end
		where purchase = $1`, row...)
	if err != nil {
		return err
	}
	return nameindex.ReplaceBuyer(tx, s.Store.Keys, id, who.Name)
}

// NameRecord links a purchase to a customer's record, unless it is linked to one already.
func (s *Sale) NameRecord(purchase, customer string) error {
	return s.Store.ExecTx(`update people set customer = $2 where purchase = $1 and customer is null`, purchase, customer)
}

// IndexNames adds the hashes that buyers from earlier releases lack: the words of their names, and their mailboxes. It
// works in small batches, until all are done or ctx ends. Meanwhile a search reads every name that is not indexed, so
// it finds the same, but is slower.
func (s *Sale) IndexNames(ctx context.Context) {
	const atOnce, pause, afterError = 100, 20 * time.Millisecond, time.Minute
	for {
		ids, err := s.Store.Texts(ctx, `select purchase from people where indexed = 0
			union all select purchase from people where wide_mailbox is null limit $1`, atOnce)
		if err == nil && len(ids) == 0 {
			return
		}
		if err == nil {
			err = s.Store.Tx(func(tx *sql.Tx) error { return s.indexNames(tx, ids) })
		}

		wait := pause
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("names were not indexed; trying again in a minute", "error", err)
			wait = afterError
		}
		if jobs.Sleep(ctx, wait) != nil {
			return
		}
	}
}

// indexNames writes name_words and mailboxes for the buyers of some purchases.
func (s *Sale) indexNames(tx *sql.Tx, ids []string) error {
	for _, id := range slices.Sorted(slices.Values(ids)) { // sorted, so that two shops lock the rows in the same order
		// The update changes nothing. It locks the row, so that no correction comes between this read and the writes.
		var sealedName, sealedMail []byte
		var isIndexed bool
		err := tx.QueryRow(`update people set indexed = indexed where purchase = $1 returning name, mail, indexed = 1`, id).
			Scan(&sealedName, &sealedMail, &isIndexed)
		if errors.Is(err, sql.ErrNoRows) { // erased meanwhile
			continue
		}
		if err != nil {
			return err
		}

		// A damaged row counts as empty, and must not stop all others.
		name, _ := s.Store.Unseal(sealedName, "name", id)
		address, _ := s.Store.Unseal(sealedMail, "mail", id)
		counted := s.mailboxOf(cmp.Or(address, id))
		_, err = tx.Exec(`update people set indexed = 1, mailbox = $2, wide_mailbox = $3 where purchase = $1`,
			id, counted.mailbox, counted.wide)
		if err != nil {
			return err
		}

		if !isIndexed {
			if err := nameindex.ReplaceBuyer(tx, s.Store.Keys, id, name); err != nil {
				return err
			}
		}
	}
	return nil
}
