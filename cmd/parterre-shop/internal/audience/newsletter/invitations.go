package newsletter

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// An invitation to a waiting room is a mail with a link to the shop. The room's own invitations expire, so the shop
// asks for one whenever the link is opened. The room knows each guest as a buyer, who has one place in line.
// Links and rows have their room's round, so they end with the room, whoever deletes it.

const (
	guestColumn  = "guest" // for which addresses are sealed
	guestsAtOnce = 200     // buyers wait while these are written
)

// ErrNotInvited means that a link is no invitation to an event's present waiting room.
var ErrNotInvited = errors.New("newsletter: the invitation is wrong, or its waiting room is deleted")

// guestPurpose returns the purpose for which the links of the invitations to a room are signed.
func guestPurpose(event string, round int) string {
	if round == 0 {
		return "guest " + event
	}
	return fmt.Sprint("guest ", event, " ", round)
}

// roomOf returns an event's waiting room, or nil if it has none.
func (l *Letters) roomOf(ctx context.Context, event string) (*client.Room, error) {
	room, err := l.Post.Tickets.Catalog.Core.Room(ctx, event)
	if isNoSuchRoom(err) {
		return nil, nil
	}
	return room, err
}

func isNoSuchRoom(err error) bool {
	code := client.CodeOf(err)
	return code == client.CodeInvalid || code == client.CodeUnknownRoom || code == client.CodeUnknownEvent
}

// Invite queues an invitation to the room of a round for each mailbox that has none yet, or whose mail has failed. It
// returns their count.
func (l *Letters) Invite(event string, round int, addresses []string, language string) (count int, _ error) {
	db := l.Post.Store
	for some := range slices.Chunk(addresses, guestsAtOnce) {
		before := count
		err := db.Tx(func(tx *sql.Tx) error {
			count = before
			for _, address := range some {
				guest, err := l.guestOf(tx, guestPurpose(event, round), address)
				if err != nil {
					return err
				}
				isNew, err := store.Changed(tx.Exec(`insert into room_invitations as own
					(guest, step, due, created, event, language, mail, mail_hash, room_round)
					values ($1, 'send', $2, $2, $3, $4, $5, $6, $7)
					on conflict (guest) do update set step = 'send', due = $2, created = $2, language = $4, mail = $5,
						mail_hash = $6, tries = 0, version = own.version + 1 where own.step = 'failed'`,
					guest, jobs.Now(), event, language, db.Seal(address, guestColumn, guest), db.HashMail(address), round))
				if err != nil {
					return err
				}
				count += store.Bit(isNew)
			}
			return nil
		})
		if err != nil {
			return before, err
		}
	}
	return count, nil
}

// guestOf returns the name of an address's mailbox in a room. A guest whom an earlier version invited keeps the name.
func (l *Letters) guestOf(tx *sql.Tx, purpose, address string) (string, error) {
	name := func(mailbox string) string {
		return base64.RawURLEncoding.EncodeToString(l.Post.Store.HashCode(purpose + " " + mailbox)[:18])
	}
	guest, earlier := name(mailaddr.Mailbox(address)), name(mailaddr.NarrowMailbox(address))
	if guest == earlier {
		return guest, nil
	}
	err := tx.QueryRow(`select guest from room_invitations where guest = $1`, earlier).Scan(&guest)
	return guest, store.Optional(err)
}

// RoomInvitation returns the room's own invitation for a guest. It returns nil unless the event has a room that only
// invited people may join.
func (l *Letters) RoomInvitation(ctx context.Context, event, guest string) (*client.Invitation, error) {
	// Holds name a purchase as their buyer, and not the guest.
	request := client.InviteRequest{Lane: "public", Buyer: guest, AnyBuyer: true}
	i, err := l.Post.Tickets.Catalog.Core.Invite(ctx, event, request)
	if isNoSuchRoom(err) {
		return nil, nil
	}
	return i, err
}

// GuestFragment returns the end of the address at which the guest of a mailed link joins an event's waiting room, from
// its # on. It returns "" if the room needs no invitation any more.
func (l *Letters) GuestFragment(ctx context.Context, event, link string) (string, error) {
	room, err := l.roomOf(ctx, event)
	if err != nil {
		return "", err
	}
	if room == nil {
		return "", ErrNotInvited
	}

	guest, valid := l.Post.Store.ReadLink(guestPurpose(event, room.Round), link)
	if !valid {
		return "", ErrNotInvited
	}

	i, err := l.RoomInvitation(ctx, event, guest)
	if err != nil {
		return "", err
	}
	if i == nil {
		return "", nil
	}
	if i.Round != room.Round { // the room was replaced meanwhile
		return "", ErrNotInvited
	}
	return "#" + url.Values{"buyer": {guest}, "invitation": {i.Invitation}}.Encode(), nil
}

// Invited returns the progress of the invitations to an event's present room.
func (l *Letters) Invited(ctx context.Context, event string) (s Sent, err error) {
	room, err := l.roomOf(ctx, event)
	if err != nil {
		return s, err
	}
	if room == nil {
		return s, nil
	}

	err = l.Post.Store.QueryRowContext(ctx, `select count(*), count(case step when 'done' then 1 end),
		count(case step when 'failed' then 1 end) from room_invitations where event = $1 and room_round = $2`,
		event, room.Round).Scan(&s.Readers, &s.Done, &s.Left)
	return s, err
}

// Invitations returns the queue of the invitations' mails, which are sent slowly.
func (l *Letters) Invitations() *jobs.Queue {
	return &jobs.Queue{
		Store: l.Post.Store, Table: "room_invitations", Key: "guest", Do: l.sendInvitation, Log: l.Log,
		Pause: maxPause, Tries: maxTries,
	}
}

func (l *Letters) sendInvitation(ctx context.Context, t *jobs.Task) (jobs.Next, error) {
	isPaused, err := sale.AreLettersPaused(ctx, l.Post.Store)
	if err != nil {
		return jobs.Next{}, err
	}
	if isPaused {
		return jobs.Next{Wait: whilePaused}, nil
	}

	var event, language string
	var sealed []byte
	var created int64
	var round int
	err = l.Post.Store.QueryRowContext(ctx, `select i.event, i.language, i.mail, i.created, i.room_round
		from room_invitations i
		left join consents c on c.mail_hash = i.mail_hash where i.guest = $1 and coalesce(c.given >= c.ended, true)`, t.ID).
		Scan(&event, &language, &sealed, &created, &round)
	if err != nil { // without a row, the guest has opted out or was erased
		return jobs.Next{Step: jobs.Failed}, store.Optional(err)
	}

	address, err := l.Post.Store.Unseal(sealed, guestColumn, t.ID)
	if err != nil {
		return jobs.Next{}, err
	}
	refusal, err := l.Post.Refusal(ctx, address)
	if err != nil {
		return jobs.Next{}, err
	}
	if refusal.IsOfAddress() {
		return jobs.Next{Step: jobs.Failed}, nil
	}

	room, err := l.roomOf(ctx, event)
	switch {
	case err != nil:
		return jobs.Next{}, err
	case room == nil || room.Round > round: // its room is deleted
		closeRow := store.Statement(`update room_invitations set closed = 1 where guest = $1`, t.ID)
		return jobs.Next{Step: jobs.Failed, Write: closeRow}, nil
	case room.Round < round:
		return jobs.Next{}, errors.New("the node does not know the invitation's waiting room yet")
	}

	return l.Post.Deliver(ctx, t, fmt.Sprint(t.ID, ".", created), address, func(ctx context.Context) (*mail.Msg, error) {
		return l.writeInvitation(ctx, room, t.ID, address, language)
	})
}

func (l *Letters) writeInvitation(
	ctx context.Context, room *client.Room, guest, address, language string,
) (*mail.Msg, error) {
	tickets := l.Post.Tickets
	e, err := tickets.Catalog.Event(ctx, room.Event)
	if err != nil {
		return nil, err
	}
	w := tickets.Words(language).At(e.Zone)
	m := mailer.NewMail(w, w.T("guest_mail", e.TitleIn(language)))
	m.Say(w.T("guest_mail_text", e.TitleIn(language)))
	m.Event(e)
	if room.OpensAt != nil && room.OpensAt.UnixMilli() > jobs.Now() {
		m.Say(w.T("guest_mail_opens", w.InSentence(room.OpensAt)))
	}
	link := tickets.URL + "/room/" + room.Event + "/guests/" + l.Post.Store.Link(guestPurpose(room.Event, room.Round), guest)
	m.Button(w.T("guest_mail_link"), w.T("cart_room"), link)
	m.OfferStop(l.Post.LettersLink(address))
	return l.Post.Write(address, m)
}
