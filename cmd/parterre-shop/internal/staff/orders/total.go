package orders

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// totalPage shows what the places that staff hold will cost, before anything is sold.
type totalPage struct {
	*ticket.Order
	Buyer  sale.Person // of the order that is exchanged
	Credit *sale.Case  // of that order, if it can pay for these places
	Till   string
}

// Fees returns the part of the total that is not for places.
func (p *totalPage) Fees() (fees int64) {
	for i := range p.Bill {
		if l := &p.Bill[i]; l.Category == "" {
			fees += l.Quantity * l.Price
		}
	}
	return fees
}

// PriceOf returns the price of a place, or of all standing places in an area.
func (p *totalPage) PriceOf(place *client.Place) int64 {
	return place.Price * int64(max(place.Quantity, 1))
}

// NameOf returns what a place is called.
func (p *totalPage) NameOf(place *client.Place) string {
	return p.PlaceName(p.Order.Event, place.Seat+place.Table+place.Area, place.Area != "")
}

// ByGiftCard returns what gift cards pay of the total.
func (p *totalPage) ByGiftCard() int64 { return p.Payments.By(sale.Gift) }

func orderPath(id string) string { return "/staff/orders/" + id }

// isAtTill reports whether a purchase is a cart that staff have filled.
func isAtTill(o *ticket.Order) bool { return o.Request.AtCounter != "" && o.Step == sale.Cart }

// goToOutcome answers for a cart that is not at the till any more, since a form may have come twice.
func goToOutcome(v *desk.Visit, o *ticket.Order) error { return v.GoTo(orderPath(o.ID) + "/sold") }

func readTotal(v *desk.Visit, o *ticket.Order) (p *totalPage, err error) {
	p = &totalPage{Order: o, Till: tillOf(v)}
	if o.Request.Instead == "" {
		return p, nil
	}
	if p.Buyer, err = v.Sale.Buyer(v.R.Context(), o.Request.Instead); err != nil {
		return nil, err
	}
	cases, err := v.Sale.CasesOf(v.R.Context(), o.Request.Instead)
	for i := range cases {
		if c := &cases[i]; c.Kind == sale.CaseGiveBack && c.Currency == o.Currency && c.Amount >= o.ToPay() && o.ToPay() > 0 {
			p.Credit = c
		}
	}
	return p, err
}

func showTotal(v *desk.Visit, o *ticket.Order) error {
	if !isAtTill(o) {
		return goToOutcome(v, o)
	}
	p, err := readTotal(v, o)
	if err != nil {
		return err
	}
	return v.ShowTitled("total", v.T("Take %s", v.Money(o.ToPay(), o.Currency)), p)
}

// buyerOf reads who buys a cart, and why if it is an exchange. A sale over the counter needs no name.
func buyerOf(v *desk.Visit, p *sale.Purchase) (who sale.Person, a *sale.Action, err error) {
	if lang := v.Field("language"); slices.Contains(words.Languages, lang) {
		p.Language = lang
	}
	if who.Name = v.Field("name"); v.Field("mail") != "" {
		if who.Mail, err = v.MailField("mail"); err != nil {
			return who, nil, err
		}
	}
	a = &sale.Action{Who: v.Me.Key, What: "Chosen by staff"}
	if p.Request.Instead != "" {
		a, err = readAction(v, "Exchange")
	}
	return who, a, err
}

func takePayment(v *desk.Visit, o *ticket.Order) error {
	if !isAtTill(o) {
		return goToOutcome(v, o)
	}
	way := v.Field("pay")
	if way == "leave" {
		if err := v.Sale.LeaveCart(v.R.Context(), o.ID); err != nil {
			return err
		}
		return v.Done("/staff/events/"+o.Purchase.Event+"/sell", "The seats are free again.")
	}
	if way == sale.Gift {
		return takeGiftCard(v, o)
	}
	seen, err := seenAmount(v, "sum")
	switch {
	case err != nil:
		return err
	case seen != o.ToPay():
		return errSumChanged
	case way == "free":
		return giveAway(v, o)
	case way == "credit":
		return payWithCredit(v, o)
	}
	return checkOutAs(v, o.Purchase, way)
}

var errSumChanged = desk.Refuse(http.StatusConflict,
	"The sum has changed meanwhile, and nothing was done. Look at it again.")

// checkOutAs sells a cart for cash or card, or makes a link for paying.
func checkOutAs(v *desk.Visit, p *sale.Purchase, way string) error {
	who, action, err := buyerOf(v, p)
	if err != nil {
		return err
	}
	paid, given := &sale.Payment{Means: way, Till: tillOf(v), Amount: p.ToPay()}, int64(0)
	switch {
	case way == "link" && who.Name == "":
		err = desk.InvalidAt("name", "The customer’s name is missing.")
	case way == "link":
		paid, err = nil, keepLonger(v, p)
	case way == sale.Cash && v.Field("given") != "":
		if given, err = v.AmountField("given", "“Tendered”", p.Currency); err == nil && given < paid.Amount {
			err = desk.InvalidAt("given", "%s are missing.", v.Money(paid.Amount-given, p.Currency))
		}
	case way != sale.Cash && way != sale.Terminal:
		err = desk.ErrIncomplete
	}
	if err != nil {
		return err
	}
	return endSale(v, p.ID, given, v.Sale.CheckoutFor(v.R.Context(), p, who, paid, action))
}

func takeGiftCard(v *desk.Visit, o *ticket.Order) error {
	switch err := v.Sale.PayByGiftCard(o.ID, v.Field("card"), v.Me.Key); {
	case errors.Is(err, sale.ErrCardEmpty):
		return desk.InvalidAt("card", "There is no such gift card, or it has no money in this currency.")
	case errors.Is(err, sale.ErrCardForCard):
		return desk.InvalidAt("card", "A gift card cannot pay for a gift card.")
	case err != nil:
		return err
	}
	return v.Done(orderPath(o.ID)+"/pay", "The gift card has paid its share.")
}

// keepLonger keeps a cart's places for as long as the form says.
func keepLonger(v *desk.Visit, p *sale.Purchase) error {
	minutes, _ := strconv.Atoi(v.R.FormValue("minutes")) // empty = the event's default
	if minutes <= 0 {
		return nil
	}
	hold, err := v.Core.Extend(v.R.Context(), p.Event, p.Hold, 60*minutes, client.WithKey(p.Hold+"/longer"))
	if client.CodeOf(err) == client.CodeInvalid { // the event allows no extension: the order's page says until when it is
		return nil
	}
	if err == nil && hold.ExpiresAt != nil {
		p.PayUntil = hold.ExpiresAt.UnixMilli()
	}
	return err
}

// giveAway sets the prices of a cart to 0, and makes its tickets.
func giveAway(v *desk.Visit, o *ticket.Order) error {
	if _, _, err := buyerOf(v, o.Purchase); err != nil {
		return err
	}
	if o.Event.Kind == setting.GiftCard {
		return desk.Invalid("A free gift card would be worth nothing. Give one away under Marketing, Gift cards.")
	}
	if o.Payments.Sum() > 0 {
		return desk.Invalid("A gift card has paid a part of this. Clear the cart, and choose the seats again.")
	}
	if !v.IsSure() {
		return v.Ask(v.T("Issue these tickets as comps?"), v.T("Yes, issue comps"),
			v.T("The customer pays nothing instead of %s.", v.Money(o.Purchase.Amount, o.Currency)))
	}
	ctx := v.R.Context()
	if o.Code != "" { // an exchange has the code of its old tickets, which would set the prices again
		if err := v.Sale.UseCode(ctx, o.Purchase, ""); errors.Is(err, sale.ErrCodeNeeded) {
			return desk.Invalid("These seats need the code of the old tickets. Sell free tickets without an exchange.")
		} else if err != nil {
			return err
		}
	}
	if change := forNothing(o.Places); change != nil {
		change.Allotments = shownAllotments(v)
		if _, err := v.Core.Change(ctx, o.Purchase.Event, o.Hold, *change, client.WithKey(o.Hold+"/free")); err != nil {
			return err
		}
	}
	if err := v.Sale.ReadCartAgain(ctx, o.ID); err != nil {
		return err
	}
	p, err := v.Sale.Await(ctx, o.ID, startPatience)
	switch {
	case err != nil:
		return err
	case p.Step == sale.Hold:
		return sale.ErrBusy
	case p.Step == sale.Cart && p.ToPay() > 0:
		return v.Done(orderPath(p.ID)+"/pay", "The tickets are comps now, but this event’s fees are also for free "+
			"tickets. That ends for later sales once a planner saves the page Prices again.")
	}
	return checkOutAs(v, p, sale.Terminal) // there is nothing to book
}

// forNothing returns the change that sets the prices of held places to 0; nil = they are 0.
func forNothing(places []client.Place) *client.ChangeRequest {
	change, free := &client.ChangeRequest{Override: true, Add: &client.Selection{}}, new(int64)
	for i := range places {
		switch p := &places[i]; {
		case p.Price == 0:
		case p.Seat != "":
			change.Add.Tickets = append(change.Add.Tickets, client.SeatTicket{Seat: p.Seat, Type: p.Type, Price: free})
		case p.Table != "":
			change.Add.Tables = append(change.Add.Tables, client.Table{Table: p.Table, Type: p.Type, Price: free})
		default:
			if change.Remove == nil {
				change.Remove = &client.Selection{}
			}
			area := client.AreaQuantity{Area: p.Area, Quantity: p.Quantity, Type: p.Type}
			change.Remove.Areas = append(change.Remove.Areas, area)
			area.Price = free
			change.Add.Areas = append(change.Add.Areas, area)
		}
	}
	if len(change.Add.Tickets)+len(change.Add.Tables)+len(change.Add.Areas) == 0 {
		return nil
	}
	return change
}

func payWithCredit(v *desk.Visit, o *ticket.Order) error {
	p, err := readTotal(v, o)
	if err != nil {
		return err
	}
	if p.Credit == nil {
		return errSumChanged
	}
	who, action, err := buyerOf(v, o.Purchase)
	if err != nil {
		return err
	}
	return endSale(v, o.ID, 0, v.Sale.CheckoutWithCredit(v.R.Context(), o.Purchase, who, p.Credit, action))
}

// endSale leads to the outcome of a checkout. given is the cash that the buyer has handed over; 0 = nobody said.
func endSale(v *desk.Visit, id string, given int64, err error) error {
	if errors.Is(err, sale.ErrSumChanged) {
		return errSumChanged
	}
	if err != nil {
		return err
	}
	to := orderPath(id) + "/sold"
	if given > 0 {
		to += "?given=" + strconv.FormatInt(given, 10)
	}
	return v.GoTo(to)
}

// soldPage is the outcome of a sale.
type soldPage struct {
	*ticket.Order
	Change    int64
	IsWaiting bool
	Progress  string
	Account   *orderMoney
}

func showSold(v *desk.Visit, o *ticket.Order) (err error) {
	p, title := &soldPage{Order: o, Progress: progressOf(v, o)}, "Sold"
	if given, _ := strconv.ParseInt(v.Field("given"), 10, 64); given > 0 && o.Payments.By(sale.Cash) > 0 {
		p.Change = max(0, given-o.Payments.By(sale.Cash))
	}
	switch {
	case o.SoldAt > 0:
		who, err := v.Sale.Buyer(v.R.Context(), o.ID)
		if err != nil {
			return err
		}
		warnOfOrder(v, o, who.Name)
	case o.Step == work.Failed:
		title = "Nothing was sold"
	case o.Step == sale.Pay:
		return v.Done(orderPath(o.ID), "The seats are kept until the customer has paid.")
	case o.Step == sale.Cart:
		return v.Done(orderPath(o.ID), "In the cart")
	default:
		title, p.IsWaiting = "The sale is under way", true
	}
	if p.Account, err = readMoney(v, o); err != nil {
		return err
	}
	return v.Show("sold", title, p)
}
