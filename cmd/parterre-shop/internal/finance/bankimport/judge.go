package bankimport

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// house has the accounts and the currencies that are or were the shop's.
type house struct{ ibans, currencies []string }

func (im Import) readHouse(ctx context.Context) (*house, error) {
	h := &house{}
	now, err := im.Sale.Account(ctx)
	if err != nil {
		return nil, err
	}
	if now != nil {
		h.ibans = []string{now.IBAN}
	}
	for scan := range im.Sale.Store.Rows(ctx, `select distinct currency, account from invoices`) {
		var currency, written string
		var account remittance.Account
		err := scan(&currency, &written)
		if err == nil {
			err = json.Unmarshal([]byte(written), &account)
		}
		if err != nil {
			return nil, err
		}
		h.ibans, h.currencies = append(h.ibans, account.IBAN), append(h.currencies, currency)
	}
	h.ibans, h.currencies = sortedSet(h.ibans), sortedSet(h.currencies)
	return h, nil
}

func sortedSet(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// invoice is what a reference leads to.
type invoice struct {
	reference, purchase, currency string
	number, toPay                 int64
}

// invoicesIn returns the invoices whose references a text has, one for each purchase, and whether it has others.
func (im Import) invoicesIn(ctx context.Context, text string) (named []invoice, hasOthers bool, err error) {
	own := ""
	for _, reference := range remittance.References(text) {
		if own != "" && strings.HasPrefix(reference, own) { // a number follows, with which the check digits fit by chance
			continue
		}
		i := invoice{reference: reference}
		err := im.Sale.Store.QueryRowContext(ctx, `select purchase, currency, number, to_pay from invoices
			where reference = $1`, reference).Scan(&i.purchase, &i.currency, &i.number, &i.toPay)
		if store.Optional(err) != nil {
			return nil, false, err
		}
		if err != nil {
			hasOthers = true
			continue
		}
		if remittance.HasShopDigits(reference) {
			own = reference
		}
		if !slices.ContainsFunc(named, func(other invoice) bool { return other.purchase == i.purchase }) {
			named = append(named, i)
		}
	}
	return named, hasOthers, nil
}

// undoes matches the words with which banks take a payment back.
var undoes = regexp.MustCompile(`(?i)(^|\PL)(storn|r(ü|ue|u)ck(buch|ruf|gabe|überw|ueberw|belast|leit|weis)|` +
	`wiedergutschr|retour|revers|recall|returned|extourne|contre-?pass|annulation|rejec?t)`)

// judge returns the transfer that a booked row is, with the first objection to booking it that needs no look at the
// purchase. It returns nil for a debit that has nothing to do with invoices.
func (im Import) judge(ctx context.Context, h *house, r *bankfile.Row) (*transfer, error) {
	t := &transfer{at: r.Day.UnixMilli(), amount: r.Amount, currency: r.Currency, state: stateOpen}
	t.about = about{r.Payer, r.Text, r.Doubt}
	if !strings.Contains(r.Text, r.Reference) {
		t.about.Text = r.Reference + " · " + r.Text
	}
	named, hasOthers, err := im.invoicesIn(ctx, t.about.Text)
	isUndoing := r.IsDebit && (r.IsReversal || undoes.MatchString(r.Text))
	if err != nil {
		return nil, err
	}
	if r.IsDebit && len(named) == 0 && !isUndoing && r.Doubt != wasCancelled {
		return nil, nil
	}
	switch {
	case r.Doubt != "":
	case r.Day.After(time.Now().AddDate(0, 0, nearDays)):
		t.about.Doubt = liesAhead
	case !r.IsDebit && len(named) > 0 && undoes.MatchString(r.Text):
		t.about.Doubt = mayUndo
	}
	if currency := h.currencyOf(r, named); currency != "" {
		if amount, fits := r.AmountIn(currency); fits {
			t.amount, t.currency = amount, currency
		}
	}
	var purchases []string
	for _, i := range named {
		purchases = append(purchases, i.purchase)
	}
	account, isOwn := h.accountOf(r)
	t.sightings = []*sighting{im.sight(r, account, sortedSet(purchases))}
	if isOwn {
		t.purchases = purchases
	}
	if r.IsDebit {
		t.amount = -t.amount
	}
	switch {
	case r.IsSum && !r.IsDebit:
		t.reason = sumOnly
	case !isOwn:
		t.reason = otherAccount
	case isUndoing, r.IsDebit && len(named) > 1:
		t.reason = takenBack
	case r.IsReversal:
		t.reason = cameBack
	case t.about.Doubt != "":
		t.reason = doubted
	case len(named) == 0 && hasOthers:
		t.reason = otherReference
	case len(named) == 0:
		t.reason = noReference
	case hasOthers:
		t.reason = severalNamed
	case t.currency == "":
		t.reason = noCurrency
	case slices.ContainsFunc(named, func(i invoice) bool { return i.currency != t.currency }):
		t.reason = otherCurrency
	default:
		t.reason = unchecked
	}
	return t, nil
}

// currencyOf returns the currency of a row that names none: that of all invoices, or else that of the invoice whose sum
// it has, which another currency would hardly make. "" = it is not known.
func (h *house) currencyOf(r *bankfile.Row, named []invoice) string {
	if len(h.currencies) == 1 {
		return h.currencies[0]
	}
	if len(named) == 1 {
		if amount, _ := r.AmountIn(named[0].currency); amount == named[0].toPay {
			return named[0].currency
		}
	}
	return ""
}

// accountOf returns a row's account, as an IBAN if it is one of the shop's. A row that names none is the shop's.
func (h *house) accountOf(r *bankfile.Row) (account string, isOwn bool) {
	if i := slices.IndexFunc(h.ibans, r.IsOf); i >= 0 && r.Account != "" {
		return h.ibans[i], true
	}
	return r.Account, r.Account == ""
}
