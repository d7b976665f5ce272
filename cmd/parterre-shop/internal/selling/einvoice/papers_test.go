package einvoice_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

var (
	house = remittance.Account{
		Address: remittance.Address{
			Name: "Theater am Park GmbH", Street: "Parkweg 1", Postcode: "10115", Town: "Berlin", Country: "DE",
			VATNumber: "DE 123456789",
		},
		IBAN: "DE89370400440532013000", Holder: "Parktheater", Footer: "HRB 1234\nAmtsgericht Berlin",
	}
	firm = remittance.Address{
		Name: "Müller & Söhne", Extra: "Einkauf", Street: "Ring 2", Postcode: "1010", Town: "Wien", Country: "AT",
		VATNumber: "ATU12345678", OrderNumber: "PO-77",
	}
	berlin = time.FixedZone("CET", 3600)
	// newYear is on 1 January in Berlin only.
	newYear = time.Date(2026, 12, 31, 23, 30, 0, 0, time.UTC).UnixMilli()
)

const exemption = "Steuerfrei nach § 4 Nr. 20 UStG"

func seats(quantity, price int64, rate int) sale.InvoiceLine {
	return sale.InvoiceLine{
		BillLine: sale.BillLine{Event: "gala", Category: "1", Quantity: quantity, Price: price, VAT: rate},
		Name:     "Gala\nStalls", Day: "2027-03-26",
	}
}

func giftCard(price int64) sale.InvoiceLine {
	return sale.InvoiceLine{BillLine: sale.BillLine{Event: "gift", Quantity: 1, Price: price}, Name: "Gift card", IsUntaxed: true}
}

// paper returns a first invoice that is not paid, after some changes.
func paper(change func(*ticket.Invoice), lines ...sale.InvoiceLine) *ticket.Invoice {
	i := &ticket.Invoice{Words: i18n.In("en", berlin), Invoice: &sale.Invoice{
		Number: 7, Printed: "R2027-0007", Purchase: "order", At: newYear, Currency: "EUR", Lines: lines,
		PayUntil: newYear + (14 * 24 * time.Hour).Milliseconds(), Account: house, To: firm,
		Reference: "RF097", Facts: &sale.InvoiceFacts{Sold: "2027-01-01"},
	}}
	i.Payable, i.ToPay = i.Invoice, max(0, i.Total())
	if change != nil {
		change(i)
	}
	return i
}

// examples returns the papers that tests name.
func examples() map[string]*ticket.Invoice {
	corrected := []*sale.Invoice{{Printed: "R2027-0005"}, {Printed: "R2027-0006"}}
	paid := []sale.PaymentShare{{Means: sale.Online, Amount: 10500}}
	return map[string]*ticket.Invoice{
		"sale": paper(nil, seats(3, 3500, 700), seats(1, 350, 1900)),
		"gift card pays": paper(func(i *ticket.Invoice) {
			i.ToPay, i.Facts.Paid = 5500, []sale.PaymentShare{{Means: sale.Gift, Amount: 5000}}
		}, seats(3, 3500, 700)),
		"gift card sold":  paper(nil, seats(1, 3500, 700), giftCard(5000)),
		"gift card alone": paper(nil, giftCard(5000)),
		"second invoice":  paper(func(i *ticket.Invoice) { i.ToPay, i.Facts.Earlier = 14000, 10500 }, seats(1, 3500, 700)),
		"credit note": paper(func(i *ticket.Invoice) {
			i.ToPay, i.Facts.Earlier, i.Corrected = 7000, 10500, corrected
		}, seats(-1, 3500, 700)),
		"refund": paper(func(i *ticket.Invoice) {
			i.Facts = &sale.InvoiceFacts{Earlier: 10500, Paid: paid, Refunded: 3500}
		}, seats(-1, 3500, 700)),
		"refund by staff": paper(func(i *ticket.Invoice) {
			i.ToPay, i.Facts = -3500, &sale.InvoiceFacts{Earlier: 10500, Paid: paid}
		}, seats(-1, 3500, 700)),
		"to a gift card while staff owe": paper(func(i *ticket.Invoice) {
			shares := []sale.PaymentShare{{Means: sale.Gift, Amount: 7000}, {Means: sale.Cash, Amount: 3500}}
			i.ToPay, i.Facts = -3500, &sale.InvoiceFacts{Earlier: 7000, Paid: shares, ToGiftCard: 3500}
		}, seats(-1, 3500, 700)),
		"failed refund": paper(func(i *ticket.Invoice) {
			i.Facts = &sale.InvoiceFacts{Earlier: 10500, Paid: paid, Owed: 3500}
		}, seats(-1, 3500, 700)),
		"old refund":          paper(func(i *ticket.Invoice) { i.Facts = nil }, seats(-1, 3500, 700)),
		"old refund by staff": paper(func(i *ticket.Invoice) { i.Facts, i.ToPay = nil, -3500 }, seats(-1, 3500, 700)),
		"paid and readdressed": paper(func(i *ticket.Invoice) {
			i.Facts = &sale.InvoiceFacts{Earlier: 10500, Paid: paid}
		}, seats(-3, 3500, 700)),
		"exempt": paper(func(i *ticket.Invoice) {
			i.Account.VATNumber, i.Account.TaxNumber, i.Account.Exemption = "", "27/123/45678", exemption
		}, seats(2, 2000, 0)),
		"no number": paper(func(i *ticket.Invoice) { i.Account.VATNumber = "" }, seats(2, 2000, 0)),
		"old": paper(func(i *ticket.Invoice) {
			i.Facts, i.Lines[0].Day, i.Account.VATNumber = nil, "", "St.-Nr. 27/123/45678"
			i.To = remittance.Address{Name: "A School", Postcode: "N1", Town: "London", Country: "UK"}
		}, seats(2, 2000, 700)),
		"earlier cent": paper(func(i *ticket.Invoice) {
			i.VAT = []sale.Tax{{Rate: 700, Amount: 1}}
		}, seats(1, 2000, 0)),
		"yen": paper(func(i *ticket.Invoice) {
			i.Currency, i.VAT = "JPY", []sale.Tax{{Rate: 1000, Gross: -1100, Amount: -101}}
		}, seats(-1, 1100, 1000)),
		"markup": paper(func(i *ticket.Invoice) {
			i.To.Name, i.Lines[0].Name = "</ram:Name>&amp;\x00]]>", "<script>\"x\"</script>\xff"
		}, seats(1, 2000, 700)),
	}
}

// withRandomPapers adds the papers of random orders to the examples. Each order changes a few times, and its first
// papers may be of the version that rounded each alone.
func withRandomPapers(orders int) map[string]*ticket.Invoice {
	all := examples()
	for seed := range orders {
		r := rand.New(rand.NewPCG(uint64(seed), 46))
		account, to := house, firm
		account.VATNumber = oneOf(r, "DE123456789", "CHE-123.456.788 MWST", "EL 123456789", "SIREN 123 456 789", "")
		account.TaxNumber, account.Exemption = oneOf(r, "", "27/123/45678"), oneOf(r, "", exemption)
		to.VATNumber, to.Country = oneOf(r, "", "ATU12345678", "none"), oneOf(r, "AT", "CH", "XK", "UK")
		rates := oneOf(r, []int{0}, []int{810}, []int{0, 50, 260, 700, 1000, 1900, 2700})
		if account.VATNumber+account.TaxNumber == "" {
			rates = []int{0}
		}
		goods := []sale.InvoiceLine{giftCard(1 + r.Int64N(20000))}
		for range 1 + r.IntN(7) {
			goods = append(goods, seats(0, r.Int64N(oneOf[int64](r, 1, 4, 500, 30000)), oneOf(r, rates...)))
		}
		currency, lang, old := oneOf(r, "EUR", "CHF", "JPY"), oneOf(r, i18n.Languages...), r.IntN(4)
		var earlier sale.Invoices
		var total, paid int64
		for k := range goods {
			goods[k].Quantity = 0
		}
		for step := range 1 + r.IntN(5) {
			var lines []sale.InvoiceLine
			for k := range goods {
				if now := r.Int64N(oneOf[int64](r, 2, 5, 900)); now != goods[k].Quantity && r.IntN(2) == 0 {
					lines = append(lines, goods[k])
					lines[len(lines)-1].Quantity, goods[k].Quantity = now-goods[k].Quantity, now
				}
			}
			if len(lines) == 0 {
				continue
			}
			i := paper(nil, lines...)
			i.Words, i.Account, i.To, i.Currency = i18n.In(lang, berlin), account, to, currency
			i.Facts.Earlier, i.Facts.Paid = total, []sale.PaymentShare{{Means: sale.Bank, Amount: paid}}
			total += i.Total()
			i.ToPay, i.VAT = total-paid, taxesLeft(goods, earlier)
			if step < old {
				i.Facts, i.VAT = nil, nil
			}
			paid, earlier = r.Int64N(total+1), append(earlier, *i.Invoice)
			all[fmt.Sprintf("order %d paper %d", seed, step)] = i
		}
	}
	return all
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// taxesLeft returns the VAT of an order less that of its papers.
func taxesLeft(order []sale.InvoiceLine, earlier sale.Invoices) []sale.Tax {
	byRate := map[int]sale.Tax{}
	for _, tax := range (&sale.Invoice{Lines: order}).Taxes() {
		byRate[tax.Rate] = tax
	}
	for k := range earlier {
		for _, tax := range earlier[k].Taxes() {
			left := byRate[tax.Rate]
			byRate[tax.Rate] = sale.Tax{Rate: tax.Rate, Gross: left.Gross - tax.Gross, Amount: left.Amount - tax.Amount}
		}
	}
	taxes := []sale.Tax{}
	for _, rate := range slices.Sorted(maps.Keys(byRate)) {
		if tax := byRate[rate]; tax.Gross != 0 || tax.Amount != 0 {
			taxes = append(taxes, tax)
		}
	}
	return taxes
}

// planted returns copies of the sale with one fault each, by the rule that they break.
func planted() map[string]string {
	faulty, file := map[string]string{}, string(examples()["sale"].XML())
	for rule, change := range map[string][2]string{
		"BR-CO-10": {"LineTotalAmount>101.07", "LineTotalAmount>101.08"},
		"BR-CO-14": {">7.43<", ">7.44<"},
		"BR-CO-15": {"GrandTotalAmount>108.50", "GrandTotalAmount>108.51"},
		"BR-CO-16": {"DuePayableAmount>108.50", "DuePayableAmount>108.49"},
		"BR-S-02":  {`schemeID="VA">DE`, `schemeID="XX">DE`},
		"BR-S-08":  {"BasisAmount>98.13", "BasisAmount>98.12"},
		"BR-S-09":  {"CalculatedAmount>6.87", "CalculatedAmount>7.88"},
	} {
		faulty[rule] = strings.Replace(file, change[0], change[1], 1)
	}
	return faulty
}
