package leveltest

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// roomNames are the general room, the room of the allotment fans, and a second room that may guard it, too.
var roomNames = []string{"", "fans", "card"}

// room is what stories know of a waiting room.
type room struct {
	name   string
	slot   uint8
	round  uint32
	passes []waitroom.Pass // the latest, of which some have ended
}

func (s *story) askRoom(kind string, e *event, r *room, q waitroom.Request) *command.Result {
	q.Room = r.name
	if q.Op.NamesVisitors() {
		q.Round = r.round
	}
	return s.send(kind, command.Command{Kind: command.KindRoom, Event: e.key, Room: &q})
}

func (w *world) anyRoomConfig(name string) *waitroom.Config {
	const fifo = waitroom.ModeFIFO
	c := &waitroom.Config{
		Mode:      oneOf(w.dice, fifo, fifo, fifo, waitroom.ModeRandom, waitroom.ModeOpen),
		MaxInside: oneOf[uint32](w.dice, 4, 50, 200), AdmitPerMinute: sometimes[uint32](w.dice, 15, 120),
		EnterWithinSeconds: oneOf[uint32](w.dice, 10, 60), IdleSeconds: oneOf[uint32](w.dice, 30, 300),
		StaySeconds: oneOf[uint32](w.dice, 5, 60, 900, 900), TokenLifeSeconds: 86_400, TargetCommitMillis: 20,
		PlacesPerVisitor: oneOf[uint32](w.dice, 0, 100, 100), OpensMillis: sometimes(w.dice, 25, w.soon(5*second)),
		Lanes:          []waitroom.LaneConfig{{Key: "members", Share: 2}},
		Join:           from(w, feature.PresenceChecks, 30, oneOf(w.dice, waitroom.JoinBuyer, waitroom.JoinInvitation)),
		MaxPerAddress:  from(w, feature.AddressLimit, 20, uint32(3)),
		PlacesPerBuyer: from(w, feature.NamedRooms, 60, oneOf[uint32](w.dice, 2, 4, 4, 8)),
		ClosesMillis:   from(w, feature.NamedRooms, 10, w.soon(2*day)),
		ShowPrices:     w.happens(feature.NamedRooms, 30),
		Notice:         from(w, feature.Desk, 30, &waitroom.Notice{German: oneOf(w.dice, "", "Fast ausverkauft.")}),
	}
	c.StaySeconds = max(c.StaySeconds, c.IdleSeconds)

	switch name {
	case "":
		c.Allotments = from(w, feature.BoxOffice, 20, []string{seatmap.OpenPlaces, "fans"})
	case "fans":
		c.Allotments = []string{"fans"}
	default:
		c.Allotments = oneOf(w.dice, []string{"fans"}, []string{"fans"}, []string{"agency"}, allotments)
	}
	return c
}

// putRoom makes a room, or replaces all its settings.
func (s *story) putRoom(e *event, name string) {
	r, q := &room{name: name}, waitroom.Request{Op: waitroom.OpPut, Config: s.anyRoomConfig(name)}
	key := s.newKey()
	copy(q.Seed[:], key[:])
	copy(q.Secret[8:], key[:])
	if !succeeded(s.askRoom("put room", e, r, q)) {
		return
	}

	found, exists := s.partition.Event(e.key)
	if !exists {
		return
	}
	rooms, err := found.FreshRooms(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	if view := rooms.Named(name); view != nil {
		r.slot, r.round = view.Slot, view.Round
		e.rooms[name] = r
	}
}

// guardOf returns a room whose pass probably opens an allotment, or nil.
func (w *world) guardOf(e *event, allotment string) *room {
	names := []string{""}
	switch {
	case w.chance(4):
		names = []string{oneOf(w.dice, roomNames...)}
	case allotment == "fans":
		names = oneOf(w.dice, []string{"fans", "card", ""}, []string{"fans", "card", ""}, []string{"card", "fans", ""})
	case allotment == "agency":
		names = oneOf(w.dice, []string{"card", ""}, names)
	}

	for _, name := range names {
		if r := e.rooms[name]; r != nil {
			return r
		}
	}
	return nil
}

// joining returns a request for a number for each buyer's hash.
func (w *world) joining(lane uint8, buyers ...uint64) waitroom.Request {
	q := waitroom.Request{Op: waitroom.OpJoin, Lane: lane, Count: uint32(len(buyers))}
	if !w.happens(feature.OneNumberEach, 85) {
		return q
	}

	for _, buyer := range buyers {
		q.Visitors = append(q.Visitors, waitroom.Visitor{Lane: lane, Buyer: buyer})
		if w.level >= feature.AddressLimit {
			q.Origins = append(q.Origins, waitroom.Origin{Address: uint64(w.below(12)), Request: w.source.Uint64()})
		}
	}
	return q
}

// passFor returns the pass that a buyer sends: most often the buyer's own, sometimes a lent or nameless pass, or none.
func (s *story) passFor(e *event, allotment, buyer string) waitroom.Pass {
	r := s.guardOf(e, allotment)
	if r == nil || s.chance(4) {
		return waitroom.Pass{}
	}
	if len(r.passes) > 0 && s.chance(12) {
		return oneOf(s.dice, r.passes...)
	}

	visitor := waitroom.Visitor{Lane: uint8(s.below(2))}
	if buyer != "" && s.chance(85) {
		visitor.Buyer = pass.BuyerHash(e.key, buyer)
	}
	joined := s.askRoom("join", e, r, s.joining(visitor.Lane, visitor.Buyer))
	if !succeeded(joined) {
		return waitroom.Pass{}
	}
	visitor.Number = joined.Room.First
	if len(joined.Room.Numbers) > 0 {
		visitor.Number = joined.Room.Numbers[0]
	}
	return s.enter(e, r, visitor)
}

// enter takes a visitor inside, and waits a little if it is not the visitor's turn.
func (s *story) enter(e *event, r *room, v waitroom.Visitor) waitroom.Pass {
	q := waitroom.Request{Op: waitroom.OpEnter, Lane: v.Lane, Number: v.Number, Buyer: v.Buyer}
	entered := s.askRoom("enter", e, r, q)
	if entered.Room != nil && entered.Room.Code == waitroom.CodeNotCalled {
		s.askRoom("be present", e, r, waitroom.Request{Op: waitroom.OpPresent, Visitors: []waitroom.Visitor{v}})
		if s.chance(50) {
			s.askRoom("admit", e, r, waitroom.Request{Op: waitroom.OpAdmit, Count: 20, Key: s.newKey()})
		}
		entered = s.askRoom("enter", e, r, q)
	}
	if !succeeded(entered) {
		return waitroom.Pass{}
	}

	in := entered.Room
	p := waitroom.Pass{Lane: waitroom.LaneInSlot(r.slot, in.Lane), Number: in.Number, Session: in.Session, Buyer: v.Buyer}
	r.passes = remember(r.passes, 4, p)
	return p
}

// crowdRoom lets several visitors join at once. Only some of them stay.
func (s *story) crowdRoom() {
	e := s.anyEvent()
	r := s.guardOf(e, oneOf(s.dice, "fans", seatmap.OpenPlaces))
	if r == nil {
		return
	}

	buyers := make([]uint64, s.between(2, 6))
	for i := range buyers {
		buyers[i] = sometimes(s.dice, 70, pass.BuyerHash(e.key, s.anyBuyer()))
	}
	lane := oneOf[uint8](s.dice, 0, 0, 0, 1, 1, 2)
	joined := s.askRoom("join", e, r, s.joining(lane, buyers...))
	if succeeded(joined) {
		s.enter(e, r, waitroom.Visitor{Lane: lane, Number: joined.Room.First + uint64(s.below(8)), Buyer: buyers[0]})
	}
}

var roomSettings = []waitroom.Setting{
	waitroom.SetMode, waitroom.SetMaxInside | waitroom.SetAdmitPerMinute, waitroom.SetStay | waitroom.SetIdle,
	waitroom.SetJoin | waitroom.SetLanes, waitroom.SetAllotments, waitroom.SetMaxPerAddress, waitroom.SetOpens,
	waitroom.SetPlacesPerBuyer, waitroom.SetCloses | waitroom.SetShowPrices, waitroom.SetNotice,
}

// steerRoom does what operators and the leader do with a room.
func (s *story) steerRoom() {
	e, name := s.anyEvent(), from(s.world, feature.NamedRooms, 60, oneOf(s.dice, roomNames[1:]...))
	r := e.rooms[name]
	if r == nil {
		r = &room{name: name}
	}
	var visit waitroom.Pass
	if len(r.passes) > 0 {
		visit = oneOf(s.dice, r.passes...)
		_, visit.Lane = waitroom.SlotAndLane(visit.Lane)
	}

	switch s.below(14) {
	case 0:
		if e.rooms[name] != nil || s.chance(25) {
			s.putRoom(e, name)
		}
	case 1, 2, 3:
		s.askRoom("change room", e, r,
			waitroom.Request{Op: waitroom.OpPut, Config: s.anyRoomConfig(name), Set: oneOf(s.dice, roomSettings...)})
	case 4, 5:
		s.askRoom("pause room", e, r, waitroom.Request{Op: waitroom.OpPause})
		s.nowMillis += sometimes[int64](s.dice, 20, 2*minute)
		s.comeBackTo(e)
		s.askRoom("resume room", e, r, waitroom.Request{Op: waitroom.OpResume})
	case 6:
		s.askRoom("set rate", e, r, waitroom.Request{Op: waitroom.OpRate, PerMinute: oneOf[uint32](s.dice, 0, 0, 600)})
	case 7, 8:
		s.askRoom("tick", e, r, waitroom.Request{Op: waitroom.OpTick, Pressure: oneOf[uint32](s.dice, 300, 1_000, 1_000)})
	case 9:
		s.askRoom("rotate keys", e, r, waitroom.Request{Op: waitroom.OpRotate, Secret: [32]byte{byte(s.below(256)), 1}})
	case 10, 11:
		s.askRoom("leave", e, r,
			waitroom.Request{Op: waitroom.OpLeave, Lane: visit.Lane, Number: visit.Number, Session: visit.Session})
	case 12:
		s.askRoom("recall", e, r, waitroom.Request{Op: waitroom.OpRecall, Lane: visit.Lane, Number: visit.Number})
	default:
		s.endRoom(e, r)
	}
}

// endRoom closes a room, and then deletes it or opens it again.
func (s *story) endRoom(e *event, r *room) {
	if !succeeded(s.askRoom("close room", e, r, waitroom.Request{Op: waitroom.OpClose})) {
		return
	}

	pauses := s.happens(feature.NamedRooms, 70)
	if pauses {
		s.setState(e, seatmap.SalePaused)
		s.nowMillis += sometimes[int64](s.dice, 50, 16*minute)
	}
	if succeeded(s.askRoom("delete room", e, r, waitroom.Request{Op: waitroom.OpDelete, Key: s.newKey()})) {
		delete(e.rooms, r.name)
	} else {
		s.putRoom(e, r.name)
	}
	if pauses {
		s.setState(e, seatmap.SaleOn)
	}
}
