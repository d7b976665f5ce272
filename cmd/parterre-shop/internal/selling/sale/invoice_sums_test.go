package sale

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestNetAmountsAddUpOnInvoicesAndCreditNotes(t *testing.T) {
	random := rand.New(rand.NewPCG(4, 6))
	for range 500 {
		var bill Bill
		for range 1 + random.IntN(5) {
			rate := []int{0, 260, 810, 2000}[random.IntN(4)]
			bill.add(&BillLine{Quantity: 1 + random.Int64N(30), Price: random.Int64N(9000), VAT: rate})
		}
		all := Invoices{{Lines: Invoices{}.linesOf(bill)}}
		for k := range bill { // one of each line goes back
			back := bill[k]
			back.Quantity, bill[k].Quantity = -1, bill[k].Quantity-1
			all = append(all, Invoice{Lines: all.linesOf(Bill{back}), VAT: all.taxesLeft(bill)})
		}
		for _, i := range all {
			sums, nets, net := i.Sums(), map[int]int64{}, int64(0)
			for _, l := range sums.Lines {
				nets[l.VAT], net = nets[l.VAT]+l.Net, net+l.Net
				if off := l.Net - l.Quantity*l.NetPrice; max(off, -off) > max(l.Quantity, -l.Quantity)/2+2 {
					t.Fatalf("the net price does not fit: %+v", l)
				}
			}
			isOff := slices.ContainsFunc(sums.Taxes, func(tax Tax) bool { return nets[tax.Rate] != tax.Gross-tax.Amount })
			if isOff || net != sums.Net || net+sums.VAT != i.Total() {
				t.Fatalf("%+v", sums)
			}
		}
	}
}

func TestACreditNoteNamesTheInvoicesThatItTakesFrom(t *testing.T) {
	paper := func(number, stalls, balcony int64) Invoice {
		return Invoice{Number: number, Lines: Invoices{}.linesOf(Bill{
			{Category: "stalls", Quantity: stalls, Price: 50}, {Category: "balcony", Quantity: balcony, Price: 80},
		})}
	}
	upgraded := Invoices{paper(1, 3, 0), paper(2, -1, 1)}
	readdressed := append(slices.Clone(upgraded), paper(3, -2, -1), paper(4, 2, 1))
	for _, c := range []struct {
		earlier Invoices
		credit  Invoice
		want    []int64
	}{
		{upgraded, paper(9, -1, 0), []int64{1}},
		{upgraded, paper(9, 0, -1), []int64{2}},
		{upgraded, paper(9, -2, -1), []int64{1, 2}},
		{readdressed, paper(9, -2, -1), []int64{4}},
	} {
		if got := c.earlier.correctedBy(&c.credit); !slices.Equal(got, c.want) {
			t.Errorf("%+v corrects %v, want %v", c.credit.Lines, got, c.want)
		}
	}
}
