package notifications

import (
	"errors"
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// tellOfOrder subscribes a device to the news of an order.
func tellOfOrder(v *site.Visit, page *site.OrderPage) error {
	return subscribe(v, &notices.Subscriber{Event: lastEvent(page.Order), Purchase: page.ID, Edition: page.Edition})
}

// lastEvent returns the event of an order that comes last, with which its news end.
func lastEvent(o *ticket.Order) string {
	last := o.Event
	for i := range o.Tickets {
		if of := o.Tickets[i].Of; last.StartsAt != nil && (of.StartsAt == nil || of.StartsAt.After(*last.StartsAt)) {
			last = of
		}
	}
	return last.Key()
}

// tellOfTurn subscribes a visitor of the waiting room to a notice shortly before the visitor's turn.
func tellOfTurn(v *site.Visit) error {
	visitor := v.R.FormValue("visitor")
	if visitor == "" {
		return site.ErrNotFound
	}
	return subscribe(v, &notices.Subscriber{Event: v.R.PathValue("event"), Visitor: visitor})
}

// subscribe answers a form with the event's page, and a script with nothing.
func subscribe(v *site.Visit, who *notices.Subscriber) error {
	who.Language, who.Origin, who.Device = v.Lang, v.Origin(), v.R.FormValue("device")
	err := v.Notify.Subscribe(v.R.Context(), who)
	switch {
	case errors.Is(err, notices.ErrTooMany) && who.Mail != "":
		return v.GoTo("/e/" + who.Event + "?note=seats_many")
	case errors.Is(err, notices.ErrNoDevice), errors.Is(err, notices.ErrNotWaiting):
		return site.ErrNotFound
	case err != nil:
		return err
	case who.Mail != "":
		return v.GoTo("/e/" + who.Event + "?note=seats_mail")
	}
	v.W.WriteHeader(http.StatusNoContent)
	return nil
}

// newsPage shows whether a subscriber gets notices of free places.
type newsPage struct {
	notices.Subscription
	Title    string // of its event; "" = there is no subscription
	HasList  bool   // the event has a waiting list
	Category string // the name of the one that is wanted
}

func showNews(v *site.Visit) error {
	s, err := v.Notify.Subscribed(v.R.Context(), v.R.PathValue("link"))
	if errors.Is(err, sale.ErrNotFound) {
		return pages.Show(v, "news", v.T("news_title"), &newsPage{})
	}
	if err != nil {
		return err
	}
	v.Owns(s.Event)
	of, err := v.Catalog.Event(v.R.Context(), s.Event)
	if err != nil {
		return err
	}
	page, title := &newsPage{s, of.TitleIn(v.Lang), notices.HasList(of), ""}, "news_title"
	page.Category = of.NamedIn(v.Lang).CategoryName(s.Wish.Category)
	if page.HasList {
		title = "list_title"
	}
	return pages.Show(v, "news", v.T(title), page)
}

// decideNews takes the answer of the page, and that of mail programs with a button for it (RFC 8058).
func decideNews(v *site.Visit) error {
	if err := v.Notify.Decide(v.R.PathValue("link"), v.R.FormValue("yes") != ""); err != nil {
		return err
	}
	return afterDeciding(v)
}

// afterDeciding leads a browser back to the page. The button of a mail program must get no redirect (RFC 8058, 3.1).
func afterDeciding(v *site.Visit) error {
	if v.R.PostFormValue("List-Unsubscribe") != "" {
		v.W.WriteHeader(http.StatusOK)
		return nil
	}
	return v.GoTo(v.R.URL.Path)
}
