package notify

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// An offer is an ordinary purchase, which the shop begins for the next person in line. That person's row names it, and
// the purchase's step says all the rest: whether a notice is due, and whether the person leaves the line.

// newsOffer leads to the cart of an offer.
const newsOffer = "offer"

// offerTime is for how long one look begins offers. Their notices are written when the look ends.
const offerTime = 2 * time.Second

// hasBought says that the subscriber s has bought places since joining.
const hasBought = `exists (select 1 from people join purchases p on p.purchase = people.purchase
	where people.mail_hash = s.address_hash and p.event = s.event and p.sold_at >= s.created)`

// inLine selects the people who wait at the event $1.
const inLine = ` from subscribers s where s.event = $1 and s.topic = 'seats' and s.confirmed = 1 and s.offer = ''
	and not ` + hasBought

// withOffer selects the open offers of the event $1.
const withOffer = ` from subscribers s join purchases p on p.purchase = s.offer where s.event = $1 and s.offer != ''`

// tidyLine removes the people whose offers were paid or have passed. A person stays in line if the offer got no places,
// if staff ended it, or if the mail server took no mails meanwhile.
func (l *look) tidyLine() error {
	const over = `select s.offer` + withOffer + ` and (p.sold_at > 0 or p.step = 'failed')`
	ended, err := l.Post.Store.Texts(context.Background(), over, l.event.Key())
	if err != nil || len(ended) == 0 {
		return err
	}
	var writes []func(*sql.Tx) error
	for _, id := range ended {
		stay := store.Statement(`update subscribers set offer = '' where event = $1 and offer != ''
			and offer = (select purchase from purchases where purchase = $2 and (hold = '' or reason = $3 or sold_at = 0
				and not exists (select 1 from notices where notice = $4 and (step != 'send' or tries > 0))))`,
			l.event.Key(), id, sale.ReasonOfferEnded, id+".offer")
		leave := store.Statement(`delete from subscribers where event = $1 and offer != '' and offer = $2`, l.event.Key(), id)
		writes = append(writes, stay, leave, sale.DeleteUnmadeOffer(id))
	}
	return l.Post.Store.Tx(store.InOrder(writes...))
}

// wish is what a person in line wants.
type wish struct {
	category string // "" = any
	quantity int64
}

// serveLine offers the free places to the first people whose wishes fit.
func (l *look) serveLine(ctx context.Context) error {
	var waits bool
	var isUnderWay bool // an offer is about to take or to return places that are for an earlier person
	var isEnding bool   // the cluster reports an offer's end before the purchase's last step is written
	err := l.Post.Store.QueryRowContext(ctx, `select exists (select 1`+inLine+`),
		exists (select 1`+withOffer+` and (p.hold = '' or p.reason = $2)),
		exists (select 1`+withOffer+` and p.step in ('confirm', 'settle', 'undo', 'done', 'failed'))`,
		l.event.Key(), sale.ReasonOfferEnded).Scan(&waits, &isUnderWay, &isEnding)
	if isUnderWay || isEnding {
		l.next = shortestPause
	}
	if err != nil || !waits || isUnderWay {
		return err
	}
	if l.until(l.now.Add(listPause)); !l.event.OnSale() || l.event.OpensAt() != nil {
		return nil
	}
	most := map[string]int64{} // by category: wishes for more places have failed
	for began := time.Now(); time.Since(began) < offerTime; {
		if goesOn, err := l.offerNext(ctx, most); err != nil || !goesOn {
			return err
		}
	}
	l.next = shortestPause
	return nil
}

// offerNext begins one offer, and reports whether another one may follow.
func (l *look) offerNext(ctx context.Context, most map[string]int64) (goesOn bool, err error) {
	shop, from := l.Post.Tickets.Sale, []string{catalog.Waiting, "open"}
	free, err := shop.Core.Availability(ctx, l.event.Key(), client.Strong(), client.TakingFrom(from...))
	if client.CodeOf(err) == client.CodeUnknownAllotment { // staff have opened its places
		l.list, l.next = list{keeps: true}, shortestPause
		return false, nil
	}
	if err != nil || free.Total.Free == 0 {
		return false, err
	}
	id, language, w, err := l.firstWhoFits(ctx, free, most)
	if id == "" {
		return false, err
	}
	p := &sale.Purchase{ID: rand.Text(), Event: l.event.Key(), Language: language}
	p.Request.HoldRequest = requestFor(l.event, free, w)
	p.Request.Allotments, p.Request.Override = from, true // nobody in line has a pass for a waiting room
	p.Request.KeepUntil = offerEnds(time.Now().In(l.Post.Tickets.Words("").At(l.event.Zone).Zone()), l.event).UnixMilli()
	err = shop.Offer(ctx, p, func(tx *sql.Tx) (bool, error) {
		return store.Changed(tx.Exec(`update subscribers set offer = $2 where subscriber = $1 and offer = ''`, id, p.ID))
	})
	if err == nil {
		p, err = shop.Find(ctx, p.ID)
	}
	switch {
	case errors.Is(err, sql.ErrNoRows): // the person has just left the line
		return true, nil
	case err != nil:
		return false, err
	case p.Step == work.Failed: // the seats are free, and are not to be had like that
		most[w.category] = w.quantity - 1
		return true, l.tidyLine()
	case p.Hold == "": // the core has not answered
		l.next = shortestPause
	}
	return p.Hold != "", nil
}

// firstWhoFits returns the first person in line for whose wish enough places are free, or an empty id.
func (l *look) firstWhoFits(
	ctx context.Context, free *client.Availability, most map[string]int64,
) (id, language string, w wish, err error) {
	categories := []string{""}
	for i := range free.Categories {
		if c := &free.Categories[i]; c.Free > 0 {
			categories = append(categories, c.Category)
		}
	}
	var fits []string
	values := []any{l.event.Key()}
	for _, category := range categories {
		seats, standing, _ := freeIn(l.event, free, category)
		largest := max(seats, standing)
		if bound, hasFailed := most[category]; hasFailed {
			largest = min(largest, bound)
		}
		values = append(values, category, largest)
		fits = append(fits, fmt.Sprintf(`s.category = $%d and s.quantity <= $%d`, len(values)-1, len(values)))
	}
	err = l.Post.Store.QueryRowContext(ctx, `select s.subscriber, s.language, s.category, s.quantity`+inLine+
		` and (`+strings.Join(fits, " or ")+`) order by s.created, s.subscriber limit 1`, values...).
		Scan(&id, &language, &w.category, &w.quantity)
	return id, language, w, store.Optional(err)
}

// freeIn returns the free seats of a category, and its area with the most free places. "" means all categories.
func freeIn(e *catalog.Event, free *client.Availability, category string) (seats, standing int64, area string) {
	for i := range free.Categories {
		if c := &free.Categories[i]; category == "" || c.Category == category {
			seats += c.Free
		}
	}
	for i := range free.Areas {
		a := &free.Areas[i]
		isIt := func(p catalog.Part) bool { return p.Key == a.Area && p.Category == category }
		if category != "" && !slices.ContainsFunc(e.Areas, isIt) {
			continue
		}
		if seats -= a.Free; a.Free > standing {
			standing, area = a.Free, a.Area
		}
	}
	return seats, standing, area
}

// requestFor returns the request for a wish: standing places, or else the best seats. The core counts whole tables
// among the free seats, and never chooses them.
func requestFor(e *catalog.Event, free *client.Availability, w wish) (r client.HoldRequest) {
	_, standing, area := freeIn(e, free, w.category)
	quantity, ticketType := int(w.quantity), e.UsualType(false)
	if standing >= w.quantity {
		r.Areas = []client.AreaQuantity{{Area: area, Quantity: quantity, Type: ticketType}}
		return r
	}
	r.BestAvailable = &client.BestAvailable{Quantity: quantity}
	if ticketType != "" {
		r.BestAvailable = &client.BestAvailable{Types: map[string]int{ticketType: quantity}}
	}
	if w.category != "" {
		r.BestAvailable.Categories = []string{w.category}
	}
	return r
}

// offerEnds returns the end of an offer that begins now, in the event's zone. An offer that would end at night lasts
// until the morning. No offer lasts longer than half of the time until the event, or longer than a hold can.
func offerEnds(now time.Time, e *catalog.Event) time.Time {
	const nightBegins, nightEnds, longest = 22, 9, 24 * time.Hour
	end := now.Add(e.Keep)
	year, month, day := end.Date()
	if end.Hour() >= nightBegins {
		day++
	}
	if end.Hour() >= nightBegins || end.Hour() < nightEnds {
		end = time.Date(year, month, day, nightEnds, 0, 0, 0, now.Location())
	}
	lasts := min(end.Sub(now), longest)
	if e.StartsAt != nil {
		lasts = min(lasts, e.StartsAt.Sub(now)/2)
	}
	return now.Add(lasts)
}

// announceOffers writes a notice for each offer that has its places. It goes before all other notices, such as
// thousands of requests to confirm, and after earlier offers.
func (l *look) announceOffers() {
	l.later(`insert into notices (notice, step, due, created, event, template, purchase, subscriber)
		select s.offer || '.offer', 'send', p.created / 1000, cast($2 as bigint), s.event, 'offer', s.offer, s.subscriber`+
		withOffer+` and p.step = 'cart' on conflict do nothing`, l.event.Key(), l.now.UnixMilli())
}

// prepareOffer reads the cart of an offer, unless the offer is over.
func (n *Notify) prepareOffer(ctx context.Context, x *notice) (err error) {
	if x.order, err = n.Post.Tickets.Order(ctx, x.purchase, ""); err != nil {
		return err
	}
	if x.words = x.order.Words; x.order.SoldAt > 0 || x.order.Step == work.Failed || !x.order.IsHeld() {
		return errNeedless
	}
	return nil
}

// mailOffer writes the mail that leads to the cart of an offer.
func (n *Notify) mailOffer(x *notice) (*mail.Msg, error) {
	o, w := x.order, x.words.At(x.of.Zone)
	m := post.NewMail(w, w.T("news_offer", x.of.TitleIn(w.Lang)))
	m.Say(w.T("news_offer_text"), w.T("offer_until", w.InSentence(new(time.UnixMilli(o.PayUntil)))))
	m.Event(x.of)
	var places []string
	for i := range o.Places {
		p := &o.Places[i]
		places = append(places, words.Count(int64(max(1, p.Quantity)))+o.PlaceName(x.of, p.Seat+p.Table+p.Area, p.Area != ""))
	}
	m.Facts(w.Money(o.Purchase.Amount, o.Currency), places...)
	m.Button("", w.T("offer_button"), o.Link)
	m.Note(w.T("offer_no_text"), w.T("offer_no"), n.link(x.subscriber))
	return n.Post.Write(x.to.Mail, m)
}

// EndOffers gives back the places of an event's open offers, except for those that are being paid. Their people stay
// first in line, so pause the sale first.
func (n *Notify) EndOffers(ctx context.Context, event string) error {
	open, err := n.Post.Store.Texts(ctx, `select s.offer`+withOffer, event)
	for _, id := range open {
		err = errors.Join(err, n.Post.Tickets.Sale.EndOffer(ctx, id))
	}
	return err
}
