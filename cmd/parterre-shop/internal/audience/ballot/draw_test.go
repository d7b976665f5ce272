package ballot

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

func TestARealRoundDrawsAfterTheBeaconFailed(t *testing.T) {
	w := newWorld(t)
	w.Chain = beacon.Chain{}
	w.enter(10, "farm.example")
	w.at(usual.Closes)
	reviewed, group := w.ballot(), got(w.Groups(w.ctx, w.ballot()))[0].ID
	w.ok(w.CountAsOne(w.ctx, reviewed, group, "planner"))
	for _, number := range []uint64{2, 3, 4, 5, 6, 8, 9, 10} {
		w.ok(w.Restore(w.ctx, reviewed, number))
	}
	w.clock.Store(draws.Add(-time.Hour).UnixMilli())
	w.refused(w.CountAsOne(w.ctx, reviewed, group, "planner"), "", "sealed")
	w.refused(w.RestoreGroup(w.ctx, reviewed, group), "", "sealed")
	w.refused(w.Restore(w.ctx, reviewed, 7), "", "sealed")
	w.refused(w.Paste(w.ctx, w.ballot(), round1000), "signature", "not come")
	w.is("tasks", got(w.Overdue(w.ctx)), "[]")

	for _, w.URL = range []string{w.beaconURL, w.beaconURL + "/silent", ""} { // the first has another key
		w.at(draws.Add(2 * time.Minute))
		w.is("phase and tasks", []any{w.ballot().Phase, got(w.Overdue(w.ctx))}, "[sealed [blue-hour-fri]]")
	}
	w.refused(w.Paste(w.ctx, w.ballot(), w.fake.Sign(1000)), "signature", "round 1000")
	w.ok(w.Paste(w.ctx, w.ballot(), " "+strings.ToUpper(round1000)+"\n"))
	w.is("tasks", got(w.Overdue(w.ctx)), "[]")
	for i, want := range []int{9, 7, 2, 6, 5, 3, 1, 10, 4, 8} {
		w.is("rank", w.entry(uint64(i+1)).Rank, want)
	}
	w.is("record", string(got(json.Marshal(w.record()))),
		`{"ballot":"blue-hour","count":10,"set_aside":[7],"round":1000,"earlier_rounds":[],"signature":"`+round1000+`"}`)
	large := w.ballot()
	large.Count = 9408
	w.is("rank", got((&Ballots{}).Ranks(large)).Of(3284), 212)
}

func TestOnlyALateCountTakesALaterRound(t *testing.T) {
	w := newWorld(t)
	for i, c := range []struct {
		back   time.Duration
		rounds string
	}{{-time.Hour, "[1000 []]"}, {-time.Hour + time.Second, "[1001 [1000]]"}, {time.Hour, "[3400 [1000]]"}} {
		w.open(fmt.Sprint("outage-", i))
		w.enter(1, "buyer.example")
		w.clock.Store(draws.Add(c.back).UnixMilli())
		w.refused(w.Paste(w.ctx, w.ballot(), w.fake.Sign(1000)), "signature", "not come")
		w.at(draws.Add(c.back))
		w.is("signature", w.record().Signature, "")
		w.at(draws.Add(day)) // a second outage changes nothing
		r := w.record()
		w.is("rounds", []any{r.Round, r.EarlierRounds}, c.rounds)
		w.is("signature", r.Signature, w.fake.Sign(r.Round))
	}
}

func TestNoBackupGivesASecondDraw(t *testing.T) {
	w, later := newWorld(t), usual
	backups := []func(){w.backUp()}
	for _, step := range []func(){
		func() { w.enter(2, "early.example") },
		func() { w.enter(3, "late.example"); w.at(usual.Closes) },
		func() { later.Draws = draws.Add(time.Minute); w.ok(w.save(friday, later)) },
	} {
		step()
		backups = append(backups, w.backUp())
	}
	got(w.core.PutAllotment(w.ctx, friday, "ballot-6-2000-"+strings.Repeat("0", 24), client.AllotmentRequest{}))
	w.at(draws.Add(day))
	want := &beacon.Record{Ballot: w.name, Count: 5, Round: 1020, EarlierRounds: []uint64{1000}}
	want.Signature = w.fake.Sign(1020)
	w.is("record", w.record(), want)
	w.is("staff see no mark", catalog.IsMark(w.nameOf(mark{5, 1020}, friday)), true)
	for i, restore := range backups {
		restore()
		if w.Paste(w.ctx, w.ballot(), w.fake.Sign(1000)) == nil {
			t.Errorf("backup %d took the round that was given up", i)
		}
		w.at(draws.Add(2 * day))
		w.is(fmt.Sprint("record after backup ", i), w.record(), want)
	}
	backups[0]()
	w.ok(w.Remove(w.ctx, w.ballot()))
	w.refused(w.save(friday, Settings{draws, draws.Add(3 * day), draws.Add(4 * day), 1, false}), "", "no second draw")
}

func TestProbe(t *testing.T) {
	fake := fakebeacon.New()
	server := httptest.NewServer(fake)
	defer server.Close()
	behind := func() time.Time { return time.Now().Add(-time.Hour) }
	for want, s := range map[string]Source{
		"valid signature":  {URL: server.URL + "/", Chain: fake.Chain},
		"not the beacon's": {URL: server.URL},
		"behind":           {URL: server.URL, Chain: fake.Chain, Now: behind},
	} {
		if said := fmt.Sprint(s.Probe(t.Context())); !strings.Contains(said, want) {
			t.Errorf("got %q, want %q", said, want)
		}
	}
}
