package offsite

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"
)

// This file names and lists the copies at a backup address, and deletes old copies.

const (
	timeLayout = "2006-01-02T150405Z"
	extension  = ".age"

	// keptNewest is how many of a server's newest copies stay, whatever their age.
	keptNewest = 48
	day        = 24 * time.Hour
)

// Name identifies a copy.
type Name struct {
	Node string
	At   time.Time
}

// String returns the name of the copy's object.
func (n Name) String() string {
	return path.Join(folder, n.Node, n.At.UTC().Format(timeLayout)+extension)
}

// Names returns the copies of all servers, the newest first. Copies that a wrong clock has dated more than a day after
// now come last.
func (p Place) Names(ctx context.Context, now time.Time) ([]Name, error) {
	names, err := p.listCopies(ctx)
	if err != nil {
		return nil, err
	}

	var past, future []Name
	for _, name := range names {
		if name.At.After(now.Add(day)) {
			future = append(future, name)
		} else {
			past = append(past, name)
		}
	}

	newestFirst := func(a, b Name) int { return b.At.Compare(a.At) }
	slices.SortStableFunc(past, newestFirst)
	slices.SortStableFunc(future, newestFirst)
	return append(past, future...), nil
}

// listCopies returns the copies in all nodes' folders. It ignores objects with other names.
func (p Place) listCopies(ctx context.Context) ([]Name, error) {
	entries, err := p.List(ctx, folder, "")
	if err != nil {
		return nil, err
	}

	var names []Name
	for _, entry := range entries {
		node, isFolder := strings.CutSuffix(entry, "/")
		if !isFolder {
			continue
		}
		files, err := p.List(ctx, path.Join(folder, node), "")
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if at, err := time.Parse(timeLayout+extension, file); err == nil {
				names = append(names, Name{Node: node, At: at})
			}
		}
	}
	return names, nil
}

// Prune deletes old copies after one was sent. A copy is recent for so many days, or for ever if days is 0. hasShop
// says whether the sender has the shop. The sender keeps its newest 48 copies, and the last of each recent day. Other
// servers keep their recent copies, and their newest unless the sender has the shop.
func (p Place) Prune(ctx context.Context, sent Name, days int, hasShop bool) error {
	names, err := p.Names(ctx, sent.At)
	if err != nil {
		return err
	}

	r := retention{sent: sent, days: days, senderHasShop: hasShop, counts: map[string]int{}, seenDays: map[int64]bool{}}
	for _, name := range names {
		if !r.keeps(name) {
			err = errors.Join(err, p.Delete(ctx, name.String()))
		}
	}
	return err
}

// retention decides which copies stay. It must see each copy once, in the order of Names.
type retention struct {
	sent          Name
	days          int
	senderHasShop bool

	counts   map[string]int // how many copies of each node it has seen
	seenDays map[int64]bool // the days of the sender's copies that it has seen
}

func (r *retention) keeps(name Name) bool {
	r.counts[name.Node]++
	rank := r.counts[name.Node] // 1 for a node's newest copy
	isRecent := r.days == 0 || int(r.sent.At.Sub(name.At)/day) < r.days

	// Another server may be gone, and would then never prune its own copies.
	if name.Node != r.sent.Node {
		mayBeLastOfShop := rank == 1 && !r.senderHasShop
		return isRecent || mayBeLastOfShop
	}

	date := name.At.Truncate(day).Unix()
	isLastOfDay := !r.seenDays[date]
	r.seenDays[date] = true
	isJustSent := name.String() == r.sent.String()
	return isJustSent || rank <= keptNewest || (isRecent && isLastOfDay)
}
