package httpapi

import (
	"maps"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

func TestANoticeReachesTheVisitorsOfItsRoomAndOutlastsNewSettings(t *testing.T) {
	h := newTour(t)
	general, fans := h.phase(""), h.phase("fans")
	stream := h.listen(tourDate, h.joins(tourDate, "ann").Token)
	notice := client.Notice{"en": "<b>x</b>", "fr": strings.Repeat("🎭", 280)}
	_, err := h.SetRoomNotice(h.ctx(), tourDate, notice)
	h.ok(err)
	for v, ok := stream.hear(); !maps.Equal(v.Room.Notice, notice); v, ok = stream.hear() {
		if !ok {
			t.Fatal("the stream has ended without the notice")
		}
	}
	fans.set("notice", client.Notice{"de": " Bald. ", "en": " "})
	fans.until(func(r *client.Room) bool { return maps.Equal(r.Notice, client.Notice{"de": "Bald."}) })
	for language, text := range map[string]string{"en": strings.Repeat("x", 281), "de": "two\nlines", "it": "Presto."} {
		_, err = h.SetRoomNotice(h.ctx(), tourDate, client.Notice{language: text})
		h.refusedField(err, "notice."+language)
	}
	_, err = h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: "fifo", MaxInside: 7})
	h.ok(err)
	general.until(func(r *client.Room) bool { return r.MaxInside == 7 && maps.Equal(r.Notice, notice) })

	_, err = h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: "fifo", Notice: client.Notice{}})
	h.ok(err)
	general.until(func(r *client.Room) bool { return r.Notice == nil })
	_, err = h.SetRoomNotice(h.ctx(), tourDate, nil, client.InRoom("fans"))
	h.ok(err)
	fans.until(func(r *client.Room) bool { return r.Notice == nil })
}

func TestANoticeAndADeskTokenWaitForTheUpgrade(t *testing.T) {
	testlimits.Level.Store(uint32(feature.Desk - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.Desk-1 })
	h := harnessOf(t, c, 1)
	h.withRoom(tourDate)
	_, err := h.Pulse(h.ctx(), tourDate, client.PulseQuery{})
	h.ok(err)
	for _, r := range [][3]string{
		{"PATCH", tourPath + "/room", `{"notice":{"en":"<b>x</b>"}}`},
		{"PUT", tourPath + "/room", `{"mode":"fifo","notice":{"en":"x"}}`},
		{"POST", deskTokensRoute, `{"events":"tour:*"}`},
	} {
		if p := h.raw(r[0], r[1], r[2], asJSON).problem(t); p.Code != codeUpgradePending {
			t.Errorf("%s: %+v", r, p)
		}
	}
}
