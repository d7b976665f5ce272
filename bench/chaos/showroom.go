package chaos

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/queue"
	"github.com/parterre/parterre/httpapi/client"
)

// Settings of a show's rooms.
const (
	seatsPerVisitor = 150 // gives the number of visitors that each room has at a time
	minVisitors     = 24
	enterSeconds    = 10
	idleSeconds     = 30
	staySeconds     = 120
	// The presales share their buyers. The general sale has others, whose visits no late payment of a presale can end.
	firstGeneralBuyer = 1_000_000
	// The receivers of tickets never visit a room, since their own transfers would end their visits.
	firstReceiver = 2_000_000
	firstTout     = 3_000_000
)

// room is a waiting room of a show, with its crowd.
type room struct {
	show      *show
	api       *client.Client
	name      string // "" = the general room
	number    uint32 // in the show's terms
	inLine    uint32 // number in the run's visits
	visitors  int
	lastBuyer atomic.Uint64
	touts     atomic.Uint64 // how many have come
	crowd     *crew
}

func (sh *show) addRooms(ctx context.Context) (err error) {
	if sh.general, err = sh.addRoom(ctx, ""); err != nil {
		return err
	}
	sh.general.lastBuyer.Store(firstGeneralBuyer)
	for _, name := range presales {
		r, err := sh.addRoom(ctx, name)
		if err != nil {
			return err
		}
		sh.presales, sh.allotment(name).Room = append(sh.presales, r), r.number
	}
	withoutQueue := client.RoomSettings{Mode: "open", Allotments: partners}
	_, err = sh.stadium.api.PutRoom(ctx, sh.name, withoutQueue, client.InRoom("partners"))
	if err == nil {
		sh.stadium.tally.noteSetUp()
	}
	return err
}

// addRoom creates a room that draws when open is called, and notes the promised hash of its seed.
func (sh *show) addRoom(ctx context.Context, name string) (*room, error) {
	s := sh.stadium
	sh.terms.Rooms = append(sh.terms.Rooms, name)
	r := &room{
		show: sh, api: s.api, name: name, number: uint32(len(sh.terms.Rooms)), inLine: uint32(len(s.visits.Rooms)),
		visitors: max(minVisitors, s.hall.Seats()/seatsPerVisitor),
	}
	settings := client.RoomSettings{
		Mode: "random", OpensAt: new(time.Now().Add(12 * time.Hour)), Allotments: []string{r.allotment()},
		MaxInside: r.visitors / 2, EnterWithinSeconds: enterSeconds, IdleSeconds: idleSeconds, StaySeconds: staySeconds,
		TargetCommitMS: new(0), ShowPrices: true,
	}
	if name == presales[0] {
		settings.MaxPlacesPerBuyer = presaleLimit
	}
	sh.terms.RoomLimits = append(sh.terms.RoomLimits, uint32(settings.MaxPlacesPerBuyer))
	if _, err := r.api.PutRoom(ctx, sh.name, settings, r.option()); err != nil {
		return nil, err
	}
	s.tally.noteSetUp()
	figures, err := r.figures(ctx)
	if err != nil {
		return nil, err
	}
	if figures.SeedHash == "" || figures.Seed != "" {
		s.problem("A DRAW IS NOT SEALED: a new room shows the hash %q and the seed %q", figures.SeedHash, figures.Seed)
	}
	s.visits.Rooms = append(s.visits.Rooms, queue.Room{
		Event: sh.name, Name: name, Mode: settings.Mode, MaxInside: int64(settings.MaxInside), IdleSeconds: idleSeconds,
		StaySeconds: staySeconds, PromisedHash: figures.SeedHash,
	})
	return r, nil
}

func (r *room) allotment() string     { return cmp.Or(r.name, openPlaces) }
func (r *room) option() client.Option { return client.InRoom(r.name) }

// figures returns the room's figures. A node that lags may not know the room yet.
func (r *room) figures(ctx context.Context) (figures *client.Room, err error) {
	err = insist(ctx, func(ctx context.Context) error {
		figures, err = r.api.Room(ctx, r.show.name, r.option())
		return err
	})
	return figures, err
}

func (*room) freeSeats(figures *client.Room) int { return figures.Free }

func (r *room) missingVisitors(figures *client.Room) int {
	return max(0, r.visitors-int(figures.Lanes[0].Given))
}

// gather starts the room's visitors. A new visitor comes for each one that has finished.
func (r *room) gather(ctx context.Context) *crew {
	r.crowd = newCrew(ctx)
	for i := range r.visitors {
		r.crowd.Go(func() {
			var t *tout
			for sleep(r.crowd.working, r.show.stadium.o.Think) {
				if t == nil && i%toutEvery == 0 && r.show.terms.LimitOf(r.number) > 0 {
					t = &tout{buyer: firstTout + r.touts.Add(1), kept: r.show.newShelf()}
				}

				v := &visitor{room: r, node: i % len(r.show.stadium.endpoints), tout: t}
				v.visit(ctx, r.crowd.working)

				// A buyer who is still in line would get the same number again.
				if t != nil && (!v.Inside() || t.visits == toutVisits) {
					t = nil
				}
			}
		})
	}
	return r.crowd
}

// open moves the opening to the present, and notes the seed of the draw.
func (r *room) open(ctx context.Context) error {
	if _, err := r.api.PatchRoom(ctx, r.show.name, map[string]any{"opens_at": time.Now()}, r.option()); err != nil {
		return err
	}
	return insist(ctx, func(ctx context.Context) error {
		figures, err := r.figures(ctx)
		if err != nil {
			return err
		}
		if figures.Seed == "" {
			return errors.New("a room has opened without a draw")
		}
		noted := &r.show.stadium.visits.Rooms[r.inLine]
		noted.Seed, noted.Drawn, noted.DrawnKnown = figures.Seed, figures.Lanes[0].Drawn, true
		r.show.stadium.o.say("%s: %d numbers were drawn for the places %q", r.show.name, noted.Drawn, r.allotment())
		return nil
	})
}

// close sends the waiting visitors away. The visitors inside finish.
func (r *room) close(ctx context.Context) error {
	r.crowd.cancel()
	_, err := r.api.CloseRoom(ctx, r.show.name, r.option())
	return err
}

// stock returns an allotment whose seats the room's visitors can take.
func (r *room) stock(w *seller) string {
	if r.number == history.GeneralRoom && w.chance(20) {
		return presales[w.random.IntN(len(presales))] // they were released before this room opened
	}
	return r.allotment()
}
