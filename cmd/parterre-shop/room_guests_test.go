package main

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const (
	roomSettingsPage = "/staff/events/" + shoptest.Event + "/room"
	perNetwork       = "Places in line for one network"
)

var guestLink = regexp.MustCompile(`http\S+/guests/\S+`)

// joinFrom joins the room through the shop three times, and returns how many places that gave.
func (s *street) joinFrom(t *testing.T, address string) (places int) {
	t.Helper()
	for range 3 {
		r, err := http.NewRequest(http.MethodPost, s.shop+"/v1/events/"+shoptest.Event+"/room/visitors", nil)
		succeeds(t, err)
		r.Header.Set("X-Real-IP", address)
		r.Header.Set("X-Forwarded-For", "203.0.113.9") // counts for nothing
		if newBuyer(t).status(http.DefaultClient.Do(r)) == http.StatusCreated {
			places++
		}
	}
	return places
}

// reloadsUntil opens a page until it has a text.
func (b *plainBrowser) reloadsUntil(path, text string) {
	b.t.Helper()
	poll.For(b.t, text, func() bool { b.open(path); return strings.Contains(b.page, text) })
}

func TestTheShopLimitsThePlacesOfANetwork(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]struct {
		usual, shown string
		places       int
	}{"X-Real-IP": {"200", "2<small>At the limit", 2}, "": {"0", "and so without limit: 6", 3}} {
		t.Run("header "+header, func(t *testing.T) {
			s := openAt(t, shoptest.StartNode(t), func(c *config) { c.addressHeader = header })
			o := s.signIn(t, roomSettingsPage, s.key(t, "olga", "planner"))
			o.has(perNetwork, want.usual, false)
			o.fills("Opens", "31 December 2099, 23:59", perNetwork, "1000001")
			o.pressRefused("Open a waiting room", http.StatusUnprocessableEntity, "from 0 to 1,000,000")
			o.fill(perNetwork, "2")
			o.press("Open a waiting room")
			for _, address := range []string{"192.0.2.1", "2001:db8::1"} {
				if got := s.joinFrom(t, address); got != want.places {
					t.Errorf("%s has %d places, want %d", address, got, want.places)
				}
			}
			o.reloadsUntil(roomSettingsPage, want.shown)
			poll.For(t, "no word of a proxy", func() bool {
				o.open(roomSettingsPage)
				return !strings.Contains(o.page, "your own proxy")
			})
		})
	}
}

func TestStaffLearnThatARoomMayCountTheirProxy(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.addressHeader = "X-Real-IP" })
	o := s.signIn(t, roomSettingsPage, s.key(t, "olga", "planner"))
	o.fills("Opens", "31 December 2099, 23:59")
	o.press("Open a waiting room")
	s.joinFrom(t, "192.0.2.1")
	o.reloadsUntil(roomSettingsPage, "your own proxy")
}

func TestAnInvitationHasTheTimeOfItsEventsTown(t *testing.T) {
	s := open(t)
	_, err := s.core.PutEvent(t.Context(), "away", client.Settings{
		Chart: "hall", State: "on_sale", TimeZone: new("Asia/Tokyo"), Currency: "CHF", Prices: map[string]int64{"1": 5000},
		StartsAt: new(time.Date(2100, 2, 3, 10, 0, 0, 0, time.UTC)),
	})
	succeeds(t, err)
	o := s.signIn(t, "/staff/events/away/room", s.key(t, "olga", "planner"))
	o.fills("Opens", "31 December 2099, 10:17", "Who may join", "Only invited people")
	o.press("Open a waiting room")
	o.press("Invite people")
	o.fill("Email addresses", "mia@buyer.test")
	o.press("Invite this list")
	o.press("Send the invitations")
	if text := s.mail(t, "mia@buyer.test", "Your invitation").Text; !strings.Contains(text, "10:17") ||
		!strings.Contains(text, "Tokyo") || !strings.Contains(text, "3 February 2100") {
		t.Error(text)
	}
}

// joinAsGuest opens an invitation's link, and joins as the room's page does.
func (s *street) joinAsGuest(t *testing.T, link string) *client.Visitor {
	t.Helper()
	given, err := url.ParseQuery(newBuyer(t).get(link).at.Fragment)
	succeeds(t, err)
	request := client.JoinRequest{Buyer: given.Get("buyer"), Invitation: given.Get("invitation")}
	place, err := s.core.JoinRoom(t.Context(), shoptest.Event, request)
	succeeds(t, err)
	return place
}

func TestInvitedPeopleHaveOnePlaceEachAndCanPay(t *testing.T) {
	const page = roomSettingsPage + "/invitations"
	s := open(t)
	o := s.signIn(t, "/staff/members", s.key(t, "olga", "box_office", "planner"))
	o.fills("Email addresses", "mia@buyer.test", "Until", "31 December 2099, 23:59")
	o.press("Make them members")
	members := url.Values{"to": {"members"}}
	o.isRefused(s.shop+page, members, http.StatusConflict, "first let only invited people join")
	o.open(roomSettingsPage)
	o.fill("Who may join", "Only invited people")
	o.press("Open a waiting room")
	o.press("Let nobody in for now")
	o.press("Invite people")
	o.press("Invite all members")
	o.sees("1 member")
	o.press("Send the invitations")
	s.signIn(t, page, s.keyFor(t, "paul", []string{shoptest.Event}, "planner")).lacks("Invite all members").
		isRefused(s.shop+page, members, http.StatusForbidden, "a key for all events")

	db := s.openBooks(t)
	succeeds(t, db.ExecTx(`insert into consents (mail_hash, ended) values ($1, 1)`, db.HashMail("no@buyer.test")))
	o.fill("Email addresses", "ben@buyer.test\nben@@buyer.test")
	o.pressRefused("Invite this list", http.StatusUnprocessableEntity, "Nothing can be sent")
	o.fill("Email addresses", "Name;Email\nBen;ben@buyer.test\nMia;Mia+2@buyer.test\nNora;no@buyer.test")
	o.press("Invite this list")
	o.press("Send the invitations")
	o.sees("New invitations: 2. Invited already: 1.")
	o.reloadsUntil(page, "<dd>2</dd></div><div><dt>Unsubscribed or not reached</dt><dd>1</dd>")

	mias := guestLink.FindString(s.mail(t, "mia@buyer.test", "Your invitation").Text)
	bens := guestLink.FindString(s.mail(t, "ben@buyer.test", "Your invitation").Text)
	mia, again, ben := s.joinAsGuest(t, mias), s.joinAsGuest(t, mias), s.joinAsGuest(t, bens)
	if others := s.joinFrom(t, "192.0.2.1"); mia.Number != again.Number || mia.Number == ben.Number || others > 0 {
		t.Errorf("Mia has %d and %d, Ben %d; others have %d places", mia.Number, again.Number, ben.Number, others)
	}
	_, err := s.core.PutRoom(t.Context(), shoptest.Parking, client.RoomSettings{Mode: "fifo", Join: "invitation"})
	succeeds(t, err)
	for _, wrong := range []string{mias + "x", strings.Replace(mias, shoptest.Event, shoptest.Parking, 1)} {
		if got := o.status(http.Get(wrong)); got != http.StatusNotFound {
			t.Errorf("%s: %d", wrong, got)
		}
	}
	o.open(roomSettingsPage)
	o.press("Let visitors in again")
	choice := url.Values{"quantity": {"1"}, "pass": {s.enterWith(t, mia)}}
	newBuyer(t).get(s.shop+"/e/"+shoptest.Event).send("quantity", choice).pay("mia")

	o.fill("Who may join", "Everybody")
	o.press("Change the waiting room")
	poll.For(t, "the link leads to the public line", func() bool { return newBuyer(t).get(bens).at.Fragment == "" })
}

func TestAnEventWithABallotGetsNoWaitingRoomOrEarlyDate(t *testing.T) {
	s, now := open(t), time.Now()
	_, err := s.core.PutEvent(t.Context(), "drawn", client.Settings{
		Chart: "hall", StartsAt: new(now.AddDate(0, 1, 0)), Currency: "CHF", Prices: map[string]int64{"1": 5000},
	})
	succeeds(t, err)
	o := s.signIn(t, "/staff/events/drawn/ballot", s.key(t, "olga", "planner"))
	for days, label := range []string{"Entries open", "Entries close", "The draw"} {
		set(o.field(label), "value", now.AddDate(0, 0, days+1).Format(time.DateOnly)+"T12:00")
	}
	o.press("Save the ballot")
	o.open("/staff/events/drawn/room")
	o.pressRefused("Open a waiting room", http.StatusUnprocessableEntity, "needs no waiting room")

	_, err = s.core.PutRoom(t.Context(), "drawn", client.RoomSettings{Mode: "open", MaxInside: 500})
	succeeds(t, err)
	o.open("/staff/events/drawn/room")
	o.fill("Who comes in first", "In the order of arrival")
	o.pressRefused("Change the waiting room", http.StatusUnprocessableEntity, "needs no waiting room")

	begins := func(days int) {
		o.open("/staff/events/drawn/times")
		set(o.field("Begins"), "value", now.AddDate(0, 0, days).Format(time.DateOnly)+"T12:00")
	}
	begins(5)
	o.pressRefused("Save the times", http.StatusUnprocessableEntity, "at least 3 days before the first date")
	begins(6)
	o.press("Save the times")
	o.says("are saved")
}
