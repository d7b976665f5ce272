package till

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// customer is the dialog that asks who buys.
type customer struct {
	For string // "customer", "link", "invoice" or "reserve"; "" = it is closed
	sale.Person
	Language string
	Phone    string
	Until    *time.Time // the deadline of a reservation
	frame.InvoiceForm
}

// readCustomer fills the dialog in with the buyer of the order that is exchanged.
func readCustomer(v *frame.Visit, b *basket) (c *customer, err error) {
	c = &customer{Language: b.Language}
	if b.Step == sale.Cart {
		c.For = v.Field("ask")
	}
	if b.Instead != nil {
		c.Language = b.Instead.Old.Language
		c.Person, err = v.Sale.Buyer(v.R.Context(), b.Instead.Old.ID)
	}
	if c.For == "invoice" && err == nil {
		c.InvoiceForm, err = frame.ReadInvoiceForm(v, b.Purchase)
	}
	return c, err
}

// pay ends a cart in the way that the form names. The sum and the version must be those that staff saw.
func pay(v *visit) error {
	way := v.Field("pay")
	seen := v.Field("sum")
	switch {
	case isCheckedOut(v.cart): // the form has come twice
		return v.end(way, "", nil)
	case way == "leave" && (v.cart.Step == "" || !isOpen(v.cart)):
		return v.goOn("instead", "", "customer", "")
	case v.cart.Step == "":
		return v.goOn()
	case !isOpen(v.cart):
		return v.soldNothing(errEnded)
	case way == "leave" && v.cart.IsReserved():
		return v.putBack()
	case way == "leave":
		v.next.Del("instead")
		return v.change(func() error { return v.Sale.LeaveCart(v.R.Context(), v.cart.ID) })
	case way == sale.Gift:
		return v.change(func() error { return v.useGiftCard(v.Field("card")) })
	case v.isStale(), seen != strconv.FormatInt(v.cart.ToPay(), 10) && (seen != "" || way != "invoice"):
		return v.soldNothing(frame.ErrSumChanged)
	case v.Field("instead") != v.cart.Request.Instead && v.Field("instead") != "":
		return frame.Invalid("The exchange is not in the cart yet.")
	case v.Field("places") != "":
		return errNotAdded()
	case v.hasSomeTicked():
		return frame.Invalid("Some seats are ticked. Press Pay ticked seats first, or remove the ticks.")
	}

	if _, _, err := v.buyer(); err != nil {
		return err
	}

	areHeld, err := v.Sale.CheckHolds(v.R.Context(), v.cart)
	if err != nil {
		_ = v.Sale.FitGiftCards(v.cart.ID, "", v.Me.Key) // the cart may have lost seats before the check failed
		return err
	}
	if !areHeld {
		if err := v.Sale.FitGiftCards(v.cart.ID, "", v.Me.Key); err != nil {
			return err
		}
		return v.soldNothing(frame.Invalid("Some seats are not held any more."))
	}

	if way == "free" {
		return v.giveAway()
	}
	return v.checkOut(way)
}

func errNotAdded() error {
	return frame.InvalidAt("places", "These seats are not in the cart yet. Add them, or take them off the seating plan.")
}

// taken returns the sum that staff have taken before they pressed Cash or Card.
func (v *visit) taken() int64 {
	field := map[string]string{sale.Cash: "cash", sale.Terminal: "sum"}[v.Field("pay")]
	sum, _ := strconv.ParseInt(v.Field(field), 10, 64) // else nothing was taken
	return sum
}

// soldNothing refuses a payment, and names the sum that staff may have taken for it.
func (v *visit) soldNothing(why error) error {
	if v.taken() <= 0 {
		return why
	}
	return frame.Refuse(http.StatusConflict, "%s Nothing is booked. If you have taken %s, hand it back.",
		v.Describe(why).Text, v.Money(v.taken(), v.cart.Currency))
}

// buyer reads who buys the cart, and why if it is an exchange. A sale over the counter needs no name.
func (v *visit) buyer() (who sale.Person, a *orderhistory.Action, err error) {
	if lang := v.Field("language"); slices.Contains(i18n.Languages, lang) {
		v.cart.Language = lang
	}
	if who.Customer, err = v.recordID(); err != nil {
		return who, nil, err
	}
	who.Name = v.Field("name")
	if v.Field("mail") != "" {
		if who.Mail, err = v.MailField("mail"); err != nil {
			v.R.Form.Set("ask", cmp.Or(v.Field("ask"), "customer"))
			return who, nil, err
		}
	}
	a, err = v.action()
	return who, a, err
}

// action returns the line for the order's history. An exchange needs a reason.
func (v *visit) action() (a *orderhistory.Action, err error) {
	if cmp.Or(v.cart.Request.Instead, v.Field("instead")) == "" {
		return &orderhistory.Action{Who: v.Me.Key, What: sale.ActionChosen}, nil
	}
	return frame.ReadAction(v.Visit, sale.ActionExchanged)
}

// checkOut sells the cart, or makes a link for paying.
func (v *visit) checkOut(way string) error {
	ctx := v.R.Context()
	p := v.cart
	who, action, err := v.buyer()
	if err != nil {
		return err
	}

	paid := &sale.Payment{ID: v.paymentID(), Means: way, Till: frame.TillOf(v.Visit), Amount: p.ToPay()}
	given := ""
	switch way {
	case "invoice":
		return v.invoice(who, action)
	case sale.Credit:
		c, err := creditFor(v.Visit, p)
		if err != nil {
			return err
		}
		if c == nil {
			return frame.ErrSumChanged
		}
		err = v.Sale.CheckoutWithCredit(ctx, p, who, c, action)
		return v.end(way, "", err)
	case "link":
		if who.Name == "" {
			return frame.InvalidAt("name", "The customer’s name is missing.")
		}
		paid = nil
		if minutes, _ := strconv.Atoi(v.Field("minutes")); minutes > 0 { // empty = the event's default
			if err := v.Sale.KeepFor(ctx, p, time.Duration(min(minutes, 24*60))*time.Minute); err != nil {
				return err
			}
		}
	case sale.Cash:
		due, err := frame.HandedBy(v.Visit, way, p.ID, p.Currency, p.ToPay())
		if err != nil {
			return err
		}
		if v.Field("given") != "" { // from a release's form
			if given, err = v.readTendered(v.Field("given"), due, p.Currency); err != nil {
				return err
			}
		}
	case sale.Terminal:
	default:
		return frame.ErrIncomplete
	}

	err = v.Sale.CheckoutFor(ctx, p, who, paid, action)
	return v.end(way, given, err)
}

func (v *visit) invoice(who sale.Person, a *orderhistory.Action) error {
	to, err := frame.PostalAddress(v.Visit, &remittance.Address{})
	if err != nil {
		return err
	}

	billing := sale.Withheld
	if v.Field("codes") != "" {
		billing = sale.Invoiced
	}
	if who.Mail == "" && !v.IsSure() {
		return v.askAboutHandOver(billing)
	}

	who.Name = cmp.Or(who.Name, to.Name)
	return v.end("invoice", "", frame.InvoiceError(v.Sale.CheckoutByInvoice(v.R.Context(), v.cart, who, to, billing, a)))
}

// askAboutHandOver asks whether an invoice is to be made without an email address.
func (v *visit) askAboutHandOver(billing string) error {
	buysCard, err := v.Sale.BuysGiftCard(v.cart)
	if err != nil {
		return err
	}

	effects := []string{v.T("Without an email address, the customer gets neither invoice nor reminder nor tickets. " +
		"Print them from the order. The seats are cancelled if the invoice is not paid.")}
	if buysCard && billing == sale.Withheld {
		effects = append(effects, v.T("A gift card can be printed only for 15 minutes after its code is made. Once the "+
			"invoice is paid, open the gift card, give it a new code, and then print the order."))
	}

	return v.Ask(v.T("Make an invoice that is sent to nobody?"), v.T("Yes, I will hand it over"), effects...)
}

// end leads to the outcome of a checkout: an empty cart for the date that begins next, or the order with its link.
func (v *visit) end(way, tendered string, failed error) error {
	switch {
	case errors.Is(failed, sale.ErrSumChanged):
		return v.soldNothing(frame.ErrSumChanged)
	case errors.Is(failed, sale.ErrEventOver):
		return frame.Invalid("A performance in this cart is over or cancelled. Remove it, or take this sum in another way.")
	case errors.Is(failed, sale.ErrOffline):
		return frame.Invalid("The shop takes no online payments. Take this sum in another way.")
	case errors.Is(failed, sale.ErrTooSmall):
		return frame.Invalid("The smallest online payment is %s. Take this sum in another way.",
			v.Money(v.Sale.MinPayment(v.cart.Currency), v.cart.Currency))
	case failed != nil:
		return failed
	}
	p, err := v.Sale.Find(v.R.Context(), v.cart.ID)
	isBooked := func(m sale.Payment) bool {
		return m.Means == way && strconv.FormatInt(m.Amount, 10) == v.Field("sum") && m.ID == cmp.Or(v.paymentID(), m.ID)
	}
	switch {
	case err != nil:
		return err
	case isOpen(p) || !isCheckedOut(p) && way != "link": // another request had the cart at that moment
		return v.soldNothing(errChanged)
	case v.taken() > 0 && !slices.ContainsFunc(p.Payments, isBooked): // another tab has sold it in another way
		return v.soldNothing(errEnded)
	case way == "link":
		v.SetCookie(cookies.TillCart, "") // the caller can make it a cart again
		return v.GoTo("/staff/orders/" + p.ID)
	}
	if p.SoldAt > 0 && p.Request.Instead != "" { // the strip names what the earlier order refunds
		v.Sale.Queue().Run(context.WithoutCancel(v.R.Context()), p.CreditFrom())
	}
	v.next = url.Values{}
	return v.goOn("cart", p.ID, "tendered", tendered)
}

// notesFor returns the three smallest round sums with which a customer may pay more than a sum.
func notesFor(sum int64, currency string) (notes []note) {
	unit := int64(math.Pow10(i18n.Decimals(currency)))
	for _, value := range []int64{10, 50, 100, 200, 1000, 5000, 10_000} {
		round := (sum/(value*unit) + 1) * value
		n := note{strconv.FormatInt(round*unit, 10), strconv.FormatInt(round, 10)}
		if len(notes) < 3 && !slices.Contains(notes, n) {
			notes = append(notes, n)
		}
	}
	return notes
}
