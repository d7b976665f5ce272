package audience

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// A visitor who comes from the waiting room can pay. Other visitors must queue, also with an invalid pass.
func TestBuyersComeFromTheWaitingRoom(t *testing.T) {
	s := e2e.Open(t)
	if _, err := s.Core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"}); err != nil {
		t.Fatal(err)
	}
	readRoom(t, s)
	choose := func(pass string) *e2e.Buyer {
		b := e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Event)
		return b.Send("quantity", url.Values{"quantity": {"1"}, "pass": {pass}})
	}
	for _, pass := range []string{"", "invented"} {
		choose(pass).Sees("Please join the waiting room first.")
	}
	choose(s.Enter(t)).Pay("anna")
}

// readRoom reads the room's page, which comes from a node. The shop adds a button to it.
func readRoom(t *testing.T, s *e2e.Street) {
	t.Helper()
	answer, err := http.Get(s.Shop + "/room/" + shoptest.Event)
	if err != nil {
		t.Fatal(err)
	}
	b := e2e.NewBuyer(t)
	b.Take(answer, nil)
	if !strings.Contains(b.Page, "Notify me when it is nearly my turn") {
		t.Error(b.Page)
	}
	if policy := answer.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "script-src 'self' 'sha256-") {
		t.Errorf("the browser does not run its script: %s", policy)
	}
}

func TestANoticeReachesTheShopsVisitorsAndOutlastsTheStaffsChanges(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	openDraw(h.Olga)
	_, err := h.Core.SetRoomNotice(t.Context(), shoptest.Event, client.Notice{"en": "<b>x</b>"})
	e2e.Succeeds(t, err)
	place := joinRoom(t, h)
	h.Olga.Open(e2e.RoomSettingsPage)
	h.Olga.Fills("Customers inside at once", "7")
	h.Olga.Press("Change the waiting room")
	page, err := client.New(client.Options{Endpoints: []string{h.Shop}})
	e2e.Succeeds(t, err)
	defer page.Close()
	poll.For(t, "the notice beside the new setting", func() bool {
		v, err := page.Visitor(t.Context(), shoptest.Event, place.Token)
		return err == nil && v.Room.MaxInside == 7 && v.Room.Notice["en"] == "<b>x</b>"
	})
}
