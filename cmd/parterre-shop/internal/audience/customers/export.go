package customers

import (
	"context"
	"errors"
	"iter"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// All returns every record, and then each email that has no record: of buyers, and of members who have answered about
// newsletters. It reads in portions, so a slow reader keeps no query open.
func (r *Records) All(ctx context.Context) iter.Seq2[Entry, error] {
	type reader func(ctx context.Context, after string) (some []Details, last string, err error)
	return func(yield func(Entry, error) bool) {
		for _, read := range []reader{r.someRecords, r.someBuyers, r.someMembers} {
			some, last, err := read(ctx, "")
			for err == nil && last != "" {
				for _, d := range some {
					if e, err := r.entryOf(ctx, d); !yield(e, err) || err != nil {
						return
					}
				}
				some, last, err = read(ctx, last)
			}
			if err != nil {
				yield(Entry{}, err)
				return
			}
		}
	}
}

// entryOf adds the answer about newsletters to a customer's details.
func (r *Records) entryOf(ctx context.Context, d Details) (Entry, error) {
	e := Entry{Details: d}
	consent, err := mailer.ReadConsent(ctx, r.Store, r.Store.HashMail(d.Mail))
	if err != nil {
		return e, err
	}

	if consent.IsGiven() {
		e.Consented = consent.Given
	} else if consent.IsEnded() {
		e.Refused = consent.Ended
	}
	return e, nil
}

func (r *Records) someRecords(ctx context.Context, after string) (some []Details, last string, err error) {
	records, err := r.collect(r.Store.Rows(ctx, selectRecords+`where customer > $1 order by customer limit $2`,
		after, store.Portion))
	if err != nil {
		return nil, "", err
	}

	for _, c := range records {
		d, err := r.Exported(ctx, c)
		if err != nil {
			return nil, "", err
		}
		some = append(some, d)
		last = c.ID
	}
	return some, last, nil
}

// Exported returns a record's details for a file. If one of its orders has another email, only a number can join the
// two, so the record's ID stands in for a missing one.
func (r *Records) Exported(ctx context.Context, c *Record) (Details, error) {
	d := c.Details
	if plainNumber(d.Number) != "" {
		return d, nil
	}
	noMail := r.Store.Seal("", "mail", c.ID)
	err := r.Store.QueryRowContext(ctx, `select customer from people
		where customer = $1 and mail_hash != $2 and length(mail) > $3 limit 1`,
		c.ID, r.Store.HashMail(c.Mail), len(noMail)).Scan(&d.Number)
	return d, store.Optional(err)
}

// matchEntry works like match, but also knows this shop's own stand-in numbers, and removes them from the entry.
func (r *Records) matchEntry(ctx context.Context, e *Entry) (*Record, error) {
	if len(e.Number) == idLetters {
		c, err := r.Find(ctx, e.Number)
		if err != nil {
			return nil, err
		}
		if c != nil {
			e.Number = ""
			return c, nil
		}
	}
	return r.match(ctx, &e.Details)
}

// someBuyers reads buyers without a record, under the name of their newest order. People who never completed a purchase
// count only if they have answered about newsletters.
func (r *Records) someBuyers(ctx context.Context, after string) (some []Details, last string, _ error) {
	const query = `select purchase, name, mail from people own where purchase > $1
		and not exists (select 1 from customers c where c.mail_hash = own.mail_hash)
		and purchase = (select p.purchase from people same join purchases p on p.purchase = same.purchase
			where same.mail_hash = own.mail_hash and (p.sold_at > 0 and same.customer is null
				or exists (select 1 from consents c where c.mail_hash = own.mail_hash and c.given != c.ended))
			order by p.sold_at desc, p.purchase limit 1)
		order by purchase limit $2`
	for row := range r.Store.Rows(ctx, query, after, store.Portion) {
		purchase, d, err := r.scanBuyer(row)
		if err != nil {
			return nil, "", err
		}
		last = purchase
		if d.Mail != "" {
			some = append(some, d)
		}
	}
	return some, last, nil
}

// scanBuyer reads the columns purchase, name and mail of the table people, and maybe more.
func (r *Records) scanBuyer(row func(...any) error, more ...any) (purchase string, d Details, err error) {
	var name, mail []byte
	if err := row(append([]any{&purchase, &name, &mail}, more...)...); err != nil {
		return "", d, err
	}
	var nameErr error
	d.Name, nameErr = r.Store.Unseal(name, "name", purchase)
	d.Mail, err = r.Store.Unseal(mail, "mail", purchase)
	return purchase, d, errors.Join(nameErr, err)
}

func (r *Records) someMembers(ctx context.Context, after string) (some []Details, last string, err error) {
	members, err := r.Store.UnsealAll(ctx, store.SealedAs("codes", "mail"), `select code, mail from codes own
		where exists (select 1 from consents c where c.mail_hash = own.mail_hash and c.given != c.ended)
		and not exists (select 1 from customers c where c.mail_hash = own.mail_hash)
		and not exists (select 1 from people p where p.mail_hash = own.mail_hash)
		and code > $1 order by code limit $2`, after, store.Portion)
	if err != nil {
		return nil, "", err
	}

	for _, m := range members {
		some = append(some, Details{Mail: m.Text})
		last = m.Row
	}
	return some, last, nil
}
