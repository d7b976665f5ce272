package notices

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/SherClockHolmes/webpush-go"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// The topics of subscriptions. The last two are also the names of their notices.
const (
	topicOrder = "order"
	topicSeats = "seats"
	topicTurn  = "turn"
)

// newsConfirm asks the owner of an address to confirm a subscription.
const newsConfirm = "confirm"

// Subscriber is a person who asked for notices, by mail or on a device.
type Subscriber struct {
	Event    string // with which it ends
	Purchase string // whose news are wanted; "" = it is about places, or about the waiting room
	Edition  string // of the purchase's link, with which the request came
	Language string
	Origin   string // a keyed hash of where the request came from

	Wish // a quantity of 0 means one

	Mail    string
	Device  string // what the browser calls its PushSubscription, in JSON
	Visitor string // the visitor's token in the waiting room

	to           address
	created      int64 // when the request came, which decides the place in a line
	unsentMillis int64 // how long the mails of earlier offers were put off
}

// address is where notices go.
type address struct {
	Mail    string                `json:"mail,omitempty"`
	Device  *webpush.Subscription `json:"device,omitempty"`
	Visitor string                `json:"visitor,omitempty"`
	Edition string                `json:"edition,omitempty"` // a device gets no news of a later edition of its purchase
}

func (s *Subscriber) topic() string {
	switch {
	case s.Purchase != "":
		return topicOrder
	case s.Visitor != "":
		return topicTurn
	}
	return topicSeats
}

// ErrTooMany says that too many requests came from one address: each may send a mail to somebody else.
var ErrTooMany = errors.New("notify: too many have subscribed from the same address")

// Subscribe stores a subscriber. Repeating it only updates the place in the waiting room, the edition, or a wish that
// is not confirmed yet. A mail address gets nothing but a request to confirm until its owner has confirmed.
func (n *Notify) Subscribe(ctx context.Context, s *Subscriber) (err error) {
	s.to, s.created = address{Mail: s.Mail, Visitor: s.Visitor, Edition: s.Edition}, jobs.Now()
	if s.Mail == "" {
		if s.to.Device, err = n.Push.read(s.Device); err != nil {
			return err
		}
	}
	at := turn{place: notYet}
	if s.Visitor != "" {
		if at, err = n.placeOf(ctx, s.Event, s.Visitor); err != nil {
			return err
		}
	}
	return n.Post.Store.Tx(func(tx *sql.Tx) error { return n.insert(tx, s, at) })
}

func (n *Notify) insert(tx *sql.Tx, s *Subscriber, at turn) error {
	sealed, err := json.Marshal(&s.to)
	if err != nil {
		return err
	}
	keys := n.Post.Store.Keys
	hash := n.hash(&s.to)
	id := base64.RawURLEncoding.EncodeToString(keys.HashMail(strings.Join(
		[]string{"subscriber", s.topic(), cmp.Or(s.Purchase, s.Event), string(hash)}, "\n")))

	var device string
	if s.Mail == "" { // its pages repeat the subscription
		device = id
	}
	may, err := n.Post.Tickets.Sale.AdmitsForm(tx, "subscribe", s.Origin, device, time.Now())
	if err != nil {
		return err
	}
	if !may {
		return ErrTooMany
	}

	_, err = tx.Exec(`delete from subscribers as s
		where subscriber = $1 and topic = 'seats' and offer = '' and `+hasBought, id)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`insert into subscribers (subscriber, topic, event, purchase, language, created, address,
		address_hash, confirmed, lane, place, quantity, category, wheelchairs, accepts, room_round)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)
		on conflict (subscriber) do update
		set address = excluded.address, lane = excluded.lane, place = excluded.place, told = 0,
			quantity = excluded.quantity, category = excluded.category, wheelchairs = excluded.wheelchairs,
			accepts = excluded.accepts, room_round = excluded.room_round
		where subscribers.topic != 'seats' or subscribers.confirmed = 0`,
		id, s.topic(), s.Event, s.Purchase, s.Language, s.created,
		keys.Seal(string(sealed), "address", id), hash, store.Bit(s.Mail == ""), at.lane, at.place, max(1, s.Quantity),
		s.Category, s.Wheelchairs, s.Accepts, at.round)
	if err != nil {
		return err
	}

	if s.Mail != "" {
		return askToConfirm(tx, id)
	}
	return lookNow(id)(tx)
}

// hash returns a keyed hash by which an address can be found.
func (n *Notify) hash(a *address) []byte {
	if a.Device != nil {
		return n.Post.Store.HashMail(a.Device.Endpoint)
	}
	return n.Post.Store.HashMail(a.Mail)
}

// askToConfirm queues a mail that asks to confirm a subscription, at most once a day.
func askToConfirm(tx *sql.Tx, id string) error {
	const day = 24 * 3600 * 1000
	now := jobs.Now()
	_, err := store.Insert(tx, `insert into notices (notice, step, due, created, event, template, subscriber)
		select cast($1 as text) || cast(created as text), 'send', cast($2 as bigint), cast($2 as bigint), event,
			cast($3 as text), subscriber
		from subscribers where subscriber = $4 and confirmed = 0`,
		fmt.Sprintf("%s.%s.%d.", id, newsConfirm, now/day), now, newsConfirm, id)
	return err
}

// linkPurpose is what links to a subscriber's page are signed for.
const linkPurpose = "subscriber"

// link returns the link to the page on which a subscriber confirms or unsubscribes.
func (n *Notify) link(id string) string {
	return n.Post.Tickets.URL + "/news/" + n.Post.Store.Link(linkPurpose, id)
}

// Subscription is what a subscriber's page shows.
type Subscription struct {
	Event       string
	IsConfirmed bool
	DeclineText string // of the open offer; "" = there is none
	Wish        Wish
}

// Subscribed returns the subscription of a link, or sql.ErrNoRows if it does not exist.
func (n *Notify) Subscribed(ctx context.Context, link string) (s Subscription, err error) {
	id, valid := n.Post.Store.ReadLink(linkPurpose, link)
	if !valid {
		return s, sql.ErrNoRows
	}
	var offer string
	err = n.Post.Store.QueryRowContext(ctx, `select event, confirmed = 1, offer, `+wishColumns+` from subscribers s
		where subscriber = $1 and (entry = '' or `+stateOf+` != 'left')`, id).
		Scan(append([]any{&s.Event, &s.IsConfirmed, &offer}, s.Wish.fields()...)...)
	if err == nil && offer != "" {
		s.DeclineText, err = n.DeclineText(ctx, offer)
	}
	return s, err
}

// Decide confirms the subscription of a link, or deletes the subscriber and gives back the places of an open offer.
func (n *Notify) Decide(link string, wants bool) error {
	id, valid := n.Post.Store.ReadLink(linkPurpose, link)
	if !valid {
		return nil
	}
	if !wants {
		return n.decline(id)
	}
	confirm := store.Statement(`update subscribers set confirmed = 1 where subscriber = $1`, id)
	return n.Post.Store.Tx(store.InOrder(confirm, lookNow(id)))
}

// decline takes a subscriber's no. A no to places that the person has not asked for ends only the offer.
func (n *Notify) decline(id string) error {
	ctx, offer, entry := context.Background(), "", ""
	err := n.Post.Store.QueryRowContext(ctx, `select offer, entry from subscribers where subscriber = $1`, id).
		Scan(&offer, &entry)
	if err != nil {
		return store.Optional(err)
	}
	if entry != "" {
		return n.Ballots.Withdraw(ctx, &ballot.Entry{ID: entry})
	}
	isUnasked, err := n.isUnasked(ctx, offer)
	if err != nil {
		return err
	}
	if !isUnasked {
		return n.leave(ctx, id)
	}
	if err := n.leaveOffer(ctx, offer); err != nil {
		return err
	}
	return n.Post.Store.ExecTx(`update subscribers set offer = '' where subscriber = $1 and offer = $2`, id, offer)
}

// leave deletes a subscriber, and gives back the places of an open offer.
func (n *Notify) leave(ctx context.Context, id string) error {
	var offer string
	err := n.Post.Store.Tx(func(tx *sql.Tx) error {
		return tx.QueryRow(`delete from subscribers where subscriber = $1 returning offer`, id).Scan(&offer)
	})
	if err == nil && offer != "" { // after a crash here, the places come back when the offer ends
		return n.leaveOffer(ctx, offer)
	}
	return store.Optional(err)
}

// leaveOffer closes an offer's payment page, and gives its places back. An offer that was paid stays sold.
func (n *Notify) leaveOffer(ctx context.Context, offer string) error {
	shop := n.Post.Tickets.Sale
	return errors.Join(shop.BackToCart(ctx, offer), shop.LeaveCart(ctx, offer))
}

// lookNow schedules a look at a subscriber's event, since a notice may be due already.
func lookNow(id string) func(*sql.Tx) error {
	return store.Statement(lookAgainAt+` where event = (select event from subscribers where subscriber = $1) and `+ifLater,
		id, jobs.Now())
}

// subscriber returns a subscriber, or sql.ErrNoRows after it was deleted.
func (n *Notify) subscriber(ctx context.Context, id string) (*Subscriber, error) {
	s := &Subscriber{}
	var sealed []byte
	err := n.Post.Store.QueryRowContext(ctx, `select event, language, address, unsent from subscribers
		where subscriber = $1`, id).Scan(&s.Event, &s.Language, &sealed, &s.unsentMillis)
	if err != nil {
		return nil, err
	}
	return s, n.unseal(id, sealed, &s.to)
}
