package simulator

import (
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// The presale is a group of two events. In each, one buyer is invited to the room of the fans, which guards a row, the
// table and the area. The other rows are open: the first event sells them without a queue, and the second behind a
// general room with a higher limit.
const (
	presale      = "presale"
	fans         = "fans" // the allotment and its room
	fansRow      = 0
	fansSlot     = 1
	invitedBuyer = "fan"
	generalLimit = 2 * presaleLimit
)

var (
	presaleEvents = [...]string{presale + ":a", presale + ":b"}
	// presaleCharts have the same places, so that a move between them keeps every order's seats.
	presaleCharts = [...]string{"arena", "hall"}
	fansSeats     = channel{row: fansRow, seats: rowSeats}.labels()
	openSeats     = slices.Concat(channel{row: 1, seats: rowSeats}.labels(), channel{row: 2, seats: rowSeats}.labels())
)

// hasTout reports whether the run has the presale. Other plants are found sooner without it.
func (w *world) hasTout() bool { return w.o.Plant == PlantNone || w.o.Plant == PlantOldGuards }

// openPresale adds the tout, and returns the commands that create the presale's events as drafts.
func (w *world) openPresale() ([]command.Command, error) {
	var all []command.Command
	var charts []*command.Chart
	for _, name := range presaleCharts {
		chart, err := w.house(name)
		if err != nil {
			return nil, err
		}
		charts = append(charts, chart)
		all = append(all, command.Command{Kind: command.KindPutChart, Chart: chart})
	}

	config := eventConfig(0)
	config.State = seatmap.SaleDraft
	config.PlacesPerHold = generalLimit
	for _, event := range presaleEvents {
		create := &command.Create{Chart: charts[0].Name, Plan: charts[0].Plan, Config: config, Key: w.key()}
		all = append(all, command.Command{Kind: command.KindCreateEvent, Event: event, Create: create})
	}

	w.addAgent(newTout(w, charts))
	return all, nil
}

// presaleSteps returns the commands that allot the presale's places, and put them behind their rooms.
func (w *world) presaleSteps() (steps []command.Command) {
	for _, event := range presaleEvents {
		allot := seatmap.Request{Op: seatmap.OpAllot, Key: w.key(), Add: seatmap.Selection{
			Seats: fansSeats, Tables: []string{tableKey},
			Areas: []seatmap.AreaQuantity{{Area: areaKey, Quantity: areaCapacity}},
		}}
		allot.WithBoxOffice().Allotment = &seatmap.AllotmentPatch{Name: fans}

		room := w.putRoom(fans, waitroom.ModeFIFO, fans)
		room.Event = event
		room.Room.Config.Join = waitroom.JoinInvitation
		steps = append(steps, addressed(event, allot, nil), room)
	}

	general := w.putRoom("", waitroom.ModeFIFO)
	general.Event = presaleEvents[1]
	general.Room.Config.PlacesPerBuyer = generalLimit
	return append(steps, general)
}

func isOfFans(p seatmap.Place) bool { return !slices.Contains(openSeats, p.Label) }

// followInvited records which places of a hold or order have needed the invitation. After the release, it can only get
// such places from a split.
func (l *ledger) followInvited(q *seatmap.Request, a *seatmap.Answer, now int64) {
	c := l.claims[a.ID]
	if c == nil {
		return
	}

	has := map[string]int{}
	for _, p := range c.places {
		if isOfFans(p) {
			has[p.Label] += int(p.Quantity)
		}
	}

	source := c
	if q.Op == seatmap.OpSplit || q.Op == seatmap.OpSplitOrder {
		source = l.claims[q.ID]
	}
	for label := range has {
		if l.isReleased(fans, now) {
			has[label] = min(has[label], source.invited[label])
		}
		if source != c && has[label] > 0 {
			source.invited[label] -= has[label]
		}
	}
	c.invited = has
}

// invitedPlaces returns how many places that have needed the invitation are held or sold, whoever has them. There is
// only one invitation, so this needs no count of buyers or transfers.
func (l *ledger) invitedPlaces(now int64) (count int) {
	for _, c := range l.claims {
		if !c.alive(now) {
			continue
		}
		for _, places := range c.invited {
			count += places
		}
	}
	return count
}

// checkInvitation checks that the invitation to an event of the presale has yielded no more than its room's limit.
func (j *checker) checkInvitation(index uint64, c *command.Command, a *seatmap.Answer) {
	page := j.book.events[c.Event]
	if a.Created && !a.Replayed {
		page.followInvited(&c.Request, a, j.logMillis)
	}

	count := page.invitedPlaces(j.logMillis)
	if count == presaleLimit && !j.reachedLimit[c.Event] {
		j.reachedLimit[strings.Clone(c.Event)] = true
		j.w.counts.guards[reachedLimits]++
	}

	if count > presaleLimit {
		why := fmt.Sprintf("%d guarded places of %s are taken with one invitation", count, c.Event)
		j.w.fail(CheckInvitation, "entry %d: after %s, %s; the limit is %d", index, c.Request.Op, why, presaleLimit)
	}
}
