package season

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/client"
)

// Options describes a run.
type Options struct {
	Season     string
	Matches    []string
	Allotments []string // of the matches
	Metadata   client.Metadata
	DryRun     bool
	CacheDir   string // for the checkpoint; "" = compare everything

	Out      io.Writer // gets the problems, the withheld tickets, and the plan of a dry run
	Progress io.Writer
}

// Result counts what a run has done, or what a dry run would do.
type Result struct {
	Synced, Skipped, Refused int // matches
	Sold, Cancelled          int // orders
	Withheld                 int // tickets that replace a ticket which the member gave up for a match
	Problems                 int // with single tickets
	Unsettled                int // season orders that are left to the next run
}

// refusal is a reason why an event cannot be synced.
type refusal string

func (r refusal) Error() string { return string(r) }

// IsRefusal reports whether an error says that an event cannot be synced, and not that the nodes have failed.
func IsRefusal(err error) bool {
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		return problem.Status < http.StatusInternalServerError
	}
	return errors.As(err, new(refusal)) || errors.Is(err, errFeedGap)
}

// run is the state of one call of Sync.
type run struct {
	Options
	api    *client.Client
	result Result

	season  *client.Event
	marks   map[string]mark // of the last run; a match without a mark is compared in full
	changed map[string]bool // the season's orders that have changed since that run

	// These are read when the first match needs them.
	families []*family
	isListed bool
	seating  *seatmap.Plan
}

// Sync brings the matches in step with the season. The result counts even beside an error.
func Sync(ctx context.Context, api *client.Client, o Options) (Result, error) {
	r := &run{Options: o, api: api}
	err := r.sync(ctx)
	return r.result, err
}

func (r *run) sync(ctx context.Context) error {
	if err := r.checkKey(ctx); err != nil {
		return err
	}
	next, err := r.begin(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", r.Season, err)
	}

	for _, match := range r.Matches {
		err := r.syncMatch(ctx, match, next)
		if IsRefusal(err) {
			fmt.Fprintf(r.Out, "%s: not synced: %v\n", match, err)
			r.result.Refused++
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", match, err)
		}
	}

	if r.DryRun || r.CacheDir == "" {
		return nil
	}
	if err := next.save(r.checkpointPath()); err != nil {
		fmt.Fprintf(r.Progress, "The checkpoint was not saved, so the next run compares all this again: %v\n", err)
	}
	return nil
}

// checkKey refuses a partner's API key. With it, the season would seem to have no other members.
func (r *run) checkKey(ctx context.Context) error {
	me, err := r.api.Me(ctx)
	switch client.CodeOf(err) {
	case client.CodeKeyRequired, client.CodeKeyUnknown, client.CodeKeyExpired:
		return nil // the cluster needs no valid key, or the next request is refused
	}
	if err != nil {
		return err
	}

	if me.Partner {
		return refusal("the API key is a partner's, and sees only that partner's orders: " +
			"use a key that was made without --partner")
	}
	return nil
}

func (r *run) checkpointPath() string {
	return filepath.Join(r.CacheDir, checkpointName(r.Season, r.Matches))
}

// begin finds out what has changed in the season since the last run, and returns the next checkpoint without matches.
// That checkpoint's position is from before all other reads, so the next run sees whatever those miss.
func (r *run) begin(ctx context.Context) (*checkpoint, error) {
	var meta client.Meta
	var err error
	if r.season, err = r.api.Event(ctx, r.Season, client.Strong(), client.WithMeta(&meta)); err != nil {
		return nil, err
	}
	if r.season.State == "cancelled" {
		return nil, refusal("the season is cancelled")
	}
	next := &checkpoint{
		Version: checkpointVersion,
		Season:  feedPosition{Position: meta.Position, Revision: r.season.Revision},
		Matches: map[string]mark{},
	}

	if r.CacheDir == "" {
		return next, nil
	}
	last := loadCheckpoint(r.checkpointPath())
	if last == nil {
		return next, nil
	}

	r.changed, err = changedOrders(ctx, r.api, r.Season, last.Season, r.season.Revision)
	if errors.Is(err, errFeedGap) {
		return next, nil
	}
	if err != nil {
		return nil, err
	}
	r.marks = last.Matches
	return next, nil
}

// syncMatch syncs one match. After a success, it enters the match into the next checkpoint.
func (r *run) syncMatch(ctx context.Context, key string, next *checkpoint) error {
	match, err := r.api.Event(ctx, key, client.Strong())
	if err != nil {
		return err
	}
	if reason := reasonToSkip(match); reason != "" {
		fmt.Fprintf(r.Progress, "%s: skipped, since it %s\n", key, reason)
		r.result.Skipped++
		return nil
	}
	if err := r.checkMatch(match); err != nil {
		return err
	}

	p, reached, err := r.compare(ctx, match)
	if err != nil {
		return err
	}

	s := &sender{run: r, plan: p, match: match}
	// Partial result: the problems that were found before an error are listed, too.
	err = s.send(ctx, reached.LastOrder)
	for _, problem := range p.problems {
		fmt.Fprintf(r.Out, "%s: %s\n", key, problem)
	}
	r.result.Problems += len(p.problems)
	if err != nil {
		return err
	}

	for f := range p.pending {
		reached.Pending = append(reached.Pending, f.orders[0])
	}
	next.Matches[key] = reached
	for _, t := range p.withheld {
		fmt.Fprintf(r.Out, "%s: %s: gets no order, since an earlier ticket for this match is on offer, or was "+
			"resold, cancelled or passed on\n", key, t)
	}
	r.result.Withheld += len(p.withheld)
	r.result.Synced++
	return nil
}

func reasonToSkip(match *client.Event) string {
	switch {
	case match.State == "cancelled":
		return "is cancelled"
	case match.StartsAt != nil && !match.StartsAt.After(time.Now()):
		return "has begun"
	}
	return ""
}

// checkMatch refuses a match whose settings do not fit the season.
func (r *run) checkMatch(match *client.Event) error {
	if match.Chart != r.season.Chart {
		return refusal(fmt.Sprintf("it has the chart %s, and the season has %s", match.Chart, r.season.Chart))
	}
	if match.Partition != r.season.Partition { // isGivenUp compares their times
		return refusal("it is in another partition than the season. Give both one group, as in fc:season and fc:m01")
	}

	chargesAll := func(fee client.Fee) bool { return fee.Amount != 0 && !fee.PaidOnly }
	if at := slices.IndexFunc(match.Fees, chargesAll); at >= 0 {
		return refusal(fmt.Sprintf("members would owe its fee %q. Set the fee's paid_only", match.Fees[at].Key))
	}
	return nil
}

// compare returns a match's plan, and how far it has read the match.
func (r *run) compare(ctx context.Context, match *client.Event) (*plan, mark, error) {
	// Only the last order can show that this is still the same match.
	last := r.marks[match.Event]
	if last.LastOrder == "" {
		return r.compareAll(ctx, match)
	}

	reached := mark{Revision: match.Revision, LastOrder: last.LastOrder}
	newer := matchOrders{}
	if match.Revision != last.Revision {
		var err error
		reached.LastOrder, err = newer.read(ctx, r.api, match.Event, client.ListQuery{After: last.LastOrder})
		if client.CodeOf(err) == client.CodeInvalid { // the order is unknown, so the match was deleted and made again
			return r.compareAll(ctx, match)
		}
		if err != nil {
			return nil, mark{}, err
		}
	}

	// A new order may be from a run that had read the season long before, so its ticket is compared, too.
	suspects := maps.Clone(r.changed)
	for reference := range newer {
		suspects[ticketID.FindStringSubmatch(reference)[1]] = true
	}
	for _, order := range last.Pending {
		suspects[order] = true
	}
	if len(suspects) == 0 {
		return newPlan(nil, nil), reached, nil
	}

	if err := r.listSeason(ctx); err != nil {
		return nil, mark{}, err
	}
	families := slices.DeleteFunc(slices.Clone(r.families), func(f *family) bool { return !f.hasAny(suspects) })
	orders, err := readOrdersOf(ctx, r.api, match.Event, families)
	if err != nil {
		return nil, mark{}, err
	}
	return newPlan(families, orders), reached, nil
}

func (r *run) compareAll(ctx context.Context, match *client.Event) (*plan, mark, error) {
	if err := r.listSeason(ctx); err != nil {
		return nil, mark{}, err
	}

	fmt.Fprintf(r.Progress, "%s: reading all orders\n", match.Event)
	orders := matchOrders{}
	lastOrder, err := orders.read(ctx, r.api, match.Event, client.ListQuery{})
	if err != nil {
		return nil, mark{}, err
	}
	return newPlan(r.families, orders), mark{Revision: match.Revision, LastOrder: lastOrder}, nil
}

// listSeason reads the season's families, unless this run has them already.
func (r *run) listSeason(ctx context.Context) error {
	if r.isListed {
		return nil
	}

	fmt.Fprintf(r.Progress, "%s: reading all orders\n", r.Season)
	families, err := readFamilies(ctx, r.api, r.Season)
	if err != nil {
		return fmt.Errorf("%s: %w", r.Season, err)
	}

	// Otherwise tickets with the new chart's names would be compared with matches on the old chart.
	now, err := r.api.Event(ctx, r.Season, client.Strong())
	if err != nil {
		return fmt.Errorf("%s: %w", r.Season, err)
	}
	if now.Chart != r.season.Chart {
		return refusal("the season has just moved to another chart")
	}

	r.families = families
	r.isListed = true
	for _, f := range families {
		if f.unsettled {
			r.result.Unsettled += len(f.orders)
		}
	}
	return nil
}
