package listing

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// MinBuyers is how many people must have had tickets for two shows before one is named beside the other. A smaller
// number would reveal where single people went.
const MinBuyers = 10

const (
	maxNamed    = 3 // shows on a page
	freshOthers = time.Hour
	// maxPatience is how long a visitor waits whose request refreshes the cache. Other visitors do not wait.
	maxPatience = 2 * time.Second
	// lastOrders of a show are enough to know where its buyers go. More would take seconds.
	lastOrders = 5000
	// maxOthers is how many other shows are cached for a show. Most of them may be past.
	maxOthers = 500
)

// Also finds the other shows that a show's buyers went to. It uses orders only, and stores nothing.
type Also struct {
	Store *store.Store
	Log   *slog.Logger

	known sync.Map // of others, by the show's scope
}

type others struct {
	buyers map[string]int // in common, by the other show's scope
	readAt time.Time
}

// WentTo returns the bookable shows that have the most buyers in common with a show.
func (a *Also) WentTo(ctx context.Context, from catalog.Public, show string) []*catalog.Production {
	buyers := a.inCommon(ctx, show)
	if len(buyers) == 0 {
		return nil
	}
	isRare := func(other *catalog.Production) bool { return buyers[other.ShowScope()] == 0 }
	return slices.DeleteFunc(a.Recommend(ctx, from, []string{show}), isRare)
}

// Recommend returns bookable shows for a buyer of some shows: first the shows with the most buyers in common, and then
// the next ones. It never fails, since the page's tickets are more important.
func (a *Also) Recommend(ctx context.Context, from catalog.Public, booked []string) []*catalog.Production {
	const patience = 500 * time.Millisecond // after which no further read begins
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	bookable, err := from.Bookable(ctx)
	if err != nil {
		return nil
	}
	isBooked := func(show *catalog.Production) bool { return slices.Contains(booked, show.ShowScope()) }
	found := slices.DeleteFunc(slices.Clone(bookable), isBooked)
	if len(found) < 2 {
		return found
	}

	sums := map[*catalog.Production]int{}
	for _, show := range slices.Compact(slices.Sorted(slices.Values(booked))) {
		buyers := a.inCommon(ctx, show)
		for _, other := range found {
			if count := buyers[other.ShowScope()]; count > 0 {
				sums[other] += count
			}
		}
	}

	slices.SortStableFunc(found, func(one, other *catalog.Production) int { return sums[other] - sums[one] })
	return found[:min(len(found), maxNamed)]
}

// inCommon returns the cached numbers of a show's buyers who have booked other shows.
func (a *Also) inCommon(ctx context.Context, show string) map[string]int {
	known, _ := a.known.Load(show)
	had, _ := known.(others)
	if time.Since(had.readAt) < freshOthers || ctx.Err() != nil {
		return had.buyers
	}
	a.known.Store(show, others{had.buyers, time.Now()})
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxPatience)
	defer cancel()
	buyers, err := a.read(ctx, show)
	if err != nil {
		a.Log.Warn("the other shows that a show's buyers booked could not be read", "show", show, "error", err)
		return had.buyers
	}
	a.known.Store(show, others{buyers, time.Now()})
	return buyers
}

// read finds people by their hashed mail addresses: each purchase is another buyer for the cluster. Buyers without an
// address are left out.
func (a *Also) read(ctx context.Context, show string) (map[string]int, error) {
	const query = `select coalesce(nullif(shows.date_of, ''), theirs.event), count(distinct buyers.mail_hash) from (
			select distinct people.mail_hash from (
				select buyer from orders where state = 'confirmed'
				and event in (select scope from shows where date_of = $1 union select cast($1 as text))
				order by confirmed_at desc limit $3
			) o join people on people.purchase = o.buyer where people.mail_hash != $5 and length(people.mail_hash) > 0
		) buyers join people again on again.mail_hash = buyers.mail_hash
		join orders theirs on theirs.buyer = again.purchase
		left join shows on shows.scope = theirs.event
		where theirs.state = 'confirmed'
		group by 1 having count(distinct buyers.mail_hash) >= $2 order by 2 desc, 1 limit $4`
	buyers := map[string]int{}
	for scan := range a.Store.Rows(ctx, query, show, MinBuyers, lastOrders, maxOthers, a.Store.HashMail("")) {
		var other string
		var count int
		if err := scan(&other, &count); err != nil {
			return nil, err
		}
		buyers[other] = count
	}
	delete(buyers, show)
	return buyers, nil
}
