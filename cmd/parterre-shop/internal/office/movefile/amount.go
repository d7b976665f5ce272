package movefile

import (
	"fmt"
	"strings"

	"golang.org/x/text/currency"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// Amount returns a price or a balance in the smallest unit of the currency that it must have.
func (l *Layout) Amount(text, code string) (int64, error) {
	amount, ok := bankfile.ReadAmount(text)
	decimals := i18n.Decimals(code)
	if l.InCents {
		decimals = 0
	}
	switch {
	case !ok && isFree(text) && !hasRemark(text):
		return 0, nil
	case !ok:
		return 0, i18n.NewText("“%s” is not an amount, such as 25.50.", shorten(text))
	case !isUnitOf(amount.Unit, code):
		return 0, i18n.NewText("The amount “%s” is not in %s.", text, code)
	case amount.Doubt != 0 && l.Decimal == "":
		return 0, i18n.NewText("“%s” could mean two amounts. Choose the file's decimal sign.", text)
	case amount.Doubt != 0 && string(amount.Doubt) != l.Decimal:
		amount.Number = amount.Thousands()
	}
	minor, fits := amount.Scaled(decimals)
	switch {
	case !fits, minor > remittance.MaxAmount, l.InCents && amount.Fraction != "":
		return 0, i18n.NewText("The amount “%s” has too many digits or decimals.", text)
	case amount.IsNegative && minor > 0:
		return 0, i18n.NewText("The amount “%s” is negative. Leave refunds and their tickets out of the file.", text)
	}
	return minor, nil
}

// isUnitOf reports whether the code or sign beside an amount can stand for a currency.
func isUnitOf(unit, code string) bool {
	if named, _ := terms.CurrencyOf(unit); unit == "" || named == code {
		return true
	}
	known, err := currency.ParseISO(code)
	return err == nil && strings.EqualFold(strings.TrimSuffix(unit, "."), fmt.Sprint(currency.NarrowSymbol(known)))
}
