package till

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

var errPaid = frame.Refuse(http.StatusConflict, "This order is paid already, or its payment is under way.")

// reservationRefusal returns what staff read for an error about a reservation, or nil for any other error.
func reservationRefusal(err error) error {
	switch {
	case errors.Is(err, sale.ErrDeadlinePassed):
		return frame.InvalidAt("until", "This deadline has passed.")
	case errors.Is(err, sale.ErrDeadlineLate):
		return frame.InvalidAt("until", "Seats can be kept until the performance begins, or for a year if it has no date.")
	case errors.Is(err, sale.ErrBegun):
		return frame.Invalid("A performance in this cart has begun or is cancelled, so it cannot be reserved.")
	case errors.Is(err, sale.ErrEarlierDate):
		return frame.Invalid("This performance is before the reserved one. Press Clear cart, and sell it separately.")
	case errors.Is(err, sale.ErrReservedExchange):
		return frame.Invalid("An exchange cannot be part of a reservation.")
	case errors.Is(err, sale.ErrReserved):
		return frame.Invalid("This cart is a reservation now. It is paid at the till or by invoice.")
	case errors.Is(err, sale.ErrMayNotReserve):
		return frame.Invalid("The shop’s key lacks the role box_office, so it cannot keep seats. Ask your operator.")
	case errors.Is(err, sale.ErrCancelling):
		return frame.Invalid("A performance of this reservation is being cancelled. Its seats are released unless that is undone.")
	case errors.Is(err, sale.ErrPaid):
		return errPaid
	case errors.Is(err, sale.ErrNoCart):
		return errEnded
	case errors.Is(err, sale.ErrSumChanged):
		return errChanged
	}
	return nil
}

// reserve keeps the cart for a customer, and begins the next one.
func (v *visit) reserve() error {
	switch {
	case v.cart.Step == "" || !isOpen(v.cart):
		return errEnded
	case v.isStale():
		return errChanged
	case v.Field("instead") != "" || v.cart.Request.Instead != "":
		return sale.ErrReservedExchange
	case v.Field("places") != "":
		return errNotAdded()
	case v.Field("name") == "":
		return frame.InvalidAt("name", "The customer’s name is missing.")
	}
	until, err := v.deadline()
	if err != nil {
		return err
	}

	left, err := v.leftContacts()
	if err != nil {
		return err
	}
	// Only the page's button has the value "ask". A program expects no question.
	if len(left) > 0 && v.Field("reserve") == "ask" && !v.IsSure() {
		return v.Ask(v.T("Is this still the same customer?"), v.T("Yes, keep these details"),
			v.T("The name has changed, but these details have not: %s. For another customer, go back and change them.",
				strings.Join(left, ", ")))
	}

	who, err := v.caller()
	if err != nil {
		return err
	}
	a := &orderhistory.Action{Who: v.Me.Key, What: "Reserved"}
	if err := v.Sale.Reserve(v.R.Context(), v.cart, who, until, a); err != nil {
		return err
	}
	v.next = url.Values{}
	return v.goOn("cart", rand.Text(), "last", v.cart.ID)
}

// deadline reads and checks the dialog's deadline. An empty field stands for the usual one. A time that comes twice,
// when clocks are put back, is the later one if the seats can be kept that long.
func (v *visit) deadline() (until int64, _ error) {
	wanted, err := v.TimeField("until", "Keep until")
	if err != nil {
		return 0, err
	}
	if !wanted.IsZero() {
		until = max(1, wanted.UnixMilli())
	}
	if at, err := typed.Time(v.Field("until"), v.Zone()); err == nil && !at.Twin.IsZero() {
		later, _, err := v.Sale.DeadlineFor(v.R.Context(), v.cart, at.Twin.UnixMilli())
		if !errors.Is(err, sale.ErrDeadlineLate) {
			return later, err
		}
	}
	until, _, err = v.Sale.DeadlineFor(v.R.Context(), v.cart, until)
	return until, err
}

// leftContacts returns the email and the telephone number of a reservation that the form repeats under another name.
// The dialog fills them in, so they may be those of the earlier customer.
func (v *visit) leftContacts() (left []string, _ error) {
	before, err := v.Sale.BuyerOf(v.cart)
	if err != nil {
		return nil, err
	}
	if before.Name == "" || customers.IsSameName(before.Name, v.Field("name")) {
		return nil, nil
	}
	if before.Mail != "" && strings.EqualFold(before.Mail, v.Field("mail")) {
		left = append(left, before.Mail)
	}

	record, err := v.RecordOf(before)
	if err != nil {
		return nil, err
	}
	if record != nil && record.Phone != "" && record.Phone == v.Field("phone") {
		left = append(left, record.Phone)
	}
	return left, nil
}

// caller reads for whom the cart is reserved. A telephone number goes into the customer's record.
func (v *visit) caller() (sale.Person, error) {
	who, _, err := v.buyer()
	if err != nil {
		return who, err
	}
	if v.Field("phone") == "" || !v.SeesCustomers() {
		return who, nil
	}
	details := customers.Details{Name: who.Name, Mail: who.Mail, Phone: v.Field("phone")}
	record, err := v.Customers.Remember(v.R.Context(), who.Customer, details)
	if err == nil {
		who.Customer = record.ID
	}
	return who, err
}

// putBack leaves the open reservation, and begins the next cart.
func (v *visit) putBack() error {
	if err := v.Sale.PutBack(v.R.Context(), v.cart.ID); err != nil {
		return err
	}
	return v.goOn("cart", rand.Text(), "instead", "", "customer", "")
}

// take opens a reservation, or an order that waits for its link, on the screen with a state.
func take(v *frame.Visit, id string, state url.Values) error {
	p, err := findCart(v, id)
	if err != nil {
		return err
	}
	if p.Step == "" {
		return frame.ErrNoOrder
	}

	if err := v.Sale.TakeToTill(v.R.Context(), id); err != nil {
		return cmp.Or(reservationRefusal(err), err)
	}
	return v.GoTo(link(state, "cart", id, "date", p.Event, "view", "", "show", "", "customer", ""))
}

func takeOrder(v *frame.Visit) error { return take(v, v.R.PathValue("purchase"), url.Values{}) }

// release ends a reservation, or an order that waits for its link, after a question, and leads to a page.
func release(v *frame.Visit, p *sale.Purchase, next string) error {
	if p.Step == "" || !p.Request.ByStaff {
		return errEnded
	}
	if !v.IsSure() && sale.BeforeConfirm.Has(p.Step) {
		return v.Ask(v.T("Release these seats?"), v.T("Yes, release them"),
			v.T("Back on sale at once: %s. The customer gets no email.", v.Count(p.PlaceCount(), "seat")))
	}
	a := &orderhistory.Action{Who: v.Me.Key, What: "Seats released"}
	if err := v.Sale.Release(v.R.Context(), p.ID, a); err != nil {
		return cmp.Or(reservationRefusal(err), err)
	}
	return v.GoTo(next)
}

func releaseOrder(v *frame.Visit) error {
	p, err := findCart(v, v.R.PathValue("purchase"))
	if err != nil {
		return err
	}
	return release(v, p, "/staff/orders/"+p.ID)
}

// readTick reads the value of a row of the cart. A broken value names no place.
func readTick(value string) sale.CartPlace {
	number, line, _ := strings.Cut(value, " ")
	index, err := strconv.Atoi(number)
	if err != nil {
		return sale.CartPlace{}
	}
	return sale.CartPlace{Line: line, Index: index}
}

// hasSomeTicked reports whether seats of a reservation are ticked, but not all of them.
func (v *visit) hasSomeTicked() bool {
	ticked := len(v.R.PostForm["tick"])
	return ticked > 0 && ticked < v.cart.PlaceCount()
}

// splitOff leaves only the ticked seats of a reservation in the cart.
func (v *visit) splitOff() error {
	if v.cart.Step == "" {
		return errEnded
	}

	var ticks []sale.CartPlace
	for _, value := range v.R.PostForm["tick"] {
		ticks = append(ticks, readTick(value))
	}
	id, err := v.Sale.SplitOff(v.R.Context(), v.cart.ID, v.Field("seen"), ticks, v.Field("id"), v.Me.Key)
	switch {
	case errors.Is(err, sale.ErrAllTicked):
		return v.goOn()
	case errors.Is(err, sale.ErrNoneTicked):
		return frame.Invalid("Tick the seats that are paid now.")
	case errors.Is(err, sale.ErrHoldTicked):
		return frame.Invalid(
			"Of seats that were chosen together, one must stay unticked. Untick one, or take the money for the whole reservation.")
	case errors.Is(err, sale.ErrSeasonTicked):
		return frame.Invalid(
			"A subscription cannot be paid separately. Untick its seats, or take the money for the whole reservation.")
	case errors.Is(err, sale.ErrNotSplit):
		return frame.Invalid(
			"Not all ticked seats could be separated. Press Clear cart, and look at this customer’s reservations again.")
	case err != nil:
		return err
	}

	p, err := findCart(v.Visit, id)
	if err != nil {
		return err
	}
	if sale.GivenUp.Has(p.Step) {
		return frame.Invalid("Some seats are not held any more.")
	}
	return v.openSplit(id)
}

// openSplit opens the seats that were split off, and names the fee per order that stays with the others.
func (v *visit) openSplit(id string) error {
	fee, err := v.Sale.ReservedFee(v.R.Context(), v.cart.ID)
	if err != nil {
		return err
	}
	if fee > 0 {
		return v.Done(link(v.next, "cart", id),
			"The cart now has only the ticked seats. The others stay reserved, with the booking fee of %s. If they lapse, nobody pays it.",
			v.Money(fee, v.cart.Currency))
	}
	return v.Done(link(v.next, "cart", id), "The cart now has only the ticked seats. The others stay reserved.")
}

// dropReserved gives one place of a reservation back.
func (v *visit) dropReserved(tick sale.CartPlace) error {
	err := v.Sale.ReleaseSome(v.R.Context(), v.cart.ID, v.cart.Version(), []sale.CartPlace{tick})
	if errors.Is(err, sale.ErrAllTicked) {
		return frame.Invalid("This is the last seat of the reservation. Press Release to end it.")
	}
	if errors.Is(err, sale.ErrDropOffered) {
		return frame.Invalid("A ticket for this place is offered for resale, so the place cannot leave the subscription by " +
			"itself. Press Release, and reserve the other seats again.")
	}
	return err
}

// paymentID names the payment of a reservation after its form; "" = the cart was none. Two tills may have it open, and
// the second one must not mistake the first one's payment for its own.
func (v *visit) paymentID() string {
	if v.cart.ReservedUntil == 0 {
		return ""
	}
	return v.cart.ID + "/" + frame.Digest(v.Field("id"))
}
