package setup

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/ctl"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/journal"
)

// This file has `parterre restore`. It replays the "remains" of a cluster, which are its archive or a node's data
// directory, up to a chosen time, and writes that state as a new cluster of one node. It also lists the "later orders":
// the changes of orders after that time, which the new cluster lacks although customers may have paid.

// restoreConfig are the settings of `parterre restore`.
type restoreConfig struct {
	from, at, format string
	partitions       []int
	successorConfig
	access archiveAccess
	sheet  ctl.Spreadsheet

	chosen chosenArchive // set by open, if --from names an archive
}

func newRestore(std cli.Streams) *cobra.Command {
	c := &restoreConfig{}
	cmd := &cobra.Command{
		Use:   "restore --from ARCHIVE|DIR [--data NEWDIR] [--at TIME]",
		Short: "Restore a cluster's state at a given time into a new one-node cluster, and list later orders",
		Long: "Restore a cluster's state at a given time into a new one-node cluster. Its events are paused.\n" +
			"API keys keep their latest state. Later changes to orders are listed, so that payments can be settled.",
		Example: "  parterre restore --from file:///mnt/backup --node n1 --data /var/lib/parterre \\\n" +
			"    --at 2027-03-01T20:04:00Z -o csv > later.csv",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			untilMillis, err := c.readFlags()
			if err != nil {
				return err
			}
			if err := c.readKeyFlags(cmd.Flags()); err != nil {
				return err
			}
			return cli.Fail(cli.ExitFailure, c.run(cmd.Context(), std, untilMillis))
		},
	}

	f := cmd.Flags()
	f.StringVar(&c.from, "from", "", "archive, as 'serve --archive' names it, or data directory of a stopped node")
	f.StringVar(&c.dir, "data", "", "new data directory, empty or not yet created (default: only list later orders)")
	f.StringVar(&c.at, "at", "", "time: 20:04 means the most recent 20:04, local time (default: the end of the log)")
	f.IntSliceVar(&c.partitions, "partition", nil,
		"set only these partitions back to --at; the others keep everything (default: all go back)")
	f.StringVarP(&c.format, "output", "o", "table", "how later orders are listed: table, csv or json")
	c.sheet.Register(f)
	c.registerNode(cmd, "the directory's node")
	node.RegisterArchiveKeys(f, &c.access.archiveKeyFile)
	c.access.registerRecoveryKey(f)
	_ = cmd.MarkFlagRequired("from") // the flag exists
	return cmd
}

// readFlags checks --output, --partition and --at. It returns the time of --at, or 0 without that flag.
func (c *restoreConfig) readFlags() (untilMillis int64, _ error) {
	if c.format != "table" && c.format != "csv" && c.format != "json" {
		return 0, fmt.Errorf("--output: %q is neither table, csv nor json", c.format)
	}
	if c.at == "" && len(c.partitions) > 0 {
		return 0, errors.New("--partition needs --at: name the time to which it goes back")
	}
	if c.at == "" {
		return 0, nil
	}

	at, err := ctl.ParseMoment(c.at, time.Now())
	if err != nil {
		return 0, err
	}
	return at.UnixMilli(), nil
}

// readKeyFlags checks the flags that name keys. For an archive it also fills in those that were left out, from this
// host's settings. So the new data directory is encrypted with the keys that this host's node expects.
func (c *restoreConfig) readKeyFlags(f *pflag.FlagSet) error {
	if !c.fromArchive() {
		if c.access.recoveryKeyFile != "" {
			return node.FlagError(recoveryKeyFlag,
				"it opens an archive, and --from names a data directory: write file:///… for an archive")
		}
		return nil
	}

	c.access.encryptionKeyFile = c.encryptionKeyFile
	c.access.defaultToNodeKeys(f, c.from)
	if !f.Changed(node.EncryptionKeySetting) {
		c.encryptionKeyFile = cmp.Or(c.encryptionKeyFile, settingsWithKeysFor(c.from)[node.EncryptionKeySetting])
	}
	return nil
}

// run restores the state at untilMillis; 0 = at the end of the log. Standard output gets only the list of later orders,
// so that it can go into a file.
func (c *restoreConfig) run(ctx context.Context, std cli.Streams, untilMillis int64) error {
	keys, err := node.LoadEncryptionKeys(c.encryptionKeyFile)
	if err != nil {
		return err
	}

	remains, err := c.open(ctx, std, keys)
	if err != nil {
		return err
	}
	defer remains.Close()
	// An archive belongs to no node, so it gives no default for --node.
	if c.dir != "" && c.node == "" && remains.Node() == "" {
		return fmt.Errorf("name this machine's node with --node, as %s", remains.Members()[0].Node)
	}

	var later laterOrders
	options := cluster.RebuildOptions{UntilMillis: untilMillis, Only: c.partitions, OnLater: later.collect}
	if !c.fromArchive() { // an archive reports the progress itself
		options.OnProgress = progressPrinter(std.Err)
	}
	all, err := remains.Rebuild(options)
	if err != nil {
		err = withRestoreAdvice(err, c.from)
		return withKeyAdvice(err)
	}
	defer cluster.CloseRebuilt(all)
	if err := errors.Join(printRebuilt(std.Err, all), later.err); err != nil {
		return err
	}

	if c.dir != "" {
		if err := c.foundPaused(ctx, std.Err, remains, all, keys); err != nil {
			return err
		}
	}

	err = c.reportLaterOrders(std, &later, all, untilMillis)
	c.reportOtherClusters(ctx, std.Err, remains.Cluster())
	return err
}

// reportLaterOrders lists the later orders on standard output. Before that, it says on standard error which orders the
// list may lack.
func (c *restoreConfig) reportLaterOrders(
	std cli.Streams, later *laterOrders, all []*cluster.Rebuilt, untilMillis int64,
) error {
	for p, r := range all {
		if r.Later != nil { // the error that ended the reading of the later entries
			fmt.Fprintf(std.Err, "LATER ORDERS OF PARTITION %d ARE NOT ALL LISTED: %v\n", p, r.Later)
		}
	}
	fmt.Fprintf(std.Err, "\nChanges of orders that came later: %d\n", len(later.changes))
	c.printEnd(std.Err, all, untilMillis)

	if c.format == "csv" {
		return c.sheet.Write(std.Out, func(out io.Writer) error { return later.print(out, c.format) })
	}
	return later.print(std.Out, c.format)
}

// foundPaused founds the new cluster, which means that it writes its data directory. The events are paused, so that
// nothing is sold before later orders are settled.
func (c *restoreConfig) foundPaused(
	ctx context.Context, out io.Writer, r *cluster.Remains, all []*cluster.Rebuilt, keys *disk.Keys,
) error {
	self, err := c.firstMember(ctx, out, r)
	if err != nil {
		return err
	}
	successor := cluster.Successor{Dir: c.dir, Self: self, Keys: keys, Pause: true}
	if err := c.found(out, r, all, successor, node.Unfenced{IsPaused: true}); err != nil {
		return err
	}

	fmt.Fprintln(out, "\nUnless this is a rehearsal, never start the former nodes on their data again: if no backup "+
		"address\nstops them, they sell the same seats a second time.")
	if keys == nil {
		fmt.Fprintf(out, "%s has the orders and the former cluster's signing keys, unencrypted: after a rehearsal, "+
			"erase it.\n", c.dir)
	}

	return printHowToSellAgain(out, pausedEvents(all))
}

// lostChangesAdvice must come before any command that puts events on sale, since operators follow the output in order.
const lostChangesAdvice = "If you have a relay, run `parterre-relay rejoin` before you start it.\n" +
	"If fans resell tickets, their last withdrawals may be lost. So an event with open offers stays off sale until\n" +
	"you have withdrawn them. Repeat its lost sales first, and then run `parterre order withdraw EVENT --all`.\n" +
	"`parterre event offers on EVENT` then lets the fans offer their tickets again."

// printHowToSellAgain prints the steps that are due before the sale reopens, and then the command that reopens it.
func printHowToSellAgain(out io.Writer, paused []string) error {
	fmt.Fprintf(out, "\n%s\n", lostChangesAdvice)
	if len(paused) == 0 {
		return nil
	}

	_, err := fmt.Fprintf(out,
		"The events below were on sale, and are paused. With a shop, run parterre-shop recover, and repeat any rejoin.\n"+
			"After the steps above, this puts them on sale again, on a node's machine:\n"+
			"  parterre event state on_sale %s\n", strings.Join(paused, " "))
	return err
}

// pausedEvents returns the events that the founding of the new cluster took off sale. The result is never nil.
func pausedEvents(all []*cluster.Rebuilt) []string {
	paused := []string{}
	for _, one := range all {
		paused = append(paused, one.Paused...)
	}
	return paused
}

// open opens the former cluster's data. dataKeys are the keys of a data directory.
func (c *restoreConfig) open(ctx context.Context, std cli.Streams, dataKeys *disk.Keys) (*cluster.Remains, error) {
	if !c.fromArchive() {
		c.sourceDirs = []string{c.from}
		return cluster.OpenRemains(c.sourceDirs, dataKeys, newWarningLog(std))
	}

	if err := archive.CheckAddress(c.from); err != nil {
		return nil, err
	}

	var err error
	if c.chosen, err = c.access.openOne(ctx, std.Err, c.from); err != nil {
		return nil, err
	}
	return cluster.OpenArchive(ctx, c.chosen.address, c.chosen.keys, newWarningLog(std))
}

// reportOtherClusters names the other clusters at the address whose orders are neither restored nor listed.
func (c *restoreConfig) reportOtherClusters(ctx context.Context, out io.Writer, restoredID string) {
	// Without --data, the operator may be listing a former cluster's orders. The report would then name the cluster
	// that is selling, as if its valid orders had to be refunded.
	if c.dir == "" {
		return
	}

	parent, id := backupAddress(c.chosen.address).split()
	if id != restoredID { // --from names a data directory, or an address with only this cluster
		return
	}

	report := leftOutReport{out: out, address: parent, keyFlags: c.access.keyFlags()}
	report.print(ctx, c.chosen.among, id)
}

func (c *restoreConfig) fromArchive() bool { return strings.Contains(c.from, "://") }

// printEnd prints three warnings about the end of the log that are easy to miss. An --at after that end excludes
// nothing. The log's time may be ahead of the clock. An archive lacks the last orders of nodes that were killed, and a
// data directory may be an older copy.
func (c *restoreConfig) printEnd(out io.Writer, all []*cluster.Rebuilt, untilMillis int64) {
	newest := int64(0)
	for _, r := range all {
		newest = max(newest, r.NewestMillis)
	}

	hasUnreadEntries := slices.ContainsFunc(all, func(r *cluster.Rebuilt) bool { return r.Later != nil })
	if untilMillis >= newest && !hasUnreadEntries {
		fmt.Fprintf(out, "--at leaves nothing out: the newest surviving data is from %s.\n", formatMoment(newest))
	}

	if ahead := time.Until(time.UnixMilli(newest)); ahead > maxAhead {
		fmt.Fprintf(out, "THE LOG TIME IS %s AHEAD of this machine's clock. --at leaves out every order since it went ahead.\n"+
			"To keep them, restore without --at, start the nodes, and run: parterre member set-time-back\n",
			ahead.Round(time.Second))
	}

	if c.fromArchive() {
		fmt.Fprintf(out, "THE ARCHIVE ENDS AT %s. Later orders are not listed. They may be in the data directories of\n"+
			"the former nodes, or in a cluster that was made from this one: 'parterre backup list' shows all clusters.\n"+
			"If a directory survives, list its orders too: parterre restore --from DIR --at %s\n",
			formatMoment(newest), c.suggestedAt(newest))
		return
	}

	fmt.Fprintf(out, "THIS DATA DIRECTORY ENDS AT %s. This command knows nothing after that time.\n"+
		"If the cluster has an archive, it may have later orders: 'parterre restore --from ARCHIVE' prints its end.\n"+
		"Unless the archive ends earlier, restore the archive instead, or a seat could be sold twice.\n",
		formatMoment(newest))
}

// suggestedAt returns the value of --at with which a second restore lists the orders of a surviving data directory. The
// value is quoted for a shell if necessary.
func (c *restoreConfig) suggestedAt(archiveEndMillis int64) string {
	if c.at == "" || len(c.partitions) > 0 { // the orders up to the archive's end are restored or listed
		return formatMoment(archiveEndMillis)
	}
	if strings.ContainsFunc(c.at, unicode.IsSpace) {
		return "'" + c.at + "'"
	}
	return c.at
}

// laterOrders are the changes of orders that a restored cluster does not have.
type laterOrders struct {
	changes []client.Change
	err     error
}

// collect adds an entry's changes of orders to the list.
func (l *laterOrders) collect(index uint64, nowMillis int64, changes []byte) {
	entry := &journal.Entry{Index: index, NowMillis: nowMillis, Changes: changes}
	const allEvents = ""
	err := actors.EachChange(changes, allEvents, func(event string, record *seatmap.Change) {
		// The way through JSON gives the change the form that it has in the API.
		var change client.Change
		if err := json.Unmarshal(httpapi.EncodeChange(event, entry, record), &change); err != nil {
			l.err = errors.Join(l.err, err)
			return
		}

		needsNoSettling := change.Type == client.ChangeOrderMoved || change.Type == client.ChangeOrderMetadata
		isOffer := change.Seller != nil // after a lost withdrawal, a ticket is on offer against its owner's will
		if isOffer || strings.HasPrefix(change.Type, "order.") && !needsNoSettling {
			l.changes = append(l.changes, change)
		}
	})
	l.err = errors.Join(l.err, err)
}

func (l *laterOrders) print(out io.Writer, format string) error {
	slices.SortStableFunc(l.changes, func(a, b client.Change) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Event, b.Event), cmp.Compare(a.Revision, b.Revision))
	})

	switch format {
	case "json":
		return ctl.PrintJSON(out, append([]client.Change{}, l.changes...)) // no changes are [], not null
	case "csv":
		w := csv.NewWriter(out)
		// w.Error reports a failure.
		_ = w.Write([]string{"at", "type", "event", "order", "buyer", "reference", "price", "fees", "places", "resold"})
		for i := range l.changes {
			c := sellerAsOrder(l.changes[i])
			c.Buyer = ctl.NoFormula(c.Buyer)
			c.Reference = ctl.NoFormula(c.Reference)
			_ = w.Write(laterOrderRow(&c))
		}
		w.Flush()
		return w.Error()
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "TIME\tWHAT\tEVENT\tORDER\tBUYER\tREFERENCE\tPRICE\tFEES\tPLACES\tRESOLD")
	for i := range l.changes {
		c := sellerAsOrder(l.changes[i])
		fmt.Fprintln(table, strings.Join(laterOrderRow(&c), "\t"))
	}
	return table.Flush()
}

// sellerAsOrder returns an offer or a withdrawal with its seller in the fields of an order, and other changes as they are.
func sellerAsOrder(c client.Change) client.Change {
	if c.Seller != nil {
		c.Order = c.Seller.Order
		c.Buyer = c.Seller.Buyer
		c.Reference = c.Seller.Reference
	}
	return c
}

// laterOrderRow returns the row for a change. The price is the cost of its places minus the cost of returned places.
// The fees are the order's total fees after the change.
func laterOrderRow(c *client.Change) []string {
	var price, fees int64
	var places []string
	for i := range c.Places {
		p := &c.Places[i]
		amount := p.Price * int64(max(1, p.Quantity))
		isSold, wasSold := p.Is == "sold", p.Was == "sold"
		switch {
		case c.Seller != nil: // an offer or a withdrawal moves no money
		case isSold && !wasSold:
			price += amount
		case wasSold && !isSold, c.Type == client.ChangeOrderCancelled: // an offered ticket's place was not sold
			price -= amount
		}
		places = append(places, p.Seat+p.Table+p.Area+":"+p.Is) // only one of the three names is set
	}

	for _, fee := range c.Fees {
		fees += fee.Amount
	}

	resold := ""
	if c.Resold {
		resold = "true"
	}

	return []string{
		c.At.UTC().Format(time.RFC3339Nano), c.Type, c.Event, c.Order, c.Buyer, c.Reference,
		strconv.FormatInt(price, 10), strconv.FormatInt(fees, 10), strings.Join(places, " "), resold,
	}
}
