package orders

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Tickets are passed on by a link that names them. Nothing is stored for it: the first person who opens it and accepts
// gets them, and the core refuses all others. The names are encrypted: a gate admits by a ticket's number, and the
// giver's other tickets differ only in their last digits.

const takePurpose = "take"

// Passable returns the tickets that can be passed on. A bound or checked-in ticket cannot, and a gift card is
// passed on by its code.
func (p *orderPage) Passable() []ticket.Ticket {
	return slices.DeleteFunc(slices.Clone(p.Tickets), func(t ticket.Ticket) bool {
		return t.IsUsed || t.Gift != nil || t.Of.IsBound
	})
}

// passOn shows a link for the tickets that were chosen. Nothing changes until somebody accepts them.
func passOn(v *site.Visit, page *orderPage) error {
	pl, err := v.Sale.Plan(v.R.Context(), page.Purchase, readChangeRequest(v, page, sale.ToTransfer))
	if err != nil {
		return err
	}
	if pl.Err() != nil {
		return v.GoTo(site.RefusalOf(page.Order, pl))
	}
	sealed := v.Keys.Seal(page.ID+"~"+strings.Join(pl.Names(), "~"), takePurpose, "")
	link := v.Keys.Link(takePurpose+page.Edition, base64.RawURLEncoding.EncodeToString(sealed))
	shown := newPlanPage(page, pl)
	shown.PassLink = v.Tickets.URL + "/take/" + link
	return pages.Show(v, "pass", v.T("pass_title"), shown)
}

// takePage shows which tickets are to be had.
type takePage struct {
	Event  string
	Of     *catalog.Event // nil = the tickets are for several
	From   string         // the name of their owner
	Places []string
	Name   string // of the new owner's purchase
}

// offered returns the purchase and the tickets that a link names.
func offered(v *site.Visit) (p *sale.Purchase, tickets []string, err error) {
	names, _, _ := strings.Cut(v.R.PathValue("link"), ".")
	if !strings.Contains(names, "~") { // links of 0.4.0 and earlier have the names in plain text
		sealed, _ := base64.RawURLEncoding.DecodeString(names) // Unseal refuses what is left of a wrong text
		if names, err = v.Keys.Unseal(sealed, takePurpose, ""); err != nil {
			return nil, nil, site.ErrNotFound
		}
	}
	parts := strings.Split(names, "~")
	if p, err = v.Sale.FindNamed(v.R.Context(), parts[0], 0); err != nil {
		return nil, nil, err
	}
	if _, valid := v.Keys.ReadLink(takePurpose+p.Edition, v.R.PathValue("link")); !valid {
		return nil, nil, site.ErrNotFound
	}
	return p, parts[1:], nil
}

func showTake(v *site.Visit) error {
	from, names, err := offered(v)
	if err != nil {
		return err
	}
	order, err := site.PageOf(v, from)
	if err != nil {
		return err
	}
	o := &orderPage{OrderPage: order}
	giver, err := v.Sale.Buyer(v.R.Context(), from.ID)
	if err != nil {
		return err
	}
	page := &takePage{Event: o.Title(), From: giver.Name, Name: v.Keys.Link(site.BeginPurpose, rand.Text())}
	var events []*catalog.Event
	for _, t := range ticket.Only(o.Passable(), names) {
		page.Places, events = append(page.Places, t.Title), append(events, t.Of)
	}
	events = slices.Compact(events)
	if len(events) == 1 {
		page.Event, page.Of = events[0].TitleIn(v.Lang), events[0]
	} else if len(events) > 1 && !o.HasDates() { // seats and their extras
		page.Of = o.Event
	}
	return pages.Show(v, "take", v.T("take_title"), page)
}

func take(v *site.Visit) error {
	from, names, err := offered(v)
	if err != nil {
		return err
	}
	taken, err := site.NewPurchase(v, site.BeginPurpose, from.Event)
	if err != nil {
		return err
	}
	who, wrong := site.ReadPerson(v.R, v.Post)
	if wrong == "" {
		err = takeOver(v, from, names, sale.Consent{NewID: taken.ID, NewOwner: who, Language: v.Lang})
	}
	switch {
	case errors.Is(err, sale.ErrPassedOn):
		wrong = "passed_on"
	case errors.Is(err, sale.ErrCalledOff):
		wrong = "called_off"
	case errors.Is(err, sale.ErrBound):
		wrong = "ask_office"
	case errors.Is(err, errNotToBeHad), errors.Is(err, sale.ErrNameTaken): // the page shows what is still to be had
		return v.GoTo(v.R.URL.Path)
	}
	if wrong != "" {
		v.KeepTyped()
		return v.GoTo(v.R.URL.Path + "?note=" + wrong)
	}
	site.KeepOrder(v, taken)
	site.KeepBought(v, taken)
	return site.BackTo(v, taken, err)
}

var errNotToBeHad = errors.New("the tickets of the link are gone, or were used")

// takeOver transfers the tickets of a link that its page still shows.
func takeOver(v *site.Visit, from *sale.Purchase, names []string, to sale.Consent) error {
	valid, err := v.Sale.Tickets(v.R.Context(), from)
	if err != nil {
		return err
	}
	request := sale.ChangeRequest{Kind: sale.ToTransfer}
	for _, t := range valid {
		if slices.Contains(names, t.Name) && !t.IsUsed {
			request.Tickets = append(request.Tickets, t.Name)
		}
	}
	_, err = v.Sale.Accept(v.R.Context(), from, request, to)
	if slices.Contains([]error{sale.ErrNoneTicked, sale.ErrTicketsChanged, sale.ErrTicketUsed, sale.ErrPlanChanged}, err) {
		return errNotToBeHad
	}
	return err
}
