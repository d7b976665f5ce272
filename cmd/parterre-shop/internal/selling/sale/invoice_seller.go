package sale

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// This file stores what invoices say about the seller: address, IBAN, numbering and logo. Together these are the
// "account", which the shop's one row has as JSON.

// ErrNoAccount says that staff have not entered the seller's address and IBAN yet.
var ErrNoAccount = errors.New("sale: the shop has no bank account")

// Account returns the seller's account; nil = there is none, and the shop writes no invoices.
func (s *Sale) Account(ctx context.Context) (*remittance.Account, error) {
	seller, err := ReadSeller(ctx, s.Store)
	if err != nil {
		return nil, err
	}
	if seller.IBAN == "" {
		return nil, nil
	}
	return &seller, nil
}

// Seller calls [ReadSeller] for the code of the shop's pages, which has no access to the database.
func (s *Sale) Seller(ctx context.Context) (remittance.Account, error) {
	return ReadSeller(ctx, s.Store)
}

// ReadSeller returns as much of the account as staff have entered. A seller may have an address and no IBAN.
func ReadSeller(ctx context.Context, db store.Querier) (seller remittance.Account, err error) {
	// The table has one row, so the loop runs once. If the query fails, scan returns that error.
	for scan := range store.RowsIn(ctx, db, `select account from shop`) {
		err = scan(asJSON{&seller})
	}
	return seller, err
}

// SetAccount sets the account for the invoices from now on.
func (s *Sale) SetAccount(account *remittance.Account) error {
	return s.Store.Tx(func(tx *sql.Tx) error { return WriteSeller(tx, account) })
}

// WriteSeller works like [Sale.SetAccount] in a transaction.
func WriteSeller(tx *sql.Tx, seller *remittance.Account) error {
	_, err := tx.Exec(`update shop set account = $1`, asJSON{seller})
	return err
}

// KeepLogo stores a JPEG picture for good, and returns the key by which an account names it.
func (s *Sale) KeepLogo(picture []byte) (key string, err error) {
	key = fmt.Sprintf("%x", sha256.Sum256(picture))
	err = s.Store.Tx(func(tx *sql.Tx) error {
		_, err := store.Insert(tx, `insert into invoice_logos (logo, picture) values ($1, $2)`, key, picture)
		return err
	})
	return key, err
}

// Logo returns the picture of an account; nil = it has none.
func (s *Sale) Logo(ctx context.Context, account *remittance.Account) (picture []byte, err error) {
	if account.Logo != "" {
		err = s.Store.QueryRowContext(ctx, `select picture from invoice_logos where logo = $1`, account.Logo).Scan(&picture)
	}
	return picture, err
}

// IsExempt reports whether a purchase has a place that costs money and has no VAT. Its invoice must then state the
// reason for the exemption. Extras such as parking, gift cards and donations do not count.
func (s *Sale) IsExempt(ctx context.Context, p *Purchase) (bool, error) {
	var bill Bill
	for _, l := range p.Chosen() {
		show, err := shows.Tables{Store: s.Store}.ShowOf(ctx, l.Event)
		if err != nil {
			return false, err
		}
		if !show.Kind.IsUntaxed() {
			bill.addPlaces(l.Event, l.Places)
		}
	}

	if err := s.addVAT(ctx, bill, p.Bill); err != nil {
		return false, err
	}
	return slices.ContainsFunc(bill, func(l BillLine) bool { return l.VAT == 0 && l.Price > 0 }), nil
}
