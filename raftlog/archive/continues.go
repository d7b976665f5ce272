package archive

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

// This file lets a starting node find out whether the archive has more of its log than the node itself.

// continuesLimit is how long a start waits for one page of a list, or for a segment.
const continuesLimit = 2 * time.Second

// Continues returns the archive's last index if the archive continues a log that ends at last, or else 0. stamped is an
// entry of that log with the cluster's time. The archive must have the same entry: a cluster that was founded anew by
// the same members has the same id, but another log.
func Continues(
	ctx context.Context, from Store, cluster string, partition uint32, last uint64, stamped *raft.Log,
) (uint64, error) {
	return attempt(ctx, newAccess(), continuesLimit, func(ctx context.Context) (uint64, error) {
		dir := partitionDir(cluster, partition)
		names, _, err := listOwn(ctx, from, dir+"/log", fmt.Sprintf("%020d", stamped.Index))
		if err != nil {
			return 0, err
		}
		if len(names) == 0 {
			return 0, nil
		}

		newest, err := parseSegment(names[len(names)-1])
		if err != nil {
			return 0, err
		}
		if newest.end.last <= last {
			return 0, nil
		}

		goesOn(ctx)
		has, err := hasEntry(ctx, from, dir, names, stamped)
		if err != nil {
			return 0, err
		}
		if !has {
			return 0, nil
		}
		return newest.end.last, nil
	})
}

// hasEntry reports whether the first of the segments that covers an entry's index has that entry.
func hasEntry(ctx context.Context, from Store, dir string, names []string, entry *raft.Log) (bool, error) {
	for _, name := range names {
		s, err := parseSegment(name)
		if err != nil {
			return false, err
		}
		if entry.Index < s.first || entry.Index > s.end.last {
			continue
		}

		entries, err := getSegment(ctx, from, dir, s)
		if err != nil {
			return false, err
		}
		archived := entries[entry.Index-s.first]
		return archived.Term == entry.Term && bytes.Equal(archived.Data, entry.Data), nil
	}
	return false, nil
}
