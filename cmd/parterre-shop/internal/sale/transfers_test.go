package sale_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/costtest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/fake"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store/storetest"
)

func TestEqualTransfersCostNoMoreThanOthers(t *testing.T) {
	const count = 2000
	shop := &sale.Sale{Store: storetest.Open(t, storetest.Database(t))}
	equal := func(format, name string) (all []bank.Transfer) {
		for i := range count {
			all = append(all, bank.Transfer{Amount: 500, Currency: "CHF", Format: format, Text: "Gift"})
			if name != "" {
				all[i].Name = fmt.Sprint(name, i)
			}
		}
		return all
	}
	reversed := equal("camt.054", "b")
	slices.Reverse(reversed)
	for _, c := range []struct {
		name string
		file []bank.Transfer
		want int
	}{
		{"a file", equal("camt.054", "a"), count},
		{"transfers with other names", equal("camt.054", "b"), count},
		{"these again in another order", reversed, 0},
		{"both files in another format", append(equal("csv", ""), equal("csv", "")...), 0},
		{"more than both", slices.Repeat(equal("csv", ""), 3), count},
	} {
		costtest.AtMost(t, 32, c.name, func() {
			done, err := shop.ImportTransfers(t.Context(), &bank.File{Parts: [][]bank.Transfer{c.file}}, "olga")
			if err != nil || done.New != c.want {
				t.Errorf("%s: %d new transfers, want %d: %v", c.name, done.New, c.want, err)
			}
		})
	}
}

// Each transfer reads all payments of its invoice.
func TestAFileBooksALimitedNumberOfTransfersForOneInvoice(t *testing.T) {
	c := newWorld(t).counter(t).pays(fake.Good)
	c.must(c.AskForInvoice(t.Context(), c.now(), school))
	invoices, err := c.InvoicesOf(t.Context(), c.finish(t, c.id))
	c.must(err)
	paid := []bank.Transfer{{Amount: 500, Currency: "CHF", Text: bank.Reference(invoices[0].Number)}}
	done, err := c.ImportTransfers(t.Context(), &bank.File{Parts: [][]bank.Transfer{slices.Repeat(paid, 60)}}, "olga")
	if c.must(err); done != (sale.Import{New: 60, Booked: 50}) {
		t.Errorf("%+v", done)
	}
}
