package offsite

import (
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"
)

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
	nodes, err := p.List(ctx, folder, "")
	if err != nil {
		return nil, err
	}

	var past, future []Name
	for _, node := range nodes {
		node, isFolder := strings.CutSuffix(node, "/")
		if !isFolder {
			continue
		}
		files, err := p.List(ctx, path.Join(folder, node), "")
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			switch at, err := time.Parse(timeLayout+extension, file); {
			case err != nil:
			case at.After(now.Add(day)):
				future = append(future, Name{node, at})
			default:
				past = append(past, Name{node, at})
			}
		}
	}

	newestFirst := func(a, b Name) int { return b.At.Compare(a.At) }
	slices.SortStableFunc(past, newestFirst)
	slices.SortStableFunc(future, newestFirst)
	return append(past, future...), nil
}

// Prune deletes old copies after one was sent. The sender keeps its newest 48, and the last of each of some days; 0
// days = of all days. Other servers may be gone, so their copies end after those days, too. Their newest copy stays
// unless the sender has the shop, since it may be the shop's last.
func (p Place) Prune(ctx context.Context, sent Name, days int, hasShop bool) error {
	names, err := p.Names(ctx, sent.At)
	if err != nil {
		return err
	}

	counts := map[string]int{}
	seenDays := map[int64]bool{}
	for _, name := range names {
		counts[name.Node]++
		isRecent := days == 0 || int(sent.At.Sub(name.At)/day) < days
		stays := isRecent || counts[name.Node] == 1 && !hasShop
		if name.Node == sent.Node {
			date := name.At.Truncate(day).Unix()
			stays = counts[name.Node] <= keptNewest || isRecent && !seenDays[date] || name.String() == sent.String()
			seenDays[date] = true
		}

		if !stays {
			err = errors.Join(err, p.Delete(ctx, name.String()))
		}
	}
	return err
}
