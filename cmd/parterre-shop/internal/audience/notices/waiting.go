package notices

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	// perPlace is how many subscribers are notified for each free place, since some have lost interest.
	perPlace = 3
	// nextPause is the head start of the notified subscribers. Then the next subscribers are notified, if places are
	// left.
	nextPause = 10 * time.Minute
	// sameAgain is the time after which a subscriber may be notified again.
	sameAgain = 24 * time.Hour
)

// offerSeats notifies the first subscribers who wait for places that some are free. It skips people who have bought
// meanwhile, or have not asked for such places. A waiting list that has begun makes offers instead.
func (l *look) offerSeats(ctx context.Context) error {
	if l.list.kept != "" {
		return nil
	}
	wanting := ` from subscribers s where s.event = $1 and s.topic = 'seats' and s.confirmed = 1 and s.told <= $2
		and s.offer = ''
		and not exists (select 1 from people join purchases p on p.purchase = people.purchase
			where people.mail_hash = s.address_hash and ` + sale.HasDate("s.event") + ` and p.sold_at > 0)`
	before, waiting, last := l.now.Add(-sameAgain).UnixMilli(), 0, int64(0)
	err := l.Post.Store.QueryRowContext(ctx, `select count(*), (select coalesce(max(told), 0) from subscribers
		where event = $1 and topic = 'seats')`+wanting, l.event.Key(), before).Scan(&waiting, &last)
	if err != nil {
		return err
	}
	if waiting == 0 || !l.event.OnSale() {
		return nil
	}
	if next := time.UnixMilli(last).Add(nextPause); l.now.Before(next) {
		l.until(next)
		return nil
	}
	free, err := l.Post.Tickets.Catalog.Vacancies(ctx, l.event, client.Strong())
	if err != nil {
		return err
	}
	if free.Count()+int64(len(free.Tables)) == 0 {
		return nil
	}
	has := free.Traits()
	suitsAll := has.Has(catalog.Plain) || !l.event.TraitsIn("").Has(catalog.Plain) ||
		!l.list.keeps && (has.Has(catalog.Restricted) || len(free.Tables) > 0) // without a list nobody was asked
	l.until(l.now.Add(nextPause))
	l.later(`update subscribers set told = $3 where subscriber in (
		select s.subscriber`+wanting+` and (s.wheelchairs > 0 and $5 = 1 or s.wheelchairs = 0 and ($6 = 1 or s.accepts & $7 != 0))
		order by s.told, s.created limit $4)`,
		l.event.Key(), before, l.now.UnixMilli(), perPlace*(free.Count()+int64(len(free.Tables))),
		store.Bit(has.Has(catalog.Wheelchair)), store.Bit(suitsAll), has)
	l.tellSubscribers(topicSeats)
	return nil
}

// tellSubscribers writes notices for the subscribers who are told now.
func (l *look) tellSubscribers(topic string) {
	l.later(`insert into notices (notice, step, due, created, event, template, subscriber)
		select subscriber || cast($1 as text), 'send', cast($2 as bigint), cast($2 as bigint), event, topic, subscriber
		from subscribers where event = $3 and topic = $4 and told = $2 on conflict do nothing`,
		suffix(topic, l.now), l.now.UnixMilli(), l.event.Key(), topic)
}

const (
	// nearMinutes is how long before their turn visitors of a waiting room are told.
	nearMinutes = 5
	// nearPlaces are always notified, since the queue's speed is unknown while no visitor is called.
	nearPlaces = 10
	roomPause  = 10 * time.Second
	// maxPlaces bounds how many places are asked for in one look.
	maxPlaces = 200
)

// announceTurns notifies visitors of the waiting room whose turn is near. The room's public figures say how far
// it is, so one request is enough for all.
func (l *look) announceTurns(ctx context.Context) error {
	waiting := 0
	err := l.Post.Store.QueryRowContext(ctx, `select count(*) from subscribers
		where event = $1 and topic = 'turn' and told = 0`, l.event.Key()).Scan(&waiting)
	if err != nil {
		return err
	}
	if waiting == 0 {
		return nil
	}
	room, err := l.Post.Tickets.Catalog.Core.Room(ctx, l.event.Key())
	if client.CodeOf(err) == client.CodeUnknownRoom { // there is none any more
		return nil
	}
	if err != nil {
		return err
	}
	l.until(l.now.Add(roomPause))
	l.later(`delete from subscribers where event = $1 and topic = 'turn' and room_round < $2`, l.event.Key(), room.Round)
	if room.Phase == "before" || room.Phase == "pre_queue" { // nobody has a place
		return nil
	}
	if err := l.findPlaces(ctx); err != nil {
		return err
	}
	for i := range room.Lanes {
		l.later(`update subscribers set told = $2 where event = $1 and topic = 'turn' and told = 0
			and lane = $3 and place >= 0 and place <= $4`, l.event.Key(), l.now.UnixMilli(), i, near(room, i))
	}
	l.tellSubscribers(topicTurn)
	return nil
}

// ForgetTurns deletes the visitors who asked to be told of their turn in an event's deleted waiting room.
func (n *Notify) ForgetTurns(event string) error {
	return n.Post.Store.ExecTx(`delete from subscribers where event = $1 and topic = 'turn'`, event)
}

// near returns the last place of a lane whose turn comes soon. Lanes take turns by their shares, and absent visitors
// are skipped.
func near(room *client.Room, lane int) int64 {
	if room.Phase == "open" { // everybody may come in
		return math.MaxInt64
	}
	shares := 0
	for i := range room.Lanes {
		if i == lane || room.Lanes[i].Waiting > 0 {
			shares += room.Lanes[i].Share
		}
	}
	l := &room.Lanes[lane]
	called := uint64(nearMinutes*room.RatePerMinute*l.Share) / uint64(max(shares, 1))
	return int64(l.CalledUpTo + max(called*max(l.Waiting, 1)/max(l.Present, 1), nearPlaces))
}

// findPlaces asks for the places of visitors who joined before there were any. Each is asked for once: the room counts
// such a visitor as present.
func (l *look) findPlaces(ctx context.Context) error {
	ids, err := l.Post.Store.Texts(ctx, `select subscriber from subscribers
		where event = $1 and topic = 'turn' and told = 0 and place < 0 order by created limit $2`, l.event.Key(), maxPlaces)
	if err != nil {
		return err
	}
	if len(ids) == maxPlaces {
		l.next = l.minPause()
	}
	for _, id := range ids {
		s, err := l.subscriber(ctx, id)
		if err != nil {
			return err
		}
		switch at, err := l.placeOf(ctx, s.Event, s.to.Visitor); {
		case errors.Is(err, ErrNotWaiting):
			l.later(`delete from subscribers where subscriber = $1`, id)
		case err != nil:
			return err
		default:
			l.later(`update subscribers set lane = $2, place = $3 where subscriber = $1`, id, at.lane, at.place)
		}
	}
	return nil
}

// ErrNotWaiting means that a visitor is not in the waiting room.
var ErrNotWaiting = errors.New("notify: no visitor waits with this token")

// notYet is the place of a visitor who has none yet.
const notYet = -1

// turn is where a visitor waits.
type turn struct {
	round, lane int
	place       int64
}

// placeOf asks the waiting room for a visitor's place.
func (n *Notify) placeOf(ctx context.Context, event, token string) (turn, error) {
	v, err := n.Post.Tickets.Catalog.Core.Visitor(ctx, event, token)
	if code := client.CodeOf(err); code == client.CodeUnknownRoom || strings.HasPrefix(code, "token_") {
		err = ErrNotWaiting
	}
	if err != nil {
		return turn{}, err
	}
	switch v.State {
	case client.VisitorBefore, client.VisitorPreQueue, client.VisitorWaiting, client.VisitorSoldOut:
		if v.Place == nil {
			return turn{v.Room.Round, v.LaneIndex, notYet}, nil
		}
		return turn{v.Room.Round, v.LaneIndex, int64(*v.Place)}, nil
	case client.VisitorReady, client.VisitorOpen:
		return turn{v.Room.Round, v.LaneIndex, 0}, nil
	}
	return turn{}, ErrNotWaiting
}
