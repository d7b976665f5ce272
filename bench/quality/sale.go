package quality

import (
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
)

// beganMillis is the log time at which every sale begins.
const beganMillis = 1_800_000_000_000

// expireLimit bounds the holds that one OpExpire frees. It exceeds the number that is ever due at once.
const expireLimit = 1 << 20

// chooser prepares the hold of a party. It returns false if it has no seats for it.
type chooser func(size int32, req *seatmap.Request) bool

// sale is one sale with one allocator.
type sale struct {
	hall   *hall
	event  *seatmap.Map
	choose chooser
	now    int64
	holds  []hold // by number: the id of hold i is i+1
	due    schedule
	req    seatmap.Request
	ans    seatmap.Answer

	sold      int
	soldRanks uint64
	heldRanks uint64
	result    Result
	nanos     []int64
}

// hold records the seats that a party got.
type hold struct {
	slots   []int
	outcome outcome
}

func (s *sale) run(parties []party) (*Result, error) {
	for _, p := range parties {
		for len(s.due) > 0 && s.due[0].atMillis <= p.atMillis {
			if err := s.settle(); err != nil {
				return nil, err
			}
		}
		if s.sold == len(s.hall.free) {
			break
		}
		s.now = p.atMillis
		if err := s.ask(&p); err != nil {
			return nil, err
		}
	}
	for len(s.due) > 0 {
		if err := s.settle(); err != nil {
			return nil, err
		}
	}
	s.result.End = s.mark(s.soldRanks, s.sold)
	slices.Sort(s.nanos)
	s.result.MedianNanos, s.result.P99Nanos = s.nanos[len(s.nanos)/2], s.nanos[len(s.nanos)*99/100]
	return &s.result, s.audit()
}

// ask holds seats for a party.
func (s *sale) ask(p *party) error {
	s.req.Reset()
	s.req.Op, s.req.ID = seatmap.OpHold, id(len(s.holds))
	begin := time.Now()
	found := s.choose(p.size, &s.req)
	if found {
		s.do()
	}
	s.nanos = append(s.nanos, int64(time.Since(begin)))
	if !found || s.ans.Code == seatmap.CodeNotEnoughSeats {
		if s.hall.left >= int(p.size) {
			s.result.RefusedThoughFree++
		} else {
			s.result.RefusedForWant++
		}
		return nil
	}
	if s.ans.Code != seatmap.CodeOK {
		return fmt.Errorf("quality: a hold: %v %v %s", s.ans.Code, s.ans.Labels, s.ans.Reason)
	}
	h := hold{outcome: p.outcome}
	for _, place := range s.ans.Places {
		slot, _ := s.hall.plan.Slot(place.Label)
		h.slots = append(h.slots, int(slot))
		s.hall.set(int(slot), false)
		s.heldRanks += uint64(s.hall.rank(int(slot)))
	}
	slices.Sort(h.slots)
	after := p.afterMillis
	if p.outcome == expired {
		after = ttlMillis
	}
	heap.Push(&s.due, task{atMillis: s.now + after, hold: len(s.holds)})
	s.holds = append(s.holds, h)
	s.markTaken()
	return nil
}

// settle ends the next hold.
func (s *sale) settle() error {
	next := heap.Pop(&s.due).(task)
	s.now = next.atMillis
	h := &s.holds[next.hold]
	s.req.Reset()
	s.req.ID = id(next.hold)
	switch h.outcome {
	case bought:
		s.req.Op, s.req.Reference = seatmap.OpConfirm, "paid"
	case released:
		s.req.Op = seatmap.OpRelease
	case expired:
		s.req.Op, s.req.Limit = seatmap.OpExpire, expireLimit // other holds that are due at this moment expire too
	}
	s.do()
	if s.ans.Code != seatmap.CodeOK {
		return fmt.Errorf("quality: %v: %v %s", s.req.Op, s.ans.Code, s.ans.Reason)
	}
	for _, slot := range h.slots {
		rank := uint64(s.hall.rank(slot))
		s.heldRanks -= rank
		if h.outcome == bought {
			s.soldRanks += rank
			s.sold++
		} else {
			s.hall.set(slot, true)
		}
	}
	if h.outcome == bought {
		s.countSeating(h.slots)
		s.markSold()
	}
	return nil
}

// countSeating counts how a party that paid sits.
func (s *sale) countSeating(slots []int) {
	s.result.Parties++
	if len(slots) == 1 {
		return
	}
	s.result.Groups++
	together, alone := s.hall.sitting(slots)
	if !together {
		s.result.Split++
	}
	if alone {
		s.result.Alone++
	}
	if s.hall.strewn(slots) {
		s.result.Strewn++
	}
}

func (s *sale) do() { s.event.Do(beganMillis+s.now, &s.req, &s.ans) }

// audit compares the hall with the map, which is authoritative.
func (s *sale) audit() error {
	for slot, state := range s.event.View().AppendStates(nil) {
		if s.hall.free[slot] != (state == seatmap.StatusFree.Letter()) {
			return errors.New("quality: the simulation and the seat map differ at " + s.hall.plan.Label(uint32(slot)))
		}
	}
	return nil
}

func id(hold int) (id seatmap.ID) {
	binary.BigEndian.PutUint64(id[8:], uint64(hold)+1)
	return id
}

// task is the moment at which a hold ends.
type task struct {
	atMillis int64
	hold     int
}

// schedule is a heap of tasks by time, then by hold.
type schedule []task

func (a schedule) Len() int { return len(a) }
func (a schedule) Less(i, j int) bool {
	return a[i].atMillis < a[j].atMillis || a[i].atMillis == a[j].atMillis && a[i].hold < a[j].hold
}
func (a schedule) Swap(i, j int) { a[i], a[j] = a[j], a[i] }
func (a *schedule) Push(x any)   { *a = append(*a, x.(task)) }
func (a *schedule) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
