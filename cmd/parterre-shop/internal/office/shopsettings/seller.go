package shopsettings

import (
	"context"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// ChangesPayee reports whether a change of the seller alters what invoices say about paying. With an IBAN, every field
// does: the name stands in for the account holder, and each line can carry an instruction.
func ChangesPayee(before, after *remittance.Account) bool {
	return *before != *after && (before.IBAN != "" || after.IBAN != "")
}

// SaveWith works like [House.Save], and saves the seller, too. The change may be nil unless [ChangesPayee] is true.
func (h *House) SaveWith(ctx context.Context, c *securitylog.Change, values Values, seller *remittance.Account) error {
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
func describeSeller(before, after *remittance.Account) []*i18n.Text {
	address := func(a *remittance.Account) string {
		if a.Name == "" {
			return ""
		}
		return strings.Join(a.Letter(""), ", ")
	}
	lines := securitylog.Differences(
		securitylog.Field{Name: "IBAN", Before: remittance.InFours(before.IBAN), After: remittance.InFours(after.IBAN)},
		securitylog.Field{Name: "Account holder", Before: before.Payee().Name, After: after.Payee().Name},
		securitylog.Field{Name: "Seller", Before: address(before), After: address(after)},
		securitylog.Field{Name: "VAT number", Before: before.VATNumber, After: after.VATNumber},
		securitylog.Field{Name: "Tax number", Before: before.TaxNumber, After: after.TaxNumber},
		securitylog.Field{Name: "Reason for no VAT", Before: before.Exemption, After: after.Exemption},
		securitylog.Field{Name: "Footer", Before: before.Footer, After: after.Footer},
	)
	if before.Logo != after.Logo {
		lines = append(lines, i18n.NewText("The logo of invoices was changed."))
	}
	if before.Numbering != after.Numbering {
		lines = append(lines, i18n.NewText("The numbering of invoices was changed."))
	}
	if len(lines) == 0 && *before != *after {
		lines = append(lines, i18n.NewText("Another detail of the seller was changed."))
	}
	return lines
}
