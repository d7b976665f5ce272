package chaos

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/actors/chart"
	drawn "github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/bench/history"
	"github.com/parterre/parterre/bench/queue"
	"github.com/parterre/parterre/bench/venue"
	"github.com/parterre/parterre/httpapi/client"
)

// Bounds of Options.StadiumSeats.
const (
	minStadiumSeats = 1_000
	maxStadiumSeats = 100_000
)

// The stadium's allotments. Each presale has a room of its name, and each partner an account.
var (
	presales = []string{"fans", "card"}
	partners = []string{"agency", "travel"}
)

const (
	openPlaces = "open"
	// The organiser's sellers serve the visitors of all rooms.
	organiserSellers = 36
	partnerSellers   = 2
)

// allotmentOfRow gives each presale a fifth of the rows, and each partner a twentieth.
func allotmentOfRow(row int) string {
	switch n := row % 20; {
	case n < 8:
		return presales[n%len(presales)]
	case n < 10:
		return partners[n%len(partners)]
	}
	return openPlaces
}

// stadium is the load of a run with Options.StadiumSeats: shows that go on sale one after the other.
type stadium struct {
	*load
	chartKey string
	group    string // begins the keys of its events; "" = they are in no group
	api      *client.Client
	rows     map[string][]venue.Row // by allotment
	planner  *single
	idle     chan *seller         // the organiser's sellers
	sellers  map[string][]*seller // by account
	shows    []*show
	// inPhase is called in the middle of each phase of a show.
	inPhase func(ctx context.Context, partition uint32) error
	// isEnding makes the current show go through its remaining phases without waiting for sales.
	isEnding atomic.Bool
}

// Stadium sells one show of Options.StadiumSeats, with two presales at once, a general sale, two partners and live
// prices. It kills the event's leader in each phase, and then checks the run as Run does.
func Stadium(ctx context.Context, o Options) (*Result, error) {
	o.Kinds, o.Duration = []Kind{KillLeader}, time.Hour
	if err := o.checkStadium(); err != nil {
		return nil, err
	}
	if err := o.Check(); err != nil {
		return nil, err
	}
	return runStadium(ctx, &o, func(ctx context.Context, r *runner, s *stadium) error {
		round := Round{}
		s.inPhase = func(ctx context.Context, partition uint32) error {
			round.Number++
			round.Faults = []Fault{{Kind: KillLeader, For: lasts(KillLeader), Partition: partition}}
			r.perform(ctx, round)
			return r.recover(ctx, round)
		}
		return s.sellShow(ctx)
	})
}

// sellUnderFaults sells shows for as long as the schedule lasts.
func sellUnderFaults(ctx context.Context, r *runner, s *stadium) error {
	s.inPhase = func(context.Context, uint32) error { return nil }
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error {
		defer s.isEnding.Store(true)
		return r.rounds(ctx)
	})
	both.Go(func() error {
		for {
			if err := s.sellShow(ctx); err != nil {
				return err
			}
			if s.isEnding.Load() {
				return nil
			}
		}
	})
	return both.Wait()
}

// runStadium calls sell on a cluster with keys, settles the shows, and checks the run.
func runStadium(ctx context.Context, o *Options, sell func(context.Context, *runner, *stadium) error) (*Result, error) {
	return runWith(ctx, o, sales{}, func(ctx context.Context, r *runner) error {
		s := newStadium(r.load, "chaos")
		defer s.close()
		if err := s.addPartners(ctx, s.api); err != nil {
			return err
		}
		if err := sell(ctx, r, s); err != nil {
			return err
		}
		return s.settle(ctx)
	})
}

// newStadium returns a stadium with the organiser's sellers. The cluster must have the load's hall as a chart.
func newStadium(l *load, chartKey string) *stadium {
	s := &stadium{load: l, chartKey: chartKey, rows: map[string][]venue.Row{}, sellers: map[string][]*seller{}}
	for i, row := range s.hall.Rows {
		s.rows[allotmentOfRow(i)] = append(s.rows[allotmentOfRow(i)], row)
	}
	s.api = s.client(0)
	s.planner = newSingle(s.load, organiserSellers)
	s.visits = &queue.Line{}

	s.idle = make(chan *seller, organiserSellers)
	for range organiserSellers {
		s.idle <- s.addSeller("", s.key)
	}
	return s
}

// settle completes the history of all shows.
func (s *stadium) settle(ctx context.Context) error {
	for _, sh := range s.shows {
		if err := sh.settle(ctx); err != nil {
			return fmt.Errorf("chaos: settling %s: %w", sh.name, err)
		}
	}
	return nil
}

// drawStadium returns a stadium that has only seats, and a spare category.
func drawStadium(seats int) (*venue.Venue, *history.Chart, error) {
	d, err := drawn.Make(drawn.Options{Kind: drawn.Stadium, Seats: seats, Seed: 1})
	if err != nil {
		return nil, nil, err
	}
	d.Areas, d.Categories = nil, append(d.Categories, chart.Category{Key: "platinum"})
	hall, err := venue.Read(d.Canonical())
	if err != nil {
		return nil, nil, err
	}
	c := history.ChartOf(hall)
	c.Categories, c.CategoryOf = hall.Categories, hall.CategoryOf
	return hall, c, nil
}

// requireKeys makes the organiser's key. From then on, every request needs a key.
func (w *world) requireKeys(ctx context.Context) error {
	patient, err := client.New(client.Options{Endpoints: w.plan.Endpoints()}) // a secret is shown only once
	if err != nil {
		return err
	}
	defer patient.Close()
	key, err := patient.PutKey(ctx, "organiser", client.KeySettings{
		Roles: []string{"operator", "planner", "seller", "gate"}, Allotments: append([]string{openPlaces}, presales...),
	})
	if err != nil {
		return fmt.Errorf("chaos: the organiser's key: %w", err)
	}
	w.api.Close()
	w.key = key.Secret
	return w.connect()
}

// addPartners makes the partners' keys with an operator's client, and their sellers.
func (s *stadium) addPartners(ctx context.Context, operator *client.Client) error {
	for _, account := range partners {
		settings := client.KeySettings{
			Roles: []string{"seller", "gate"}, Partner: true, Account: account, Allotments: []string{account},
		}
		if account == partners[0] { // the other partner may not split places off from the fee per order
			settings.Roles = append(settings.Roles, "pricing")
		}
		if s.group != "" {
			settings.Events = []string{s.group + "*"}
			settings.Charts = []string{s.chartKey}
		}

		secret, err := makeKey(ctx, operator, account, settings)
		if err != nil {
			return fmt.Errorf("chaos: the key of %s: %w", account, err)
		}
		for range partnerSellers {
			s.addSeller(account, secret)
		}
	}
	return nil
}

// makeKey returns the secret of a new key. Only the first answer has the secret, and an election can lose that answer.
func makeKey(ctx context.Context, operator *client.Client, name string, s client.KeySettings) (string, error) {
	var secret string
	err := insist(ctx, func(ctx context.Context) error {
		key, err := operator.PutKey(ctx, name, s)
		if err != nil {
			return err
		}
		if key.Secret == "" {
			_, err := operator.DeleteKey(ctx, name)
			return errors.Join(errors.New("the answer with the secret was lost"), err)
		}

		secret = key.Secret
		return nil
	})
	return secret, err
}

// addSeller adds a seller. Each account numbers its sellers from 0, so all accounts use the same idempotency keys.
func (s *stadium) addSeller(account, key string) *seller {
	i := len(s.sellers[account])
	w := &seller{single: newSingleWith(s.load, i, key), api: s.clientWith(i, key)}
	w.buyersAfter = firstReceiver
	if account != "" {
		w.account = history.Digest(account)
	}
	s.sellers[account] = append(s.sellers[account], w)
	return w
}

func (s *stadium) close() {
	s.api.Close()
	s.planner.conn.Close()
	for _, sellers := range s.sellers {
		for _, w := range sellers {
			w.api.Close()
			w.conn.Close()
		}
	}
}
