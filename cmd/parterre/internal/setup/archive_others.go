package setup

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/raftlog/archive"
)

// This file compares the clusters at one backup address. A restore takes one of them, and so leaves out the orders that
// only its "relatives" have: the clusters that it was made from, and all others that were made from those or from it.
// The comparison needs neither keys nor marks, so it is the same for every command.

// leftOut is a relative whose orders after a moment are not restored.
type leftOut struct {
	archive.Cluster
	after time.Time
}

// findLeftOut returns the relatives of the restored cluster that may have orders which it lacks. The moment to which it
// goes back does not matter: that lies in its own archive, whose later orders the restore lists.
func findLeftOut(all []archive.Cluster, restored archive.Cluster) []leftOut {
	found := ancestorsThatWentOn(all, restored)
	for _, other := range all {
		if isOnOtherBranch(other, restored) && !other.Newest().IsZero() {
			found = append(found, leftOut{Cluster: other, after: earlierOf(readableFrom(other), other.Newest())})
		}
	}
	return found
}

// ancestorsThatWentOn returns the ancestors that have entries after the state from which their successor was made.
func ancestorsThatWentOn(all []archive.Cluster, restored archive.Cluster) (found []leftOut) {
	left := departures{}
	left.add(restored)
	for _, id := range restored.Ancestors() {
		ancestor, isThere := clusterWithID(all, id)
		if !isThere {
			continue
		}

		if at, wentOn := left.firstDifference(ancestor); wentOn {
			found = append(found, leftOut{Cluster: ancestor, after: laterOf(at, readableFrom(ancestor))})
		}
		left.add(ancestor)
	}
	return found
}

// departures has, for each partition, the log time at which a line of successors has left its ancestor's log. These
// times differ after `restore --partition`, or if a survivor had lagged. A zero time is before the first dated entry.
type departures map[int]time.Time

// add takes the oldest states of one more cluster of that line into account.
func (d departures) add(c archive.Cluster) {
	for p, extent := range c.Extents() {
		at, isKnown := d[p]
		beginsWithSnapshot := extent.First > 0
		if beginsWithSnapshot && (!isKnown || extent.From.Before(at)) {
			d[p] = extent.From
		}
	}
}

// firstDifference returns the earliest departure after which the ancestor has entries in the same partition.
func (d departures) firstDifference(ancestor archive.Cluster) (first time.Time, found bool) {
	for p, extent := range ancestor.Extents() {
		at, isKnown := d[p]
		if isKnown && extent.To.After(at) && (!found || at.Before(first)) {
			first, found = at, true
		}
	}
	return first, found
}

// readableFrom returns the earliest moment to which all partitions of a cluster can be restored.
func readableFrom(c archive.Cluster) time.Time {
	from := time.UnixMilli(1) // a restore takes 0 for the end of the log
	for _, extent := range c.Extents() {
		from = laterOf(from, extent.From)
	}
	return from
}

func clusterWithID(all []archive.Cluster, id string) (archive.Cluster, bool) {
	i := slices.IndexFunc(all, func(c archive.Cluster) bool { return c.ID == id })
	if i < 0 {
		return archive.Cluster{}, false
	}
	return all[i], true
}

// lineageOf returns the ids of a cluster and of its ancestors.
func lineageOf(c archive.Cluster) []string { return append([]string{c.ID}, c.Ancestors()...) }

func areRelated(a, b archive.Cluster) bool {
	return slices.ContainsFunc(lineageOf(a), func(id string) bool { return slices.Contains(lineageOf(b), id) })
}

// isOnOtherBranch reports whether other is a relative of c, but neither c itself nor an ancestor.
func isOnOtherBranch(other, c archive.Cluster) bool {
	return areRelated(other, c) && !slices.Contains(lineageOf(c), other.ID)
}

// earlierOf returns the earlier time. A zero time is unknown, so the other one counts.
func earlierOf(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// ranAtOnce reports whether each of two clusters has an entry from after the other began.
func ranAtOnce(a, b archive.Cluster) bool {
	haveRun := !a.Began().IsZero() && !b.Began().IsZero()
	return haveRun && a.Newest().After(b.Began()) && b.Newest().After(a.Began())
}

// warnOfClustersAtOnce prints a warning for each two relatives that ran at the same time.
func warnOfClustersAtOnce(warnings io.Writer, all []archive.Cluster) {
	for i, a := range all {
		for _, b := range all[i+1:] {
			if areRelated(a, b) && ranAtOnce(a, b) {
				fmt.Fprintf(warnings, "warning: the clusters %s and %s ran at the same time, and may have sold the same "+
					"seats. A restore takes only one: see the manual's page \"Which cluster is restored\"\n", a.ID, b.ID)
			}
		}
	}
}

// leftOutReport tells the operator which orders at an address a restore leaves out, and how to list them.
type leftOutReport struct {
	out      io.Writer
	address  backupAddress // without a cluster's id
	keyFlags []string      // the arguments with which `parterre restore` opens the address
}

// print prints the report for the restored cluster with this id. found has the clusters at the address, or is nil if
// the operator has named the cluster, so that they were not listed yet.
func (r leftOutReport) print(ctx context.Context, found []archive.Cluster, id string) {
	if found == nil {
		var err error
		// Another cluster's damaged archive must not prevent this restore.
		if _, found, err = archive.FindAll(ctx, string(r.address)); err != nil {
			fmt.Fprintf(r.out, "warning: other clusters at this address may have orders, and cannot be listed: %v\n", err)
			return
		}
	}

	restored, _ := clusterWithID(found, id) // a cluster that is not there has no relatives
	relatives := findLeftOut(found, restored)
	if len(relatives) == 0 {
		return
	}

	fmt.Fprintf(r.out, "OTHER CLUSTERS MAY HAVE ORDERS THAT %s LACKS.\n"+
		"List them, unless you have settled them already, or they are a rehearsal's:\n", id)
	for _, one := range relatives {
		fmt.Fprintf(r.out, "  %s", one.Summary())
		if ranAtOnce(one.Cluster, restored) {
			fmt.Fprint(r.out, ", which ran at the same time")
		}
		fmt.Fprintf(r.out, ":\n    %s\n", r.listCommand(one))
	}
	fmt.Fprintln(r.out, "A list can include orders that were restored, so look each one up before you refund it.")
}

// listCommand returns the command that lists the orders that are left out.
func (r leftOutReport) listCommand(one leftOut) string {
	words := []string{"parterre", "restore", "--from", r.address.forCluster(one.ID)}
	words = append(words, "--at", formatMoment(one.after.UnixMilli()))
	words = append(words, r.keyFlags...)

	for i, word := range words {
		words[i] = quoteForShell(word)
	}
	return strings.Join(words, " ")
}

func quoteForShell(word string) string {
	if !strings.ContainsAny(word, " \t\n'\"\\$`&|;<>()*?[]{}#~!") {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
