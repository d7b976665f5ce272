package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"text/tabwriter"
	"time"

	"github.com/parterre/parterre/raftlog/archive"
)

// This file has `parterre backup list`, which shows the spans: the stretches of time for which the archive has no gap,
// so that any moment in them can be restored.

// archivedSpan is a line of `backup list`.
type archivedSpan struct {
	Cluster    string    `json:"cluster"`
	Partition  uint32    `json:"partition"`
	From       time.Time `json:"from,omitzero"` // omitted if the span starts at the cluster's founding
	To         time.Time `json:"to,omitzero"`
	FirstEntry uint64    `json:"first_entry"`
	LastEntry  uint64    `json:"last_entry"`
}

// list prints the spans of time that can be restored. It prints all that it can read before it reports errors.
func (c *backupConfig) list(ctx context.Context, out io.Writer) error {
	// Partial result: if this installation's cluster is missing or unknown, find returns the others beside its error.
	found, err := c.find(ctx)
	// This user may not be allowed to read the key files of the host's node. The list needs only the names of the
	// archive's objects, so a second attempt goes without keys.
	if errors.Is(err, fs.ErrPermission) && c.usesNodeKeys {
		c.archiveAccess = archiveAccess{}
		// Partial result: as in the first attempt.
		found, err = c.find(ctx)
	}
	if len(found) == 0 {
		return err
	}

	var all []archivedSpan
	errs := []error{err}
	for _, one := range found {
		// Partial result: the spans beside a damaged part can still be restored.
		spans, err := c.archivedSpans(ctx, one.store, one.Cluster)
		all = append(all, spans...)
		errs = append(errs, err)
	}

	err = c.Print(out, all, func(out io.Writer) error { return printSpans(out, all) })
	return errors.Join(append(errs, err)...)
}

// archivedSpans returns the restorable spans of a cluster, even when it also returns an error about damage.
func (c *backupConfig) archivedSpans(
	ctx context.Context, from archive.Store, archived archive.Cluster,
) (spans []archivedSpan, err error) {
	for n := range archived.Partitions {
		p, failed := c.readPartition(ctx, from, archived.ID, n)
		if failed != nil {
			return spans, errors.Join(err, failed)
		}

		for _, s := range p.Spans() {
			spans = append(spans, archivedSpan{
				Cluster: archived.ID, Partition: uint32(n), From: s.From, To: s.To,
				FirstEntry: s.First, LastEntry: s.Last,
			})
		}
		if damage := p.Check(); damage != nil {
			err = errors.Join(err, fmt.Errorf("cluster %s, partition %d: %w", archived.ID, n, damage))
		}
	}
	return spans, err
}

func printSpans(out io.Writer, spans []archivedSpan) error {
	fmt.Fprint(out, "Any moment from FROM to TO can be restored. The newest cluster comes first.\n\n")

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "CLUSTER\tPARTITION\tFROM\tTO\tENTRIES")
	for i, s := range spans {
		followsGap := i > 0 && spans[i-1].Cluster == s.Cluster && spans[i-1].Partition == s.Partition
		if followsGap {
			fmt.Fprintf(table, "%s\t%d\t(gap)\t\t%d to %d\n", s.Cluster, s.Partition, spans[i-1].LastEntry+1, s.FirstEntry)
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\t%d to %d\n",
			s.Cluster, s.Partition, spanTime(s.From), spanTime(s.To), s.FirstEntry, s.LastEntry)
	}
	return table.Flush()
}

func spanTime(at time.Time) string {
	if at.IsZero() {
		return "its founding"
	}
	return at.Format(time.RFC3339Nano)
}
