package moving

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/movefile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const (
	// mostInHousehold is how many names may share an email.
	mostInHousehold = 6
	// shownPlaceholders is how many of the emails, and how many of the numbers, an outline names.
	shownPlaceholders = 20
)

// placeholders finds what a box office has typed for many people, because its old system insisted on an email or on a
// customer number.
type placeholders struct {
	names map[string][]string // by email, and at most one more than a household has
	// owners has the numbers of several buyers, each with the record that has it here, or with nil.
	owners map[string]*customers.Record
}

func keyOfNumber(number string) string { return (&customers.Details{Number: number}).Key() }

// buyersOf returns the customer of each row, but only the first of an order: the others may be guests.
func buyersOf(rows iter.Seq[*movefile.Row]) (buyers []customers.Details) {
	seen := map[string]bool{}
	for row := range rows {
		c, key := &row.Customer, sale.KeyOfOldNumber(row.Order)
		if c.Name+c.Mail == "" || row.IsMisplaced || key != "" && seen[key] {
			continue
		}
		seen[key] = true
		buyers = append(buyers, customers.Details{Name: c.Name, Mail: c.Mail, Number: c.Number})
	}
	return buyers
}

func (m *Mover) findPlaceholders(ctx context.Context, kind movefile.Kind, rows iter.Seq[*movefile.Row]) (*placeholders, error) {
	p := &placeholders{map[string][]string{}, map[string]*customers.Record{}}
	buyers := buyersOf(rows)
	for _, b := range buyers {
		address := strings.ToLower(b.Mail)
		isSame := func(name string) bool { return customers.IsSameName(name, b.Name) }
		if b.Name != "" && address != "" && !p.hasMail(address) && !slices.ContainsFunc(p.names[address], isSame) {
			p.names[address] = append(p.names[address], b.Name)
		}
	}
	if kind != movefile.Tickets { // a file of customers has an error for each repeated number
		return p, nil
	}
	return p, p.findNumbers(ctx, m.Customers, buyers)
}

func (p *placeholders) hasMail(address string) bool {
	return len(p.names[strings.ToLower(address)]) > mostInHousehold
}

func (p *placeholders) findNumbers(ctx context.Context, records *customers.Records, buyers []customers.Details) (err error) {
	firsts := map[string]customers.Details{}
	for _, b := range buyers {
		key := keyOfNumber(b.Number)
		if _, isFound := p.owners[key]; isFound || key == keyOfNumber("") {
			continue
		}
		if p.hasMail(b.Mail) {
			b.Mail = ""
		}
		first := firsts[key]
		if first.MayBeOtherThan(&b) {
			if p.owners[key], err = records.WithNumber(ctx, b.Number); err != nil {
				return err
			}
		}
		firsts[key] = customers.Details{Name: cmp.Or(first.Name, b.Name), Mail: cmp.Or(first.Mail, b.Mail)}
	}
	return nil
}

// drop removes the placeholders from a row, and lists them. The customer whose record has a number keeps it.
func (p *placeholders) drop(d *Draft, row *movefile.Row) {
	c := &row.Customer
	if p.hasMail(c.Mail) {
		d.SharedMails = addExample(d.SharedMails, strings.ToLower(c.Mail), shownPlaceholders)
		c.Mail = ""
		if d.Kind == movefile.Customers && row.Err == nil {
			row.Err = c.Check()
		}
	}
	owner, isShared := p.owners[keyOfNumber(c.Number)]
	if isShared && (owner == nil || c.Name+c.Mail == "" || owner.MayBeOtherThan(&c.Details)) {
		d.dropNumber(c)
	}
}

func (d *Draft) dropNumber(c *customers.Entry) {
	d.SharedNumbers = addExample(d.SharedNumbers, c.Number, shownPlaceholders)
	c.Number = ""
}
