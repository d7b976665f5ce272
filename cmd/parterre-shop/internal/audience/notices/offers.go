package notices

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// An offer is an ordinary purchase, which the shop begins for the next person in line. That person's row names it, and
// the purchase's step says all the rest: whether a notice is due, and whether the person leaves the line.

// newsOffer leads to the cart of an offer.
const newsOffer = "offer"

// offerTime is for how long one look begins offers. Their notices are written when the look ends.
const offerTime = 2 * time.Second

// hasBought says that the subscriber s has bought places since joining.
var hasBought = `exists (select 1 from people join purchases p on p.purchase = people.purchase
	where people.mail_hash = s.address_hash and ` + sale.HasDate("s.event") + ` and p.sold_at >= s.created)`

// inLine selects the people who wait at the event $1.
var inLine = ` from subscribers s where s.event = $1 and s.topic = 'seats' and s.confirmed = 1 and s.offer = ''
	and not ` + hasBought

// withOffer selects the open offers of the event $1.
const withOffer = ` from subscribers s join purchases p on p.purchase = s.offer where s.event = $1 and s.offer != ''`

// tidyLine removes the people whose offers were paid or have passed. A person stays in line if the offer got no places,
// if staff or the shop ended it, if the shop could not send its mail, or if the person had not asked for its places.
// The money of an ended offer may wait for staff or a bank, so the line does not wait for it.
func (l *look) tidyLine(ctx context.Context) error {
	if l.stage != noBallot {
		l.until(l.now.Add(listPause))
		if err := l.tidyEntries(ctx, l.event.Key()); err != nil {
			return err
		}
	}
	over := `select s.offer` + withOffer + ` and s.entry = ''
		and (p.sold_at > 0 or p.step = 'failed'
			or p.step in ` + sale.StepsWith(sale.AwaitingMoney) + ` and p.reason = $2)`
	ended, err := l.Post.Store.Texts(ctx, over, l.event.Key(), sale.ReasonOfferEnded)
	if err != nil {
		return err
	}
	if len(ended) == 0 {
		return nil
	}
	var writes []func(*sql.Tx) error
	for _, id := range ended {
		isUnasked, err := l.isUnasked(ctx, id)
		if err != nil {
			return err
		}
		stay := store.Statement(`update subscribers set offer = '' where event = $1 and offer != ''
			and offer = (select purchase from purchases where purchase = $2 and (hold = '' or reason = $3 or sold_at = 0
				and ($5 = 1 or not exists (select 1 from notices where notice = $4 and step != 'send'))))`,
			l.event.Key(), id, sale.ReasonOfferEnded, id+".offer", store.Bit(isUnasked))
		leave := store.Statement(`delete from subscribers where event = $1 and offer != '' and offer = $2`, l.event.Key(), id)
		writes = append(writes, stay, leave, sale.DeleteUnmadeOffer(id))
	}
	return l.Post.Store.Tx(store.InOrder(writes...))
}

// isUnasked reports whether an offer has places that its person has not asked for. Only release 0.3.0 made such offers:
// it let the core choose.
func (n *Notify) isUnasked(ctx context.Context, offer string) (bool, error) {
	p, err := n.Post.Tickets.Sale.Find(ctx, offer)
	if err != nil {
		return false, store.Optional(err)
	}
	if len(p.Request.TypedSeats) > 0 {
		return false, nil
	}

	e, err := n.Post.Tickets.Catalog.Event(ctx, p.Event)
	if err != nil {
		return false, err
	}

	var w Wish
	err = n.Post.Store.QueryRowContext(ctx, `select `+wishColumns+` from subscribers s
		where s.event = $1 and s.offer != '' and s.offer = $2`, p.Event, offer).Scan(w.fields()...)
	if err != nil {
		return false, store.Optional(err)
	}
	return !w.at(e).allows(e.TraitsOf(p.Lines[0].Places)), nil
}

// DeclineText returns the key of the text that says what follows from a no to an offer.
func (n *Notify) DeclineText(ctx context.Context, offer string) (string, error) {
	stays, err := n.isUnasked(ctx, offer)
	if err != nil {
		return "offer_no_stay", err
	}
	if stays {
		return "offer_no_stay", nil
	}
	return "offer_no_text", nil
}

// underWay holds if an offer at the event $1 is about to take or to return places that are for an earlier person. $2 is
// the time, and $3 is sale.OutageAfter. A purchase that is due later than that, or has failed every ten seconds for a
// day, needs a person, and no line waits for it.
var underWay = `exists (select 1` + withOffer + ` and (p.hold = '' or p.reason = 'offer_ended'
	or p.pay_until <= $2 and (
		(p.step = 'cart' or p.step in ` + sale.StepsWith(sale.GivenUp) + `) and not ` + isMailed + `
		or (p.step = 'confirm' or p.step in ` + sale.StepsWith(sale.BeforeConfirm) + `)
		and p.due - $3 < $2 and p.tries < 8640)))`

// serveLine offers the free places to the first people whose wishes fit.
func (l *look) serveLine(ctx context.Context) error {
	var waits, isUnderWay bool
	var isEnding bool // the cluster reports an offer's end before the purchase's last step is written
	err := l.Post.Store.QueryRowContext(ctx, `select exists (select 1`+inLine+`), `+underWay+`,
		exists (select 1`+withOffer+` and p.step in `+sale.StepsWith(sale.Decided)+`)`,
		l.event.Key(), jobs.Now(), sale.OutageAfter.Milliseconds()).Scan(&waits, &isUnderWay, &isEnding)
	if err != nil {
		return err
	}
	if isUnderWay || isEnding {
		l.next = l.minPause()
	}
	if !waits && l.stage == noBallot || isUnderWay {
		return nil
	}

	l.until(l.now.Add(listPause))
	if !l.event.OnSale() || l.event.OpensAt() != nil {
		return nil
	}

	free, err := l.Post.Tickets.Catalog.Vacancies(ctx, l.event, client.Strong(), client.TakingFrom(offeredFrom...))
	if client.CodeOf(err) == client.CodeUnknownAllotment { // staff have opened its places
		l.list = list{keeps: true}
		l.next = l.minPause()
		return nil
	}
	if err != nil {
		l.next = l.minPause()
		return err
	}

	// An offer may have ended since, and its places are among the free ones.
	err = l.Post.Store.QueryRowContext(ctx, `select `+underWay, l.event.Key(), jobs.Now(),
		sale.OutageAfter.Milliseconds()).Scan(&isUnderWay)
	if err != nil {
		l.next = l.minPause()
		return err
	}
	if isUnderWay {
		l.next = l.minPause()
		return nil
	}

	r := &round{free, map[Wish]int{}, time.Now()}
	if l.stage != noBallot {
		isDone, err := l.offerByRank(ctx, r)
		if err != nil {
			return err
		}
		if !isDone {
			return nil
		}
	}
	return l.offerInOrder(ctx, r)
}

// round is one pass through a line.
type round struct {
	free     *catalog.Vacancies
	failures map[Wish]int
	began    time.Time
}

// maxTries is how many offers for one wish may fail in a round.
const maxTries = 3

// offeredFrom are the allotments whose places the line gets.
var offeredFrom = []string{catalog.Waiting, "open"}

// waiter is a person in line.
type waiter struct {
	id, language, entry string
	created, rank       int64
	Wish
}

// offerInOrder goes through the line, and offers each person the places that fit, until no places are left.
func (l *look) offerInOrder(ctx context.Context, r *round) error {
	const atOnce = 500
	next := `select s.subscriber, s.language, s.created, ` + wishColumns + inLine + ` and s.quantity <= $2
		and (s.created, s.subscriber) > ($3, $4) order by s.created, s.subscriber limit $5`
	for last := (waiter{}); r.free.Count() > 0; {
		rows := l.Post.Store.Rows(ctx, next, l.event.Key(), r.free.Count(), last.created, last.id, atOnce)
		people, err := store.All(rows, func(w *waiter) []any {
			return append([]any{&w.id, &w.language, &w.created}, w.fields()...)
		})
		if err != nil {
			return err
		}
		if len(people) == 0 {
			return nil
		}

		for _, last = range people {
			goesOn, err := l.serve(ctx, r, &last)
			if err != nil {
				return err
			}
			if !goesOn {
				return nil
			}
		}
	}
	return nil
}

// serve offers a person the places that fit, if there are any. It reports whether the round goes on.
func (l *look) serve(ctx context.Context, r *round, to *waiter) (goesOn bool, _ error) {
	for ; r.failures[to.Wish] < maxTries; r.failures[to.Wish]++ {
		places := to.choose(l.event, r.free)
		if len(places.Tickets)+len(places.Areas) == 0 {
			r.failures[to.Wish] = maxTries
			break
		}

		p, err := l.offer(ctx, to, places)
		if errors.Is(err, sql.ErrNoRows) { // the person has just left the line, or has another purchase
			break
		}
		if err != nil {
			l.next = l.minPause()
			return false, err
		}
		isUnanswered := p.Step != jobs.Failed && p.Hold == "" // so the places may be anybody's
		if isUnanswered || time.Since(r.began) > offerTime {
			l.next = l.minPause()
			return false, nil
		}

		take(r.free, places)
		if p.Step != jobs.Failed {
			break
		}
		if err := l.tidyLine(ctx); err != nil { // a buyer was faster, or the places are not to be had like that
			return false, err
		}
	}
	return true, nil
}

// offer begins the purchase that keeps some places for a person.
func (l *look) offer(ctx context.Context, to *waiter, places client.Selection) (_ *sale.Purchase, err error) {
	shop := l.Post.Tickets.Sale
	p := &sale.Purchase{ID: rand.Text(), Event: l.event.Key(), Language: to.language}
	p.Request.TypedSeats = places.Tickets
	p.Request.Areas = places.Areas
	p.Request.Allotments = offeredFrom
	p.Request.Override = true // nobody in line has a pass for a waiting room
	p.Request.KeepUntil = offerEnds(time.Now().In(l.Post.Tickets.Words("").At(l.event.Zone).Zone()), l.event).UnixMilli()
	p.Request.Entry = to.entry

	err = shop.Offer(ctx, p, func(tx *sql.Tx) (bool, error) {
		if to.entry != "" {
			waits, err := ballot.BeginOffer(tx, to.entry, p.ID)
			if err != nil {
				return false, err
			}
			if !waits {
				return false, nil
			}
		}
		return store.Changed(tx.Exec(`update subscribers set offer = $2 where subscriber = $1 and offer = ''`, to.id, p.ID))
	})
	if err != nil {
		return nil, err
	}
	if !p.IsNew {
		return nil, sql.ErrNoRows
	}

	l.reached = max(l.reached, to.rank)
	return shop.Find(ctx, p.ID)
}

// offerEnds returns the end of an offer that begins now, in the event's zone. An offer that would end at night lasts
// until the morning. No offer lasts longer than half of the time until the event, or longer than a hold can.
func offerEnds(now time.Time, e *catalog.Event) time.Time {
	const nightBegins, nightEnds, maxDuration = 22, 9, 24 * time.Hour
	end := now.Add(e.Keep)
	year, month, day := end.Date()
	if end.Hour() >= nightBegins {
		day++
	}
	if end.Hour() >= nightBegins || end.Hour() < nightEnds {
		end = time.Date(year, month, day, nightEnds, 0, 0, 0, now.Location())
	}
	lasts := min(end.Sub(now), maxDuration)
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
	x.words = x.order.Words
	if x.order.SoldAt > 0 || x.order.Step == jobs.Failed || !x.order.IsHeld() {
		return errNeedless
	}
	x.declineText, err = n.DeclineText(ctx, x.purchase)
	return err
}

// mailOffer writes the mail that leads to the cart of an offer.
func (n *Notify) mailOffer(x *notice) (*mail.Msg, error) {
	o, w := x.order, x.words.At(x.of.Zone)
	m := mailer.NewMail(w, w.T("news_offer", x.of.TitleIn(w.Lang)))
	turn := w.T("news_offer_text")
	if o.Request.Entry != "" {
		turn = w.T("offer_of_ballot")
	}
	m.Say(turn, w.T("offer_until", w.InSentence(new(time.UnixMilli(o.PayUntil)))))
	if x.of.TraitsOf(o.Lines[0].Places).Has(catalog.Apart) {
		m.Say(w.T("offer_apart"))
	}
	m.Event(x.of)
	var places []string
	for i := range o.Lines[0].Places {
		p := &o.Lines[0].Places[i]
		places = append(places, i18n.Count(int64(max(1, p.Quantity)))+o.PlaceName(x.of, p.Seat+p.Table+p.Area, p.Area != ""))
	}
	m.Facts(w.Money(o.Purchase.Amount, o.Currency), places...)
	m.Button("", w.T("offer_button"), o.Link)
	m.Note(w.T(x.declineText), w.T("offer_no"), n.link(x.subscriber))
	return n.Post.Write(x.to.Mail, m)
}

// EndOffers gives back the places of an event's open offers, except for those that are being paid. Their people stay
// first in line, so pause the sale first.
func (n *Notify) EndOffers(ctx context.Context, event string) error {
	open, err := n.Post.Store.Texts(ctx, `select s.offer`+withOffer, event)
	if err != nil {
		return err
	}

	for _, id := range open {
		err = errors.Join(err, n.Post.Tickets.Sale.EndOffer(ctx, id))
	}
	return err
}
