package mailer

import (
	"context"
	"image"
	"regexp"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Event adds an event's title, times and place.
func (m *Mail) Event(e *catalog.Event) {
	f := ticket.FactsOf(m.Words, e)
	m.add(block{
		Kind: "facts", Title: f.Title, Lines: lines(f.When, f.Doors, f.Place.String()),
		Label: m.Words.T("mail_map"), URL: f.Place.MapURL(),
	})
}

// NameOrder adds the number by which the box office finds a purchase.
func (m *Mail) NameOrder(p *sale.Purchase) { m.Note(m.Words.T("order_number", p.Number()), "", "") }

// harmless matches short names without digits, addresses or links.
var harmless = regexp.MustCompile(`^(?:[\pL\pM'’, -]|\. |\.$){1,40}$`)

// shown returns a name for a mail, or "" if it may be a message: anybody can type any text as a name, together with a
// stranger's address.
func shown(name string) string { return harmless.FindString(name) }

var banner = image.Pt(13, 5)

// welcome gives the first mail of an order the show's picture, and a headline that greets the buyer by name.
func (p *Post) welcome(ctx context.Context, m *Mail, o *ticket.Order) (err error) {
	m.Picture, err = p.Tickets.Cut(ctx, o.Next().Banner(), banner)
	if err != nil {
		return err
	}
	if !o.HasAllCodes() {
		return nil
	}

	who, err := p.Tickets.Sale.BuyerOf(o.Purchase)
	if err != nil {
		return err
	}
	m.Headline = o.T("tickets")
	if o.Event.StartsAt != nil && !o.HasDates() {
		m.Headline = o.T("mail_see_you", o.DayAndMonth(o.Event.StartsAt))
	} else if o.Event.Kind == shows.GiftCard {
		m.Headline = o.T("gift_mail")
	}
	m.Headline = ticket.Join(", ", m.Headline, shown(who.Name))

	if len(o.Tickets) <= maxCards {
		m.Preview = o.T("mail_preview")
	}
	if o.T("mail_hello") == i18n.In(o.Lang, nil).T("mail_hello") { // an organiser's own greeting stays
		m.blocks = nil
	}
	return nil
}

// handOver adds the tickets that a buyer has now, with their link, their sum and their files.
func (p *Post) handOver(ctx context.Context, m *Mail, r *report) error {
	link := r.Link
	if short := p.Tickets.Sale.ShortLink(r.ID, r.Edition); short != "" {
		link = p.Tickets.URL + "/o/" + short
	}
	m.LeadTo(r.Order, link)
	switch r.template {
	case sale.MailTickets:
	case sale.MailReplaced:
		m.Say(r.T("mail_replaced_text"))
	case sale.MailNewCard:
		m.Say(r.T("mail_new_card_text"))
	case sale.MailReceived:
		m.Say(r.T("mail_received_text"))
	default:
		m.Say(r.T("mail_changed_text"))
	}
	if r.HasBound() {
		m.Say(r.BoundRules()...)
	}
	if err := m.Tickets(r.Order, r.Tickets); err != nil {
		return err
	}
	if r.template == sale.MailTickets || r.template == sale.MailExchanged {
		m.Sum(sumOf(r.Order)...)
	}
	err, plans := p.Attach(ctx, m, r.Order), "mail_plans"
	if r.HasBound() {
		plans = "return_until"
	}
	if until, can := p.Tickets.ReturnUntil(r.Order); can {
		m.Note(r.T(plans, r.InSentence(until))+r.OtherDeadlines(until), "", "")
	}
	return err
}

// LeadTo adds the button that leads to an order's tickets, or to the questions that its buyer has yet to answer.
func (m *Mail) LeadTo(o *ticket.Order, link string) {
	if missing := o.Missing(); len(missing) > 0 {
		m.Say(o.T("mail_answers_text") + "\n– " + strings.Join(missing, "\n– "))
		m.Button("", o.T("mail_answers_button"), link)
		return
	}
	lead := "mail_link"
	if !o.HasCodes() {
		lead = "mail_order_link"
	}
	m.Button(o.T(lead), o.T("mail_tickets_button"), link)
}

// maxCards is how many tickets a mail shows with their codes. More would make it so long that Gmail cuts it off.
const maxCards = 24

// Tickets adds a card for each ticket of an order, with its code. Many tickets are listed without codes.
func (m *Mail) Tickets(o *ticket.Order, tickets []ticket.Ticket) (err error) {
	if len(tickets) > maxCards {
		m.Say(listOf(tickets))
		return nil
	}
	for i := range tickets {
		t := &tickets[i]
		c := Card{
			Title: t.Named.Name, Below: ticket.Join(" · ", shown(t.Holder), o.Details(t)), Warning: t.Named.Special,
			Alt: o.T("mail_code", t.Name),
		}
		if rest, has := strings.CutPrefix(c.Title, t.Named.Parts[0].Value+" · "); has {
			c.Above, c.Title = t.Named.Parts[0].Value, rest
		}
		if !o.IsAllAbout(t.Event) {
			c.Above = ticket.Join(" · ", t.Of.TitleIn(o.Lang), o.Date(t.Of.StartsAt), c.Above)
		}
		if t.Gift != nil {
			c.Below = o.Hint(t)
		}
		if t.Code != "" {
			if c.Picture, err = o.PNG(t); err != nil {
				return err
			}
		}
		m.Card(c)
	}
	return nil
}

// listOf returns a line for each seat, and for each area with its number of places.
func listOf(tickets []ticket.Ticket) string {
	var titles []string
	counts := map[string]int64{}
	for i := range tickets {
		counts[tickets[i].Title]++
		if counts[tickets[i].Title] == 1 {
			titles = append(titles, tickets[i].Title)
		}
	}
	for i, title := range titles {
		titles[i] = i18n.Count(counts[title]) + title
	}
	return strings.Join(titles, "\n")
}

// sumOf returns what an order costs and how it was paid. A gift has no sum.
func sumOf(o *ticket.Order) (rows []Row) {
	if o.Total() == 0 {
		return nil
	}
	add := func(items []ticket.Item) {
		for _, item := range items {
			rows = append(rows, Row{Name: strings.Join(item.Name, ""), Amount: o.Money(item.Amount, o.Currency)})
		}
	}
	add(o.Items(nil))
	total, paid := Row{o.T("total"), o.Money(o.Total(), o.Currency), true}, o.Paid()
	if len(paid) == 1 && paid[0].Amount == o.Total() {
		total.Name, paid = paid[0].Name[0], nil
	}
	rows = append(rows, total)
	if o.Discount > 0 {
		add([]ticket.Item{{Name: []string{o.T("receipt_discount")}, Amount: o.Discount}})
	}
	if o.GivenBack() == 0 { // otherwise they add up to more than the total
		add(paid)
	}
	return rows
}
