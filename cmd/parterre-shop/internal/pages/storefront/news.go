package storefront

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// On these pages people subscribe to notices, and unsubscribe.

// showEventAgain redirects to the event's page. A change of language can lead to an address that takes only forms.
func (v *visit) showEventAgain() error { return v.goTo("/e/" + url.PathEscape(v.r.PathValue("event"))) }

// tellOfSeats subscribes a visitor to notices of free places at an event.
func (v *visit) tellOfSeats(event *catalog.Event) error {
	to, wrong := readMail(v.r, v.Post)
	if wrong != "" && v.r.FormValue("mail") != "" { // a device has no address
		v.keepTyped()
		return v.goTo("/e/" + event.Key() + "?note=" + wrong)
	}
	who := &notices.Subscriber{Event: event.Key(), Mail: to}
	if who.Wish, wrong = v.readWish(event); wrong != "" {
		v.keepTyped()
		return v.goTo("/e/" + event.Key() + "?note=" + wrong)
	}
	return v.subscribe(who)
}

// tellOfOrder subscribes a device to the news of an order.
func (v *visit) tellOfOrder(page *orderPage) error {
	return v.subscribe(&notices.Subscriber{Event: lastEvent(page.Order), Purchase: page.ID, Edition: page.Edition})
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
func (v *visit) tellOfTurn() error {
	visitor := v.r.FormValue("visitor")
	if visitor == "" {
		return errNotFound
	}
	return v.subscribe(&notices.Subscriber{Event: v.r.PathValue("event"), Visitor: visitor})
}

// subscribe answers a form with the event's page, and a script with nothing.
func (v *visit) subscribe(who *notices.Subscriber) error {
	who.Language, who.Origin, who.Device = v.Lang, v.origin(), v.r.FormValue("device")
	err := v.Notify.Subscribe(v.r.Context(), who)
	switch {
	case errors.Is(err, notices.ErrTooMany) && who.Mail != "":
		return v.goTo("/e/" + who.Event + "?note=seats_many")
	case errors.Is(err, notices.ErrNoDevice), errors.Is(err, notices.ErrNotWaiting):
		return errNotFound
	case err != nil:
		return err
	case who.Mail != "":
		return v.goTo("/e/" + who.Event + "?note=seats_mail")
	}
	v.w.WriteHeader(http.StatusNoContent)
	return nil
}

// newsPage shows whether a subscriber gets notices of free places.
type newsPage struct {
	notices.Subscription
	Title    string // of its event; "" = there is no subscription
	HasList  bool   // the event has a waiting list
	Category string // the name of the one that is wanted
}

func (v *visit) showNews() error {
	s, err := v.Notify.Subscribed(v.r.Context(), v.r.PathValue("link"))
	if errors.Is(err, sale.ErrNotFound) {
		return v.show("news", v.T("news_title"), &newsPage{})
	}
	if err != nil {
		return err
	}
	v.owns(s.Event)
	of, err := v.Catalog.Event(v.r.Context(), s.Event)
	if err != nil {
		return err
	}
	page, title := &newsPage{s, of.TitleIn(v.Lang), notices.HasList(of), ""}, "news_title"
	page.Category = of.NamedIn(v.Lang).CategoryName(s.Wish.Category)
	if page.HasList {
		title = "list_title"
	}
	return v.show("news", v.T(title), page)
}

// decideNews takes the answer of the page, and that of mail programs with a button for it (RFC 8058).
func (v *visit) decideNews() error {
	if err := v.Notify.Decide(v.r.PathValue("link"), v.r.FormValue("yes") != ""); err != nil {
		return err
	}
	return v.afterDeciding()
}

// afterDeciding leads a browser back to the page. The button of a mail program must get no redirect (RFC 8058, 3.1).
func (v *visit) afterDeciding() error {
	if v.r.PostFormValue("List-Unsubscribe") != "" {
		v.w.WriteHeader(http.StatusOK)
		return nil
	}
	return v.goTo(v.r.URL.Path)
}

// showLetters shows the page on which a person opts in to letters, or out.
func (v *visit) showLetters() error {
	address, valid := v.Post.ReadLettersLink(v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	consent, err := v.Post.Consent(v.r.Context(), address)
	if err != nil {
		return err
	}
	return v.show("letters", v.T("letters_title"), consent)
}

// decideLetters takes the answer, as decideNews does.
func (v *visit) decideLetters() error {
	address, valid := v.Post.ReadLettersLink(v.r.PathValue("link"))
	if !valid {
		return errNotFound
	}
	if err := v.Post.AllowLetters(address, v.r.FormValue("yes") != ""); err != nil {
		return err
	}
	return v.afterDeciding()
}

// deviceOffer is a button that subscribes the reader's device to notices.
type deviceOffer struct {
	*i18n.Words
	To, Text, Key string
}

func (s *Server) offerDevice(r *http.Request, to, text string) *deviceOffer {
	_, key := s.Keys.Push()
	return &deviceOffer{s.Tickets.Words(i18n.Of(r)), to, text, key}
}

// isRoom reports whether a request is for the page of a waiting room.
func isRoom(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, "/room/")
}

// offerTurn adds the shop's look and a button to the waiting room's page on its way from the node to the browser.
func (s *Server) offerTurn(answer *http.Response) error {
	r := answer.Request
	if !isRoom(r) || answer.StatusCode != http.StatusOK {
		return nil
	}
	page, err := io.ReadAll(answer.Body)
	if err != nil {
		return err
	}
	var offer bytes.Buffer
	err = pages["frame"].ExecuteTemplate(&offer, "device", s.offerDevice(r, r.URL.Path+"/news", "turn_push"))
	if err != nil {
		return err
	}
	page = bytes.Replace(page, []byte("</section>"), append([]byte("</section>"), offer.Bytes()...), 1)
	page = bytes.Replace(page, []byte("</head>"), []byte(`<link rel="stylesheet" href="/room.css"></head>`), 1)
	_ = answer.Body.Close()                               // it was read to its end
	mayCompress, _ := r.Context().Value(gzipKey{}).(bool) // the page has no secret
	answer.Body = io.NopCloser(bytes.NewReader(encodePage(answer.Header, page, mayCompress)))
	policy := strings.NewReplacer("script-src ", "script-src 'self' ", "style-src ", "font-src 'self'; style-src 'self' ",
		"img-src ", "img-src 'self' ")
	h := answer.Header
	h.Set("Content-Security-Policy", policy.Replace(h.Get("Content-Security-Policy")))
	return nil
}
