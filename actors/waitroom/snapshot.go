package waitroom

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/parterre/parterre/actors/coder"
	"github.com/parterre/parterre/actors/pages"
	"github.com/parterre/parterre/actors/waitroom/draw"
)

// Frozen is the whole state at one moment. It shares pages with the room, which copies a page before its next change;
// so another goroutine can write it while the room changes.
type Frozen struct {
	state Room // never changed; only the fields that Encode reads are set
	hash  uint64
}

// Freeze returns an immutable copy of the current state.
func (r *Room) Freeze() *Frozen {
	f := &Frozen{state: *r, hash: r.Hash()}
	s := &f.state
	s.freeSlots, s.heap, s.sessionTable = nil, nil, sessionTable{sessions: r.sessions.Share()}
	s.buyers.numbers.values, s.buyers.repeated.values = nil, nil
	s.lots = r.lots.share()
	for i := range s.lanes {
		s.lanes[i].present = nil
		s.lanes[i].places.words = r.lanes[i].places.words.Share()
		s.lanes[i].calls = r.lanes[i].calls.Share()
	}
	return f
}

// Hash returns the state hash of the frozen state.
func (f *Frozen) Hash() uint64 { return f.hash }

// Release drops the pages. Encode must not be called any more.
func (f *Frozen) Release() { f.state = Room{} }

// A snapshot is magic, version, the parts in the order of snapshot.room, the state hash, and an end mark. Derived data
// is left out: counts, indexes, the heap, the draw's order.
const (
	snapshotMagic   = "WAITROOM"
	snapshotVersion = 1 // for a room without presence checks
	presenceVersion = 2
	allotVersion    = 3 // for a room with allotments
	buyersVersion   = 4 // for a room that knows buyers
	lotsVersion     = 5 // for a room with a limit for each address
	phaseVersion    = 6 // for a room with a setting of feature.NamedRooms
	noticeVersion   = 7 // for a room with a notice
	beganVersion    = 8 // for a room that remembers its first call
	snapshotEnd     = "END"

	maxSessions = pages.Capacity
	maxMillis   = 1 << 53
	maxCount    = 1 << 62
)

// Encode writes the state: equal states, equal bytes.
func (f *Frozen) Encode(w io.Writer) error {
	state := f.state
	return snapshot{coder.NewWriter(w)}.room(&state, &f.hash)
}

// Restore reads a snapshot that Encode wrote; rd must end where the snapshot ends. Damaged bytes cause an error that
// wraps ErrDamaged; the state hash proves that a room really had this state. No input makes Restore panic, or allocate
// much more than a fixed multiple of the bytes read.
func Restore(rd io.Reader) (*Room, error) {
	r, hash := New(), uint64(0)
	if err := (snapshot{coder.NewReader(rd, ErrDamaged)}).room(r, &hash); err != nil {
		return nil, err
	}
	for i := range r.lanes {
		l := &r.lanes[i]
		if l.drawn > 0 {
			l.order = draw.New(&r.seed, uint8(i), l.drawn)
		}
		if !r.presenceChecks {
			_, called := l.places.count(l.places.floor(), l.frontier)
			r.called += uint32(called)
		}
	}
	r.sum, r.configSum = r.sumElements(), r.sumSettings()
	if r.Hash() != hash {
		return nil, fmt.Errorf("%w: state hash is %016x, written was %016x", ErrDamaged, r.Hash(), hash)
	}
	return r, nil
}

// snapshot lists the fields of a room once, for writing and for reading.
type snapshot struct{ *coder.Coder }

// times codes log times, or spans of log time.
func (c snapshot) times(what string, list ...*int64) {
	for _, v := range list {
		coder.Number(c.Coder, what, v, maxMillis)
	}
}

func (c snapshot) room(r *Room, hash *uint64) error {
	c.Mark(snapshotMagic)
	version := snapshotVersion + bit(r.presenceChecks)
	if len(r.config.Allotments) > 0 {
		version = allotVersion
	}
	if !r.buyers.isEmpty() {
		version = buyersVersion
	}
	if r.lots != nil {
		version = lotsVersion
	}
	if r.config.SetsPhase() {
		version = phaseVersion
	}
	if r.config.Notice != nil {
		version = noticeVersion
	}
	if r.pace.beganMillis != 0 {
		version = beganVersion
	}
	coder.Number(c.Coder, "version", &version, beganVersion)
	r.presenceChecks = version >= presenceVersion
	if version < snapshotVersion {
		c.Fail("version")
	}
	c.scalars(r)
	if r.presenceChecks {
		c.presenceScalars(r)
	}
	c.config(&r.config)
	if version >= allotVersion {
		for i := range coder.List(c.Coder, "allotments", &r.config.Allotments, MaxAllotments) {
			c.Text("allotment", &r.config.Allotments[i], MaxAllotmentName)
		}
	}
	c.keys(r)
	for i := range r.laneCount() {
		c.lane(r, &r.lanes[i])
	}
	if version >= buyersVersion {
		c.register(r, &r.buyers.numbers)
		c.register(r, &r.buyers.repeated)
	}
	hasLots := version == lotsVersion || r.lots != nil
	if version >= phaseVersion {
		c.phase(&r.config)
		c.Flag("lots", &hasLots)
	}
	hasNotice := version == noticeVersion || r.config.Notice != nil
	if version >= beganVersion {
		c.times("first call", &r.pace.beganMillis)
		c.Flag("notice", &hasNotice)
	}
	if hasNotice {
		c.notice(&r.config)
	}
	if hasLots {
		c.lots(r)
	}
	if c.Reads {
		c.readSessions(r)
	} else {
		c.writeSessions(r)
	}
	c.Hash("state hash", hash)
	c.Mark(snapshotEnd)
	return c.Close()
}

func (c snapshot) scalars(r *Room) {
	flags := r.flags()
	coder.Number(c.Coder, "flags", &flags, 1<<flagCount-1)
	r.setFlags(flags)
	c.times("time", &r.nowMillis)
	coder.Number(c.Coder, "serial", &r.serial, maxCount)
	coder.Number(c.Coder, "revision", &r.revision, maxCount)
	coder.Number(c.Coder, "phase", &r.phase, uint64(PhaseOpen)+bit(r.presenceChecks))
	coder.Number(c.Coder, "turn", &r.turn.lane, MaxLanes-1)
	c.Words("turn", &r.turn.left)
	p := &r.pace
	coder.Number(c.Coder, "credit", &p.credit, maxCount)
	c.times("credit's time", &p.atMillis)
	coder.Number(c.Coder, "pressure", &p.pressure, fullPressure)
	c.times("opening", &p.openedMillis)
	for _, recent := range []*recent{&p.calls, &p.freed} {
		coder.Number(c.Coder, "recent time", &recent.newest, maxMillis)
		for i := range recent.counts {
			c.Words("recent count", &recent.counts[i])
		}
	}
	s := &r.sales
	c.Words("sales", &s.stock.Free, &s.stock.Held, &s.stock.Sold, &s.orders, &s.places, &s.expired)
}

// presenceScalars codes the scalars of feature.PresenceChecks.
func (c snapshot) presenceScalars(r *Room) {
	marks := r.marks()
	coder.Number(c.Coder, "marks", &marks, 7)
	r.earlyDrawn, r.suspended, r.sales.stock.Off = marks&1 != 0, marks&2 != 0, marks&4 != 0
	c.times("sale's times", &r.offMillis, &r.sales.stock.TurnsMillis)
	coder.Number(c.Coder, "join", &r.config.Join, uint64(Joins-1))
}

func (c snapshot) config(v *Config) {
	coder.Number(c.Coder, "mode", &v.Mode, uint64(ModeClosed))
	c.times("opening", &v.PreQueueOpensMillis, &v.OpensMillis)
	words := v.words()
	c.Words("setting", words[:]...)
	for i := range coder.List(c.Coder, "lanes", &v.Lanes, MaxLanes-1) {
		c.Text("lane", &v.Lanes[i].Key, MaxLaneKey)
		c.Words("share", &v.Lanes[i].Share)
	}
	c.Text("shop", &v.ShopURL, MaxShopURL)
}

// phase codes the settings of feature.NamedRooms.
func (c snapshot) phase(v *Config) {
	c.times("closing", &v.ClosesMillis)
	coder.Number(c.Coder, "places per buyer", &v.PlacesPerBuyer, MaxPlacesPerBuyer)
	c.Flag("prices", &v.ShowPrices)
}

func (c snapshot) keys(r *Room) {
	c.Bytes("seed", r.seed[:])
	c.Words("keys", &r.ringNumber)
	c.times("life", &r.lifeMillis)
	for i := range coder.List(c.Coder, "keys", &r.ring, MaxKeys) {
		k := &r.ring[i]
		c.Words("key", &k.Number)
		c.times("key", &k.MadeMillis, &k.RetiredMillis)
		c.Bytes("key", k.Secret[:])
	}
	for i := range coder.List(c.Coder, "admits", &r.admits, rememberedAdmits) {
		c.Bytes("admit", r.admits[i][:])
	}
}

func (c snapshot) lane(r *Room, l *lane) {
	words := &l.places.words
	floor := words.Head >> wordPageShift
	coder.Number(c.Coder, "numbers given", &l.given, maxNumbers)
	coder.Number(c.Coder, "numbers drawn", &l.drawn, l.given)
	coder.Number(c.Coder, "places called", &l.frontier, l.given)
	coder.Number(c.Coder, "calls expired", &l.expired, l.frontier)
	coder.Number(c.Coder, "floor", &floor, l.frontier/placesPerPage)
	if r.presenceChecks {
		coder.Number(c.Coder, "places asked", &l.asked, l.given)
		c.times("asked", &l.askedMillis)
	}
	if c.Reads {
		words.Resume(floor << wordPageShift)
	}
	end := max(l.frontier, l.asked)
	if end-l.places.floor() > maxSpan+placesPerPage {
		c.Fail("span")
	}
	for at := words.Head; at*placesPerWord < end && c.OK(); at++ {
		l.places.reach(at*placesPerWord + 1)
		c.Hash("places", words.At(at))
	}
	c.calls(l, end, r.presenceChecks)
}

// calls codes a lane's calls as differences. With presence checks, later calls may expire earlier, so their times are
// absolute.
func (c snapshot) calls(l *lane, end uint64, presenceChecks bool) {
	count, last := l.calls.Count(), call{to: l.expired}
	coder.Number(c.Coder, "calls", &count, end-l.expired)
	for n := l.calls.Head; count > 0 && c.OK(); n, count = n+1, count-1 {
		var next call
		if !c.Reads {
			next = *l.calls.At(n)
		}
		places, millis := next.to-last.to, next.expiresMillis-last.expiresMillis
		coder.Number(c.Coder, "call", &places, end-last.to)
		c.times("call's end", &millis)
		if c.Reads {
			next = call{to: last.to + places, expiresMillis: last.expiresMillis + millis}
			l.calls.Push(next)
		}
		last = next
		if presenceChecks {
			last.expiresMillis = 0
		}
	}
}

// writeSessions writes sessions by serial, whatever their slots are.
func (c snapshot) writeSessions(r *Room) {
	var sessions []*session
	for slot := range r.slots {
		if s := r.sessions.At(slot); s.serial != 0 {
			sessions = append(sessions, s)
		}
	}
	slices.SortFunc(sessions, func(a, b *session) int { return cmp.Compare(a.serial, b.serial) })
	count, last := uint64(len(sessions)), uint64(0)
	coder.Number(c.Coder, "sessions", &count, maxSessions)
	for _, s := range sessions {
		c.session(r, *s, last)
		last = s.serial
	}
}

func (c snapshot) readSessions(r *Room) {
	var count, last uint64
	coder.Number(c.Coder, "sessions", &count, maxSessions)
	for ; count > 0 && c.OK(); count-- {
		s := c.session(r, session{}, last)
		if s.stage >= stages || s.serial == last || int(s.lane) >= r.laneCount() || s.number >= r.lanes[s.lane].given {
			c.Fail("session")
			return
		}
		r.insertSession(s)
		last = s.serial
	}
}

// session codes a session, with its serial as the difference from the previous serial.
func (c snapshot) session(r *Room, s session, last uint64) session {
	serial, idle, ends, marks := s.serial-last, s.idleMillis-s.enteredMillis, s.endsMillis-s.enteredMillis, s.marks()
	coder.Number(c.Coder, "session", &serial, r.serial-last)
	coder.Number(c.Coder, "lane", &s.lane, MaxLanes-1)
	coder.Number(c.Coder, "number", &s.number, maxNumbers)
	coder.Number(c.Coder, "place", &s.place, maxNumbers)
	c.Hash("buyer", &s.buyer)
	c.Hash("hold", &s.hold)
	c.times("session's times", &s.enteredMillis, &idle, &ends)
	if r.presenceChecks {
		coder.Number(c.Coder, "marks", &marks, 7)
		c.times("hold's end", &s.holdMillis)
	}
	s.serial, s.idleMillis, s.endsMillis = last+serial, s.enteredMillis+idle, s.enteredMillis+ends
	s.stage, s.shared = stage(marks&3), marks&4 != 0
	return s
}
