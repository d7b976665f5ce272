package shows

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Kind says what an entry of the cluster is for buyers. Without a kind, its date, seats and group decide.
type Kind string

// The kinds.
const (
	Event    Kind = "event"
	Extra    Kind = "extra"    // a car park, a programme
	Donation Kind = "donation" // its buyer names the price
	GiftCard Kind = "gift_card"
)

// IsNoEvent reports whether something of this kind is offered in carts, and is not listed among the events.
func (k Kind) IsNoEvent() bool { return k != "" && k != Event }

// IsUntaxed reports whether VAT does not apply to the sale of something of this kind.
func (k Kind) IsUntaxed() bool { return k == Donation || k == GiftCard }

// Show is what an organiser says of an event beside the cluster. Its maps and slices are shared, and are read only.
type Show struct {
	// DateOf is the scope of the show that the event is a date of, as "/cats"; "" = the event is its own show.
	DateOf string
	Kind   Kind
	// HadDate reports whether the public has ever seen a date of the event.
	HadDate bool
	// HasBallot reports whether a ballot sells the event. Then Keep is the time of its offers.
	HasBallot bool
	// IsLaunching reports whether the sale is open for a share of the visitors only: see Share.
	IsLaunching bool
	// AllotmentLog has the changes that staff made to the event's allotments, as JSON.
	AllotmentLog string
	// Reason is what staff said when they last moved or cancelled the event; nil = nothing.
	Reason *Reason
	// ReturnsUntil is the event's own deadline for returns, in milliseconds; 0 = it has only the shop's.
	ReturnsUntil int64

	// An event inherits the remaining fields.
	Times
	Texts     Texts
	Place     Place
	Age       int // from which people may come in; 0 = any
	Pictures  []Picture
	Questions string        // to buyers, as JSON
	Keep      time.Duration // for which the waiting list keeps places; 0 or less = there is no list
	IsBound   bool          // its tickets stay with their buyer
	// NeedsKnownPayers makes a limit for each person leave out the payment methods that name no payer.
	NeedsKnownPayers bool
}

// ShowScope returns the scope of the show with a key.
func ShowScope(key string) string { return "/" + key }

// ShowKey returns the key of the show or event that a scope names.
func ShowKey(scope string) string { return strings.TrimPrefix(scope, "/") }

// Shows are the settings of scopes.
type Shows map[string]Show

// Of returns the settings of an event. A value that it lacks is taken from its show, its group, and then from all.
func (all Shows) Of(event string) Show {
	sh := all[event]
	scopes := []string{sh.DateOf, Group(event), All}
	if sh.DateOf == "" {
		scopes = scopes[1:]
	}
	for _, scope := range scopes {
		if wider, found := all[scope]; found && scope != event {
			sh.inherit(&wider)
		}
	}
	sh.Lasts = max(sh.Lasts, 0)
	return sh
}

func (sh *Show) inherit(wider *Show) {
	for _, c := range columns {
		if c.traits&inherited != 0 {
			c.inherit(sh, wider)
		}
	}
	if len(sh.Pictures) == 0 {
		sh.Pictures = wider.Pictures
	}
}

// The conditions below select the scopes of an event, for which scopesOf returns the values.
const (
	showOfEvent  = `(select date_of from shows where scope = $1 and date_of != '')`
	inScopes     = `scope in ($1, ` + showOfEvent + `, $2, $3)`
	nearestFirst = ` order by case scope when $1 then 1 when $2 then 3 when $3 then 4 else 2 end`
	isScope      = `scope = $1`
)

func scopesOf(event string) []any { return []any{event, Group(event), All} }

// ReadShows reads the settings of some events, and of the scopes from which they inherit.
func ReadShows(ctx context.Context, s *store.Store, events []string) (Shows, error) {
	all, wider := Shows{}, []string{All}
	if err := all.add(ctx, s, events); err != nil {
		return nil, err
	}
	for _, event := range events {
		if group := Group(event); group != event {
			wider = append(wider, group)
		}
		wider = append(wider, all[event].DateOf)
	}
	if err := all.add(ctx, s, wider); err != nil {
		return nil, err
	}
	for batch := range store.Batches(events) {
		if err := all.noteDates(ctx, s, `event`+store.InBatch, batch...); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// add reads the settings of some scopes.
func (all Shows) add(ctx context.Context, s *store.Store, scopes []string) error {
	for batch := range store.Batches(scopes) {
		some, err := readShows(ctx, s, `scope`+store.InBatch, batch...)
		if err != nil {
			return err
		}
		maps.Copy(all, some)
	}
	return nil
}

// Longest returns the greatest length that any scope gives its events.
func Longest(ctx context.Context, s *store.Store) (time.Duration, error) {
	var minutes int64
	err := s.QueryRowContext(ctx, `select minutes from shows where minutes > 0 order by minutes desc limit 1`).
		Scan(&minutes)
	return time.Duration(minutes) * time.Minute, store.Optional(err)
}

// ShowOf reads the settings of an event, with all that it inherits.
func (t Tables) ShowOf(ctx context.Context, event string) (Show, error) {
	all, err := readShows(ctx, t.Store, inScopes, scopesOf(event)...)
	if err == nil {
		err = all.noteDates(ctx, t.Store, `event = $1`, event)
	}
	return all.Of(event), err
}

// ReadShow reads the settings of exactly this scope.
func (t Tables) ReadShow(ctx context.Context, scope string) (Show, error) {
	all, err := readShows(ctx, t.Store, isScope, scope)
	if err != nil {
		return Show{}, err
	}
	return all[scope], nil
}

func readShows(ctx context.Context, s *store.Store, which string, values ...any) (Shows, error) {
	all := Shows{}
	var scope string
	var percent int
	query, stored, row := `select scope, percent`, make([]string, len(columns)), []any{&scope, &percent}
	for i, c := range columns {
		query, row = query+", "+string(c.name), append(row, &stored[i])
	}
	for scan := range s.Rows(ctx, query+` from shows where `+which, values...) {
		if err := scan(row...); err != nil {
			return nil, err
		}
		sh := Show{IsLaunching: percent < Everybody}
		for i, c := range columns {
			if err := c.read(&sh, stored[i]); err != nil {
				return nil, fmt.Errorf("the table shows, scope %q: %w", scope, err)
			}
		}
		all[scope] = sh
	}
	return all, all.addPictures(ctx, s, which, values...)
}

// noteDates marks the events that package notices has seen with a date, and the dates of ballots.
func (all Shows) noteDates(ctx context.Context, s *store.Store, which string, values ...any) error {
	for scan := range s.Rows(ctx, `select event, public_start != 0 or previous_start != 0, coalesce((select b.offer_hours
		from ballot_dates d join ballots b on b.ballot = d.ballot where w.ballot != 0 and d.event = w.event), 0)
		from watched_events w where `+which, values...) {
		event, hadDate, hours := "", false, 0
		if err := scan(&event, &hadDate, &hours); err != nil {
			return err
		}
		sh := all[event]
		sh.HadDate, sh.HasBallot = hadDate, hours > 0
		if sh.HasBallot {
			sh.Keep = time.Duration(hours) * time.Hour
		}
		all[event] = sh
	}
	return nil
}

// Save writes some columns of a scope, and leaves its other columns as they are.
func (sh Show) Save(s *store.Store, scope string, first Column, more ...Column) error {
	return change(s, func(st *statements) { st.save(&sh, scope, append([]Column{first}, more...)) })
}
