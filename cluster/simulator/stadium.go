package simulator

import (
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// The stadium is the event with presales, partners and live prices. Its chart has the same name.
const (
	stadium        = "stadium"
	stadiumSellers = 3
	stadiumBuyers  = 3 // each account has buyers of the same names
	stadiumPace    = 3 // like shopPace
	presaleLimit   = 4 // places for each buyer
	fullType       = "full"
	reducedType    = "reduced"
)

// categories are those of the stadium's chart, which has all places in the first.
var categories = [...]string{"1", "gold", "platinum"}

// channel is an allotment of the stadium: adjacent seats of one row.
type channel struct {
	allotment         string
	isPartners        bool // the partner's account has the allotment's name
	row, first, seats int
}

var channels = [...]channel{
	{allotment: seatmap.OpenPlaces, row: 2, seats: rowSeats},
	{allotment: "fans", seats: rowSeats / 2},
	{allotment: "card", first: rowSeats / 2, seats: rowSeats / 2},
	{allotment: "agency", isPartners: true, row: 1, seats: rowSeats / 2},
	{allotment: "club", isPartners: true, row: 1, first: rowSeats / 2, seats: rowSeats / 2},
}

func (c channel) labels() (labels []string) {
	for n := range c.seats {
		labels = append(labels, seatLabel(c.row, c.first+n))
	}
	return labels
}

// agent chooses a client's requests, and learns from their answers.
type agent interface {
	next() command.Command
	hear(*command.Command, *command.Result)
}

// nextOfAgent returns the agent's next request, for any node.
func (c *client) nextOfAgent() *op {
	o := &op{node: c.w.rng.IntN(len(c.w.nodes)), commands: []command.Command{c.agent.next()}}
	key := keyOf(&o.commands[0])
	if c.sentKeys[key] {
		o.attempt = 1
	}
	c.sentKeys[key] = true
	return o
}

// hasStadium reports whether the run sells the stadium. A Plant is found sooner without it.
func (w *world) hasStadium() bool {
	return w.o.Plant == PlantNone
}

// openStadium adds the stadium's clients, and returns the commands that create it as a draft.
func (w *world) openStadium() ([]command.Command, error) {
	chart, err := w.house(stadium, categories[1:]...)
	if err != nil {
		return nil, err
	}
	w.addAgent(&promoter{w: w, steps: w.stadiumSteps()})
	for range stadiumSellers {
		w.addAgent(&seller{w: w, book: w.checker.stadium})
	}
	config := eventConfig(0)
	config.State, config.PlacesPerBuyer, config.Prices = seatmap.SaleDraft, perBuyer, w.pricedConfig().Prices
	create := &command.Create{Chart: stadium, Plan: chart.Plan, Config: config, Key: w.key()}
	return []command.Command{
		{Kind: command.KindPutChart, Chart: chart}, {Kind: command.KindCreateEvent, Event: stadium, Create: create},
	}, nil
}

func (w *world) addAgent(a agent) {
	c := w.newClient(len(w.clients))
	c.agent, c.sentKeys = a, map[seatmap.Key]bool{}
	w.clients = append(w.clients, c)
}

// promoter takes the stadium through its phases, and changes its prices meanwhile.
type promoter struct {
	w     *world
	steps []step // that have not succeeded yet
}

// step is a command that waits for its time and its feature level.
type step struct {
	from    time.Duration
	command command.Command
}

// stadiumSteps returns the phases. The sale begins behind the general room, so that the newest level finds holds,
// orders and visitors of the level before. Later one presale is released, the other gets a new room, and the
// partners' room closes.
func (w *world) stadiumSteps() (steps []step) {
	from := func(at time.Duration, commands ...command.Command) {
		for _, c := range commands {
			steps = append(steps, step{at, c})
		}
	}
	for _, c := range channels[1:] {
		from(0, w.allot(seatmap.AllotmentPatch{Name: c.allotment}, c.labels()))
	}
	from(0,
		w.putRoom("", waitroom.ModeFIFO),
		w.configure(seatmap.FieldState|seatmap.FieldPrices|seatmap.FieldTicketTypes|seatmap.FieldFees),
		w.putRoom("fans", waitroom.ModeFIFO, "fans"),
		w.putRoom("card", waitroom.ModeFIFO, "card"),
		w.putRoom("partners", waitroom.ModeOpen, "agency", "club"),
		w.configure(seatmap.FieldLivePrices),
	)
	release := w.start.Add(w.o.Duration * 4 / 5).UnixMilli()
	from(0, w.allot(seatmap.AllotmentPatch{Name: "fans", Set: seatmap.SetReleases, ReleasesMillis: release}, nil))
	from(w.o.Duration*3/5,
		toRoom(waitroom.Request{Op: waitroom.OpClose, Room: "card"}),
		toRoom(waitroom.Request{Op: waitroom.OpDelete, Room: "card", Key: w.key()}),
		w.putRoom("card", waitroom.ModeFIFO, "card"),
	)
	from(w.o.Duration*9/10, toRoom(waitroom.Request{Op: waitroom.OpClose, Room: "partners"}))
	return steps
}

func (p *promoter) next() command.Command {
	w := p.w
	elapsed := time.UnixMilli(w.checker.logMillis).Sub(w.start)
	if len(p.steps) > 0 && p.steps[0].from <= elapsed && w.permits(&p.steps[0].command) {
		return p.steps[0].command
	}
	switch n := w.rng.IntN(100); {
	case n < 30 && w.checker.oracle.Level() >= feature.LivePrices:
		q := seatmap.Request{Op: seatmap.OpCategorize, Add: seatmap.Selection{Seats: w.seats(1 + w.rng.IntN(8))}}
		q.WithBoxOffice().Category = &seatmap.CategoryPatch{Key: oneOf(w, categories[:])}
		return w.toStadium(q)
	case n >= 75 && w.checker.oracle.Level() >= feature.BoxOffice:
		return w.configure(oneOf(w, []seatmap.ConfigField{seatmap.FieldTicketTypes, seatmap.FieldFees}))
	}
	patch := &seatmap.ConfigPatch{Set: seatmap.FieldPrices, Config: seatmap.Config{Prices: w.pricedConfig().Prices}}
	if w.chance(50) { // refused below feature.LivePrices
		patch.Config.Prices = []seatmap.CategoryPrice{oneOf(w, patch.Config.Prices)}
	}
	return w.toStadium(seatmap.Request{Op: seatmap.OpConfigure, Patch: patch})
}

func (p *promoter) hear(c *command.Command, r *command.Result) {
	if len(p.steps) == 0 || r.Answer.Code != seatmap.CodeOK {
		return
	}
	if pending := &p.steps[0].command; c.Room == pending.Room && c.Request.Key == pending.Request.Key {
		p.steps = p.steps[1:]
	}
}

// permits reports whether the log has reached a command's feature level.
func (w *world) permits(c *command.Command) bool {
	return c.Level() <= max(feature.First, w.checker.oracle.Level())
}

func oneOf[T any](w *world, choices []T) T { return choices[w.rng.IntN(len(choices))] }

// price returns one of a few prices, so that earlier prices return.
func (w *world) price() int64 { return 1_050 * int64(1+w.rng.IntN(9)) }

// pricedConfig returns the settings of a sale with new prices, ticket types and fees.
func (w *world) pricedConfig() seatmap.Config {
	c := seatmap.Config{
		State:       seatmap.SaleOn,
		TicketTypes: []seatmap.TicketType{{Key: fullType}, {Key: reducedType, Price: seatmap.AmountOf(w.price())}},
		Fees:        []seatmap.Fee{{Key: "service", Per: seatmap.FeePerTicket, Amount: w.price() / 50}},
	}
	for _, category := range categories {
		c.Prices = append(c.Prices, seatmap.CategoryPrice{Category: category, Price: w.price()})
	}
	return c
}

func (w *world) configure(set seatmap.ConfigField) command.Command {
	patch := &seatmap.ConfigPatch{Set: set, Config: w.pricedConfig()}
	patch.Config.LivePrices = set&seatmap.FieldLivePrices != 0
	return w.toStadium(seatmap.Request{Op: seatmap.OpConfigure, Patch: patch})
}

func (w *world) allot(patch seatmap.AllotmentPatch, seats []string) command.Command {
	q := seatmap.Request{Op: seatmap.OpAllot, Add: seatmap.Selection{Seats: seats}}
	q.WithBoxOffice().Allotment = &patch
	return w.toStadium(q)
}

func (w *world) putRoom(name string, mode waitroom.Mode, allotments ...string) command.Command {
	config := &waitroom.Config{
		Mode: mode, Allotments: allotments, MaxInside: 20, PlacesPerVisitor: 1_000,
		EnterWithinSeconds: 2, IdleSeconds: 2, StaySeconds: 5, TokenLifeSeconds: 60,
	}
	if name != "" && mode != waitroom.ModeOpen {
		config.PlacesPerBuyer = presaleLimit
		config.Notice = &waitroom.Notice{English: "This presale is for " + name + "."}
	}
	return toRoom(waitroom.Request{
		Op: waitroom.OpPut, Room: name, Config: config, Seed: seedBytes(w.rng.Uint64()), Secret: seedBytes(w.rng.Uint64()),
	})
}

// toStadium returns the command for a request, with a new key.
func (w *world) toStadium(q seatmap.Request) command.Command {
	q.Key = w.key()
	return addressed(stadium, q, nil)
}

func toRoom(q waitroom.Request) command.Command {
	return command.Command{Kind: command.KindRoom, Event: stadium, Room: &q}
}
