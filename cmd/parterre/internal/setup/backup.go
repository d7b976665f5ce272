package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/ctl"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/rebuild"
)

// This file has `parterre backup create`, `list` and `verify`. create copies a node's snapshots into an archive. list
// shows the spans: the stretches of time for which the archive has no gap, so that any moment in them can be restored.
// verify rebuilds the state from the archive, as a restore would, and compares its hashes.

// backupConfig are the settings of `parterre backup create|list|verify`.
type backupConfig struct {
	ctl.AskConfig
	archiveAccess
	archive  string
	at       string
	all      bool
	warnings io.Writer
}

func newBackup(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "backup",
		Short: "Create, list and verify backups",
		Long: "Create, list and verify backups. 'parterre serve --archive' makes backups continuously;\n" +
			"'parterre restore' creates a new cluster from them.",
	}
	cli.Group(root)

	c := &backupConfig{warnings: std.Err}
	root.PersistentFlags().StringVar(&c.archive, "archive", os.Getenv(node.EnvName("archive")),
		"location of the backups: file:///directory or s3://bucket/prefix?endpoint=host:port&region=name; "+
			"without TLS, add &insecure=true")
	node.RegisterEncryptionKeys(root.PersistentFlags(), &c.encryptionKeys)
	node.RegisterArchiveKeys(root.PersistentFlags(), &c.archiveKeys)

	create := c.subcommand(std, "create", "Back up the current state", c.create)
	create.Long = "Back up the current state. Run it on a node's machine, as the owner of its data directory.\n" +
		"Any location works, even one that the nodes do not use."
	c.Register(create.Flags(), 10*time.Minute, "give up after this long")

	list := c.subcommand(std, "list", "Show which moments can be restored", c.list)
	c.RegisterOutput(list.Flags())

	verify := c.subcommand(std, "verify",
		"Rebuild the state from the backups, and compare it with the hashes that leaders logged", c.verify)
	verify.Flags().StringVar(&c.at, "at", "",
		"verify the state at this time, as 20:04 or 2027-03-01T20:04:00Z (default: the newest)")
	verify.Flags().BoolVar(&c.all, "all", false, "read everything, from the oldest backup on; this may take long")

	c.registerRecoveryKey(list.Flags())
	c.registerRecoveryKey(verify.Flags())
	list.PreRunE = c.defaultToOwnArchive
	verify.PreRunE = c.defaultToOwnArchive

	root.AddCommand(create, list, verify, newSend(std), newFence())
	return root
}

// subcommand creates a command that needs an archive, and may use the keys of this host's node.
func (c *backupConfig) subcommand(
	std cli.Streams, use, short string, do func(context.Context, io.Writer) error,
) *cobra.Command {
	return &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
		if c.archive == "" {
			return errors.New("--archive: missing: name the location of the backups")
		}

		c.defaultToOwnKeys(cmd.Flags(), c.archive)
		err := do(cmd.Context(), std.Out)
		return cli.Fail(cli.ExitFailure, withKeyAdvice(err))
	}}
}

// defaultToOwnArchive takes the address and credentials of this host's node, unless an archive is named.
func (c *backupConfig) defaultToOwnArchive(cmd *cobra.Command, _ []string) error {
	settings, _ := server.ReadSettings(server.NodeSettings) // without that file, the command asks for --archive
	if c.archive != "" || cmd.Flags().Changed("archive") || !backupAddress(settings["archive"]).isSet() {
		return nil
	}

	c.archive = settings["archive"]
	if err := server.LoadCredentials(); err != nil {
		return fmt.Errorf("%w: run this with sudo, or name the backups with --archive", err)
	}
	return nil
}

// create asks the node to write snapshots, and copies them from its disk.
func (c *backupConfig) create(ctx context.Context, out io.Writer) error {
	keys, err := node.LoadEncryptionKeys(c.encryptionKeys)
	if err != nil {
		return err
	}
	to, err := archive.Open(c.archive)
	if err != nil {
		return err
	}
	archiveKeys, err := c.keys()
	if err != nil {
		return err
	}

	about, err := cluster.ArchivedCluster(c.Data, cli.Version())
	if err != nil {
		return err
	}
	if err := c.checkMayAdd(ctx, to, about, archiveKeys); err != nil {
		return err
	}

	to = archive.Encrypted(to, archiveKeys)

	snapshots := func(ctx context.Context, api *client.Client) error { return c.awaitSnapshots(ctx, api, keys) }
	if err := c.Run(ctx, snapshots); err != nil {
		return err
	}

	for n := range about.Partitions {
		meta, content, err := disk.NewestSnapshot(cluster.PartitionDir(c.Data, uint32(n)), keys)
		if err != nil {
			return err
		}
		at, err := archive.PutSnapshot(ctx, to, about.ID, uint32(n), meta, content)
		closeErr := content.Close()
		if err := errors.Join(err, closeErr); err != nil {
			return err
		}
		fmt.Fprintf(out, "partition %d: up to entry %d, written at %s\n", n, meta.Index, at.Format(time.RFC3339Nano))
	}

	if err := archive.PutCluster(ctx, to, about); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "cluster %s is saved\n", about.ID)
	return err
}

// checkMayAdd returns an error unless the keys fit what the store has of this cluster. An ancestor is a cluster from
// which this one was restored or recovered. If an ancestor's archive is encrypted, checkMayAdd also refuses to begin an
// unencrypted archive beside it, as a node does.
func (c *backupConfig) checkMayAdd(
	ctx context.Context, to archive.Store, about archive.Cluster, keys *disk.Keys,
) error {
	hasBegun, err := checkKeysFit(ctx, to, about, keys)
	if err == nil && !hasBegun && keys == nil {
		for _, id := range about.Ancestors() {
			// Partition 0 serves as the sample, since every cluster has it.
			if _, err = archive.CheckKeys(ctx, to, id, 0); err != nil {
				break
			}
		}
	}

	// These errors do not wrap err: withKeyAdvice would then add its advice, which is only right for reading.
	switch {
	case errors.Is(err, archive.ErrEncrypted):
		return fmt.Errorf("%s has an encrypted archive of this cluster or an ancestor, and its key was not given: name "+
			"that key with --%s, or name another location", c.archive, node.ArchiveKeySetting)
	case errors.Is(err, archive.ErrNotEncrypted):
		return fmt.Errorf("%s has an archive of this cluster that is not encrypted, and no restore reads both kinds "+
			"together: name another location", c.archive)
	}
	return err
}

// awaitSnapshots waits until the node's snapshots cover everything that was decided before the call.
func (c *backupConfig) awaitSnapshots(ctx context.Context, api *client.Client, keys *disk.Keys) error {
	before, err := api.Cluster(ctx)
	if err != nil {
		return err
	}

	for {
		done, err := c.snapshotsCover(before, keys)
		if err != nil {
			return err
		}
		if done {
			return nil
		}

		// Up to 0.4.0, a node with a large state answers 503, but still writes the snapshot.
		if err := api.Snapshot(ctx); err != nil && (ctx.Err() != nil || isRefusal(err)) {
			return err
		}
		if !ctl.Sleep(ctx, snapshotPoll) {
			return ctx.Err()
		}
	}
}

// isRefusal reports whether the node has answered with a 4xx status, so that asking again would not help.
func isRefusal(err error) bool {
	problem, ok := errors.AsType[*client.Problem](err)
	return ok && problem.Status < http.StatusInternalServerError
}

// snapshotPoll is the interval between checks for a new snapshot.
const snapshotPoll = 100 * time.Millisecond

// snapshotsCover reports whether the newest snapshots on disk have every entry that any replica had applied when the
// status `before` was read.
func (c *backupConfig) snapshotsCover(before *client.ClusterStatus, keys *disk.Keys) (bool, error) {
	for _, p := range before.Partitions {
		meta, content, err := disk.NewestSnapshot(cluster.PartitionDir(c.Data, p.Partition), keys)
		if err != nil {
			return false, err
		}
		if meta == nil {
			return false, nil
		}
		_ = content.Close() // it was only read

		for _, r := range p.Replicas {
			if meta.Index < r.Applied {
				return false, nil
			}
		}
	}
	return true, nil
}

// archivedSpan is a line of `backup list`.
type archivedSpan struct {
	Cluster    string    `json:"cluster"`
	Partition  uint32    `json:"partition"`
	From       time.Time `json:"from,omitzero"` // omitted if the span starts at the cluster's founding
	To         time.Time `json:"to,omitzero"`
	FirstEntry uint64    `json:"first_entry"`
	LastEntry  uint64    `json:"last_entry"`
}

// find returns the clusters to list or verify.
func (c *backupConfig) find(ctx context.Context) ([]openedArchive, error) {
	if c.at == "" {
		return c.openAll(ctx, c.warnings, c.archive)
	}

	// Not every cluster existed at that time, so choose one.
	address, keys, err := c.openOne(ctx, c.warnings, c.archive)
	if err != nil {
		return nil, err
	}
	store, one, err := archive.Find(ctx, address)
	if err != nil {
		return nil, err
	}
	return []openedArchive{{Cluster: one, store: archive.Encrypted(store, keys)}}, nil
}

// list prints the spans of time that can be restored. It prints all that it can read before it reports errors.
func (c *backupConfig) list(ctx context.Context, out io.Writer) error {
	// Partial result: if this installation's cluster is missing or unknown, find returns the others beside its error.
	found, err := c.find(ctx)
	// This user may not be allowed to read the key files of the host's node. The list needs only the names of the
	// archive's objects, so a second attempt goes without keys.
	if errors.Is(err, fs.ErrPermission) && c.areOwnKeys {
		c.archiveAccess = archiveAccess{}
		// Partial result: as in the first attempt.
		found, err = c.find(ctx)
	}
	if len(found) == 0 {
		return err
	}

	var all []archivedSpan
	damages := []error{err}
	for _, one := range found {
		// Partial result: the spans beside a damaged part can still be restored.
		spans, err := c.archivedSpans(ctx, one.store, one.Cluster)
		all = append(all, spans...)
		damages = append(damages, err)
	}

	err = c.Print(out, all, func(out io.Writer) error { return printSpans(out, all) })
	return errors.Join(append(damages, err)...)
}

// archivedSpans returns the restorable spans of a cluster, even when it also returns an error about damage.
func (c *backupConfig) archivedSpans(
	ctx context.Context, from archive.Store, about archive.Cluster,
) (spans []archivedSpan, err error) {
	for n := range about.Partitions {
		p, failed := c.readPartition(ctx, from, about.ID, n)
		if failed != nil {
			return spans, errors.Join(err, failed)
		}

		for _, s := range p.Spans() {
			spans = append(spans, archivedSpan{
				Cluster: about.ID, Partition: uint32(n), From: s.From, To: s.To, FirstEntry: s.First, LastEntry: s.Last,
			})
		}
		if damage := p.Check(); damage != nil {
			err = errors.Join(err, fmt.Errorf("cluster %s, partition %d: %w", about.ID, n, damage))
		}
	}
	return spans, err
}

// readPartition lists a partition's files in the archive, and warns about unknown files.
func (c *backupConfig) readPartition(
	ctx context.Context, from archive.Store, id string, n int,
) (*archive.Partition, error) {
	p, err := archive.ReadPartition(ctx, from, id, uint32(n))
	if err != nil {
		return nil, err
	}
	for _, name := range p.Foreign() {
		fmt.Fprintf(c.warnings, "warning: %q: %s\n", name, archive.PassedOver)
	}
	return p, nil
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

// verify rebuilds each cluster's state from its archive. It goes on after a cluster has failed.
func (c *backupConfig) verify(ctx context.Context, out io.Writer) error {
	at, err := ctl.ParseMoment(c.at, time.Now())
	if err != nil {
		return err
	}

	// Partial result: if this installation's cluster is missing or unknown, find returns the others beside its error.
	found, err := c.find(ctx)
	errs := []error{err}
	for _, one := range found {
		descriptionErr := cluster.CheckArchived(one.Cluster)
		stateErr := c.verifyCluster(ctx, out, one.store, one.Cluster, at)
		if err := errors.Join(descriptionErr, stateErr); err != nil {
			errs = append(errs, fmt.Errorf("cluster %s: %w", one.ID, err))
		}
	}
	return errors.Join(errs...)
}

// maxAhead is how far a log time may be ahead of this machine's clock before that is an error.
const maxAhead = 5 * time.Second

// verifyCluster verifies the partitions up to the first failure, and says how old the newest entry is.
func (c *backupConfig) verifyCluster(
	ctx context.Context, out io.Writer, from archive.Store, about archive.Cluster, at time.Time,
) error {
	fmt.Fprintf(out, "cluster %s\n\n", about.ID)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PARTITION\tUP TO ENTRY\tLOG TIME\tSTATE HASH\tFROM SNAPSHOT\tHASHES COMPARED")
	fail := func(partition int, err error) error {
		flushErr := table.Flush() // shows the rows so far
		return errors.Join(flushErr, fmt.Errorf("partition %d: %w", partition, err))
	}

	var newest time.Time
	for n := range about.Partitions {
		p, err := c.readPartition(ctx, from, about.ID, n)
		if err != nil {
			return fail(n, err)
		}

		damage := errors.Join(p.CheckNames(), p.Check())
		stateErr := c.verifyPartition(table, p, uint32(n), at)
		if err := errors.Join(damage, stateErr); err != nil {
			return fail(n, err)
		}

		if _, end := p.End(); end.After(newest) {
			newest = end
		}
	}

	err := table.Flush()
	if ahead := time.Until(newest); ahead > maxAhead {
		return errors.Join(err, fmt.Errorf("the newest entry is dated %s ahead of this machine's clock, so --at cannot name "+
			"the moments since the log went ahead: fix the clocks, then run `parterre member set-time-back`",
			ahead.Round(time.Second)))
	}
	fmt.Fprintf(out, "\nThe newest entry is %s old. Orders since then are not in this archive: they may still be on "+
		"their way, or go to another cluster or location.\n\n",
		max(0, time.Since(newest)).Round(time.Second))
	return err
}

// verifyPartition verifies a partition's state at one time or, with --all, all its spans.
func (c *backupConfig) verifyPartition(out io.Writer, p *archive.Partition, number uint32, at time.Time) error {
	if !c.all {
		part, err := p.At(at)
		if err != nil {
			return err
		}
		return c.verifyState(out, part, rebuild.Options{Partition: number, UntilMillis: at.UnixMilli()})
	}

	for _, span := range p.Spans() {
		// Rebuilding the state at each of these moments reads every snapshot and entry of the span.
		part := p.Part(span)
		for _, until := range part.Moments() {
			if err := c.verifyState(out, part, rebuild.Options{Partition: number, UntilMillis: until}); err != nil {
				return err
			}
		}
	}
	return nil
}

// verifyState rebuilds the state of a moment. Each hash that a leader logged on the way is compared.
func (c *backupConfig) verifyState(out io.Writer, p *archive.Partition, o rebuild.Options) error {
	state, err := rebuild.Run(p, o)
	if err != nil {
		return err
	}
	defer state.Close()

	if c.at != "" && state.Machine.NowMillis() == 0 { // a state without a log time has had no command yet
		return fmt.Errorf("nothing was decided by %s", time.UnixMilli(o.UntilMillis).UTC().Format(time.RFC3339))
	}

	index, _ := state.Position()
	at := time.UnixMilli(state.Machine.NowMillis()).UTC().Format(time.RFC3339Nano)
	_, err = fmt.Fprintf(out, "%d\t%d\t%s\t%016x\t%d\t%d\n",
		o.Partition, index, at, state.Machine.Hash(), state.Snapshot, state.Compared)
	return errors.Join(append(state.Damaged, err)...)
}
