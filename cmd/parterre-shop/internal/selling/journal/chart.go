package journal

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Title describes an account.
type Title struct {
	Key, Class string
	Name       i18n.Label
}

// Chart lists all accounts.
var Chart = []Title{
	{Buyers, "assets", i18n.Label("Owed by customers")},
	{Provider, "assets", "Payment provider"},
	{Payouts, "assets", "Payouts by the provider"},
	{ProviderOther, "assets", "Other movements at the provider"},
	{PayPal, "assets", "Kept at PayPal"},
	{Bank, "assets", "Bank transfer"},
	{Terminal, "assets", "Card terminal"},
	{Cash, "assets", "Cash"},
	{Safe, "assets", "Floats and cash to the safe"},
	{Moved, "assets", "Moved between orders"},
	{OldTill, "assets", "At the till"},
	{GiftCards, "liabilities", "Gift cards"},
	{VAT, "liabilities", "Output VAT"},
	{Opening, "equity", "Taken over from the old system"},
	{Tickets, "income", "Tickets"},
	{Fees, "income", "Booking fees"},
	{Donations, "income", "Donations"},
	{Unclaimed, "income", "Unclaimed money"},
	{ProviderFees, "expenses", "Fees of the provider"},
	{ChargeBacks, "expenses", "Charge-backs"},
	{WrittenOff, "expenses", "Written off"},
	{GiftsGiven, "expenses", "Gift cards given away"},
	{TillDifferences, "expenses", "Cash differences"},
	{CashRounding, "expenses", "Cash rounding"},
}

// placeOf returns the place of an account in the chart; -1 = it has none.
func placeOf(key string) int {
	return slices.IndexFunc(Chart, func(t Title) bool { return t.Key == key })
}

// TitleOf describes an account. A later version may have written an account that the chart lacks.
func TitleOf(key string) Title {
	if i := placeOf(key); i >= 0 {
		return Chart[i]
	}
	return Title{key, "other", i18n.Label(key)}
}

// Numbers has the house's numbers for accounts: by key, or by key and rate or till with a space between.
type Numbers map[string]string

// Of returns the most specific number of an account, or else its key.
func (n Numbers) Of(a Account) string {
	return cmp.Or(n[a.Key+" "+cmp.Or(a.Till, shows.FormatRate(a.Rate))], n[a.Key], a.Key)
}

var accountNumber = regexp.MustCompile(`^[0-9A-Za-z][0-9A-Za-z./-]{0,19}$`)

// NumbersField is the field of the form in which staff type the numbers.
const NumbersField = "numbers"

// parseNumbers reads lines such as "tickets 2.6 = 3200".
func parseNumbers(text string) (Numbers, error) {
	all := Numbers{}
	for i, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		at := strings.LastIndex(line, "=") // a till's name may have one, too
		key, part, _ := strings.Cut(strings.Join(strings.Fields(line[:max(at, 0)]), " "), " ")
		number := strings.TrimSpace(line[at+1:])
		kept := (&Line{Row: Row{Rate: 1}, Till: part}).account(key) // what the account is kept apart by
		rate, err := shows.ParseRate(part)
		var fault i18n.Label
		switch {
		case at < 0 || !accountNumber.MatchString(number):
			fault = "Line %s must end with = and a number of at most 20 digits or letters, such as tickets 2.6 = 3200."
		case placeOf(key) < 0:
			fault = "Line %s must begin with an account from the list, such as tickets."
		case part == "":
		case kept.Till != "":
			key += " " + part
		case kept.Rate != 0 && err == nil:
			key += " " + shows.FormatRate(rate)
		default:
			fault = "Line %s: only tickets, fees, donations and vat take a rate such as 2.6, and only cash and terminal a till."
		}
		if fault == "" && all[key] != "" {
			fault = "Line %s names the same account as an earlier line."
		}
		if fault != "" {
			return nil, i18n.NewText(fault, i+1).At(NumbersField)
		}
		all[key] = number
	}
	return all, nil
}

// SaveNumbers stores the house's numbers as staff have typed them, or refuses the first faulty line.
func SaveNumbers(s *store.Store, text string) error {
	if _, err := parseNumbers(text); err != nil {
		return err
	}
	return s.ExecTx(`insert into account_numbers (one, numbers) values (1, $1)
		on conflict (one) do update set numbers = excluded.numbers`, text)
}

// ReadNumbers returns the house's numbers, and the text that staff have typed.
func ReadNumbers(ctx context.Context, s *store.Store) (n Numbers, text string, err error) {
	err = s.QueryRowContext(ctx, `select numbers from account_numbers where one = 1`).Scan(&text)
	if err = store.Optional(err); err == nil {
		n, err = parseNumbers(text)
	}
	return n, text, err
}
