package venue

import (
	"context"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audit"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// ChangesPayee reports whether a change of the seller alters what invoices say about paying. With an IBAN, every field
// does: the name stands in for the account holder, and each line can carry an instruction.
func ChangesPayee(before, after *bank.Account) bool {
	return *before != *after && (before.IBAN != "" || after.IBAN != "")
}

// SaveWith works like [House.Save], and saves the seller, too. The change may be nil unless [ChangesPayee] is true.
func (h *House) SaveWith(ctx context.Context, c *audit.Change, values Values, seller *bank.Account) error {
	return h.save(ctx, values, refuseGuarded(values), func(tx *sql.Tx) error {
		before, err := sale.ReadSeller(context.WithoutCancel(ctx), tx)
		switch {
		case err != nil:
		case c != nil:
			err = c.Write(describeSeller(&before, seller)...)(tx)
		case ChangesPayee(&before, seller):
			err = errGuarded
		}
		if err != nil {
			return err
		}
		return sale.WriteSeller(tx, seller)
	})
}

// describeSeller returns the lines that record a change of the seller.
func describeSeller(before, after *bank.Account) []*words.Text {
	address := func(a *bank.Account) string {
		if a.Name == "" {
			return ""
		}
		return strings.Join(a.Letter(""), ", ")
	}
	lines := audit.Differences(
		audit.Field{Name: "IBAN", Before: bank.InFours(before.IBAN), After: bank.InFours(after.IBAN)},
		audit.Field{Name: "Account holder", Before: before.Payee().Name, After: after.Payee().Name},
		audit.Field{Name: "Seller", Before: address(before), After: address(after)},
		audit.Field{Name: "VAT number", Before: before.VATNumber, After: after.VATNumber},
		audit.Field{Name: "Tax number", Before: before.TaxNumber, After: after.TaxNumber},
		audit.Field{Name: "Reason for no VAT", Before: before.Exemption, After: after.Exemption},
		audit.Field{Name: "Footer", Before: before.Footer, After: after.Footer},
	)
	if before.Logo != after.Logo {
		lines = append(lines, words.NewText("The logo of invoices was changed."))
	}
	if before.Numbering != after.Numbering {
		lines = append(lines, words.NewText("The numbering of invoices was changed."))
	}
	if len(lines) == 0 && *before != *after {
		lines = append(lines, words.NewText("Another detail of the seller was changed."))
	}
	return lines
}
