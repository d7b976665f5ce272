package einvoice

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// The standard's categories of VAT. A file with the category outside may have no other one, and no VAT numbers.
const (
	taxed   = "S"
	exempt  = "E"
	outside = "O"
)

// sums are an invoice's figures as the standard has them. A credit note's have the opposite sign.
type sums struct {
	lines  []line
	groups []group
	// untaxed is the category of all lines without VAT.
	untaxed              string
	net, vat, total, due int64 // total - net - vat is the rounding
}

type line struct {
	name, day     string
	rate          int
	quantity, net int64
}

// group is the lines of one rate.
type group struct {
	rate     int
	net, vat int64
}

func (p *Paper) sums() *sums {
	stated, sign := p.Sums(), int64(1)
	if p.IsCredit() {
		sign = -1
	}
	s := &sums{untaxed: outside, total: sign * stated.Total, vat: sign * stated.VAT, due: p.due(stated)}
	if statesVAT(p.Invoice) || p.HasExempt() && p.Account.Exemption != "" && hasTaxNumber(&p.Account) {
		s.untaxed = exempt
	}
	nets := map[int]int64{}
	for _, l := range stated.Lines {
		if l.Net*signOf(l.Quantity) < 0 { // no price may be below 0, so these cents get a line of their own
			l.Net = 0
		}
		name := cmp.Or(strings.ReplaceAll(strings.TrimSpace(l.Name), "\n", " · "), l.Event)
		s.lines = append(s.lines, line{name, l.Day, l.VAT, sign * l.Quantity, sign * l.Net})
		nets[l.VAT] += sign * l.Net
	}
	if net, found := nets[0]; found {
		s.groups, s.net = []group{{net: net}}, net
	}
	taxes := slices.Clone(stated.Taxes)
	for _, l := range s.lines { // returned and new lines of a rate may add up to nothing
		if l.rate > 0 && !slices.ContainsFunc(taxes, func(t sale.Tax) bool { return t.Rate == l.rate }) {
			taxes = append(taxes, sale.Tax{Rate: l.rate})
		}
	}
	for _, tax := range taxes {
		g := group{tax.Rate, sign * baseOf(tax, p.Currency), sign * tax.Amount}
		net, hasLines := nets[g.rate]
		if rest := g.net - net; rest != 0 || !hasLines {
			s.lines = append(s.lines, line{p.T("einvoice_rounding"), "", g.rate, signOf(rest), rest})
		}
		s.groups, s.net = append(s.groups, g), s.net+g.net
	}
	return s
}

func signOf(n int64) int64 {
	if n < 0 {
		return -1
	}
	return 1
}

// baseOf returns the net amount of a tax. The standard allows the VAT to be less than one franc, euro or yen away from
// its share of that amount. A credit note that makes up for earlier roundings can be a whole yen away. Its net amount
// then moves towards the VAT, and the file states the difference as rounding.
func baseOf(tax sale.Tax, currency string) int64 {
	const hundredPercent = 100_00
	maxOff := int64(math.Pow10(i18n.Decimals(currency))) * hundredPercent * 99 / 100
	net, rate := tax.Gross-tax.Amount, int64(tax.Rate)
	off := tax.Amount*hundredPercent - net*rate
	if beyond := signOf(off)*off - maxOff; beyond > 0 {
		net += signOf(off) * ((beyond + rate - 1) / rate)
	}
	return net
}

// due returns how much of an invoice is still to be paid. Of a credit note it is all that has not gone back yet: what
// staff give back, and what the buyer takes off an unpaid invoice. The PDF file sets money that is yet to go back off
// against a later invoice. Here it stays due on its credit note, and so does not count as paid on that invoice.
func (p *Paper) due(stated *sale.Sums) int64 {
	if !p.IsCredit() {
		return min(stated.Total, stated.Due+p.Credited)
	}
	open, unpaid, owed := -stated.Total, p.UnpaidBefore, int64(0)
	if f := p.Facts; f != nil {
		open, unpaid, owed = max(0, open-f.Refunded-f.ToGiftCard), f.Earlier+f.GivenBack, f.Owed
		for _, paid := range f.Paid {
			unpaid -= paid.Amount
		}
	}
	byStaff := -stated.Due // may contain what they have yet to give back for an earlier credit note
	return min(open, max(0, unpaid)+byStaff+owed)
}
