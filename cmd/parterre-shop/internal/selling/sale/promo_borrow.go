package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file lets an exchange borrow uses of a promo code. An exchange is a new purchase that replaces tickets of an old
// one (Request.Instead). It borrows the uses of the tickets that it will cancel, so it needs no free use for them, even
// if the code has ended. Its sale is undone unless it does cancel them. Uses are named as useOf names them.

// lendable returns the uses that the cart p may borrow: those of the tickets that the plan of its exchange cancels, if
// the old purchase has the same code. The plan is nil if the cart is no exchange.
func (pl *Plan) lendable(p *Purchase) (uses []string) {
	if pl == nil || pl.owner.Code != p.Code || pl.owner.CodeUses == 0 {
		return nil
	}

	for _, ticket := range pl.Names() {
		l := pl.owner.LineOf(ticket)
		if l.IsCoded && slices.Contains(pl.owner.usesOfValidTickets(l, pl.families.of(l)), l.useOf(ticket)) {
			uses = append(uses, l.useOf(ticket))
		}
	}
	return uses
}

// borrow lets the cart borrow up to wanted of the lendable uses, stores which, and returns how many. It skips the uses
// that another exchange of the same old purchase has borrowed.
func (p *Purchase) borrow(tx *sql.Tx, lendable []string, wanted int64) (count int64, err error) {
	if p.Request.Instead == "" {
		return 0, nil
	}

	// The lock keeps two exchanges of one purchase from borrowing the same use.
	if err := codes.Lock(tx, p.Code); err != nil {
		return 0, err
	}
	borrowerOf, err := lentBy(tx, p.Request.Instead)
	if err != nil {
		return 0, err
	}

	isLentToOther := func(use string) bool { return borrowerOf[use] != "" && borrowerOf[use] != p.ID }
	free := slices.DeleteFunc(slices.Clone(lendable), isLentToOther)
	count = min(wanted, int64(len(free)))
	return count, p.set(`borrowed = $2, lender = $3`, asJSON{free[:count]}, p.Request.Instead)(tx)
}

// lentBy returns the uses that exchanges have borrowed from the purchase lender. It maps the name of each use to the ID
// of the exchange that has it.
func lentBy(tx *sql.Tx, lender string) (map[string]string, error) {
	const query = `select purchase, borrowed from purchases where lender = $1 and lender != '' and code_uses > 0`
	borrowerOf := map[string]string{}
	for scan := range store.RowsIn(context.Background(), tx, query, lender) {
		var exchange string
		var uses []string
		if err := scan(&exchange, asJSON{&uses}); err != nil {
			return nil, err
		}
		for _, use := range uses {
			borrowerOf[use] = exchange
		}
	}
	return borrowerOf, nil
}
