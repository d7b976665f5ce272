package waitroom

import (
	"math/bits"

	"github.com/parterre/parterre/actors/waitroom/draw"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// State is where a visitor stands.
type State uint8

// The states.
const (
	StateUnknown  State = iota // this view does not show the number as given out
	StatePreQueue              // waits for the draw
	StateWaiting
	StateReady // called: may enter until EnterByMillis
	StateInside
	StateLeft    // was inside
	StateExpired // was called, and did not come
	StateSoldOut // waits, and nothing is left
	StateClosed
	StateOpen   // there is no queue
	StateBefore // has joined before the pre-queue opened
)

// Status is the answer to a visitor's poll.
type Status struct {
	State         State
	Place         uint64 // index in the lane, from 0; set in StateWaiting and StateSoldOut
	Ahead         uint64 // present visitors of the lane who are called earlier
	EnterByMillis int64  // set in StateReady; 0 = no deadline while the sale is closed
	Asked         bool   // the room wants an OpPresent for this visitor
	// The estimated time until the call, and its likely range. WaitHighSeconds 0 = unknown.
	WaitSeconds, WaitLowSeconds, WaitHighSeconds uint32
	PollAfterSeconds                             uint32 // when the visitor should poll again
}

// Figures are the counters of a view.
type Figures struct {
	Revision      uint64
	Config        Config // read only
	Phase         Phase
	Lanes         int              // lanes in use, including the public lane
	Given         [MaxLanes]uint64 // count of numbers given out
	Drawn         [MaxLanes]uint64 // numbers that were in the draw
	Frontier      [MaxLanes]uint64 // places below it were called
	Waiting       [MaxLanes]uint64 // visitors who were not called yet
	Present       [MaxLanes]uint64 // waiting visitors who are present; estimated for those not asked yet
	CallingMillis int64            // since when visitors are called without a pause; 0 = calling is suspended
	BeganMillis   int64            // CallingMillis as it was at the first call; 0 = no call is on record
	Inside        uint32
	Called        uint32 // called visitors who have not entered, and still may
	RatePerMinute uint32 // calls, measured over the recent past
	Pressure      uint32 // thousandths
	Stock         Stock
	SeedHash      [32]byte  // set in ModeRandom
	Seed          [32]byte  // zero before the draw
	Ring          pass.Ring // by age; for nodes only, never part of an answer
}

// View shows a room as it was at one moment, and never changes: cheap to take (page pointers), for any number of
// readers.
type View struct {
	figures Figures
	opened  bool
	narrow  bool   // the room is full: the next visitor waits until another leaves
	freed   uint32 // places that came free, per minute
	counted uint64 // samples behind the rate: calls or, if narrow, freed places
	lines   [MaxLanes]lineView
	lots    *lots

	// With presence checks.
	presenceChecks bool
	sessionTable
	nowMillis int64 // log time
}

// lineView is a line as it was.
type lineView struct {
	line
	returned uint64 // visitors who were passed over and came back: they are called first
}

// View makes a view. The pages that it shows are copied when the room changes them next.
func (r *Room) View() *View {
	p := &View{opened: r.opened, narrow: r.freePlaces() == 0, lots: r.lots.share()}
	rate, counted := r.pace.calls.perMinute(r.nowMillis, r.pace.openedMillis)
	p.freed, p.counted = r.pace.freed.perMinute(r.nowMillis, r.pace.openedMillis)
	if !p.narrow {
		p.counted = counted
	}
	f := &p.figures
	*f = Figures{
		Revision: r.revision, Config: r.config, Phase: r.phase, Lanes: r.laneCount(),
		Inside: r.inside, Called: r.called,
		RatePerMinute: rate, Pressure: r.pressure(), Stock: r.sales.stock,
		SeedHash: draw.SeedHash(&r.seed), Ring: r.ring, BeganMillis: r.pace.beganMillis,
	}
	if !r.suspended {
		f.CallingMillis = r.pace.openedMillis
	}
	if r.presenceChecks {
		p.presenceChecks, p.nowMillis = true, r.nowMillis
		p.sessions, p.byNumber, p.byBuyer = r.sessions.Share(), r.byNumber.share(), r.byBuyer.share()
	}
	for i := range f.Lanes {
		l := &r.lanes[i]
		f.Given[i], f.Drawn[i], f.Frontier[i], f.Waiting[i] = l.given, l.drawn, l.frontier, l.given-l.frontier
		p.lines[i] = lineView{line: l.line, returned: l.returned(0)}
		p.lines[i].places.words, p.lines[i].calls = l.places.words.Share(), l.calls.Share()
		f.Waiting[i] += p.lines[i].returned
		f.Present[i] = f.Waiting[i]
		if r.presenceChecks {
			f.Present[i] = p.lines[i].present(r.nowMillis)
		}
		if r.opened || l.drawn > 0 {
			f.Seed = r.seed
		}
	}
	return p
}

// Figures returns the view's counters. Read only.
func (p *View) Figures() *Figures { return &p.figures }

// Config returns the room's settings. Read only.
func (p *View) Config() *Config { return &p.figures.Config }

// Revision returns the room's revision at the moment of the view.
func (p *View) Revision() uint64 { return p.figures.Revision }

// Pressure returns the leader's last measurement, in thousandths.
func (p *View) Pressure() uint32 { return p.figures.Pressure }

// Status returns a visitor's status; buyer 0 = unknown. It allocates nothing.
func (p *View) Status(lane uint8, number, buyer uint64, nowMillis int64) Status {
	f := &p.figures
	s := Status{State: StateUnknown}
	if int(lane) >= f.Lanes || number >= f.Given[lane] {
		s.PollAfterSeconds = pollSoon
		return s
	}
	if p.presenceChecks {
		p.locate(&s, lane, number, buyer, nowMillis)
		p.estimate(&s, lane, number, nowMillis)
		return s
	}
	s.Place = p.lines[lane].place(number)
	if s.Place < f.Frontier[lane] {
		p.called(&s, lane, nowMillis)
	} else {
		s.Ahead = s.Place - f.Frontier[lane]
		s.State = p.waiting()
	}
	p.estimate(&s, lane, number, nowMillis)
	return s
}

// waiting returns the state of a visitor who is not called yet.
func (p *View) waiting() State {
	switch {
	case p.figures.Phase == PhaseOpen:
		return StateOpen
	case p.figures.Phase == PhaseClosed:
		return StateClosed
	case p.figures.Phase == PhaseBefore:
		return StateBefore
	case !p.opened:
		return StatePreQueue
	case p.figures.Phase == PhaseSoldOut:
		return StateSoldOut
	}
	return StateWaiting
}

// locate fills in where a visitor stands, with presence checks: by the session of the number or else by the session of
// the buyer, who may also have another number.
func (p *View) locate(s *Status, lane uint8, number, buyer uint64, nowMillis int64) {
	slot, mine := p.sessionOf(lane, number)
	found := mine
	if !mine {
		slot, found = p.sessionOfBuyer(buyer)
	}
	if !found {
		p.locateWithoutSession(s, lane, number)
		return
	}
	known := p.sessions.At(slot)
	s.Place = known.place
	switch {
	case known.stage == stagePresent:
		s.State, s.Ahead = p.waiting(), p.lines[known.lane].before(known.place, p.nowMillis)
		s.Asked = known.endsMillis-nowMillis <= refreshMillis
	case known.stage == stageCalled:
		p.ready(s, known, nowMillis)
	case mine:
		s.State = StateInside
	default: // may come in by the same session
		s.State, s.EnterByMillis = StateReady, known.dueMillis()
	}
}

// ready fills in the state of a called visitor. No call expires while calling is suspended.
func (p *View) ready(s *Status, called *session, nowMillis int64) {
	s.State, s.EnterByMillis, s.Asked = StateReady, called.endsMillis, !called.hasAnswered()
	switch p.figures.Phase {
	case PhaseClosed:
		s.State = StateClosed
	case PhaseSaleOff:
		s.EnterByMillis = 0
	case PhasePaused, PhaseOpen:
		s.EnterByMillis = nowMillis + millis(p.figures.Config.EnterWithinSeconds)
	default:
		switch {
		case nowMillis < called.endsMillis:
		case called.hasAnswered():
			s.State = StateExpired
		default: // passed over, and next
			s.State, s.EnterByMillis = StateWaiting, 0
		}
	}
}

// locateWithoutSession fills in where a number without a session stands.
func (p *View) locateWithoutSession(s *Status, lane uint8, number uint64) {
	l, state := &p.lines[lane], placeAbsent
	s.Place, state = l.find(number)
	switch state {
	case placeLeft:
		s.State = StateLeft
	case placeExpired:
		s.State = StateExpired
	default:
		s.State, s.Ahead, s.Asked = p.waiting(), l.before(s.Place, p.nowMillis), s.Place < l.asked
	}
}

// before counts the visitors who are called before a place. Among the places that were asked, only present visitors
// count.
func (l *lineView) before(place uint64, nowMillis int64) uint64 {
	if place < l.frontier { // passed over, and so among the first
		return max(l.returned, 1) - 1
	}
	n, from := l.returned, l.frontier
	for i := l.calls.Head; i < l.calls.Tail && from < place; i++ {
		stretch := l.calls.At(i)
		if to := min(stretch.to, place); from < to {
			known, absent := l.places.count(from, to)
			n += known
			if stretch.expiresMillis > nowMillis {
				n += absent
			}
			from = to
		}
	}
	return n + place - from
}

// present estimates how many waiting visitors are present. It assumes the same share among the visitors who were not
// asked yet.
func (l *lineView) present(nowMillis int64) uint64 {
	answered := l.before(l.asked, nowMillis)
	if asked := l.returned + l.asked - l.frontier; asked > 0 {
		return answered + (l.given-l.asked)*answered/asked
	}
	return l.given - l.asked
}

// count counts the places of [from, to) with placeKnown and with placeAbsent.
func (f *places) count(from, to uint64) (known, absent uint64) {
	for from < to {
		end := min((from/placesPerWord+1)*placesPerWord, to)
		mask := uint64(lowBits)
		if n := end - from; n < placesPerWord {
			mask &= (1<<(2*n) - 1) << (from % placesPerWord * 2)
		}
		word := *f.words.At(from / placesPerWord)
		known += uint64(bits.OnesCount64(word & ^(word >> 1) & mask))
		absent += uint64(bits.OnesCount64(^(word | word>>1) & mask))
		from = end
	}
	return known, absent
}

// returned counts the present visitors whom the line has passed over. They form the top of the heap.
func (l *lane) returned(at int) uint64 {
	if at >= len(l.present) || uint64(l.present[at].at) >= l.frontier {
		return 0
	}
	return 1 + l.returned(2*at+1) + l.returned(2*at+2)
}
