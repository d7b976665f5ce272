package orders

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
)

// bankPage takes banks' files, and lists the transfers that matched no invoice.
type bankPage struct {
	Transfers []openTransfer
	Strangers []string // the transfers of this page without a proposal
	More      int      // how many come before the next page; 0 = there is none
}

type openTransfer struct {
	sale.Transfer
	Proposed []sale.Unpaid
}

// Numbers returns the numbers of the proposed invoices, as staff would type them.
func (t *openTransfer) Numbers() string {
	var numbers []string
	for i := range t.Proposed {
		numbers = append(numbers, strconv.FormatInt(t.Proposed[i].Number, 10))
	}
	return strings.Join(numbers, ", ")
}

func showBank(v *desk.Visit) error {
	const ofPage = 100
	skip, err := v.CountField("skip")
	if err != nil {
		return err
	}
	transfers, err := v.Sale.OpenTransfers(v.R.Context(), skip, ofPage+1)
	if err != nil {
		return err
	}
	unpaid, err := v.Sale.UnpaidInvoices(v.R.Context())
	if err != nil {
		return err
	}
	p := &bankPage{}
	if len(transfers) > ofPage {
		transfers, p.More = transfers[:ofPage], skip+ofPage
	}
	for i := range transfers {
		t := openTransfer{transfers[i], transfers[i].Propose(unpaid)}
		if p.Transfers = append(p.Transfers, t); len(t.Proposed) == 0 {
			p.Strangers = append(p.Strangers, t.ID)
		}
	}
	return v.Show("bank", "Bank import", p)
}

func readBankFile(v *desk.Visit) error {
	content, err := v.FileField("file")
	if err != nil {
		return err
	}
	if len(content) == 0 {
		return desk.InvalidAt("file", "Choose the file that you have downloaded from your bank.")
	}
	ctx := v.R.Context()
	currency, err := v.Sale.InvoiceCurrency(ctx)
	if err != nil {
		return err
	}
	file, err := bank.Read(content, currency)
	if inLine, is := errors.AsType[*bank.LineError](err); is {
		return desk.InvalidAt("file", "Line %s %s. Nothing was read.", inLine.Line, inLine.Err)
	}
	if err != nil {
		return desk.InvalidAt("file", "The file %s. Nothing was read.", err)
	}
	done, err := v.Sale.ImportTransfers(ctx, file, v.Me.Key)
	if err != nil {
		return err
	}
	note := v.T("%s. Booked by their reference: %s.", v.Count(done.New, "new payment"), done.Booked)
	if file.Sums > 0 {
		note += " " + v.T("Entries that only add up several payments: %s. The bank’s camt.054 file has those payments.",
			file.Sums)
	}
	return v.Done(bankPath, "%s", note)
}

func bookTransfer(v *desk.Visit) error {
	var numbers []int64
	for _, text := range strings.FieldsFunc(v.Field("invoices"), func(r rune) bool { return !unicode.IsDigit(r) }) {
		number, _ := strconv.ParseInt(text, 10, 64) // no invoice has the number 0
		numbers = append(numbers, number)
	}
	if references := bank.References(v.Field("invoices")); len(references) > 0 {
		numbers = references
	}
	switch err := v.Sale.BookTransfer(v.R.Context(), v.Field("transfer"), numbers, v.Me.Key); {
	case errors.Is(err, sale.ErrNoSuchInvoice):
		return desk.InvalidAt("invoices", "Type the number of an invoice in this currency, or several numbers with commas.")
	case errors.Is(err, sale.ErrTransferGone):
		return desk.Refuse(http.StatusConflict, "This payment is booked or ignored already.")
	case err != nil:
		return err
	}
	return v.Done(bankPath, "The payment is booked.")
}

func setAside(v *desk.Visit) error {
	ids := v.R.PostForm["transfer"]
	if !v.IsSure() {
		return v.Ask(v.T("Ignore %s?", v.Count(len(ids), "payment")), v.T("Yes, ignore"),
			v.T("No invoice gets this money. It leaves the list, and does not come back with the next file."))
	}
	if err := v.Sale.SetAside(ids); err != nil {
		return err
	}
	return v.Done(bankPath, "Ignored: %s.", v.Count(len(ids), "payment"))
}
