package seatmap

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// modelAllotments are the allotments of the model.
type modelAllotments struct {
	allotments []Allotment // in the order in which released allotments are used; a deleted one leaves a gap
	in, from   map[string]string
	shares     map[modelShare]int32 // free places of areas that are not open
	reach      []string             // of the request
}

type modelShare struct{ area, in string }

// modelAsked is a number of places, and where they are looked for.
type modelAsked struct {
	AreaQuantity
	order []string
	fare  Fare
}

func newModelAllotments() modelAllotments {
	return modelAllotments{
		allotments: []Allotment{{Name: OpenPlaces}, {Name: BlockedPlaces, Version: 1}},
		in:         map[string]string{}, from: map[string]string{}, shares: map[modelShare]int32{}, reach: []string{OpenPlaces},
	}
}

func (m *model) inOf(label string) string { return cmp.Or(m.in[label], OpenPlaces) }

func (m *model) setIn(label, in string) {
	m.in[label] = in
	if in == OpenPlaces {
		delete(m.in, label)
	}
}

func (m *model) allotment(name string) *Allotment {
	for i := range m.allotments {
		if m.allotments[i].Name == name {
			return &m.allotments[i]
		}
	}
	return nil
}

// opened reports whether everybody may take from an allotment.
func (m *model) opened(name string) bool { return name == OpenPlaces || m.allotment(name).Released }

// reaches reports whether the request may take from an allotment.
func (m *model) reaches(name string) bool {
	return slices.Contains(m.reach, name) || slices.Contains(m.reach, OpenPlaces) && m.opened(name)
}

// soldFrom returns the allotment from which an order has just got a place; "" = none.
func (m *model) soldFrom(order ID, p *ChangedPlace) string {
	from := cmp.Or(m.from[p.Label], OpenPlaces)
	for _, a := range m.holds[order].areas {
		if p.Kind == PlaceArea && a.ticket == p.Ticket {
			from = a.in
		}
	}
	if m.opened(from) {
		return ""
	}
	return from
}

func (m *model) mayTake(label string) bool { return m.status[label] == "" && m.reaches(m.inOf(label)) }

// areaFree returns how many free places of an area are in an allotment.
func (m *model) areaFree(area, in string) int32 {
	if in != OpenPlaces {
		return m.shares[modelShare{area, in}]
	}
	free := m.areas[area].Capacity
	for share, places := range m.shares {
		if share.area == area {
			free -= places
		}
	}
	for _, h := range m.holds {
		for _, a := range h.areas {
			if a.area == area {
				free -= a.quantity
			}
		}
	}
	return free
}

// pickAreas finds out from where places of areas are taken.
func (m *model) pickAreas(all []modelAsked) (picked []modelArea, short []string) {
	for _, asked := range all {
		take := func(in string) {
			free := m.areaFree(asked.Area, in)
			for _, a := range picked {
				if a.area == asked.Area && a.in == in {
					free -= a.quantity
				}
			}
			at := slices.IndexFunc(picked, func(a modelArea) bool { return a.area == asked.Area && a.in == in && a.fare == asked.fare })
			if at < 0 {
				at, picked = len(picked), append(picked, modelArea{area: asked.Area, in: in, fare: asked.fare})
			}
			taken := min(asked.Quantity, free)
			picked[at].quantity += taken
			asked.Quantity -= taken
			picked = slices.DeleteFunc(picked, func(a modelArea) bool { return a.quantity == 0 })
		}
		for _, in := range asked.order {
			take(in)
			for _, other := range m.allotments {
				if in == OpenPlaces && other.Released {
					take(other.Name)
				}
			}
		}
		if asked.Quantity > 0 {
			short = append(short, asked.Area)
		}
	}
	return picked, short
}

// giveBack puts places of areas where they were taken from.
func (m *model) giveBack(areas []modelArea) {
	for _, a := range areas {
		if a.in != OpenPlaces {
			m.shares[modelShare{a.area, a.in}] += a.quantity
		}
	}
}

func (m *model) shift(areas []AreaQuantity, from, to string) {
	for _, a := range areas {
		m.shares[modelShare{a.Area, from}] -= a.Quantity
		m.shares[modelShare{a.Area, to}] += a.Quantity
		delete(m.shares, modelShare{a.Area, OpenPlaces})
	}
}

// cutAreas removes places from a hold's areas, the newest first. It respects a named ticket type and, for an order, the
// named tickets.
func cutAreas(from, asked []modelArea) (left, cut []modelArea) {
	left = slices.Clone(from)
	for _, a := range asked {
		for i := len(left) - 1; i >= 0 && a.quantity > 0; i-- {
			if left[i].area == a.area && left[i].ticket == a.ticket && left[i].quantity > 0 &&
				(a.fare.Type == "" || a.fare.Type == left[i].fare.Type) {
				given := left[i]
				given.quantity = min(given.quantity, a.quantity)
				left[i].quantity -= given.quantity
				a.quantity -= given.quantity
				cut = append(cut, given)
			}
		}
	}
	return slices.DeleteFunc(left, func(a modelArea) bool { return a.quantity == 0 }), cut
}

func (m *model) findReach(now int64, req *Request) (ans Answer, ok bool) {
	names := []string{OpenPlaces}
	if req.BoxOffice != nil && len(req.BoxOffice.Allotments) > 0 {
		names = req.BoxOffice.Allotments
	}
	m.reach = nil
	for _, name := range names {
		a := m.allotment(name)
		if a == nil {
			return Answer{Code: CodeUnknownAllotment, Reason: "The event has no allotment " + name + "."}, false
		}
		if reason := m.onSale(now, cmp.Or(a.OpensMillis, m.config.SaleOpensMillis), req); reason != "" {
			ans.Reason = reason
		} else if !slices.Contains(m.reach, name) {
			m.reach = append(m.reach, name)
		}
	}
	switch {
	case m.reach == nil:
		ans.Code = CodeNotOnSale
	default:
		return Answer{}, true
	}
	return ans, false
}

// checkReturn checks that a late payment gets its places back.
func (m *model) checkReturn(h *modelHold) (ans Answer, areas []modelArea, ok bool) {
	for _, label := range slices.Concat(h.lost.Seats, h.lost.Tables) {
		if in := m.inOf(label); m.status[label] != "" || !m.opened(in) && in != h.lostFrom[label] {
			ans.Code, ans.Labels = CodeSeatUnavailable, append(ans.Labels, label)
		}
	}
	if ans.Code != CodeOK {
		return ans, nil, false
	}
	var asked []modelAsked
	for _, a := range h.lostAreas {
		asked = append(asked, modelAsked{AreaQuantity{a.area, a.quantity}, []string{a.in, OpenPlaces}, a.fare})
	}
	if areas, ans.Labels = m.pickAreas(asked); len(ans.Labels) > 0 {
		ans.Code = CodeNotEnoughSeats
	}
	return ans, areas, ans.Code == CodeOK
}

func (m *model) releaseDue(now int64) {
	for i := range m.allotments {
		if a := &m.allotments[i]; !a.Released && a.ReleasesMillis > 0 && a.ReleasesMillis <= now {
			a.Released = true
			m.revision++
		}
	}
}

// allot decides OpAllot. Like the random histories, it filters only by category.
func (m *model) allot(req *Request) (Answer, bool) {
	var ans Answer
	if !m.look(req, &req.Remove, "remove.", &ans) || !m.look(req, &req.Add, "add.", &ans) {
		return ans, false
	}
	if len(ans.Labels) > 0 {
		ans.Code = CodeUnknownSeat
		return ans, false
	}
	patch := req.BoxOffice.Allotment
	next := Allotment{Name: patch.Name}
	if a := m.allotment(patch.Name); a != nil {
		next = *a
	}
	if patch.Set&SetOpens != 0 {
		next.OpensMillis = patch.OpensMillis
	}
	if patch.Set&SetReleases != 0 {
		next.Released = next.Released && next.ReleasesMillis == patch.ReleasesMillis
		next.ReleasesMillis = patch.ReleasesMillis
	}
	switch {
	case next.Name == BlockedPlaces && next.OpensMillis != 0:
		return Answer{Code: CodeInvalid, Field: "opens_at", Reason: "what is blocked has no times"}, false
	case next.Name == BlockedPlaces && next.ReleasesMillis != 0:
		return Answer{Code: CodeInvalid, Field: "releases_at", Reason: "what is blocked has no times"}, false
	case next.ReleasesMillis != 0 && next.ReleasesMillis <= next.OpensMillis:
		return Answer{Code: CodeInvalid, Field: "releases_at", Reason: "must be after opens_at"}, false
	}
	for _, side := range []modelAsked{{order: []string{next.Name}}, {order: []string{OpenPlaces}}} {
		areas := req.Add.Areas
		if side.order[0] != OpenPlaces {
			areas = req.Remove.Areas
		}
		for _, a := range areas {
			if m.areaFree(a.Area, side.order[0]) < a.Quantity {
				ans.Code, ans.Labels = CodeNotEnoughSeats, append(ans.Labels, a.Area)
			}
		}
	}
	if ans.Code != CodeOK {
		return ans, false
	}
	before := fmt.Sprint(m.allotments)
	a := m.allotment(next.Name)
	if a == nil {
		a = m.allotment("")
		if a == nil {
			m.allotments = append(m.allotments, Allotment{})
			a = &m.allotments[len(m.allotments)-1]
		}
	}
	*a = next
	changed := fmt.Sprint(m.allotments) != before
	changed = m.put(&req.Remove, patch.RemoveWhere, next.Name, OpenPlaces, next.Name) || changed
	changed = m.put(&req.Add, patch.AddWhere, OpenPlaces, next.Name, next.Name) || changed
	if changed {
		a.Version++
	}
	return Answer{}, changed
}

func (m *model) put(s *Selection, where *Where, from, to, name string) bool {
	before := fmt.Sprint(m.in)
	for _, label := range slices.Concat(s.Seats, s.Tables) {
		if m.inOf(label) == name || to == name {
			m.setIn(label, to)
		}
	}
	m.shift(s.Areas, from, to)
	for label, place := range m.places {
		if where != nil && m.inOf(label) == from && (len(where.Categories) == 0 || slices.Contains(where.Categories, place.category)) {
			m.setIn(label, to)
		}
	}
	return len(s.Areas) > 0 || fmt.Sprint(m.in) != before
}

func (m *model) unallot(req *Request) (Answer, bool) {
	name := req.BoxOffice.Allotment.Name
	a := m.allotment(name)
	switch {
	case a == nil:
		return Answer{Code: CodeUnknownAllotment, Reason: "The event has no such allotment."}, false
	case name == OpenPlaces || name == BlockedPlaces:
		return Answer{Code: CodeInvalid, Field: "allotment", Reason: "always exists"}, false
	}
	*a = Allotment{}
	open := func(in map[string]string) {
		for label := range in {
			if in[label] == name {
				in[label] = OpenPlaces
			}
		}
	}
	for label := range m.in {
		if m.in[label] == name {
			m.setIn(label, OpenPlaces)
		}
	}
	open(m.from)
	for share := range m.shares {
		if share.in == name {
			delete(m.shares, share)
		}
	}
	for _, h := range m.holds {
		open(h.lostFrom)
		for _, areas := range []*[]modelArea{&h.areas, &h.lostAreas} {
			*areas = slices.Clone(*areas)
			for i := range *areas {
				if (*areas)[i].in == name {
					(*areas)[i].in = OpenPlaces
				}
			}
		}
	}
	return Answer{}, true
}

// compareAllotments compares allotments, their places, and the places that requests naming them may take.
func (h *history) compareAllotments(v *View) error {
	m := h.model
	for _, a := range v.Allotments() {
		want := AllotmentPlaces{Allotment: *m.allotment(a.Name)}
		for _, label := range m.slots {
			if m.inOf(label) == a.Name {
				*map[string]*int{"": &want.Free, "held": &want.Held, "sold": &want.Sold}[m.status[label]]++
			}
		}
		for _, area := range m.spec.Areas {
			want.Free += int(m.areaFree(area.Key, a.Name))
			for _, hold := range m.holds {
				for _, b := range hold.areas {
					if b.area == area.Key && b.in == a.Name && hold.state == HoldHeld {
						want.Held += int(b.quantity)
					} else if b.area == area.Key && b.in == a.Name {
						want.Sold += int(b.quantity)
					}
				}
			}
		}
		if a != want {
			return fmt.Errorf("allotment %+v, the model's %+v", a, want)
		}
	}
	defer func() { m.reach = []string{OpenPlaces} }()
	for _, names := range []string{OpenPlaces, BlockedPlaces, "open,vip", "vip,press"} {
		m.reach = strings.Split(names, ",")
		for _, name := range m.reach {
			if known := m.allotment(name) != nil; known != v.HasAllotment(name) {
				return fmt.Errorf("allotment %s is known to the model: %t", name, known)
			}
		}
		m.reach = slices.DeleteFunc(m.reach, func(name string) bool { return m.allotment(name) == nil })
		if err := h.compareView(v.TakingFrom(m.reach)); err != nil {
			return fmt.Errorf("for who takes from %s: %w", names, err)
		}
	}
	return nil
}

// nameAllotments adds allotments to most requests.
func (h *history) nameAllotments(req *Request) {
	names := []string{OpenPlaces, BlockedPlaces, "vip", "press", "fans"}
	some := names[:4]
	switch req.Op {
	case OpHold, OpSale, OpChange, OpChangeOrder:
		if h.d.IntN(3) == 0 {
			for range 1 + h.d.IntN(3) {
				req.WithBoxOffice().Allotments = append(req.WithBoxOffice().Allotments, some[h.d.IntN(len(some))])
			}
		}
	case OpUnallot:
		req.WithBoxOffice().Allotment = &AllotmentPatch{Name: names[h.d.IntN(len(names))]}
	case OpAllot:
		p := &AllotmentPatch{Name: names[1+h.d.IntN(4)]}
		req.WithBoxOffice().Allotment = p
		h.choose(&req.Add)
		if h.d.IntN(2) == 0 {
			h.choose(&req.Remove)
		}
		if h.d.IntN(3) == 0 {
			p.Set, p.OpensMillis = SetOpens, int64(h.d.IntN(2))*(h.now+int64(h.d.IntN(100_000)))
		}
		if h.d.IntN(3) == 0 {
			p.Set, p.ReleasesMillis = p.Set|SetReleases, int64(h.d.IntN(3))*(h.now/2+int64(h.d.IntN(100_000)))
		}
		if h.d.IntN(6) == 0 {
			p.AddWhere = &Where{Categories: []string{"1", "2"}[:h.d.IntN(2)]}
		}
		if h.d.IntN(6) == 0 {
			p.RemoveWhere = &Where{Categories: []string{"1", "2"}[:h.d.IntN(2)]}
		}
	}
}
