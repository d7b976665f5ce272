package orders

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// bankPage takes banks' files, and lists the transfers that were not certain.
type bankPage struct {
	Read      *bankReport // of the last file; nil = none was read
	Transfers []openTransfer
	Strangers []string // the transfers of this page that nothing ties to an invoice
	More      int      // how many come before the next page; 0 = there is none
	Layouts   []bankimport.Layout
}

type openTransfer struct{ bankimport.Entry }

// Numbers returns the numbers of the proposed invoices, as staff would type them; "" = they have to.
func (t *openTransfer) Numbers() string {
	var numbers []string
	for i := 0; i < len(t.Proposed) && !t.NeedsCare; i++ {
		numbers = append(numbers, t.Proposed[i].Printed)
	}
	return strings.Join(numbers, ", ")
}

func showBank(v *frame.Visit) error {
	const ofPage = 100
	skip, err := v.CountField("skip")
	if err != nil {
		return err
	}
	ctx, p := v.R.Context(), &bankPage{}
	listed, err := v.Bank.Listed(ctx, skip, ofPage+1)
	if err != nil {
		return err
	}
	if len(listed) > ofPage {
		listed, p.More = listed[:ofPage], skip+ofPage
	}
	for i := range listed {
		p.Transfers = append(p.Transfers, openTransfer{listed[i]})
		if listed[i].IsStranger {
			p.Strangers = append(p.Strangers, listed[i].ID)
		}
	}
	if p.Layouts, err = v.Bank.Layouts(ctx); err != nil {
		return err
	}
	if p.Read, err = readBankReport(v); err != nil {
		return err
	}
	return v.Show("bank", "Bank import", p)
}

// bankReport is a page of what became of a file's rows.
type bankReport struct {
	*bankimport.Report
	Booked, Listed, Known, Ignored int
	Shown                          []*bankimport.Line
	More                           int // how many come before the next page; 0 = there is none
}

// readBankReport returns the report that the request names; nil = there is none.
func readBankReport(v *frame.Visit) (*bankReport, error) {
	r, err := v.Bank.Report(v.R.Context(), v.Field("read"))
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, nil
	}
	return &bankReport{
		Report: r, Booked: r.Count(bankimport.Booked), Listed: r.Count(bankimport.Listed), Known: r.Count(bankimport.Known),
		Ignored: r.Count(bankimport.Ignored),
	}, nil
}

func showBankRows(v *frame.Visit) error {
	const ofPage = 500
	skip, err := v.CountField("skip")
	if err != nil {
		return err
	}
	r, err := readBankReport(v)
	if err != nil {
		return err
	}
	if r == nil {
		return frame.Refuse(http.StatusNotFound, "The rows of this file are not kept any more. Read the file again.")
	}
	r.Shown = r.Lines[min(skip, len(r.Lines)):]
	if len(r.Shown) > ofPage {
		r.Shown, r.More = r.Shown[:ofPage], skip+ofPage
	}
	return v.Show("bank-rows", "The rows of the bank’s file", r)
}

// readBankFile reads a file, or keeps it until its columns are named. The form may name a layout that is to be changed.
func readBankFile(v *frame.Visit) error {
	content, err := v.FileField("file")
	if err != nil {
		return err
	}
	if len(content) == 0 {
		return frame.InvalidAt("file", "Choose the file that you have downloaded from your bank.")
	}
	layouts, err := v.Bank.Layouts(v.R.Context())
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(layouts, func(l bankimport.Layout) bool { return l.Layout == v.Field("change") }); i >= 0 {
		if layouts[i].ColumnsIn(content, layouts) == nil {
			return frame.InvalidAt("file", "This file does not have these columns. Nothing was read.")
		}
		return askForColumns(v, content, layouts[i])
	}
	file, err := bankimport.Parse(content, layouts)
	if _, is := errors.AsType[*bankfile.Unsure](err); is {
		return askForColumns(v, content)
	}
	if err != nil {
		return frame.InvalidAt("file", "%s", faultOfFile(err))
	}
	if unsure := bankimport.ToConfirm(file, layouts); len(unsure) > 0 {
		return askForColumns(v, content, unsure...)
	}
	return importFile(v, file)
}

// faultOfFile returns what staff read about an error of [bankfile.Read].
func faultOfFile(err error) *i18n.Text {
	inLine, is := errors.AsType[*bankfile.LineError](err)
	if !is {
		return i18n.NewText("The file %s. Nothing was read.", err)
	}
	text := i18n.NewText("Line %s %s. Nothing was read.", inLine.Line, inLine.Err)
	if inLine.Name != "" {
		text = i18n.NewText("In the file %s: %s", inLine.Name, text)
	}
	return text
}

func importFile(v *frame.Visit, file *bankfile.File) error {
	r, err := v.Bank.Read(v.R.Context(), file, v.Me.Key)
	if err != nil {
		return err
	}
	booked := r.Count(bankimport.Booked)
	return v.Done(bankPath+"?read="+r.ID, "%s. Booked by their reference: %s.",
		v.Count(booked+r.Count(bankimport.Listed), "new payment"), booked)
}

// bookTransfer books a listed transfer, unless it has got a warning since the form was shown.
func bookTransfer(v *frame.Visit) error {
	needsCare, err := v.Bank.NeedsCare(v.R.Context(), v.Field("transfer"))
	if err != nil {
		return err
	}
	if needsCare && v.Field("unwarned") != "" {
		return frame.Refuse(http.StatusConflict, "A later file has cast doubt on this payment. Look at the list again.")
	}
	switch err := v.Bank.Book(v.R.Context(), v.Field("transfer"), v.Field("invoices"), v.Me.Key); {
	case errors.Is(err, bankimport.ErrNoInvoice):
		return frame.InvalidAt("invoices", "Type the number of an invoice in this currency, or several numbers with commas.")
	case errors.Is(err, bankimport.ErrGone):
		return frame.Refuse(http.StatusConflict, "This payment is booked or ignored already.")
	case err != nil:
		return err
	}
	purchases, err := v.Bank.TypedPurchases(v.R.Context(), v.Field("invoices"))
	if err != nil {
		return err
	}
	return v.Done(bankPath, "%s", bookingOutcome(v, purchases))
}

// bookingOutcome says what the booking of the form's transfer has done to some purchases. One may be named twice.
func bookingOutcome(v *frame.Visit, purchases []*sale.Purchase) string {
	var amount, open, tooMuch int64
	for i, p := range purchases {
		if !slices.ContainsFunc(purchases[:i], func(other *sale.Purchase) bool { return other.ID == p.ID }) {
			amount += p.OfTransfer(v.Field("transfer"))
			open, tooMuch = open+max(0, p.Outstanding), tooMuch+p.ToGiveBack()
		}
	}
	currency, outcome := purchases[0].Currency, v.T("The payment is booked.")
	if amount < 0 {
		outcome = v.T("It is booked that %s have gone back through the bank.", v.Money(-amount, currency))
	}
	if open > 0 {
		outcome += " " + v.T("%s are open now.", v.Money(open, currency))
	}
	if tooMuch > 0 {
		outcome += " " + v.T("%s are too much: refund or keep them under Open items.", v.Money(tooMuch, currency))
	}
	return outcome
}

func setAside(v *frame.Visit) error {
	ids := v.R.PostForm["transfer"]
	if !v.IsSure() {
		return v.Ask(v.T("Ignore %s?", v.Count(len(ids), "payment")), v.T("Yes, ignore"),
			v.T("No invoice gets this money. It leaves the list, and does not come back with the next file."))
	}
	if err := v.Bank.SetAside(v.R.Context(), ids); err != nil {
		return err
	}
	v.Record(i18n.NewText("Bank payments ignored: %s", len(ids)))
	return v.Done(bankPath, "Ignored: %s.", v.Count(len(ids), "payment"))
}
