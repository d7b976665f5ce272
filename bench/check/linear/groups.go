package linear

import (
	"slices"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// Things that operations have in common, besides holds by their history.ID.
type (
	placeNumber uint32
	buyerNumber uint64
)

// sets joins things that share operations.
type sets struct {
	parent  []int32
	numbers map[any]int32
}

func (s *sets) fresh() int32 {
	s.parent = append(s.parent, int32(len(s.parent)))
	return int32(len(s.parent) - 1)
}

func (s *sets) root(i int32) int32 {
	for s.parent[i] != i {
		s.parent[i] = s.parent[s.parent[i]]
		i = s.parent[i]
	}
	return i
}

func (s *sets) join(a, b int32) { s.parent[s.root(a)] = s.root(b) }

// of returns the number of a thing.
func (s *sets) of(thing any) int32 {
	i, ok := s.numbers[thing]
	if !ok {
		i = s.fresh()
		s.numbers[thing] = i
	}
	return i
}

// splits reports whether an operation only reads several places at a known revision, so that each can be checked
// separately.
func splits(o *history.Op) bool {
	if !located(o) {
		return false
	}
	return o.Kind == history.KindReadMap || o.Outcome == history.Refused && len(o.Given) > 0 &&
		(o.Kind == history.KindHold || o.Kind == history.KindSale)
}

// checkOrder gives every group of the event to porcupine.
func (e *event) checkOrder() {
	e.findForeign()
	e.findGifts()
	all := apart(e.ops)
	ops := slices.DeleteFunc(slices.Clone(all), func(o *history.Op) bool { return !e.modelled(o) })
	e.result.Checked(rules.Linearizable, len(ops))
	e.result.Skipped(rules.Linearizable, len(all)-len(ops), "the model has no rule for them")
	s := &sets{numbers: map[any]int32{}}
	anchors := make([]int32, len(ops))
	for i, o := range ops {
		anchors[i] = e.join(s, o)
	}
	groups := map[int32]*builder{}
	of := func(root int32) *builder {
		if groups[root] == nil {
			groups[root] = newBuilder(e)
		}
		return groups[root]
	}
	for i, o := range ops {
		if !splits(o) {
			of(s.root(anchors[i])).add(o, o.Asked, o.Given)
			continue
		}
		for _, share := range e.shares(s, o) {
			of(share.root).add(o, share.asked, share.given)
		}
	}
	for _, p := range e.blocked {
		if b := groups[s.root(s.of(placeNumber(p.Number)))]; b != nil {
			b.addBlocked(p)
		}
	}
	e.search(groups)
}

// apart replaces each split of unknown outcome with a sale and a cancellation, each of which may happen at any time.
func apart(ops []*history.Op) (all []*history.Op) {
	for _, o := range ops {
		if o.Kind == history.KindSplit && o.Outcome == history.Unknown {
			all = append(all, o.Cancellation())
			o = o.Clone()
			o.Kind = history.KindSale
		}
		all = append(all, o)
	}
	return all
}

// join unites everything that an operation refers to, and returns one member of that set.
func (e *event) join(s *sets, o *history.Op) int32 {
	if splits(o) {
		return 0
	}
	at := s.fresh()
	if !o.ID.IsZero() {
		s.join(at, s.of(o.ID))
	}
	if !o.From.IsZero() {
		s.join(at, s.of(o.From))
	}
	if e.limited(o) {
		s.join(at, s.of(buyerNumber(o.Buyer)))
	}
	for _, p := range slices.Concat(o.Asked, o.Given, o.Taken) {
		s.join(at, s.of(placeNumber(p.Number)))
	}
	return at
}

// limited reports whether an operation counts against its buyer's limit.
func (e *event) limited(o *history.Op) bool { return e.MaxPlacesPerBuyer > 0 && o.Buyer != 0 }

// share is the part of a read that concerns one group.
type share struct {
	root         int32
	asked, given []history.Place
}

func (e *event) shares(s *sets, o *history.Op) (shares []share) {
	of := func(p history.Place) *share {
		root := s.root(s.of(placeNumber(p.Number)))
		i := slices.IndexFunc(shares, func(sh share) bool { return sh.root == root })
		if i < 0 {
			i, shares = len(shares), append(shares, share{root: root})
		}
		return &shares[i]
	}
	for _, p := range o.Asked {
		sh := of(p)
		sh.asked = append(sh.asked, p)
	}
	for _, p := range o.Given {
		sh := of(p)
		sh.given = append(sh.given, p)
	}
	return shares
}

// modelled reports whether the model can say anything about an operation.
func (e *event) modelled(o *history.Op) bool {
	for _, p := range slices.Concat(o.Asked, o.Given, o.Taken) {
		if int(p.Number) >= e.chart.Numbers() {
			return false
		}
	}
	refused := o.Outcome == history.Refused
	if refused && (o.OutOfReach || !e.modelledRefusal(o)) {
		return false
	}
	switch o.Kind {
	case history.KindHold, history.KindSale, history.KindBestAvailable:
		return !refused ||
			o.Wanted == 0 && o.Kind != history.KindBestAvailable && len(o.Asked) > 0 && !o.Has(history.FlagKeyless)
	case history.KindReadMap:
		return len(o.Asked) > 0 && located(o)
	case history.KindBlock, history.KindUnblock, history.KindConfigure:
		return false
	case history.KindSplit:
		return !refused || o.Code == history.CodeBuyerLimit
	}
	return !o.ID.IsZero()
}

func (e *event) modelledRefusal(o *history.Op) bool {
	switch o.Code {
	case history.CodeSeatUnavailable, history.CodeNotEnoughSeats, history.CodeHoldConfirmed, history.CodeHoldExpired,
		history.CodeHoldReleased, history.CodeUnknownHold, history.CodeUnknownOrder:
		return true
	case history.CodeBuyerLimit:
		return e.limited(o) && !e.foreign && !o.Has(history.FlagKeyless)
	case history.CodeUnknownTicket, history.CodeTicketVoid, history.CodeAlreadyInside:
		return o.Kind == history.KindCheckIn
	}
	return false
}

// findForeign detects operations on holds whose creation is not in the history, which means that any buyer may have
// more places than the history shows. It also finds the call time of the first best-available request of unknown
// outcome.
func (e *event) findForeign() {
	begun := map[history.ID]bool{}
	e.openSince = forever
	for _, o := range e.ops {
		if o.Kind.Begins() {
			begun[o.ID] = true
		}
		if o.Outcome == history.Unknown && o.Wanted > 0 {
			e.openSince = min(e.openSince, o.Called)
		}
	}
	isForeign := func(id history.ID) bool { return !id.IsZero() && !begun[id] }
	e.foreign = slices.ContainsFunc(e.ops, func(o *history.Op) bool { return isForeign(o.ID) || isForeign(o.From) })
}
