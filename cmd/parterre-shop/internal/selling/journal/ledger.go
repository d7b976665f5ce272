package journal

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"time"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Ledger is a file of a period for hledger. It begins with the balances that earlier rows have left.
type Ledger struct {
	From, Until time.Time
	Days        *Calendar
	// Figures are what others say that some accounts have now. With them the file has all rows since From, and ends
	// with a balance assertion for each.
	Figures Balances
	// Asserted are the accounts of which Figures lack only the currencies with a balance of 0.
	Asserted []string
}

// Write writes the file. db must be a snapshot, or else a row that comes meanwhile may be missing.
func (f *Ledger) Write(ctx context.Context, db store.Querier, out io.Writer) error {
	opening, err := BalancesBefore(ctx, db, f.From.UnixMilli())
	if err != nil {
		return err
	}
	w := bufio.NewWriter(out) // it keeps its first error
	currencies, until, last := map[string]bool{}, f.Until.UnixMilli(), Line{}
	put := func(a Account, amount int64, end string) {
		currencies[a.Currency] = true
		_, err = fmt.Fprintf(w, "    %s  %s%s\n", a.ledgerName(), ledgerAmount(amount, a.Currency), end)
	}
	begin := func(at int64, what string) {
		_, _ = fmt.Fprintf(w, "\n%s %s\n", date(f.Days.Day(at)), what)
	}
	_, _ = w.WriteString("decimal-mark .\n")
	if len(opening) > 0 {
		begin(f.From.UnixMilli(), "opening balances")
	}
	for _, a := range opening.Accounts() {
		put(a, opening[a], "")
	}
	if f.Figures != nil {
		until = math.MaxInt64 // a bank may have dated a transfer ahead
	}
	for l, failed := range Lines(ctx, db, f.Days, f.From.UnixMilli(), until) {
		if err := cmp.Or(failed, err); err != nil {
			return err
		}
		if l.Voucher != last.Voucher || l.At != last.At {
			begin(l.At, ledgerText(l.Voucher, "/")+tag("  ; ", "invoice", l.Invoice))
		}
		tags := tag("  ; ", "kind", l.Kind) + tag(", ", "event", l.Event)
		put(l.account(l.Debit), l.Amount, tags)
		put(l.account(l.Credit), l.VAT-l.Amount, tags)
		if l.VAT != 0 {
			put(l.account(VAT), -l.VAT, tags)
		}
		last = l
	}
	if f.Figures == nil {
		return w.Flush()
	}
	for currency := range currencies {
		for _, key := range f.Asserted {
			f.Figures[Account{Key: key, Currency: currency}] += 0
		}
	}
	begin(max(last.At, time.Now().UnixMilli()), "balance assertions")
	for _, a := range f.Figures.Accounts() {
		put(a, 0, " = "+ledgerAmount(f.Figures[a], a.Currency))
	}
	return w.Flush()
}

// ledgerName returns a name such as income:tickets:2.6 or assets:cash:Foyer.
func (a Account) ledgerName() string {
	name := TitleOf(a.Key).Class + ":" + a.Key
	if a.Rate != 0 {
		return name + ":" + shows.FormatRate(a.Rate)
	}
	return strings.TrimSuffix(name+":"+ledgerText(a.Till, ""), ":")
}

func ledgerAmount(amount int64, currency string) string {
	return i18n.Decimal(amount, currency) + " " + currency
}

// tag returns a tag after a separator, or nothing if it has no value.
func tag(separator, name, value string) string {
	if value == "" {
		return ""
	}
	return separator + name + ":" + ledgerText(value, ":/")
}

// ledgerText keeps hledger from reading a meaning into a text. It writes all as %2C but letters, digits, a single space
// between words, and the harmless marks. Different texts stay different.
func ledgerText(text, harmless string) string {
	var b strings.Builder
	for i, r := range text {
		isBetween := r == ' ' && i > 0 && i < len(text)-1 && text[i-1] != ' '
		if unicode.IsLetter(r) || unicode.IsDigit(r) || isBetween || strings.ContainsRune("-_."+harmless, r) {
			b.WriteRune(r)
			continue
		}
		for _, octet := range []byte(string(r)) {
			fmt.Fprintf(&b, "%%%02X", octet)
		}
	}
	return b.String()
}
