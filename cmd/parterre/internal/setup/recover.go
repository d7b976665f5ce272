package setup

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/rebuild"
)

// This file has `parterre recover`, for a cluster that has lost most of its nodes for good. It rebuilds the state from
// the "remains", which are the data directories of the surviving nodes. It then writes the data directory of a new
// cluster of one node, the "successor". `parterre restore` shares that last step.

// recoverConfig are the settings of `parterre recover`.
type recoverConfig struct {
	successorConfig
	pause bool
}

// successorConfig describes the first node of a cluster that is rebuilt from another cluster's data.
type successorConfig struct {
	dir, node, peer, encryptionKeyFile string

	sourceDirs []string // the data directories that it is made from; none for an archive
}

func newRecover(std cli.Streams) *cobra.Command {
	c := &recoverConfig{}
	cmd := &cobra.Command{
		Use:   "recover --data DIR [--to NEWDIR [--pause]]",
		Short: "After a lost majority: make a new cluster of one node from a surviving data directory",
		Long: "After a lost majority: make a new cluster of one node from a surviving data directory, which stays as\n" +
			"it is. The other nodes join the new cluster. Without --to, only show how recent the data is.",
		Example: "  parterre recover --data /var/lib/parterre\n" +
			"  parterre recover --data /var/lib/parterre --to /var/lib/parterre.new --pause",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Fail(cli.ExitFailure, c.run(cmd.Context(), cmd.InOrStdin(), std))
		},
	}

	f := cmd.Flags()
	f.StringArrayVar(&c.sourceDirs, "data", nil,
		"data directory of a stopped node; repeat for each survivor: each partition uses the newest data")
	f.StringVar(&c.dir, "to", "", "new data directory, empty or not yet created (default: only show the data)")
	f.BoolVar(&c.pause, "pause", false,
		"pause the events that are on sale, so that nobody buys the seats of lost orders (recommended)")
	c.registerNode(cmd, "the node of the first --data")
	_ = cmd.MarkFlagRequired("data") // the flag exists
	return cmd
}

// registerNode defines the flags of the new cluster's first node. defaultNode appears in the help of --node.
func (c *successorConfig) registerNode(cmd *cobra.Command, defaultNode string) {
	cmd.Flags().StringVar(&c.node, "node", "", "name of the new cluster's first node (default: "+defaultNode+")")
	node.RegisterEncryptionKeys(cmd.Flags(), &c.encryptionKeyFile)
	cmd.Flags().StringVar(&c.peer, "peer", "",
		"host:port of the first node's peer port (default: that node's former address)")
}

// run rebuilds the state in memory, and shows it. It writes only with --to, and after the operator has agreed.
func (c *recoverConfig) run(ctx context.Context, in io.Reader, std cli.Streams) error {
	keys, err := node.LoadEncryptionKeys(c.encryptionKeyFile)
	if err != nil {
		return err
	}

	remains, err := cluster.OpenRemains(c.sourceDirs, keys, newWarningLog(std))
	if err != nil {
		return err
	}
	defer remains.Close()

	all, err := remains.Rebuild(cluster.RebuildOptions{OnProgress: progressPrinter(std.Err)})
	if err != nil {
		return withRestoreAdvice(err, c.sourceDirs[0])
	}
	defer cluster.CloseRebuilt(all)

	newest := formatMoment(newestLogMillis(all))
	if err := printRebuilt(std.Out, all); err != nil {
		return err
	}
	fmt.Fprintf(std.Out, "\nThe newest surviving data is from %s.\n", newest)

	if c.dir == "" {
		fmt.Fprintln(std.Out, "Nothing was changed. To make a new cluster from it, add --to NEWDIR --pause.\n"+
			"--pause takes the events off sale, so that nobody buys the seats of lost orders.")
		return nil
	}

	self, err := c.firstMember(ctx, std.Out, remains)
	if err != nil {
		return err
	}
	if err := c.askConsent(in, std.Out, newest, remains, self); err != nil {
		return err
	}

	// The note leaves IsPaused unset even with --pause. So setup still refuses to start the node if the archive has
	// later orders, which a restore can save.
	successor := cluster.Successor{Dir: c.dir, Self: self, Keys: keys, Pause: c.pause}
	if err := c.found(std.Out, remains, all, successor, node.Unfenced{}); err != nil {
		return err
	}

	paused := pausedEvents(all)
	if !c.pause && len(paused) == 0 {
		return nil
	}
	return printHowToSellAgain(std.Out, paused)
}

// withRestoreAdvice adds the moment to restore to an error, if a rebuild met an entry that panics.
func withRestoreAdvice(err error, from string) error {
	fatal, ok := errors.AsType[*rebuild.PanicError](err)
	if !ok {
		return err
	}
	return fmt.Errorf("%w\n"+
		"This version cannot apply that entry. Use a mended version, or restore the moment before it:\n"+
		"  parterre restore --from %s --partition %d --at %s\n"+
		"First read \"All nodes halt at one index\" in the runbook",
		err, from, fatal.Partition, formatMoment(fatal.Millis-1))
}

// newWarningLog returns a logger that shows the operator the warnings of a rebuild.
func newWarningLog(std cli.Streams) *slog.Logger {
	return slog.New(slog.NewTextHandler(std.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// askConsent asks the operator to type the newest time, as proof of having read how much data survives.
func (c *recoverConfig) askConsent(
	in io.Reader, out io.Writer, newest string, r *cluster.Remains, self raftlog.Member,
) error {
	var others []string
	for _, m := range r.Members() {
		if m.Node != self.Node {
			others = append(others, m.Node)
		}
	}
	if len(others) > 0 {
		fmt.Fprintf(out, "Orders that only the lost nodes had are lost. Never start the former nodes again\n"+
			"(%s): they could sell seats a second time. Keep their data directories.\n", strings.Join(others, ", "))
	}

	if c.pause {
		fmt.Fprintln(out, "The events that are on sale will be paused.")
	} else {
		fmt.Fprintln(out, "Events stay on sale: once the node starts, others can buy the seats of lost orders.\n"+
			"To prevent that, stop here, and add --pause. Without it, only events with tickets on offer for resale are paused.")
	}

	fmt.Fprint(out, "To continue, type the time of the newest data: ")
	// The right text counts even without a line break, as from a script.
	line, err := bufio.NewReader(in).ReadString('\n')
	if strings.TrimSpace(line) == newest {
		return nil
	}
	if errors.Is(err, io.EOF) {
		fmt.Fprintln(out)
	}
	return errors.New("that is not the time of the newest data: nothing was changed")
}

// firstMember returns the new cluster's first node. While former members still answer, it must not reuse a member's
// address: they would find it there, and stop.
func (c *successorConfig) firstMember(ctx context.Context, out io.Writer, r *cluster.Remains) (raftlog.Member, error) {
	self := raftlog.Member{Node: cmp.Or(c.node, r.Node()), Peer: c.peer}

	members := r.Members()
	named := slices.IndexFunc(members, func(m raftlog.Member) bool { return m.Node == self.Node })
	if self.Peer == "" && named >= 0 {
		self.Peer = members[named].Peer
	}
	if self.Peer == "" {
		return self, fmt.Errorf("%s was not a member: name the address of its peer port with --peer", self.Node)
	}

	if !r.HasMemberAt(self.Peer) {
		warnIfFormerAnswers(out, members, func() []string { return r.Answering(ctx) })
		return self, nil
	}
	if there := r.Answering(ctx); len(there) > 0 {
		return self, fmt.Errorf("the former cluster may not be lost: there is an answer at the address of %s. "+
			"Stop all its nodes first. To rehearse beside a running cluster, name an address with --peer that no member has",
			strings.Join(there, ", "))
	}
	return self, nil
}

// warnIfFormerAnswers warns of a former cluster that still runs. That is no reason to refuse, since a rehearsal looks the
// same. Members at loopback addresses are not asked: on another machine, another node would answer there.
func warnIfFormerAnswers(out io.Writer, members []raftlog.Member, answering func() []string) {
	isRemote := func(m raftlog.Member) bool {
		host, _, _ := net.SplitHostPort(m.Peer) // a member's address was checked
		return host != "localhost" && !net.ParseIP(host).IsLoopback()
	}
	if !slices.ContainsFunc(members, isRemote) {
		return
	}

	if there := answering(); len(there) > 0 {
		fmt.Fprintf(out, "THE FORMER CLUSTER MAY STILL SELL: there is an answer at the address of %s.\n"+
			"Unless this is a rehearsal, stop all its nodes before the new cluster starts.\n", strings.Join(there, ", "))
	}
}

// found founds the new cluster: it writes its data directory, and tells the operator how to start its nodes.
// It completes note, and leaves it in that directory for setup.
func (c *successorConfig) found(
	out io.Writer, r *cluster.Remains, all []*cluster.Rebuilt, s cluster.Successor, note node.Unfenced,
) error {
	note.Known = knownEnds(all)
	if err := inheritNote(&note, c.sourceDirs); err != nil {
		return err
	}
	id, err := r.FoundWith(s, all, func() error { return note.Write(s.Dir) })
	if err != nil {
		return err
	}

	_, err = fmt.Fprintf(out, `
%s holds the new cluster %s, made from %s.
On a host from 'parterre setup', or after 'setup --backup': make that directory the service's data directory, and run
'sudo parterre setup'. It stops the former cluster through the backup address, and starts the node.
Without a backup address, without 'parterre setup' and in containers, NOTHING STOPS THE FORMER NODES: if they run or
come back, they sell the same seats. Unless this is a rehearsal, switch their machines off first, and keep them off.
On any other host, start the first node by hand:
  parterre serve --node %s --peer %s --data %s …
Without a token from setup, add each other node, with an empty data directory, under its old name or a new one:
  parterre serve --node NAME --peer HOST:PORT --join %[5]s …
  parterre member add NAME --peer HOST:PORT --wait
  parterre member promote NAME

%[7]s
`, s.Dir, id, r.Cluster(), s.Self.Node, s.Self.Peer, s.Dir, lostRevocationsAdvice)
	return err
}

// lostRevocationsAdvice is printed for each new cluster, since nothing that has survived knows of those changes.
const lostRevocationsAdvice = "If you revoked or narrowed an API key after the newest surviving data, that key has " +
	"its former rights again.\nCheck `parterre key list` as soon as the node runs, and repeat those changes."

// newestLogMillis returns the latest log time of the rebuilt partitions.
func newestLogMillis(all []*cluster.Rebuilt) (millis int64) {
	for _, r := range all {
		millis = max(millis, r.Machine.NowMillis())
	}
	return millis
}

func formatMoment(millis int64) string {
	return time.UnixMilli(millis).UTC().Format("2006-01-02T15:04:05.000Z")
}

func printRebuilt(out io.Writer, all []*cluster.Rebuilt) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "PARTITION\tUP TO\tENTRY\tTERM\tSTATE HASH\tPROVEN UP TO ENTRY\tEVENTS")
	for p, r := range all {
		index, term := r.Position()
		proven := min(index, r.Proven) // the checkpoint that verified the state may lie after this entry
		fmt.Fprintf(table, "%d\t%s\t%d\t%d\t%016x\t%d\t%d\n",
			p, formatMoment(r.Machine.NowMillis()), index, term, r.Machine.Hash(),
			proven, r.Machine.Stats().Events)
	}
	return table.Flush()
}

// progressPause is the time between two lines about a rebuild that takes long.
const progressPause = 5 * time.Second

// progressPrinter returns a function that prints a rebuild's progress at intervals.
func progressPrinter(out io.Writer) func(partition, partitions int, snapshotBytes, nowMillis int64) {
	last := time.Now()
	return func(partition, partitions int, snapshotBytes, nowMillis int64) {
		if time.Since(last) < progressPause {
			return
		}

		last = time.Now()
		fmt.Fprintf(out, "partition %d of %d: read %d MiB of the snapshot", partition+1, partitions, snapshotBytes>>20)
		if nowMillis > 0 {
			fmt.Fprintf(out, ", and the log up to %s", formatMoment(nowMillis))
		}
		fmt.Fprintln(out)
	}
}
