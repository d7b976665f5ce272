package storefront

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// orderPage is a purchase on its way, or the tickets that it came to.
type orderPage struct {
	*ticket.Order
	cartCodes
	Bills       billing
	Wallets     Wallets
	CanReturn   bool
	Until       *time.Time       // tickets can be returned
	Offers      []*catalog.Event // that can be added to the cart
	Donation    *donation        // nil = none is offered
	Typed       url.Values       // into the cart
	Device      *deviceOffer
	PassedOn    map[string][]string // places of seasons that stay therefore, by their lines
	Renewal     *renewal            // nil = there is none
	Buyer       sale.Person
	Instead     string    // the path of the order that is exchanged for this one
	Exchange    *exchange // nil = nothing goes back
	Losses      []loss
	IsAboutCode bool   // the page has a note about a typed code
	DeclineText string // of an offer of the waiting list; "" = it is none

	maker      *ticket.Maker
	isOpenCart bool  // its browser has begun it
	sharedFee  int64 // per order, that extras need not bear again

	IsReturning bool // the buyer came by a mail's link for returns
}

// Cause returns the key of the text that says why a purchase failed.
func (p *orderPage) Cause() string {
	switch {
	case p.Event.IsCancelled() && !p.HasSeveral():
		return client.CodeEventCancelled
	case p.Reason == client.CodePassRequired && p.Request.Season != nil:
		return "season_room"
	case p.Reason == client.CodeNotEnoughSeats && p.Request.BestAvailable != nil && p.Request.BestAvailable.Accessible > 0:
		return "no_wheelchair"
	case p.Reason == "" && p.PlaceCount() > 0:
		return "left"
	}
	return p.Reason
}

// Facts returns what the page says of the order's event.
func (p *orderPage) Facts() about { return aboutOf(p.Words, p.Event) }

// Greeting returns the heading of the page with the tickets.
func (p *orderPage) Greeting() string {
	e := p.Event
	if e.Kind == shows.GiftCard {
		return p.Title()
	}
	isComing := e.StartsAt != nil && time.Until(*e.StartsAt) > 0 && !e.IsCancelled() && !p.HasDates()
	if !isComing || !slices.ContainsFunc(p.Tickets, func(t ticket.Ticket) bool { return t.Of == e }) {
		return p.T("tickets")
	}
	return p.T("see_you", p.LongDay(e.StartsAt))
}

// CalledOff returns the names of the cancelled dates of an order that has several.
func (p *orderPage) CalledOff() (names []string) {
	for _, key := range p.Dates() {
		if e := p.EventOf(key); e.IsCancelled() {
			names = append(names, ticket.Join(", ", e.TitleIn(p.Lang), p.Date(e.StartsAt)))
		}
	}
	return names
}

// ticketView is a ticket on its order's page.
type ticketView struct {
	*ticket.Ticket
	Page *orderPage
}

// Shown returns the tickets as the page shows them.
func (p *orderPage) Shown() (all []ticketView) {
	for i := range p.Tickets {
		all = append(all, ticketView{&p.Tickets[i], p})
	}
	return all
}

// purchase reads the purchase that the request's link names.
func (v *visit) purchase() (*sale.Purchase, error) {
	const moment = 600 * time.Millisecond // then the page says that it goes on by itself
	p, err := v.Sale.FindByLink(v.r.Context(), v.r.PathValue("link"), moment)
	if err == nil {
		telemetry.Purchase(v.r.Context(), p.ID)
		v.owns(p.Events()...)
	}
	return p, err
}

func (v *visit) pageOf(p *sale.Purchase) (*orderPage, error) {
	o, err := v.Tickets.OrderOf(v.r.Context(), p, v.Lang)
	if err != nil {
		return nil, err
	}
	return &orderPage{Order: o, Wallets: v.Wallets, Instead: v.insteadOf(p), maker: v.Tickets}, nil
}

// order reads all that its buyer sees of a purchase.
func (v *visit) order() (*orderPage, error) {
	p, err := v.purchase()
	if err != nil {
		return nil, err
	}
	if p, err = v.Sale.RefreshLink(v.r.Context(), p); err != nil {
		return nil, err
	}
	page, err := v.pageOf(p)
	if err != nil {
		return nil, err
	}
	if page.Buyer, err = v.Sale.BuyerOf(p); err != nil {
		return nil, err
	}
	page.Device = v.offerDevice(v.r, page.Path+"/news", "order_push")
	if page.PassedOn, err = v.Sale.PassedOn(v.r.Context(), p); err != nil {
		return nil, err
	}
	if page.Renewal, err = v.renewalOf(page.Order); err != nil { // the tickets are more important
		v.Log.Warn("the seats kept for the next season could not be read", "error", err)
	}
	if err := v.Tickets.OfferLine(v.r.Context(), page.Order); err != nil {
		v.Log.Warn("the waiting list of a ticket could not be read", "error", err)
	}
	page.Until, page.CanReturn = v.Tickets.ReturnUntil(page.Order)
	page.IsReturning = v.r.Form.Has("return")
	return page, v.readBilling(page)
}

// seconds after which a page looks again how things are.
const (
	soon  = 1
	later = 5
)

// waiting is the query of a buyer who is back from the payment page, and may have paid.
const waiting = "waiting"

// inLine is the query of a buyer who has asked for the payment page, and waits for it.
const inLine = "line"

// showOrder shows a purchase as it is now. A purchase that is under way gets a page that reloads itself.
func (v *visit) showOrder(page *orderPage) error {
	name, shown := "wait", &view{Title: v.T("wait_title"), Refresh: soon, Data: page}
	canPay, query := page.Step == sale.Pay && page.IsHeld(), v.r.Form
	if page.SoldAt == 0 {
		v.readLosses(page)
	}
	switch {
	case page.Busy && !page.IsHeldUp():
	case page.Step == sale.Open:
		shown.Title, shown.Refresh = v.T("line_title"), later
	case canPay && query.Has(inLine): // the page has a link, too, for browsers that do not go on by themselves
		name, shown.Title, shown.Refresh = "pay", v.T("pay_title"), 0
		v.w.Header().Set("Refresh", "0; url="+page.PaymentURL)
	case page.Step == sale.Cart, canPay && !query.Has(waiting):
		return v.showCart(page)
	case page.Step == sale.Pay:
		name, shown.Title, shown.Refresh = "pay", v.T("pay_title"), later
	case page.Step == sale.Arriving:
		name, shown.Title, shown.Refresh = "arriving", v.T("arriving_title"), later
	case page.Step == jobs.Done, page.Step == sale.Owed, page.Step == sale.Settle && page.SoldAt > 0, page.IsHeldUp():
		name, shown.Title, shown.Refresh = "tickets", v.T("tickets"), 0
	case page.Step == jobs.Failed:
		name, shown.Title, shown.Refresh = "failed", v.T("failed_title"), 0
	}
	if name == "tickets" && v.r.FormValue("note") == "" { // the address that can be corrected
		shown.Typed = url.Values{"mail": {page.Buyer.Mail}}
	}
	if c := v.lastCart(); c != nil && c.Path == page.Path && (page.SoldAt > 0 || page.Step == jobs.Failed) {
		v.forgetCart(page.Path)
		shown.hidesCart = true
	}
	if page.SoldAt > 0 && (shown.hidesCart || v.lastCart() == nil) { // else it was typed for another cart
		v.forgetTyped()
	}
	return v.send(http.StatusOK, name, shown)
}

// showOrderAgain redirects to the order's page. A change of language can lead to an address that takes only forms.
func (v *visit) showOrderAgain(p *sale.Purchase) error { return v.backTo(p, nil) }

// refusalNotes are the notes for the errors that an order's page explains.
var refusalNotes = map[error]string{
	sale.ErrCartFull: "cart_full", sale.ErrOverLimit: "over_limit", ticket.ErrShortLine: "short_line",
}

// backTo leads to the page of a purchase after something was done with it, or was refused.
func (v *visit) backTo(p *sale.Purchase, err error) error {
	for refusal, note := range refusalNotes {
		if errors.Is(err, refusal) {
			return v.goTo(v.Tickets.PathOf(p) + "?note=" + note)
		}
	}
	if err != nil {
		return err
	}
	return v.goTo(v.Tickets.PathOf(p))
}

// setExtra sets how many places of another event are in the cart. A cart of an earlier version has a field for
// each offer.
func (v *visit) setExtra(p *sale.Purchase) error {
	event, area := v.r.FormValue("event"), v.r.FormValue("area")
	quantity, err := strconv.Atoi(cmp.Or(v.r.FormValue("quantity"), v.r.FormValue("quantity:"+event+"/"+area)))
	if err != nil || quantity < 0 {
		return v.backTo(p, nil)
	}
	extra := sale.Extra{Event: event, Area: area, Quantity: quantity}
	if quantity > 0 {
		if err := v.checkOffer(p, &extra); err != nil {
			return err
		}
	}
	if err := v.Sale.SetExtra(v.r.Context(), p.ID, extra); err != nil {
		return v.backTo(p, err)
	}
	now, err := v.Sale.Find(v.r.Context(), p.ID)
	if err != nil || now.Step != sale.Cart || now.Busy || quantity == 0 || now.QuantityOf(event, area) == quantity {
		return v.goTo(v.Tickets.PathOf(p) + "#extras") // a pending request counts as done
	}
	if extra.Quantity = p.QuantityOf(event, area); extra.Quantity > 0 { // the cart keeps what it had
		if err := v.Sale.SetExtra(v.r.Context(), p.ID, extra); err != nil {
			return err
		}
	}
	return v.goTo(v.Tickets.PathOf(p) + "?note=too_few")
}

// maxName is how many characters a name may have.
const maxName = 100

// readPerson reads the person that a form names. wrong is a note about what has to be corrected; "" = nothing.
func readPerson(r *http.Request, by *mailer.Post) (who sale.Person, wrong string) {
	who.Name = strings.TrimSpace(r.FormValue("name"))
	if who.Name == "" || utf8.RuneCountInString(who.Name) > maxName {
		return who, "name"
	}
	who.Mail, wrong = readMail(r, by)
	return who, wrong
}

// readMail reads the mail address of a form. wrong is a note about what has to be corrected; "" = nothing.
func readMail(r *http.Request, by *mailer.Post) (address, wrong string) {
	address, err := by.Read(r.Context(), r.FormValue("mail"))
	if err != nil {
		return "", mailer.NoteFor(err)
	}
	return address, ""
}

// checkOut takes the buyer to the payment page.
func (v *visit) checkOut(p *sale.Purchase) error {
	if codes.Plainest(v.r.FormValue("code")) != "" { // Enter in the code's field presses Pay
		return with((*visit).cart, (*visit).useCode)(v)
	}
	if isTaken, err := v.takesDonation(p); err != nil || isTaken {
		return err
	}
	v.keepTyped()
	who, wrong := readPerson(v.r, v.Post)
	if p.Request.Entry != "" {
		entrant, err := v.Notify.Entrant(v.r.Context(), p)
		if entrant.Mail == "" {
			return cmp.Or[error](err, errNotFound)
		}
		who, wrong = entrant, ""
	}
	if isNew, err := v.hasNewTotal(p); err != nil {
		return err
	} else if isNew {
		wrong = cmp.Or(wrong, "new_total")
	}
	if wrong != "" {
		return v.goTo(v.Tickets.PathOf(p) + "?note=" + wrong)
	}
	if v.Sale.WasMailedToOther(p, who.Mail) {
		return v.correctCart(p, who)
	}
	if !p.Request.ByStaff && slices.Contains([]string{sale.Cart, sale.Open, sale.Pay}, p.Step) {
		if err := v.Sale.CheckLimit(v.r.Context(), p, who.Mail); errors.Is(err, sale.ErrOverLimit) {
			return v.backTo(p, err) // after any other error, the sale checks
		}
		v.keepBought(p)
	}
	if v.r.FormValue("letters") != "" { // before the mail goes out that asks about it
		if err := v.Post.AskForLetters(who.Mail); err != nil {
			return err
		}
	}
	if v.r.FormValue("by") == sale.Bank {
		return v.checkOutByBank(p, who)
	}
	if err := v.Sale.Checkout(v.r.Context(), p.ID, who); errors.Is(err, sale.ErrTooSmall) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=too_small")
	} else if errors.Is(err, sale.ErrOffline) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=offline")
	} else if err != nil {
		return err
	}
	v.keepOrder(p)
	p, err := v.purchase() // another request may be opening the payment
	if err == nil && p.Step == sale.Pay {
		return v.goTo(p.PaymentURL)
	}
	if err == nil && p.Step == sale.Open {
		return v.goTo(v.Tickets.PathOf(p) + "?" + inLine)
	}
	return v.backTo(p, err)
}

// hasNewTotal reports whether a cart is no longer what its buyer has read: the form chooses other ticket types, which
// it then gets, or another tab has changed it.
func (v *visit) hasNewTotal(p *sale.Purchase) (bool, error) {
	if p.Step != sale.Cart && p.Step != sale.Pay {
		return false, nil
	}
	types, err := v.newTypes(p)
	if err == nil && len(types) > 0 {
		_, err = v.cart()
	}
	differs := func(field, now string) bool { return cmp.Or(v.r.PostFormValue(field), now) != now }
	return len(types) > 0 || differs("total", strconv.FormatInt(p.Amount, 10)) || differs("version", p.Version()), err
}

func (v *visit) returnFromPayment(p *sale.Purchase) error {
	if p.Step == jobs.Done { // the webhook was faster
		return v.backTo(p, nil)
	}
	if err := v.Sale.LookAtPayment(v.r.Context(), p.ID); err != nil {
		return err
	}
	now, err := v.purchase()
	if err == nil && now.Step == sale.Pay {
		return v.goTo(v.Tickets.PathOf(p) + "?" + waiting)
	}
	return v.backTo(p, err)
}

func (v *visit) sendPDF(page *orderPage) error {
	if len(page.Tickets) == 0 {
		return errNotFound
	}
	pdf, err := v.Tickets.PDF(v.r.Context(), page.Order)
	return v.sendFile("application/pdf", pdf, err)
}

func (v *visit) sendReceipt(page *orderPage) error {
	if !page.HasReceipt() {
		return errNotFound
	}
	pdf, err := v.Tickets.Receipt(v.r.Context(), page.Order)
	return v.sendFile("application/pdf", pdf, err)
}

func (v *visit) sendCalendar(page *orderPage) error {
	if page.SoldAt == 0 {
		return errNotFound
	}
	return v.sendFile("text/calendar; charset=utf-8", page.Calendar(), nil)
}

func (v *visit) sendFile(media string, file []byte, err error) error {
	if err != nil {
		return err
	}
	if file == nil {
		return errNotFound
	}
	v.w.Header().Set("Content-Type", media)
	_, _ = v.w.Write(file) // the buyer has gone
	return nil
}
