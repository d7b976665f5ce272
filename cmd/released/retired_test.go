package released

//lint:file-ignore SA1019 these tests use the retired names, as programs for 6faf4ee do

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/cluster/clockfault"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/cluster/link"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk/diskfault"
)

func TestRetiredNamesOfSeatMapsAndCommands(t *testing.T) {
	plan, err := seatmap.NewPlan(&seatmap.PlanSpec{
		Categories: []seatmap.CategorySpec{{Key: clustertest.Category, Name: "Stalls"}},
		Rows:       []seatmap.RowSpec{{Section: -1, Key: "S", Seats: []seatmap.SeatSpec{{Label: "S-1"}}}},
	})
	must(t, err)
	m, err := seatmap.New(plan, new(clustertest.EventConfig()))
	must(t, err)
	hold := clustertest.Hold("e", "S-1")
	var result, decoded command.Result
	m.Do(1, &hold.Request, &result.Answer)
	m.Do(result.Answer.ExpiresAtMillis, &clustertest.Hold("e", "S-1").Request, &result.Answer)
	must(t, command.NewDecoder(command.AppendResult(nil, &result)).Result(&decoded))
	if result.Answer.Lapsed != 1 || decoded.Answer.Lapsed != 1 {
		t.Errorf("%d holds lapsed, and %d after decoding", result.Answer.Lapsed, decoded.Answer.Lapsed)
	}
	if err := m.Check(); err != nil || m.HeapBytes() == 0 {
		t.Errorf("a map of %d bytes: %v", m.HeapBytes(), err)
	}
	for _, kind := range []command.Kind{command.KindPutChart, command.KindCreateEvent, command.KindRoom} {
		empty := &command.Command{Kind: kind}
		err := command.NewDecoder(command.AppendCommand(nil, empty)).Command(new(command.Command))
		if !errors.Is(err, command.ErrMissing) || !errors.Is(err, pack.ErrForm) || empty.Word() != kind.String() {
			t.Errorf("%s without its part: %v", empty.Word(), err)
		}
	}
	if hold.Word() != "hold" {
		t.Errorf("a hold's word is %q", hold.Word())
	}
}

func TestRetiredNamesOfANode(t *testing.T) {
	c := clustertest.Start(t, 1, clustertest.Partitions(1))
	c.MakeEvent("e", 4)
	event, _ := c.Node(0).Event("e")
	if v := event.View(); v.Picture == nil || v.Picture != v.View {
		t.Errorf("the picture of an event is %p, its view %p", v.Picture, v.View)
	}
	var room *actors.RoomView
	for _, inside := range []uint32{1, 2} {
		put := waitroom.Request{Op: waitroom.OpPut, Seed: [32]byte{1}, Secret: [32]byte{2}, Config: &waitroom.Config{
			Mode: waitroom.ModeFIFO, MaxInside: inside, EnterWithinSeconds: 60, IdleSeconds: 60, StaySeconds: 600,
			TokenLifeSeconds: 86_400,
		}}
		r, err := c.Node(0).Submit(t.Context(), &command.Command{Kind: command.KindRoom, Event: "e", Room: &put})
		must(t, err)
		if r.Answer.Code != seatmap.CodeOK {
			t.Fatalf("%+v, %+v", r.Answer, r.Room)
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		for room == nil || room.Picture.Config().MaxInside != inside {
			event, room, err = event.NextRoom(ctx, room)
			must(t, err)
		}
		cancel()
	}
	admin := httpapi.AdminHandler(c.Node(0), prometheus.NewRegistry())
	for path, want := range map[string]int{"/healthz": 200, "/metrics": 200, "/debug/pprof/": 200, "/v1/keys": 404} {
		w := httptest.NewRecorder()
		admin.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != want {
			t.Errorf("%s: status %d, want %d", path, w.Code, want)
		}
	}
}

func TestRetiredNamesOfALog(t *testing.T) {
	t.Parallel()
	machine := actors.NewPartition(actors.Options{})
	defer machine.Stop()
	frozen, err := machine.Freeze()
	must(t, err)
	var snapshot bytes.Buffer
	must(t, frozen.Encode(&snapshot))
	frozen.Release()
	must(t, machine.RestoreWith(&snapshot, actors.Pace{Members: 2}))

	config := raftlog.Config{
		Node: "n1", Dir: filepath.Join(t.TempDir(), "log"), LogStore: "bolt",
		Members: []raftlog.Member{{Node: "n1", Peer: "127.0.0.1:1"}},
	}
	before, err := raftlog.HasState(config.Dir)
	must(t, err)
	must(t, raftlog.Bootstrap(config))
	after, err := raftlog.HasState(config.Dir)
	must(t, err)
	if before || !after {
		t.Errorf("state before the bootstrap: %t; after it: %t", before, after)
	}
}

func TestALinkDialsWithItsRetiredTimeout(t *testing.T) {
	deadlines := make(chan time.Time, 1)
	c := link.NewClient(link.ClientOptions{DialTimeout: time.Hour, Dial: func(ctx context.Context) (net.Conn, error) {
		deadline, _ := ctx.Deadline()
		select {
		case deadlines <- deadline:
		default:
		}
		return nil, net.ErrClosed
	}})
	defer c.Close()
	batch := &raftlog.Batch{Commands: []command.Command{*clustertest.Hold("e", "S-1")}, Done: func(*raftlog.Batch) {}}
	_ = c.Forward(0, time.Now().Add(patience), batch) // it only starts the dial
	if left := time.Until(<-deadlines); left < time.Minute {
		t.Errorf("the dial has %s", left)
	}
}

func TestRetiredErrorsOfFaultFiles(t *testing.T) {
	file := filepath.Join(t.TempDir(), "faults")
	must(t, os.WriteFile(file, []byte("nonsense"), 0o600))
	_, ofClock := clockfault.Follow(file, func(error) {})
	_, ofDisk := diskfault.Follow(file, func(error) {})
	if !errors.Is(ofClock, clockfault.ErrDocument) || !errors.Is(ofDisk, diskfault.ErrDocument) {
		t.Errorf("%v; %v", ofClock, ofDisk)
	}
}
