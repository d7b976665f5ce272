package audience

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestTheShopLimitsThePlacesOfANetwork(t *testing.T) {
	t.Parallel()
	for header, want := range map[string]struct {
		usual, shown string
		places       int
	}{"X-Real-IP": {"200", "2<small>At the limit", 2}, "": {"0", "and so without limit: 6", 3}} {
		t.Run("header "+header, func(t *testing.T) {
			s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.AddressHeader = header })
			o := s.SignIn(t, e2e.RoomSettingsPage, s.Key(t, "olga", "planner"))
			o.Has(e2e.PerNetwork, want.usual, false)
			o.Fills("Opens", "31 December 2099, 23:59", e2e.PerNetwork, "1000001")
			o.PressRefused("Open a waiting room", http.StatusUnprocessableEntity, "from 0 to 1,000,000")
			o.Fill(e2e.PerNetwork, "2")
			o.Press("Open a waiting room")
			for _, address := range []string{"192.0.2.1", "2001:db8::1"} {
				if got := s.JoinFrom(t, address); got != want.places {
					t.Errorf("%s has %d places, want %d", address, got, want.places)
				}
			}
			o.ReloadsUntil(e2e.RoomSettingsPage, want.shown)
			poll.For(t, "no word of a proxy", func() bool {
				o.Open(e2e.RoomSettingsPage)
				return !strings.Contains(o.Page, "your own proxy")
			})
		})
	}
}

func TestStaffLearnThatARoomMayCountTheirProxy(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.AddressHeader = "X-Real-IP" })
	o := s.SignIn(t, e2e.RoomSettingsPage, s.Key(t, "olga", "planner"))
	o.Fills("Opens", "31 December 2099, 23:59")
	o.Press("Open a waiting room")
	s.JoinFrom(t, "192.0.2.1")
	o.ReloadsUntil(e2e.RoomSettingsPage, "your own proxy")
}

func TestAnInvitationHasTheTimeOfItsEventsTown(t *testing.T) {
	s := e2e.Open(t)
	_, err := s.Core.PutEvent(t.Context(), "away", client.Settings{
		Chart: "hall", State: "on_sale", TimeZone: new("Asia/Tokyo"), Currency: "CHF", Prices: map[string]int64{"1": 5000},
		StartsAt: new(time.Date(2100, 2, 3, 10, 0, 0, 0, time.UTC)),
	})
	e2e.Succeeds(t, err)
	o := s.SignIn(t, "/staff/events/away/room", s.Key(t, "olga", "planner"))
	o.Fills("Opens", "31 December 2099, 10:17", "Who may join", "Only invited people")
	o.Press("Open a waiting room")
	o.Press("Invite people")
	o.Fill("Email addresses", "mia@buyer.test")
	o.Press("Invite this list")
	o.Press("Send the invitations")
	if text := s.Mail(t, "mia@buyer.test", "Your invitation").Text; !strings.Contains(text, "10:17") ||
		!strings.Contains(text, "Tokyo") || !strings.Contains(text, "3 February 2100") {
		t.Error(text)
	}
}

// joinAsGuest opens an invitation's link, and joins as the room's page does.
func joinAsGuest(t *testing.T, s *e2e.Street, link string) *client.Visitor {
	t.Helper()
	given, err := url.ParseQuery(e2e.NewBuyer(t).Get(link).At.Fragment)
	e2e.Succeeds(t, err)
	request := client.JoinRequest{Buyer: given.Get("buyer"), Invitation: given.Get("invitation")}
	place, err := s.Core.JoinRoom(t.Context(), shoptest.Event, request)
	e2e.Succeeds(t, err)
	return place
}

func TestInvitedPeopleHaveOnePlaceEachAndCanPay(t *testing.T) {
	const page = e2e.RoomSettingsPage + "/invitations"
	s := e2e.Open(t)
	o := s.SignIn(t, "/staff/members", s.Key(t, "olga", "box_office", "planner"))
	o.Fills("Email addresses", "mia@buyer.test", "Until", "31 December 2099, 23:59")
	o.Press("Make them members")
	members := url.Values{"to": {"members"}}
	o.IsRefused(s.Shop+page, members, http.StatusConflict, "first let only invited people join")
	o.Open(e2e.RoomSettingsPage)
	o.Fill("Who may join", "Only invited people")
	o.Press("Open a waiting room")
	o.Press("Let nobody in for now")
	o.Press("Invite people")
	o.Press("Invite all members")
	o.Sees("1 member")
	o.Press("Send the invitations")
	s.SignIn(t, page, s.KeyFor(t, "paul", []string{shoptest.Event}, "planner")).Lacks("Invite all members").
		IsRefused(s.Shop+page, members, http.StatusForbidden, "a key for all events")

	db := s.OpenBooks(t)
	e2e.Succeeds(t, db.ExecTx(`insert into consents (mail_hash, ended) values ($1, 1)`, db.HashMail("no@buyer.test")))
	o.Fill("Email addresses", "ben@buyer.test\nben@@buyer.test")
	o.PressRefused("Invite this list", http.StatusUnprocessableEntity, "Nothing can be sent")
	o.Fill("Email addresses", "Name;Email\nBen;ben@buyer.test\nMia;Mia+2@buyer.test\nNora;no@buyer.test")
	o.Press("Invite this list")
	o.Press("Send the invitations")
	o.Sees("New invitations: 2. Invited already: 1.")
	o.ReloadsUntil(page, "<dd>2</dd></div><div><dt>Unsubscribed or not reached</dt><dd>1</dd>")

	mias := e2e.GuestLink.FindString(s.Mail(t, "mia@buyer.test", "Your invitation").Text)
	bens := e2e.GuestLink.FindString(s.Mail(t, "ben@buyer.test", "Your invitation").Text)
	mia, again, ben := joinAsGuest(t, s, mias), joinAsGuest(t, s, mias), joinAsGuest(t, s, bens)
	if others := s.JoinFrom(t, "192.0.2.1"); mia.Number != again.Number || mia.Number == ben.Number || others > 0 {
		t.Errorf("Mia has %d and %d, Ben %d; others have %d places", mia.Number, again.Number, ben.Number, others)
	}
	_, err := s.Core.PutRoom(t.Context(), shoptest.Parking, client.RoomSettings{Mode: "fifo", Join: "invitation"})
	e2e.Succeeds(t, err)
	for _, wrong := range []string{mias + "x", strings.Replace(mias, shoptest.Event, shoptest.Parking, 1)} {
		if got := o.Status(http.Get(wrong)); got != http.StatusNotFound {
			t.Errorf("%s: %d", wrong, got)
		}
	}
	o.Open(e2e.RoomSettingsPage)
	o.Press("Let visitors in again")
	choice := url.Values{"quantity": {"1"}, "pass": {s.EnterWith(t, mia)}}
	e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Send("quantity", choice).Pay("mia")

	o.Fill("Who may join", "Everybody")
	o.Press("Change the waiting room")
	poll.For(t, "the link leads to the public line", func() bool { return e2e.NewBuyer(t).Get(bens).At.Fragment == "" })
}

func TestAnEventWithABallotGetsNoWaitingRoomOrEarlyDate(t *testing.T) {
	s, now := e2e.Open(t), time.Now()
	_, err := s.Core.PutEvent(t.Context(), "drawn", client.Settings{
		Chart: "hall", StartsAt: new(now.AddDate(0, 1, 0)), Currency: "CHF", Prices: map[string]int64{"1": 5000},
	})
	e2e.Succeeds(t, err)
	o := s.SignIn(t, "/staff/events/drawn/ballot", s.Key(t, "olga", "planner"))
	for days, label := range []string{"Entries open", "Entries close", "The draw"} {
		e2e.SetAttribute(o.Field(label), "value", now.AddDate(0, 0, days+1).Format(time.DateOnly)+"T12:00")
	}
	o.Press("Save the ballot")
	o.Open("/staff/events/drawn/room")
	o.PressRefused("Open a waiting room", http.StatusUnprocessableEntity, "needs no waiting room")

	_, err = s.Core.PutRoom(t.Context(), "drawn", client.RoomSettings{Mode: "open", MaxInside: 500})
	e2e.Succeeds(t, err)
	o.Open("/staff/events/drawn/room")
	o.Fill("Who comes in first", "In the order of arrival")
	o.PressRefused("Change the waiting room", http.StatusUnprocessableEntity, "needs no waiting room")

	begins := func(days int) {
		o.Open("/staff/events/drawn/times")
		e2e.SetAttribute(o.Field("Begins"), "value", now.AddDate(0, 0, days).Format(time.DateOnly)+"T12:00")
	}
	begins(5)
	o.PressRefused("Save the times", http.StatusUnprocessableEntity, "at least 3 days before the first date")
	begins(6)
	o.Press("Save the times")
	o.Says("are saved")
}
