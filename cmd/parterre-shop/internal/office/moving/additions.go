package moving

import (
	"context"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// An import fills in the names, emails and barcodes that the orders of earlier imports lack. They go with it.

var errDetailsStay = i18n.NewText("This earlier order keeps customer details from the import, since they may be in use. " +
	"If its email is wrong, send it to the right address.")

// addition has the details that an import has added to the buyer of a purchase.
type addition struct {
	purchase string
	sale.BuyerDetails
}

// noteAddition stores which details a purchase is about to get from the import.
func (p *portion) noteAddition(ctx context.Context, purchase string, who sale.Person) error {
	has, err := p.Sale.Buyer(ctx, purchase)
	if err != nil {
		return err
	}

	adds := func(old, given string) int { return store.Bit(old == "" && given != "") }
	name := adds(has.Name, who.Name)
	mail := adds(has.Mail, who.Mail)
	record := adds(has.Customer, who.Customer)
	if name+mail+record == 0 {
		return nil
	}

	return p.Sale.Store.ExecTx(`insert into move_additions (added_by, purchase, has_name, has_mail, has_record)
		values ($1, $2, $3, $4, $5) on conflict do nothing`, p.ID, purchase, name, mail, record)
}

func (p *portion) takeBarcodesBack(ctx context.Context) (_ []*item, last string, _ error) {
	return nil, "", p.barcodes.ForgetAdded(ctx, p.ID)
}

func (p *portion) takeAdditionsBack(ctx context.Context) (kept []*item, last string, _ error) {
	rows := p.Sale.Store.Rows(ctx, `select purchase, has_name = 1, has_mail = 1, has_record = 1 from move_additions
		where added_by = $1 and purchase > $2 order by purchase limit $3`, p.ID, p.After, partItems)
	some, err := store.All(rows, func(a *addition) []any { return []any{&a.purchase, &a.Name, &a.Mail, &a.Record} })
	if err != nil {
		return nil, "", err
	}

	for _, a := range some {
		stays, err := p.takeAdditionBack(ctx, a)
		if err != nil {
			return nil, "", err
		}
		last = a.purchase
		if stays {
			it := &item{Name: sale.ShortNumber(last)}
			p.note(it, Kept, 0, errDetailsStay).Purchase = last
			kept = append(kept, it)
		}
	}
	return kept, last, nil
}

// takeAdditionBack removes added details, and reports whether some stay for staff to check. An email that was used
// stays, since only its correction ends the codes that it has got.
func (p *portion) takeAdditionBack(ctx context.Context, a addition) (stays bool, _ error) {
	purchase, err := p.Sale.Find(ctx, a.purchase)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case purchase.Import == "":
		return false, nil
	case !purchase.IsPaidBefore(): // staff may have given the reservation to somebody else
		return true, nil
	}

	var isUsed, isCorrectedByLink bool
	err = p.Sale.Store.QueryRowContext(ctx, `select exists (select 1 from mails where purchase = $1)
		or exists (select 1 from orders o join tickets t on t.event = o.event and t.order_id = o.order_id
			where o.buyer = $1 and t.cancelled_at is not null),
		corrections > 0 from purchases where purchase = $1`, a.purchase).Scan(&isUsed, &isCorrectedByLink)
	if err != nil {
		return false, err
	}

	isUncorrected := a.Mail && !purchase.IsCorrected()
	isDoubtful := a.Mail && isCorrectedByLink // the owner of a wrong email may have sent the order elsewhere
	stays = isUncorrected && isUsed
	a.Mail = isUncorrected && !isUsed

	err = p.Sale.Store.Tx(store.InOrder(p.Sale.RemoveFromBuyer(purchase, a.BuyerDetails), store.Statement(
		`update move_additions set has_name = 0, has_mail = $3, has_record = 0 where added_by = $1 and purchase = $2`,
		p.ID, a.purchase, store.Bit(stays))))
	if err != nil {
		return false, err
	}
	return stays || isDoubtful, nil
}
