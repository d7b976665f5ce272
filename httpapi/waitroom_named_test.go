package httpapi

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/waitroom/draw"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

const tourDate = "tour:zurich"

// newTour puts an event on sale with the allotments fans (A-1-1 to A-1-14) and card (to A-1-20). Row 2 is open.
func newTour(t *testing.T, change ...func(*client.Settings)) *harness {
	h := newHarness(t, 1)
	h.opening(tourDate, change...)
	h.allotInTour("fans", client.AllotmentRequest{Add: &client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-1"}}}})
	card := seats("A-1-15", "A-1-16", "A-1-17", "A-1-18", "A-1-19", "A-1-20")
	h.allotInTour("card", client.AllotmentRequest{Add: &client.AllottedPlaces{Selection: card}})
	return h
}

func (h *harness) allotInTour(name string, r client.AllotmentRequest) {
	h.t.Helper()
	_, err := h.PutAllotment(h.ctx(), tourDate, name, r)
	h.ok(err)
}

// phase is a room of tourDate.
type phase struct {
	*harness
	in client.Option
}

// phase makes a room. A named room guards the allotment of its name.
func (h *harness) phase(name string, change ...func(*client.RoomSettings)) phase {
	h.t.Helper()
	s := client.RoomSettings{Mode: "fifo", TargetCommitMS: ptr(0)}
	if name != "" {
		s.Allotments = []string{name}
	}
	for _, c := range change {
		c(&s)
	}
	var meta client.Meta
	receipt, err := h.PutRoom(h.ctx(), tourDate, s, client.InRoom(name), client.WithMeta(&meta))
	h.ok(err)
	if receipt.Room != name || meta.Status != http.StatusCreated {
		h.t.Fatalf("%d %+v", meta.Status, receipt)
	}
	return phase{h, client.InRoom(name)}
}

func drawnTomorrow(s *client.RoomSettings) {
	s.Mode, s.OpensAt = "random", ptr(time.Now().Add(24*time.Hour))
}

func (p phase) set(name string, value any) {
	p.t.Helper()
	_, err := p.PatchRoom(p.ctx(), tourDate, map[string]any{name: value}, p.in)
	p.ok(err)
}

func (p phase) until(so func(*client.Room) bool) (r *client.Room) {
	p.t.Helper()
	p.cluster.Wait("the room's figures", func() (bool, string) {
		var err error
		r, err = p.Room(p.ctx(), tourDate, p.in)
		p.ok(err)
		return so(r), fmt.Sprintf("%+v %+v", r, r.Prices)
	})
	return r
}

// join joins with the same key in every room.
func (p phase) join(buyer string) *client.Visitor {
	p.t.Helper()
	v, err := p.JoinRoom(p.ctx(), tourDate, client.JoinRequest{Buyer: buyer}, p.in, client.WithKey(buyer))
	p.ok(err)
	return v
}

// pass takes ann inside.
func (p phase) pass() string {
	p.t.Helper()
	in, err := p.EnterRoom(p.ctx(), tourDate, p.join("ann").Token, p.in)
	p.ok(err)
	return in.Pass
}

// draw draws now, and calls nobody.
func (p phase) draw() *client.Room {
	p.t.Helper()
	_, err := p.PauseRoom(p.ctx(), tourDate, p.in)
	p.ok(err)
	p.set("opens_at", time.Now())
	return p.until(func(r *client.Room) bool { return r.Seed != "" })
}

func (p phase) closeAndDelete() {
	p.t.Helper()
	_, err := p.CloseRoom(p.ctx(), tourDate, p.in)
	p.ok(err)
	p.ok(p.DeleteRoom(p.ctx(), tourDate, p.in))
}

func annsHold(allotment string, labels ...string) client.HoldRequest {
	return client.HoldRequest{Buyer: "ann", Allotments: []string{allotment}, Selection: seats(labels...)}
}

func (h *harness) holdInTour(pass, allotment string, labels ...string) (*client.Hold, error) {
	return h.Hold(h.ctx(), tourDate, annsHold(allotment, labels...), client.WithPass(pass))
}

func (h *harness) payInTour(hold *client.Hold, err error) {
	h.t.Helper()
	h.ok(err)
	_, err = h.Confirm(h.ctx(), tourDate, client.ConfirmRequest{Hold: hold.Hold})
	h.ok(err)
}

func TestPhases_PresaleAndGeneralSaleAreBothDrawn(t *testing.T) {
	h := newTour(t)
	var rooms []*client.Room
	for _, p := range []phase{h.phase("fans", drawnTomorrow), h.phase("", drawnTomorrow)} {
		var visitors []*client.Visitor
		for i := range 12 {
			visitors = append(visitors, p.join(fmt.Sprint("b", i)))
		}
		room := p.draw()
		seed, err := hex.DecodeString(room.Seed)
		h.ok(err)
		if fmt.Sprintf("%x", sha256.Sum256(seed)) != visitors[0].Room.SeedHash || room.Lanes[0].Drawn != 12 {
			t.Fatalf("%+v", room)
		}
		for _, joined := range visitors {
			v, err := h.Visitor(h.ctx(), tourDate, joined.Token, p.in)
			h.ok(err)
			if want := draw.New((*[32]byte)(seed), 0, 12).Place(v.Number); *v.Place != want {
				t.Errorf("number %d has place %d, and drew %d", v.Number, *v.Place, want)
			}
		}
		p.set("mode", "closed")
		rooms = append(rooms, p.until(func(r *client.Room) bool { return r.Mode == "closed" && r.Seed == room.Seed }))
	}
	if others := rooms[1].OtherDraws; rooms[0].Seed == rooms[1].Seed || len(others) != 1 || others[0].Room != "fans" {
		t.Errorf("%+v\n%+v", rooms[0], rooms[1])
	}
}

func TestPhases_TwoPresalesSellAtOnce(t *testing.T) {
	h := newTour(t)
	fan, card := h.phase("fans").pass(), h.phase("card").pass()
	h.payInTour(h.holdInTour(fan, "fans", "A-1-1"))
	list, err := h.Rooms(h.ctx(), tourDate)
	h.ok(err)
	if r := list.Rooms; len(r) != 2 || r[0].Room != "card" || r[0].Inside != 1 || r[1].Inside != 0 || r[1].Free != 13 {
		t.Errorf("%+v", r)
	}
	h.payInTour(h.holdInTour(card, "card", "A-1-15"))
}

// waysToHold returns a function for each path on which ann can take places.
func (h *harness) waysToHold() map[string]func(pass string, r client.HoldRequest) error {
	among := func(send func(...string) []outcome, beginning string) func(string, client.HoldRequest) error {
		return func(pass string, r client.HoldRequest) error {
			text, err := json.Marshal(client.Operation{Op: "hold", Event: tourDate, Pass: pass, Body: r})
			h.ok(err)
			got, refusal := send(beginning + string(text[1:]) + "\n")[0], &client.Problem{}
			if got.Status == http.StatusCreated {
				return nil
			}
			h.ok(json.Unmarshal(got.Body, refusal))
			return refusal
		}
	}
	return map[string]func(string, client.HoldRequest) error{
		"batch": among(h.batch, "{"), "stream": among(h.lines, `{"id":1,`),
		"route": func(pass string, r client.HoldRequest) error {
			_, err := h.Hold(h.ctx(), tourDate, r, client.WithPass(pass))
			return err
		},
		"group": func(pass string, r client.HoldRequest) error {
			parts := map[string]client.GroupPart{"zurich": {Selection: r.Selection, Allotments: r.Allotments, Pass: pass}}
			_, err := h.HoldGroup(h.ctx(), "tour", client.GroupHoldRequest{Buyer: r.Buyer, Events: parts})
			return err
		},
		"buyer token": func(pass string, r client.HoldRequest) error {
			token, err := h.BuyerToken(h.ctx(), tourDate, client.BuyerTokenRequest{Buyer: r.Buyer, Allotments: r.Allotments})
			h.ok(err)
			unnamed := client.HoldRequest{Selection: r.Selection}
			_, err = h.with(token.Token).Hold(h.ctx(), tourDate, unnamed, client.WithPass(pass))
			return err
		},
	}
}

func TestPhases_EveryPathAsksTheGuard(t *testing.T) {
	h := newTour(t)
	fans := h.phase("fans")
	fan, public, taken := fans.pass(), h.phase("").pass(), 0
	for way, hold := range h.waysToHold() {
		taken++
		t.Log(way)
		fans.set("max_places_per_buyer", taken)
		seat := annsHold("fans", fmt.Sprint("A-1-", taken))
		if p := h.refused(hold(fan, annsHold("open", "A-2-1")), client.CodePassRequired); p.Rooms != nil {
			t.Errorf("%+v", p)
		}
		if p := h.refused(hold(public, seat), client.CodePassRequired); !slices.Equal(p.Rooms, []string{"fans"}) {
			t.Errorf("%+v", p)
		}
		h.ok(hold(fan, seat))
		h.refused(hold(fan, annsHold("fans", "A-1-14")), client.CodeBuyerLimit)
	}
	sale := client.SaleRequest{Buyer: "ann", Selection: seats("A-1-14"), Allotments: []string{"fans"}}
	_, err := h.Sell(h.ctx(), tourDate, sale, client.WithPass(public))
	h.refused(err, client.CodePassRequired)
}

func TestPhases_TheGeneralSaleGivesWhatThePresalesLimitLeft(t *testing.T) {
	h := newTour(t, func(s *client.Settings) { s.MaxPlacesPerBuyer = ptr(6) })
	fan, public := h.phase("fans", func(s *client.RoomSettings) { s.MaxPlacesPerBuyer = 4 }).pass(), h.phase("").pass()
	_, err := h.holdInTour(fan, "fans", "A-1-1", "A-1-2", "A-1-3", "A-1-4")
	h.ok(err)
	_, err = h.holdInTour(fan, "fans", "A-1-5")
	h.refused(err, client.CodeBuyerLimit)
	h.payInTour(h.holdInTour(public, "open", "A-2-1", "A-2-2"))
}

func TestPhases_AnAllotmentIsReleasedDuringAHold(t *testing.T) {
	h := newTour(t)
	fans := h.phase("fans")
	fan, public := fans.pass(), h.phase("").pass()
	hold, err := h.holdInTour(fan, "fans", "A-1-1")
	h.ok(err)
	h.allotInTour("fans", client.AllotmentRequest{ReleasesAt: &client.Moment{Time: time.Now().Add(100 * time.Millisecond)}})
	fans.until(func(r *client.Room) bool { return r.Phase == "closed" })
	_, err = h.holdInTour(fan, "fans", "A-1-2")
	h.refused(err, client.CodePassRequired)
	h.payInTour(h.Extend(h.ctx(), tourDate, hold.Hold, 60, client.WithPass(fan)))
	h.payInTour(h.holdInTour(public, "open", "A-1-2"))
}

func TestPhases_ADeletedRoomsPassHasExpired(t *testing.T) {
	h := newTour(t)
	h.phase("")
	fans := h.phase("fans")
	token, old := fans.join("ann").Token, fans.pass()
	send := func() (*client.Hold, error) {
		return h.Hold(h.ctx(), tourDate, annsHold("fans", "A-1-1"), client.WithPass(old), client.WithKey("first"))
	}
	first, err := send()
	h.refused(h.DeleteRoom(h.ctx(), tourDate, fans.in), client.CodeInUse)
	h.payInTour(first, err)
	fans.closeAndDelete()
	h.refused(h.DeleteRoom(h.ctx(), tourDate, fans.in), client.CodeUnknownRoom)
	_, err = h.holdInTour(old, "fans", "A-1-2")
	h.refused(err, client.CodePassExpired)

	fresh := h.phase("fans").pass()
	_, err = h.holdInTour(old, "fans", "A-1-2")
	h.refused(err, client.CodePassExpired)
	_, err = h.EnterRoom(h.ctx(), tourDate, token, fans.in)
	h.refused(err, codeTokenExpired)
	if again, err := send(); err != nil || again.Hold != first.Hold {
		t.Errorf("%+v, %v", again, err)
	}
	h.payInTour(h.holdInTour(fresh, "fans", "A-1-2"))
}

func TestPhases_TheGeneralRoomDrawsAgainInTheOpen(t *testing.T) {
	h := newTour(t)
	general := h.phase("", drawnTomorrow)
	general.join("ann")
	first := general.draw()
	_, err := h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: "random", OpensAt: ptr(time.Now().Add(time.Hour))})
	h.refused(err, client.CodeRoomFixed)
	general.set("closes_at", time.Now().Add(100*time.Millisecond))
	general.until(func(r *client.Room) bool { return r.Phase == "closed" && r.ClosesAt != nil })
	h.refused(h.DeleteRoom(h.ctx(), tourDate), client.CodeInUse)
	_, err = h.PatchEvent(h.ctx(), tourDate, client.Settings{State: "paused"})
	h.ok(err)
	h.ok(h.DeleteRoom(h.ctx(), tourDate))
	_, err = h.Room(h.ctx(), tourDate)
	h.refused(err, client.CodeUnknownRoom)
	second := h.phase("", drawnTomorrow).join("ann").Room
	if second.SeedHash == first.SeedHash || second.DeletedDraws != 1 || second.OtherDraws[0].SeedHash != first.SeedHash {
		t.Errorf("%+v", second)
	}
}

func TestPhases_TokensCountOnlyInTheirRoom(t *testing.T) {
	h := newTour(t)
	withLane := func(s *client.RoomSettings) { s.Lanes = []client.RoomLane{{Lane: "gold"}} }
	fans := h.phase("fans", withLane)
	invitation, err := h.Invite(h.ctx(), tourDate, client.InviteRequest{Lane: "gold"}, fans.in)
	h.ok(err)
	join := client.JoinRequest{Invitation: invitation.Invitation}
	v, err := h.JoinRoom(h.ctx(), tourDate, join, fans.in)
	h.ok(err)
	in, err := h.EnterRoom(h.ctx(), tourDate, v.Token, fans.in)
	h.ok(err)
	if in.Lane != "gold" || v.LaneIndex != 1 {
		t.Errorf("%+v %+v", v, in)
	}
	_, err = h.holdInTour("nonsense", "fans", "A-1-1")
	h.refused(err, "pass_malformed")
	h.payInTour(h.holdInTour(in.Pass, "fans", "A-1-1"))
	for _, other := range []phase{h.phase("", withLane), h.phase("card", withLane)} {
		_, err = h.JoinRoom(h.ctx(), tourDate, join, other.in)
		h.refused(err, "invitation_foreign")
		_, err = h.Visitor(h.ctx(), tourDate, v.Token, other.in)
		h.refused(err, "token_foreign")
	}
}

func TestPhases_BadSettingsMakeNoRoom(t *testing.T) {
	h := newTour(t)
	put := func(name string, allotments ...string) error {
		_, err := h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: "open", Allotments: allotments}, client.InRoom(name))
		return err
	}
	h.refusedField(put("a"), "allotments")
	h.refusedField(put("a", "fans", "open"), "allotments[1]")
	h.refusedField(put("a", "blocked"), "allotments[0]")
	h.refusedField(put("a b", "fans"), "room")
	h.refusedField(put(strings.Repeat("a", 65), "fans"), "room")
	h.refused(put("a", "press"), client.CodeUnknownAllotment)
	fans := h.phase("fans", drawnTomorrow)
	for field, value := range map[string]any{"closes_at": time.Now(), "allotments": nil, "max_places_per_buyer": -1} {
		_, err := h.PatchRoom(h.ctx(), tourDate, map[string]any{field: value}, fans.in)
		h.refusedField(err, field)
	}
	for i := range 7 {
		h.ok(put(fmt.Sprint(i), "card"))
	}
	h.refused(put("a", "card"), client.CodeLimitReached)
}

func TestPhases_BelowTheirLevelTheyWaitForTheUpgrade(t *testing.T) {
	testlimits.Level.Store(uint32(feature.NamedRooms - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.NamedRooms-1 })
	h := harnessOf(t, c, 1)
	h.opening(tourDate)
	h.payInTour(h.holdInTour(h.phase("").pass(), "open", "A-1-1"))
	for _, r := range [][3]string{
		{"GET", "/rooms"},
		{"POST", "/rooms/fans/visitors"},
		{"PUT", "/rooms/fans", `{"mode":"open","allotments":["fans"]}`},
		{"PUT", "/room", `{"mode":"fifo","show_prices":true}`},
		{"PATCH", "/room", `{"closes_at":"2099-01-01T00:00:00Z"}`},
		{"PATCH", "/room", `{"max_places_per_buyer":4}`},
		{"DELETE", "/room"},
	} {
		if p := h.raw(r[0], "/v1/events/"+tourDate+r[1], r[2], asJSON).problem(t); p.Code != codeUpgradePending {
			t.Errorf("%s: %+v", r, p)
		}
	}
}

func TestPhases_TheQueueSeesThePricesOfItsFreePlaces(t *testing.T) {
	h := newTour(t)
	showing := func(s *client.RoomSettings) { s.ShowPrices = true }
	costs := func(lowest, highest int64) func(*client.Room) bool {
		want := client.RoomPrices{Currency: "CHF", Lowest: lowest, Highest: highest}
		return func(r *client.Room) bool { return r.Prices != nil && *r.Prices == want }
	}
	h.phase("fans").until(func(r *client.Room) bool { return r.Prices == nil && !r.ShowPrices })
	h.phase("", showing).until(costs(6500, 12000))
	card := h.phase("card", showing)
	card.until(costs(12000, 12000))
	_, err := h.PatchEvent(h.ctx(), tourDate, client.Settings{Prices: map[string]int64{"1": 15000, "2": 6500}})
	h.ok(err)
	card.until(costs(15000, 15000))
	h.payInTour(h.holdInTour(card.pass(), "card", "A-1-15", "A-1-16", "A-1-17", "A-1-18", "A-1-19", "A-1-20"))
	card.until(func(r *client.Room) bool { return r.Prices == nil && r.ShowPrices })
}

func TestPhases_ATokenForTwoQueuesLearnsThatNoPassWillDo(t *testing.T) {
	h := newTour(t)
	fan, public := h.phase("fans").pass(), h.phase("").pass()
	token, err := h.BuyerToken(h.ctx(), tourDate, client.BuyerTokenRequest{Buyer: "ann", Allotments: []string{"fans", "open"}})
	h.ok(err)
	buyer := h.with(token.Token)
	blamesAllotments := func(r client.HoldRequest, pass string) bool {
		_, err := buyer.Hold(h.ctx(), tourDate, r, client.WithPass(pass))
		return strings.Contains(h.refused(err, client.CodePassRequired).Detail, "no pass opens them all")
	}
	for _, pass := range []string{"", fan, public} {
		if !blamesAllotments(client.HoldRequest{Selection: seats("A-1-1")}, pass) {
			t.Error("the answer sends the buyer to a queue that cannot help")
		}
	}
	if blamesAllotments(annsHold("fans", "A-1-1"), public) {
		t.Error("the answer denies that the fans' pass would do")
	}
	_, err = buyer.Hold(h.ctx(), tourDate, annsHold("fans", "A-1-1"), client.WithPass(fan))
	h.ok(err)
}
