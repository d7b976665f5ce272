package notices

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestAPlaceInADeletedRoomHasNoTurnInTheNext(t *testing.T) {
	w := newWorld(t)
	w.event("show", "Hall", 100)
	shop, settings := w.shop(&crash{}), client.RoomSettings{Mode: "fifo"}
	if _, err := w.core.PutRoom(t.Context(), "show", settings); err != nil {
		t.Fatal(err)
	}
	join := func() {
		v, err := w.core.JoinRoom(t.Context(), "show", client.JoinRequest{})
		if err != nil {
			t.Fatal(err)
		}
		s := &Subscriber{Event: "show", Language: "en", Device: w.phone.Subscription(), Visitor: v.Token}
		poll.For(t, "the visitor's place", func() bool {
			return shop.Subscribe(t.Context(), s) == nil && w.list(`select subscriber from subscribers where place >= 0`) != nil
		})
	}
	join()
	shoptest.ReplaceRoom(t, w.core, "show", settings)
	w.lookAgain(shop)
	if got := w.titles(); len(got) > 0 {
		t.Fatalf("the deleted room's visitor is told %q", got)
	}
	join()
	w.lookAgain(shop)
	if got := w.titles(); len(got) != 1 {
		t.Errorf("the new room's visitor is told %q", got)
	}
}
