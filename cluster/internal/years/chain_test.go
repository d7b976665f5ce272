package years

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
)

const (
	day         = 24 * time.Hour
	daysOnSale  = 7
	daysKept    = 30 // after the show; an event with orders cannot be deleted earlier
	showsADay   = 13 // of a cinema
	halls       = 4  // of a cinema
	rows        = 10
	seatsInARow = 20
)

// Some of a cinema's daily shows have a special part.
const (
	premiere      = iota // has a waiting room
	firstFeature         // is also sold together with secondFeature
	secondFeature        // see firstFeature
	matinee              // has expired holds and refunds
	classic              // takes the name of an event that was deleted some days ago
	anniversary          // takes the name of an event that the partition has forgotten
)

// show is an event. Each cinema is a group.
type show struct {
	key          string
	cinema, slot int
}

func (s show) group() string { return fmt.Sprint("cinema-", s.cinema) }

func (s show) hall() int { return s.cinema*halls + s.slot%halls }

// habits say how a chain uses its cluster.
type habits struct {
	cinemas int
	// orders is the number of ordinary orders for each show.
	orders int
	// scans says whether the tickets of those orders are checked in.
	scans bool
	// daysKept is the time from a show to its deletion.
	daysKept int
	// anniversaryDays is the time after which the name of an anniversary is used again.
	anniversaryDays int
}

// chain is a cinema chain. Its own memory must not grow with the days, since it shares the heap with the nodes.
type chain struct {
	*nodes
	habits
	today int
	// undeletedDay is the first day whose shows may still exist.
	undeletedDay int
	// charts has the name of each hall's chart. oldCharts has the replaced charts, by the day of their last show.
	charts    []string
	oldCharts map[int][]string
	drawings  int
	apiKey    string
	// lastRevisions has the deleted events whose names will be used again.
	lastRevisions map[string]uint64
	// paidTogether has some confirmations of groups' holds, by their day.
	paidTogether map[int][]command.Command

	created, deleted, deletedCharts int
	// namesakes counts the events that took a remembered name, and forgottenNamesakes those that took another old name.
	namesakes, forgottenNamesakes int
}

func openChain(n *nodes, h habits) *chain {
	c := &chain{
		nodes: n, habits: h, undeletedDay: daysOnSale,
		oldCharts: map[int][]string{}, lastRevisions: map[string]uint64{}, paidTogether: map[int][]command.Command{},
	}
	for range h.cinemas * halls {
		c.charts = append(c.charts, c.putNewChart())
	}
	return c
}

// showsOf returns the shows of a day, by cinema and slot.
func (c *chain) showsOf(day int) (shows []show) {
	if day < daysOnSale {
		return nil
	}
	for cinema := range c.cinemas {
		for slot := range showsADay {
			number := day
			switch slot {
			case classic:
				number %= daysOnSale + c.daysKept + 3
			case anniversary:
				number %= c.anniversaryDays
			}
			s := show{cinema: cinema, slot: slot}
			s.key = fmt.Sprintf("%s:day-%04d-show-%02d", s.group(), number, slot)
			shows = append(shows, s)
		}
	}
	return shows
}

// liveADay does a day's business, and reports whether the cluster has deleted all past events.
func (c *chain) liveADay() (deletedAll bool) {
	if c.today%7 == 0 {
		c.replaceAPIKey()
		c.rebuildHall(c.today / 7 % len(c.charts))
	}
	c.announce(c.showsOf(c.today + daysOnSale))
	c.sell(c.showsOf(c.today))
	c.setState(c.showsOf(c.today-c.daysKept+1), seatmap.SaleClosed) // a day before the deletion, as the shop does
	deletedAll = c.deletePast()
	c.catchUp()
	c.skip(day - lateBy)
	c.today++
	return deletedAll
}

func (c *chain) replaceAPIKey() {
	old := c.apiKey
	c.apiKey = fmt.Sprintf("tills-%04d", c.today)
	key := access.Key{Name: c.apiKey, Account: "tills", Roles: []string{"seller"}}
	key.MakeSecret()
	_, _, err := c.Node(voter).PutKey(c.t.Context(), key)
	c.must(err)
	if old != "" {
		_, err = c.Node(voter).DeleteKey(c.t.Context(), old)
		c.must(err)
	}
}

// putNewChart stores a chart with a plan that no other chart has, and returns its name.
func (c *chain) putNewChart() string {
	c.drawings++
	name := fmt.Sprintf("hall-%04d", c.drawings)
	var drawnRows []string
	for row := range rows {
		drawnRows = append(drawnRows, fmt.Sprintf(`{"key": "%d", "seats": {"count": %d}}`, row+1, seatsInARow))
	}
	document, err := chart.Parse(fmt.Appendf(nil, `{"name": %[1]q, "categories": [{"key": %[2]q, "name": %[1]q}],
		"sections": [{"key": "A", "category": %[2]q, "rows": [%[3]s]}]}`,
		name, clustertest.Category, strings.Join(drawnRows, ",")))
	c.must(err)
	packed, err := chart.Pack(document, name, c.Node(voter).FeatureLevel().Level)
	c.must(err)
	c.succeeds(c.Node(voter).PutChart(c.t.Context(), packed))
	return name
}

// rebuildHall gives a hall a new chart, and moves the shows that are on sale.
func (c *chain) rebuildHall(hall int) {
	lastDay := max(c.today-1, daysOnSale)
	c.oldCharts[lastDay] = append(c.oldCharts[lastDay], c.charts[hall])
	c.charts[hall] = c.putNewChart()
	var onSale []show
	for ahead := range daysOnSale {
		onSale = append(onSale, c.showsOf(c.today+ahead)...)
	}
	onSale = slices.DeleteFunc(onSale, func(s show) bool { return s.hall() != hall })
	c.setState(onSale, seatmap.SalePaused)
	for _, s := range onSale {
		to := &seatmap.BoxOfficeRequest{Move: &seatmap.MoveRequest{Chart: c.charts[hall]}}
		move := c.request(s.key, seatmap.Request{Op: seatmap.OpMove, BoxOffice: to})
		c.succeeds(c.Node(voter).MoveEvent(c.t.Context(), &move))
	}
	c.setState(onSale, seatmap.SaleOn)
}

// announce puts shows on sale, and sells their first tickets.
func (c *chain) announce(shows []show) {
	creations := each(shows, func(s show) command.Command {
		stored, _ := c.Node(voter).Chart(c.charts[s.hall()])
		config := clustertest.EventConfig()
		config.Name = "The film of " + s.key
		config.StartsAtMillis = c.Node(voter).NowMillis() + daysOnSale*day.Milliseconds()
		return command.Command{Kind: command.KindCreateEvent, Event: s.key, Create: &command.Create{
			Chart: stored.Name, Plan: stored.Plan, Config: config, Key: clustertest.Key(), By: c.apiKey,
		}}
	})
	for i, r := range c.expect(seatmap.CodeOK, creations) {
		c.checkNamesake(shows[i].key, r.Answer.Revision)
	}
	c.created += len(shows)
	c.expect(seatmap.CodeOK, each(shows, func(s show) command.Command { return c.take(s, seatmap.OpSale) }))
}

// checkNamesake checks that a new event repeats no revision of a deleted event of its name.
func (c *chain) checkNamesake(key string, firstRevision uint64) {
	last, found := c.lastRevisions[key]
	switch {
	case !found:
	case firstRevision <= last:
		c.t.Fatalf("%s begins at revision %d, but its namesake ended at %d", key, firstRevision, last)
	case firstRevision == last+1:
		c.namesakes++
	default:
		c.forgottenNamesakes++
	}
	delete(c.lastRevisions, key)
}

func (c *chain) setState(shows []show, state seatmap.SaleState) {
	patch := &seatmap.ConfigPatch{Set: seatmap.FieldState, Config: seatmap.Config{State: state}}
	c.expect(seatmap.CodeOK, each(shows, func(s show) command.Command {
		return c.request(s.key, seatmap.Request{Op: seatmap.OpConfigure, Patch: patch})
	}))
}

// deletePast deletes the shows that are due, and their old charts. It returns false at the limit of deleted names.
func (c *chain) deletePast() bool {
	for ; c.undeletedDay <= c.today-c.daysKept; c.undeletedDay++ {
		shows := c.showsOf(c.undeletedDay)
		results := c.submit(each(shows, func(s show) command.Command {
			return c.request(s.key, seatmap.Request{Op: seatmap.OpDelete})
		}))
		for i, s := range shows {
			switch a := &results[i].Answer; {
			case a.Code == seatmap.CodeOverloaded && c.Node(voter).FeatureLevel().Level < feature.ForgottenNames:
				return false
			case a.Code != seatmap.CodeOK:
				c.t.Fatalf("day %d: %s is not deleted: %v: %s", c.today, s.key, a.Code, a.Reason)
			case s.slot == classic || s.slot == anniversary:
				c.lastRevisions[s.key] = a.Revision
			}
		}
		c.deleted += len(shows)
		for _, name := range c.oldCharts[c.undeletedDay] {
			c.succeeds(c.Node(voter).DeleteChart(c.t.Context(), name))
			c.deletedCharts++
		}
		delete(c.oldCharts, c.undeletedDay)
	}
	return true
}
