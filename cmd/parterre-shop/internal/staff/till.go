package staff

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/personal/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

const tillPath = "/staff/till"

const (
	firstTill   = "1"
	maxTillName = 40
)

// Till returns the name of the till that this browser is.
func (v *Visit) Till() string {
	if cookie, err := v.R.Cookie(cookies.Till.Name); err == nil {
		if name, err := url.QueryUnescape(cookie.Value); err == nil && isTillName(name) {
			return name
		}
	}
	return firstTill
}

func isTillName(name string) bool {
	return name != "" && utf8.ValidString(name) && utf8.RuneCountInString(name) <= maxTillName && name == typed.Name(name)
}

func (v *Visit) rememberTill(name string) { v.setCookie(v.W, cookies.Till, url.QueryEscape(name)) }

func (v *Visit) nameTill() error {
	name := typed.Name(v.text("till"))
	if !isTillName(name) {
		return invalidAt("till", "A till needs a name of at most %s characters.", maxTillName)
	}
	v.rememberTill(name)
	return v.Done(tillPath, "This browser is the till %s now.", name)
}

// meansNames are what staff call the means of payment.
var meansNames = map[string]string{
	sale.Cash: "Cash", sale.Terminal: "Card", sale.Bank: "Bank transfer", sale.Gift: "Gift card",
	sale.Credit: "Moved between orders", sale.OldTill: "At the till",
}

// Means returns the name of a means of payment.
func (v *Visit) Means(means string) string { return v.T(meansNames[means]) }

// drawerView is a drawer with its rows, the newest first.
type drawerView struct {
	*sale.Drawer
	Rows  []paymentRow
	NewID string
}

// paymentRow is a payment with its note.
type paymentRow struct {
	sale.Payment
	Note    string
	CanSwap bool
}

func (v *Visit) paymentRows(all sale.Payments) (rows []paymentRow, err error) {
	isValid := map[string]bool{}
	for _, m := range all.Valid() {
		isValid[m.ID] = true
	}
	for i := len(all) - 1; i >= 0; i-- {
		m := &all[i]
		note, err := v.Sale.Note(m)
		if err != nil {
			return nil, err
		}
		if m.Corrects != "" {
			note = v.T("Correction")
		}
		rows = append(rows, paymentRow{*m, note, m.Purchase != "" && m.Closing == "" && isValid[m.ID]})
	}
	return rows, nil
}

// Difference returns by how much a closing's cash was wrong, in words.
func (v *Visit) Difference(closing *sale.Payment) string {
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
	Drawers  []drawerView
	Tills    []string
	Closings sale.Payments
}

func (v *Visit) showTill() (err error) {
	const closingsOfPage = 60
	ctx, p := v.R.Context(), &tillPage{}
	currencies, err := v.Sale.TillCurrencies(ctx, v.Till())
	if err != nil {
		return err
	}
	for _, currency := range currencies {
		d := drawerView{NewID: rand.Text()}
		if d.Drawer, err = v.Sale.OpenDrawer(ctx, v.Till(), currency); err != nil {
			return err
		}
		if d.Rows, err = v.paymentRows(d.Payments); err != nil {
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
	v.rememberTill(v.Till())
	return v.showAs("till", v.T("Till %s", v.Till()), p)
}

// money reads an amount from a form. name is what the form calls it.
func (v *Visit) money(field, name, currency string) (int64, error) {
	amount, err := words.ReadAmount(v.text(field), currency)
	if err != nil {
		return 0, invalidAt(field, "%s %s.", phrase(name), err)
	}
	return amount, nil
}

// seen reads a sum that stood on a form's page.
func (v *Visit) seen(field string) (int64, error) {
	amount, err := strconv.ParseInt(v.text(field), 10, 64)
	if err != nil {
		return 0, errIncomplete
	}
	return amount, nil
}

// drawerRow returns the row that a form of the till's page begins. The form names its till: another tab may have given
// the browser another name since.
func (v *Visit) drawerRow(kind string) (m sale.Payment, err error) {
	const longestID = 40
	id := v.text("id")
	m = sale.Payment{ID: kind + "-" + id, Currency: v.text("currency"), Till: v.text("drawer"), Who: v.Me.Key}
	if id == "" || len(id) > longestID || len(m.Currency) != len("CHF") || !isTillName(m.Till) {
		err = errIncomplete
	}
	return m, err
}

func (v *Visit) moveCash() error {
	m, err := v.drawerRow("cash")
	if err != nil {
		return err
	}
	if m.Amount, err = v.money("amount", "“Amount”", m.Currency); err != nil {
		return err
	}
	if m.Amount == 0 {
		return invalidAt("amount", "“Amount” must be more than 0.")
	}
	note, money, done := v.text("note"), v.Money(m.Amount, m.Currency), "%s are put in."
	if utf8.RuneCountInString(note) > maxNote {
		return invalidAt("note", "“Note” may have %s characters.", maxNote)
	}
	if v.text("do") == "out" {
		m.Amount, done = -m.Amount, "%s are taken out."
	}
	if err := v.Sale.MoveCash(m, note); err != nil {
		return err
	}
	return v.Done(tillPath, done, money)
}

func (v *Visit) swapMeans() error {
	err := v.Sale.SwapMeans(v.text("payment"), v.Me.Key)
	if errors.Is(err, sale.ErrClosed) {
		return &refusal{http.StatusConflict, "The till was closed since this payment, and a closing never changes."}
	}
	if err != nil {
		return err
	}
	return v.Done(tillPath, "The payment is corrected.")
}

func (v *Visit) closeTill() error {
	closing, err := v.drawerRow("closing")
	if err != nil {
		return err
	}
	expected, err := v.seen("expected")
	if err != nil {
		return err
	}
	counted, err := v.money("counted", "“Cash counted”", closing.Currency)
	if err != nil {
		return err
	}
	if closing.Amount = counted - expected; !v.isSure() {
		return v.ask(v.T("Close the till %s?", closing.Till), v.T("Yes, close it"), v.Difference(&closing),
			v.T("The next evening begins with %s. A closing never changes.", v.Money(counted, closing.Currency)))
	}
	err = v.Sale.CloseTill(closing, counted, expected)
	if errors.Is(err, sale.ErrSumChanged) {
		return &refusal{http.StatusConflict, "Cash has moved at this till meanwhile. Count again."}
	}
	if err != nil {
		return err
	}
	return v.Done(tillPath+"/closings/"+url.PathEscape(closing.ID), "The till is closed.")
}

func (v *Visit) showClosing() (err error) {
	var d drawerView
	d.Drawer, err = v.Sale.ClosedDrawer(v.R.Context(), v.R.PathValue("closing"))
	if errors.Is(err, sale.ErrNotFound) {
		return &refusal{http.StatusNotFound, "There is no such closing."}
	}
	if err != nil {
		return err
	}
	if d.Rows, err = v.paymentRows(d.Payments); err != nil {
		return err
	}
	return v.showAs("till", v.T("Closing of the till %s", d.Till), &tillPage{Drawers: []drawerView{d}})
}

// means reads how staff have moved money, and at which till. Without a choice it is the usual means.
func (v *Visit) means(usual string) (means, till string, err error) {
	switch means = cmp.Or(v.text("means"), usual); means {
	case sale.Cash, sale.Terminal:
		return means, v.Till(), nil
	case sale.Bank:
		return means, "", nil
	}
	return "", "", errIncomplete
}
