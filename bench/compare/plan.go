package compare

import (
	"fmt"
	"slices"

	"github.com/parterre/parterre/bench/internal/roads"
	"github.com/parterre/parterre/bench/peers"
)

// Cell is one thing that is measured in every round.
type Cell struct {
	System  string // the system's name in tables
	Mode    peers.Mode
	Work    Work
	Clients int
	Case    Case // its Name is empty in a plain cell
}

// Width returns how many orders each client has under way.
func (c *Cell) Width() int { return max(1, c.Mode.Width) }

// String describes the cell for progress lines.
func (c *Cell) String() string {
	what := string(c.Work)
	if c.Case.Name != "" {
		what = c.Case.Name
	}
	return fmt.Sprintf("%s, %s, %s, %d clients", c.System, c.Mode.Title, what, c.Clients)
}

// systemName returns the name of a peer's mode in tables.
func systemName(f *peers.Facts, m *peers.Mode) string {
	if m.System != "" {
		return f.Title + ", " + m.System
	}
	return f.Title
}

// cells returns the cells of one system, in the order that even-numbered rounds use (see turns).
func (o *Options) cells(s *System) []Cell {
	facts := s.Peer.Facts()
	facts.Modes = roads.Complete(facts.Modes...)
	var list []Cell
	for _, mode := range facts.Modes {
		if mode.Only == peers.Special || s.Modes != nil && !slices.Contains(s.Modes, mode.Name) {
			continue
		}
		for w, work := range o.Works {
			if mode.Only != "" && mode.Only != string(work) {
				continue
			}
			clients := o.Clients
			if mode.Clients > 0 {
				clients = []int{mode.Clients}
			}
			if o.Thin && (w > 0 || mode.Ordinary) && len(clients) > 0 {
				clients = []int{slices.Min(clients)}
			}
			for _, n := range clients {
				list = append(list, Cell{System: systemName(&facts, &mode), Mode: mode, Work: work, Clients: n})
			}
		}
	}
	for _, k := range slices.Concat(s.Cases, o.specialCases(s, facts.Modes)) {
		at := slices.IndexFunc(facts.Modes, func(m peers.Mode) bool { return m.Name == k.Mode })
		list = append(list, Cell{System: facts.Title, Mode: facts.Modes[at], Work: Chosen, Clients: k.Clients, Case: k})
	}
	return list
}

// turns returns 0 to n-1 in the order of a round. Every second round goes backwards.
func turns(n, round int) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
		if round%2 == 1 {
			order[i] = n - 1 - i
		}
	}
	return order
}

// fitting returns the pool sizes worth trying: those with no more connections than clients, or else one connection per
// client.
func fitting(pools []int, clients int) []int {
	var list []int
	for _, n := range pools {
		if n <= clients {
			list = append(list, n)
		}
	}
	if len(list) == 0 && len(pools) > 0 {
		list = append(list, clients)
	}
	return list
}
