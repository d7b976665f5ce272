package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file decides which cluster's archive a restore takes, and with which keys. A backup address can hold several
// clusters, and anybody with its credentials can add one. An hourly copy cannot be forged that way, so the restore
// trusts the cluster id and the keys in the copy. A "plain" archive is not encrypted. A cluster is "replaced" once a
// restore has made its successor, and a "rehearsal" is a restore that was made only as a test.

// copiedKeyFiles has the names that the files of these settings get in a copy.
var copiedKeyFiles = map[string]string{
	node.ArchiveKeySetting: offsite.ArchiveKeys, node.EncryptionKeySetting: offsite.EncryptionKeys,
}

// plainArchiveWarning warns before a plain archive is taken. An attacker can delete newer copies, and leave an old copy
// from before the encryption.
const plainArchiveWarning = "THIS ARCHIVE IS NOT ENCRYPTED, so anybody who could write to the address may have " +
	"changed it.\nIf you have encrypted the archive since this copy was sent, do not use the result."

// serverCopy is an hourly copy at a backup address.
type serverCopy struct {
	place   offsite.Place
	name    offsite.Name
	content *offsite.Copy
}

// copiedKeys returns the archive's keys from the key files in the copy.
func (c *serverCopy) copiedKeys() (all []*disk.Keys, _ error) {
	for setting, name := range copiedKeyFiles {
		if c.content.Settings[setting] == "" {
			continue
		}

		keys, err := disk.ParseKeys(c.content.Content(name))
		if err != nil {
			return nil, fmt.Errorf("the file of %s: %w", setting, err)
		}
		all = append(all, keys)
	}
	return all, nil
}

// openedCopy is a copy that the recovery key has opened. The credentials of its address are not enough to forge a copy,
// so a restore believes the copy, and not the archive beside it. The content is nil if no copy could be read.
type openedCopy struct {
	serverCopy
	key       *age.X25519Identity
	givenKeys *disk.Keys // the keys that the operator has named beside the recovery key; nil = none
}

// keysOf returns the keys of a cluster's archive. It returns nil only if that archive is plain, and the copy agrees.
func (c *openedCopy) keysOf(ctx context.Context, id string) (*disk.Keys, error) {
	// The archive's key is derived from the public half of the recovery key. derived is the text of a key file and ends
	// in a newline, so the recovery key itself is appended as a second key.
	derived, err := deriveArchiveKey(c.key.Recipient())
	if err != nil {
		return nil, err
	}
	ofRecovery, err := disk.ParseKeys([]byte(derived + c.key.String()))
	if err != nil {
		return nil, err
	}
	keys := disk.JoinKeys([]*disk.Keys{ofRecovery, c.givenKeys})
	if c.content == nil {
		return keys, nil
	}

	// The error is ignored: since release 1.1.0 the recovery key alone opens the archive, so a damaged key file in the
	// copy need not stop a restore.
	copied, _ := c.copiedKeys()
	keys = disk.JoinKeys(append(copied, keys))
	if server.Settings(c.content.Settings).EncryptsArchive() {
		return keys, nil
	}

	// The copy says that the archive is plain. Partition 0 is tried without keys, to see whether that is still so.
	_, err = archive.CheckKeys(ctx, c.place.Store, id, 0)
	if errors.Is(err, archive.ErrEncrypted) { // this cluster was made after the copy, and encrypts
		return keys, nil
	}
	return nil, err
}

// namedCluster returns the cluster that the copy names. It refuses if that cluster is missing or replaced, or if
// another cluster may have later sales, or has run beside it: only the operator can tell a successor from a rehearsal.
// howToName ends that refusal, such as "with --cluster ID".
func (c *openedCopy) namedCluster(
	ctx context.Context, out io.Writer, found []archive.Cluster, howToName string,
) (archive.Cluster, error) {
	var usable []archive.Cluster
	for _, one := range found {
		isUsable, err := c.isUsable(ctx, out, one.ID)
		if err != nil {
			return archive.Cluster{}, err
		}
		if isUsable {
			usable = append(usable, one)
		}
	}

	i := slices.IndexFunc(usable, func(one archive.Cluster) bool { return c.isOfCluster(one.ID) })
	if i < 0 {
		return archive.Cluster{}, clusterChoiceError(c.whyNoCluster(), usable, howToName)
	}

	named := usable[i]
	mayFollow := slices.ContainsFunc(usable, func(other archive.Cluster) bool { return c.mayFollow(other, named) })
	if mayFollow || hasUsableAncestorGoneOn(found, usable, named) {
		problem := fmt.Sprintf("the copy %s names the cluster %s, but another cluster may be later, or ran at the "+
			"same time", c.name, named.ID)
		return archive.Cluster{}, clusterChoiceError(problem, usable, howToName)
	}
	return named, nil
}

// hasUsableAncestorGoneOn reports whether a usable ancestor has entries that the named cluster lacks. It may have sold
// them while that cluster was running, but could not archive yet, and so the times of the two need not overlap.
func hasUsableAncestorGoneOn(all, usable []archive.Cluster, named archive.Cluster) bool {
	return slices.ContainsFunc(ancestorsThatWentOn(all, named), func(ancestor leftOut) bool {
		_, isUsable := clusterWithID(usable, ancestor.ID)
		return isUsable
	})
}

// whyNoCluster returns the reason why the copy leads to no usable cluster.
func (c *openedCopy) whyNoCluster() string {
	switch {
	case c.content == nil:
		return "the address has no hourly copy, which would name the cluster"
	case c.content.Cluster == "":
		return fmt.Sprintf("the copy %s names no cluster", c.name)
	}
	return fmt.Sprintf("the copy %s names the cluster %s, whose archive is missing or replaced",
		c.name, c.content.Cluster)
}

// clusterChoiceError returns the error that asks the operator to choose among the usable clusters.
func clusterChoiceError(problem string, usable []archive.Cluster, howToName string) error {
	if len(usable) == 0 {
		return errors.New(problem + ", and no other cluster there can be restored")
	}

	var lines strings.Builder
	for _, one := range usable {
		fmt.Fprintf(&lines, "  %s\n", one.Summary())
	}
	return fmt.Errorf("%s. The address has:\n%sAfter `parterre recover` or a restore, the "+
		"later cluster is the right one. A rehearsal's or a stranger's is not.\n"+
		"Name the cluster that has sold your tickets, %s.\nThe restore then says how to list the orders of the others",
		problem, &lines, howToName)
}

// isOfCluster reports whether the copy was sent by a host of the cluster with this id.
func (c *openedCopy) isOfCluster(id string) bool { return c.content != nil && c.content.Cluster == id }

// mayFollow reports whether another cluster was made from the named cluster, or may have run after that began, or after
// the copy was sent.
func (c *openedCopy) mayFollow(other, named archive.Cluster) bool {
	if other.ID == named.ID {
		return false
	}

	// Times alone cannot tell: a cluster that went back has earlier times, and a change of API keys has none.
	isSuccessor := slices.Contains(other.Ancestors(), named.ID)
	hasNoTimeOfItsOwn := isOnOtherBranch(other, named) && other.Began().IsZero()
	if isSuccessor || hasNoTimeOfItsOwn {
		return true
	}

	began := earlierOf(named.Began(), named.Newest())
	return other.Newest().After(began) || other.Newest().After(c.name.At)
}

// isUsable reports whether a restore could take a cluster. It tells the operator why it skips one, unless it is
// replaced.
func (c *openedCopy) isUsable(ctx context.Context, out io.Writer, id string) (bool, error) {
	isReplaced, err := c.place.IsReplaced(ctx, c.key.Recipient(), id, offsite.WholeCluster)
	if err != nil {
		return false, err
	}
	if isReplaced {
		return false, nil
	}
	if c.isOfCluster(id) { // this one is never skipped, so that the restore itself reports what is wrong with it
		return true, nil
	}

	isUnfinished, err := c.place.IsUnfinished(ctx, c.key.Recipient(), id)
	if err != nil {
		return false, err
	}
	if isUnfinished {
		fmt.Fprintf(out, "Skipping the cluster %s of an unfinished restore. If it has sold anything, name it instead.\n", id)
		return false, nil
	}

	keys, err := c.keysOf(ctx, id)
	if err != nil {
		return false, err
	}
	return opensCluster(ctx, out, archive.Encrypted(c.place.Store, keys), id)
}

// opensCluster reports whether a store has objects of a cluster, and the keys for them. It tries partition 0, which
// every cluster has, and warns if the keys do not fit.
func opensCluster(ctx context.Context, warnings io.Writer, store archive.Store, id string) (bool, error) {
	hasObjects, err := archive.CheckKeys(ctx, store, id, 0)
	switch {
	case errors.Is(err, archive.ErrNotEncrypted):
		fmt.Fprintf(warnings,
			"Skipping the cluster %s: its archive is not encrypted. If it is a former cluster of yours, %s.\n",
			id, plainArchiveAdvice)
	case errors.Is(err, archive.ErrEncrypted):
		fmt.Fprintf(warnings, "Skipping the cluster %s: this installation's keys do not open its archive.\n", id)
	default:
		return hasObjects, err
	}
	return false, nil
}
