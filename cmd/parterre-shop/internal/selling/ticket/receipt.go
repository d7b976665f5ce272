package ticket

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// HasReceipt reports whether an order was paid by its owner, even if all was refunded since. Tickets that were passed
// on have no receipt, and an imported order has one only if more was paid for it here.
func (o *Order) HasReceipt() bool {
	return o.Taken() > o.Payments.By(sale.Opening) && !o.IsTakenBack() && (len(o.Bill) > 0 || o.SoldAt > 0)
}

// HasReceiptWithTickets reports whether the file of [Maker.PDF] has the receipt. Gift cards alone come without it,
// since they are given away.
func (o *Order) HasReceiptWithTickets() bool {
	return o.HasReceipt() && slices.ContainsFunc(o.Tickets, func(t Ticket) bool { return t.Code != "" && t.Gift == nil })
}

// Total returns what an order costs now.
func (o *Order) Total() (total int64) {
	for i := range o.Bill {
		total += o.Bill[i].Quantity * o.Bill[i].Price
	}
	return total
}

// Item is a sum with its description, in parts that may differ in their direction.
type Item struct {
	Name   []string
	Amount int64
}

// Items returns what an order is made of: the places among some tickets by their names, and then the rest of the bill.
func (o *Order) Items(named []Ticket) (items []Item) {
	type kind struct {
		event, category, ticketType string
		price                       int64
	}
	left := map[kind]int64{}
	for i := range o.Bill {
		l := &o.Bill[i]
		left[kind{l.Event, l.Category, l.Type, l.Price}] += l.Quantity
	}
	type place struct {
		kind
		title string
	}
	counts, at := map[place]int64{}, map[place]int{}
	for i := range named {
		t := &named[i]
		p := place{kind{t.Event, t.Category, t.Type, t.Price}, t.Title}
		if left[p.kind] == 0 {
			continue
		}
		left[p.kind]--
		counts[p]++
		if counts[p] == 1 {
			at[p], items = len(items), append(items, Item{})
		}
		name := []string{t.Title}
		if t.Kind == "area" {
			name = []string{i18n.Count(counts[p]), t.Title}
		}
		items[at[p]] = Item{o.withType(name, t.Type), counts[p] * t.Price}
	}
	bill := slices.Clone(o.Bill)
	if o.HasSeveral() {
		slices.SortStableFunc(bill, func(a, b sale.BillLine) int { return ByDate(o.events[a.Event], o.events[b.Event]) })
	}
	for _, areFees := range []bool{false, true} {
		for _, l := range bill {
			k := kind{l.Event, l.Category, l.Type, l.Price}
			l.Quantity = min(l.Quantity, left[k])
			if l.Quantity > 0 && areFees == (l.Category == "") {
				left[k] -= l.Quantity
				items = append(items, Item{o.itemName(&l), l.Quantity * l.Price})
			}
		}
	}
	return items
}

// itemName works like lineName, and leaves out the event that the whole order is about.
func (o *Order) itemName(l *sale.BillLine) []string {
	name := o.lineName(l)
	if o.events[l.Event].Kind == shows.Donation && l.Category != "" {
		return name[1:2]
	}
	if o.IsAllAbout(l.Event) || o.HasSeveral() && l.Category == "" && !l.Kept {
		return slices.Delete(name, 1, 3)
	}
	return name
}

// Paid returns what was paid by each means, after the difference that rounded cash has made.
func (o *Order) Paid() (items []Item) {
	if rounding := o.Payments.Rounding(); rounding != 0 {
		items = append(items, Item{[]string{o.T("paid_rounding")}, rounding})
	}
	for _, share := range o.Payments.PaidBy(o.Captured) {
		if share.Means == sale.Cash {
			share.Amount += o.Payments.RoundedIn()
		}
		items = append(items, Item{[]string{o.T("paid_" + share.Means)}, share.Amount})
	}
	return items
}

// Receipt returns a PDF file that says what was paid, how, and to whom.
func (m *Maker) Receipt(ctx context.Context, o *Order) ([]byte, error) {
	s := m.newSheets(o.about(o.T("receipt")))
	err := m.drawReceipt(ctx, s, o)
	return s.Bytes(), err
}

func (m *Maker) drawReceipt(ctx context.Context, s *sheets, o *Order) error {
	who, err := m.Sale.BuyerOf(o.Purchase)
	if err != nil {
		return err
	}
	const listWidth, gap = 124, 10
	s.nextPanel()
	head := &column{s, edge, listWidth, s.Y}
	head.drawHouse(body)
	s.Y = head.y + 2
	var money []string
	for _, paid := range o.Paid() {
		money = append(money, paid.Name[0]+" "+o.Money(paid.Amount, o.Currency))
	}
	money = append(money, o.goneSince())
	if o.Outstanding > 0 {
		money = append(money, o.T("paid_not_yet")+" "+o.Money(o.Outstanding, o.Currency))
	}
	if who.Name != "" {
		who.Name = o.T("receipt_for", who.Name)
	}
	c := &column{s, edge + listWidth + gap, inside - listWidth - gap, s.Y}
	c.paragraphs(o.T("paper_payment"), Join("\n", money...), who.Name, cmp.Or(o.Seller(), m.Shop))

	c = &column{s, edge, listWidth, s.Y}
	about := o.Title()
	if !o.HasDates() {
		about = Join(" · ", about, o.Date(o.Next().StartsAt))
	}
	c.paragraphs(o.T("receipt"), o.T("receipt_order", o.Number(), o.InSentence(new(time.UnixMilli(o.SoldAt))))+"\n"+about)
	s.Y = c.y + 2
	line := func(size float64, bold bool, amount int64, name ...string) {
		style := c.style(size, bold)
		style.LineHeight++
		writeAmount(s.Document, style, o.Money(amount, o.Currency), name)
	}
	for _, item := range o.Items(o.WithPast()) {
		line(body-1, false, item.Amount, item.Name...)
	}
	if len(o.Bill) == 0 {
		s.Write(o.T("all_returned"), c.style(body-1, false))
	}
	line(heading, true, o.Total(), o.T("total"))
	if o.Discount > 0 {
		line(body-1, false, o.Discount, o.T("receipt_discount"))
	}
	if o.IsPaidBefore() { // the old system has stated its VAT
		return nil
	}
	for _, tax := range o.Bill.Taxes() {
		line(body-1, false, tax.Amount, o.T("vat", o.TaxRate(tax.Rate)))
	}
	return nil
}

// lineName returns the description of a line of the bill, in parts that may differ in their direction.
func (o *Order) lineName(l *sale.BillLine) []string {
	name, event := o.T("fees"), o.events[l.Event]
	if l.Category != "" {
		name = event.CategoryName(l.Category)
	}
	return o.withType([]string{i18n.Count(l.Quantity), o.EventName(event), " · ", name}, l.Type)
}

func (o *Order) withType(name []string, ticketType string) []string {
	if ticketType == "" {
		return name
	}
	return append(name, " · ", o.Type(ticketType))
}
