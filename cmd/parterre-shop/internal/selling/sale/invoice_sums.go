package sale

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Prices in the shop include VAT, but an invoice also shows the amounts before VAT. This file works those out, and
// rounds them so that the lines add up to the totals.

// Sums are the figures of an invoice, for every form in which it is shown. Those of a credit note are below 0, except
// the prices.
type Sums struct {
	Lines []PricedLine
	Taxes []Tax // of each rate above 0
	// Net is the sum of the lines' Net, and VAT that of the taxes. Together they are the Total.
	Net, VAT, Total int64
	// Due is the part of the total that was still to pay, or to be given back by staff. The rest was settled.
	Due int64
}

// PricedLine is a line with its amounts before VAT.
type PricedLine struct {
	InvoiceLine
	NetPrice int64 // of one, rounded
	// Net and Gross are of the whole quantity. The Net of a rate's lines adds up to that rate's Gross less its VAT.
	Net, Gross int64
}

// Sums returns the figures of an invoice.
func (i *Invoice) Sums() *Sums {
	s := &Sums{Taxes: i.Taxes(), Total: i.Total()}
	// ToPay is of the whole purchase, so it is cut to the range between 0 and this invoice's total. A credit note's
	// total is below 0.
	lowest, highest := min(s.Total, 0), max(s.Total, 0)
	s.Due = min(max(i.ToPay, lowest), highest)

	// A line's VAT is what it adds to the VAT of its rate's running total. So rounding errors do not pile up. Both maps
	// have running totals by rate: the field VAT of a line is a rate, and not an amount.
	gross := map[int]int64{}
	vat := map[int]int64{}
	for _, l := range i.Lines {
		amount := l.Quantity * l.Price
		before := vat[l.VAT]
		gross[l.VAT] += amount
		vat[l.VAT] = signedVAT(gross[l.VAT], l.VAT)
		lineVAT := vat[l.VAT] - before
		s.Lines = append(s.Lines, PricedLine{
			InvoiceLine: l,
			NetPrice:    l.Price - signedVAT(l.Price, l.VAT),
			Net:         amount - lineVAT,
			Gross:       amount,
		})
	}

	// The stated VAT can differ from that of the lines, since a credit note may make up for the rounding of earlier
	// ones. The first line of the rate bears the difference.
	for _, tax := range s.Taxes {
		s.VAT += tax.Amount
		if k := slices.IndexFunc(s.Lines, func(l PricedLine) bool { return l.VAT == tax.Rate }); k >= 0 {
			s.Lines[k].Net -= tax.Amount - vat[tax.Rate]
		}
	}

	s.Net = s.Total - s.VAT
	return s
}

// signedVAT returns the VAT in an amount that may be below 0.
func signedVAT(amount int64, rate int) int64 {
	if amount < 0 {
		return -shows.VATIn(-amount, rate)
	}
	return shows.VATIn(amount, rate)
}

// IsExempt reports whether a line is a sale without VAT, for which the seller's note of an exemption gives the reason.
func (l *InvoiceLine) IsExempt() bool { return l.VAT == 0 && l.Price != 0 && !l.IsUntaxed }

// HasExempt reports whether a line of the invoice is exempt.
func (i *Invoice) HasExempt() bool {
	return slices.ContainsFunc(i.Lines, func(l InvoiceLine) bool { return l.IsExempt() })
}
