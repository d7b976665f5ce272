package orders

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const tillPath = "/staff/till"

func rememberTill(v *frame.Visit, name string) { v.SetCookie(cookies.Till, url.QueryEscape(name)) }

func nameTill(v *frame.Visit) error {
	name := typed.Name(v.Field("till"))
	if !frame.IsTillName(name) {
		return frame.InvalidAt("till", "A till needs a name of at most %s characters.", frame.MaxTillName)
	}
	rememberTill(v, name)
	v.SetCookie(cookies.TillWaives, url.QueryEscape(v.Field("waives")))
	return v.Done(tillPath, "This browser is the till %s now.", name)
}

// meansNames are what staff call the means of payment.
var meansNames = map[string]string{
	sale.Cash: "Cash", sale.Terminal: "Card", sale.Bank: "Bank transfer", sale.Gift: "Gift card",
	sale.Credit: "Moved between orders", sale.OldTill: "At the till",
	sale.Opening: "Paid in the old system",
}

// drawerView is a drawer with its rows, the newest first.
type drawerView struct {
	*sale.Drawer
	Rows  []paymentRow
	NewID string
}

// paymentRow is a payment with its note.
type paymentRow struct {
	sale.Payment
	Note, MeansName string
	CanSwap         bool
}

func paymentRows(v *frame.Visit, all sale.Payments) (rows []paymentRow, err error) {
	isValid := map[string]bool{}
	for _, m := range all.Valid() {
		isValid[m.ID] = true
	}
	for i := len(all) - 1; i >= 0; i-- {
		m := &all[i]
		note, err := v.Sale.PaymentNote(m)
		if err != nil {
			return nil, err
		}
		if m.Corrects != "" {
			note = v.T("Correction")
		}
		canSwap := m.Purchase != "" && m.Closing == "" && isValid[m.ID]
		name := v.T(meansNames[m.Means])
		if isOwnCash := m.Purchase == "" && m.Means == sale.Cash; isOwnCash && m.Amount > 0 {
			name = v.T("Paid in")
		} else if isOwnCash {
			name = v.T("Paid out")
		}
		rows = append(rows, paymentRow{*m, note, name, canSwap})
	}
	return rows, nil
}

// differenceOf returns by how much a closing's cash was wrong, in words.
func differenceOf(v *frame.Visit, closing *sale.Payment) string {
	switch {
	case closing.Amount < 0:
		return v.T("%s are missing.", v.Money(-closing.Amount, closing.Currency))
	case closing.Amount > 0:
		return v.T("%s are too much.", v.Money(closing.Amount, closing.Currency))
	}
	return v.T("The cash is right.")
}

// tillPage is a till's evening, in each currency of the shop.
type tillPage struct {
	Waives   bool // each sale begins without the fee per order
	Drawers  []drawerView
	Tills    []string
	Closings sale.Payments
	Till     string // that this browser is
}

// Difference returns by how much a closing's cash was wrong, in words.
func (*tillPage) Difference(v *frame.Visit, closing *sale.Payment) string {
	return differenceOf(v, closing)
}

func showTill(v *frame.Visit) (err error) {
	const closingsOfPage = 60
	ctx, p := v.R.Context(), &tillPage{Till: frame.TillOf(v), Waives: frame.TillWaives(v)}
	currencies, err := v.Sale.TillCurrencies(ctx, p.Till)
	if err != nil {
		return err
	}
	for _, currency := range currencies {
		d := drawerView{NewID: rand.Text()}
		if d.Drawer, err = v.Sale.OpenDrawer(ctx, p.Till, currency); err != nil {
			return err
		}
		if d.Rows, err = paymentRows(v, d.Payments); err != nil {
			return err
		}
		p.Drawers = append(p.Drawers, d)
	}
	if p.Tills, err = v.Sale.Tills(ctx); err != nil {
		return err
	}
	if p.Closings, err = v.Sale.Closings(ctx, closingsOfPage); err != nil {
		return err
	}
	rememberTill(v, p.Till)
	return v.ShowTitled("till", v.T("Cash-up: till %s", p.Till), p)
}

// readPaid reads the field “Amount”, which must be more than 0.
func readPaid(v *frame.Visit, currency string) (int64, error) {
	amount, err := v.AmountField("amount", "“Amount”", currency)
	if err == nil && amount == 0 {
		err = frame.InvalidAt("amount", "“Amount” must be more than 0.")
	}
	return amount, err
}

// seenAmount reads a sum that stood on a form's page.
func seenAmount(v *frame.Visit, field string) (int64, error) {
	amount, err := strconv.ParseInt(v.Field(field), 10, 64)
	if err != nil {
		return 0, frame.ErrIncomplete
	}
	return amount, nil
}

// drawerRow returns the row that a form of the till's page begins. The form names its till: another tab may have given
// the browser another name since.
func drawerRow(v *frame.Visit, kind string) (m sale.Payment, err error) {
	const maxID = 40
	id := v.Field("id")
	m = sale.Payment{ID: kind + "-" + id, Currency: v.Field("currency"), Till: v.Field("drawer"), Who: v.Me.Key}
	if id == "" || len(id) > maxID || len(m.Currency) != len("CHF") || !frame.IsTillName(m.Till) {
		err = frame.ErrIncomplete
	}
	return m, err
}

func moveCash(v *frame.Visit) error {
	m, err := drawerRow(v, "cash")
	if err != nil {
		return err
	}
	if m.Amount, err = readPaid(v, m.Currency); err != nil {
		return err
	}
	note, money, done := v.Field("note"), v.Money(m.Amount, m.Currency), "%s are paid in."
	if utf8.RuneCountInString(note) > maxNote {
		return frame.InvalidAt("note", "“Note” may have %s characters.", maxNote)
	}
	if v.Field("do") == "out" {
		m.Amount, done = -m.Amount, "%s are paid out."
	}
	if err := v.Sale.MoveCash(m, note); errors.Is(err, sale.ErrNotInDrawer) {
		return frame.InvalidAt("amount", "The drawer has less than %s. Correct the amount, or first book the missing "+
			"cash with “Paid in”.", money)
	} else if err != nil {
		return err
	}
	return v.Done(tillPath, done, money)
}

func swapMeans(v *frame.Visit) error {
	err := v.Sale.SwapMeans(v.Field("payment"), v.Me.Key)
	if errors.Is(err, sale.ErrClosed) {
		return frame.Refuse(http.StatusConflict, "The till was closed since this payment, and a closing never changes.")
	}
	if err != nil {
		return err
	}
	return v.Done(tillPath, "The payment is corrected.")
}

func closeTill(v *frame.Visit) error {
	closing, err := drawerRow(v, "closing")
	if err != nil {
		return err
	}
	expected, err := seenAmount(v, "expected")
	if err != nil {
		return err
	}
	counted, err := v.AmountField("counted", "“Cash counted”", closing.Currency)
	if err != nil {
		return err
	}
	closing.Amount = counted - expected
	if !v.IsSure() {
		return v.Ask(v.T("Close the till %s?", closing.Till), v.T("Yes, close it"), differenceOf(v, &closing),
			v.T("The next evening begins with %s. A closing never changes.", v.Money(counted, closing.Currency)))
	}
	err = v.Sale.CloseTill(closing, counted, expected)
	if errors.Is(err, sale.ErrSumChanged) {
		return frame.Refuse(http.StatusConflict, "Cash has moved at this till meanwhile. Count again.")
	}
	if err != nil {
		return err
	}
	return v.Done(tillPath+"/closings/"+url.PathEscape(closing.ID), "The till is closed.")
}

func showClosing(v *frame.Visit) (err error) {
	var d drawerView
	d.Drawer, err = v.Sale.ClosedDrawer(v.R.Context(), v.R.PathValue("closing"))
	if errors.Is(err, sale.ErrNotFound) {
		return frame.Refuse(http.StatusNotFound, "There is no such closing.")
	}
	if err != nil {
		return err
	}
	if d.Rows, err = paymentRows(v, d.Payments); err != nil {
		return err
	}
	return v.ShowTitled("till", v.T("Closing of the till %s", d.Till), &tillPage{Drawers: []drawerView{d}})
}

// readMeans reads how staff have moved money, and at which till. Without a choice it is the usual means.
func readMeans(v *frame.Visit, usual string) (means, till string, err error) {
	means = cmp.Or(v.Field("means"), usual)
	switch means {
	case sale.Cash, sale.Terminal:
		return means, frame.TillOf(v), nil
	case sale.Bank:
		return means, "", nil
	}
	return "", "", frame.ErrIncomplete
}
