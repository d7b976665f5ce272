package personaldata

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// ErrShared says that an address does not tell which person is meant.
var ErrShared = errors.New("nothing was erased: several customers' records have this address")

// refuseSeveralRecords returns [ErrShared] with a list of the records, if there is more than one.
func (p *person) refuseSeveralRecords() error {
	if len(p.records) < 2 {
		return nil
	}
	var list strings.Builder
	for i, id := range p.records {
		fmt.Fprintf(&list, "\n  %s %q", id, p.recordNames[i])
	}
	return fmt.Errorf("%w; erase each one that is meant by its ID:%s", ErrShared, list.String())
}

// splitOtherAddresses tells the other addresses that a remaining record has from the rest.
func (p *person) splitOtherAddresses(ctx context.Context, db *store.Store) (shared, rest []string, _ error) {
	for _, address := range p.otherAddresses {
		records, err := db.Texts(ctx, `select customer from customers where mail_hash = $1`, db.HashMail(address))
		if err != nil {
			return nil, nil, err
		}
		stays := func(id string) bool { return !slices.Contains(p.records, id) }
		if len(p.records) > 0 && slices.ContainsFunc(records, stays) {
			shared = append(shared, address)
		} else {
			rest = append(rest, address)
		}
	}
	return shared, rest, nil
}

// addRecords adds the customers' records that have an ID or an email, with their names and the orders that name them.
func (p *person) addRecords(ctx context.Context, db *store.Store, id string, mailHash []byte) error {
	records, err := db.UnsealAll(ctx, store.SealedAs("customers", "details"),
		`select customer, details from customers where customer = $1 or mail_hash = $2`, id, mailHash)
	if err != nil {
		return err
	}
	for _, r := range records {
		if slices.Contains(p.records, r.Row) { // by another spelling of its email
			continue
		}
		var details struct {
			Name, Mail string
			LeftOrders []string `json:"left_orders"`
		}
		if err := json.Unmarshal([]byte(r.Text), &details); err != nil {
			return err
		}
		orders, err := db.Texts(ctx, `select purchase from people where customer = $1`, r.Row)
		if err != nil {
			return err
		}
		p.records = append(p.records, r.Row)
		p.recordNames = append(p.recordNames, details.Name)
		p.names = append(p.names, details.Name)
		p.orders = append(p.orders, orders...)
		p.addOtherAddress(details.Mail)
		if err := p.addAddressesOf(ctx, db, slices.Concat(orders, details.LeftOrders)); err != nil {
			return err
		}
	}
	return nil
}

// addAddressesOf notes the addresses of some orders.
func (p *person) addAddressesOf(ctx context.Context, db *store.Store, orders []string) error {
	for batch := range store.Batches(orders) {
		addresses, err := db.UnsealAll(ctx, "mail", `select purchase, mail from people where purchase`+store.InBatch, batch...)
		if err != nil {
			return err
		}
		for _, address := range addresses {
			p.addOtherAddress(address.Text)
		}
	}
	return nil
}

// addOtherAddress notes an address that may be the person's, unless it is known.
func (p *person) addOtherAddress(address string) {
	isIt := func(known string) bool { return strings.EqualFold(known, address) }
	if address != "" && !slices.ContainsFunc(slices.Concat(p.addresses, p.otherAddresses), isIt) {
		p.otherAddresses = append(p.otherAddresses, address)
	}
}

// otherRecords returns the records that the person's orders name, and that are not erased with them.
func (p *person) otherRecords(ctx context.Context, db *store.Store) (others []string, _ error) {
	for _, who := range slices.Concat(p.addresses, p.orders) {
		named, err := db.Texts(ctx, `select coalesce(customer, '') from people where mail_hash = $1 or purchase = $2`,
			db.HashMail(who), who)
		if err != nil {
			return nil, err
		}
		for _, id := range named {
			if id != "" && !slices.Contains(p.records, id) && !slices.Contains(others, id) {
				others = append(others, id)
			}
		}
	}
	return others, nil
}
