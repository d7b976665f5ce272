package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file chooses the cluster and the keys with which `restore` and `backup` open an archive. One backup address can
// hold the archives of several clusters, each in a folder named by its id, since every restore makes a new cluster. The
// keys come from flags, from this host's node, or from the recovery key. With the recovery key, the newest hourly copy
// says which cluster is the right one. A "plain" archive is not encrypted, and its keys are nil.

const (
	recoveryKeyFlag = "recovery-key-file"
	// inThePath completes the messages that tell the operator how to name a cluster's id.
	inThePath = "as the last part of the address's path"
)

// archiveAccess has the files of keys with which `restore` and `backup` open an archive.
type archiveAccess struct {
	archiveKeys, encryptionKeys, recoveryKey string

	areOwnKeys bool   // the keys are those of this host's node
	ownData    string // that node's data directory, if areOwnKeys is set
}

// openedArchive is a cluster's archive, in a store that has its keys.
type openedArchive struct {
	archive.Cluster
	store archive.Store
}

func (a *archiveAccess) registerRecoveryKey(f *pflag.FlagSet) {
	f.StringVar(&a.recoveryKey, recoveryKeyFlag, "",
		"file with the recovery key that 'parterre setup' has printed, which opens the archive on any machine")
}

// settingsOfNodeAt returns the settings of this host's node if the address is that node's, or else nil.
func settingsOfNodeAt(address string) server.Settings {
	settings, _ := server.ReadSettings(server.NodeSettings) // most machines have no such file
	own := backupAddress(settings["archive"])
	above, _ := backupAddress(address).split() // the address may end with a cluster's id

	isOwn := own.isSet() && (own.isSameAs(above) || own.isSameAs(backupAddress(address)))
	if !isOwn {
		return nil
	}
	return settings
}

// defaultToOwnKeys takes the keys of this host's node if the address is that node's. A flag wins, even if it is empty.
func (a *archiveAccess) defaultToOwnKeys(f *pflag.FlagSet, address string) {
	if a.recoveryKey != "" { // that key must work when the node's files are lost
		return
	}

	settings := settingsOfNodeAt(address)
	if !f.Changed(node.ArchiveKeySetting) {
		a.archiveKeys = cmp.Or(a.archiveKeys, settings[node.ArchiveKeySetting])
	}
	if !f.Changed(node.EncryptionKeySetting) {
		a.encryptionKeys = cmp.Or(a.encryptionKeys, settings[node.EncryptionKeySetting])
	}
	if settings.EncryptsArchive() {
		a.areOwnKeys = true
		a.ownData = settings.Data()
	}
}

// keys returns the keys that the flags name, without the recovery key.
func (a *archiveAccess) keys() (*disk.Keys, error) {
	settingsFile := ""
	if a.areOwnKeys {
		settingsFile = server.NodeSettings
	}
	return node.LoadArchiveKeys(a.archiveKeys, a.encryptionKeys, settingsFile)
}

// openOne returns the address and the keys of the one cluster that an address stands for. With the recovery key, that
// is the cluster which the newest copy names, unless the address names a cluster.
func (a *archiveAccess) openOne(ctx context.Context, warnings io.Writer, address string) (string, *disk.Keys, error) {
	if a.recoveryKey == "" {
		keys, err := a.keys()
		return address, keys, err
	}

	store, found, err := archive.FindAll(ctx, address)
	if err != nil {
		return "", nil, err
	}
	isNamed := namesCluster(address, found)
	newest, err := a.openNewestCopy(ctx, warnings, store, isNamed)
	if err != nil {
		return "", nil, err
	}

	one := found[0]
	if !isNamed {
		one, err = newest.namedCluster(ctx, warnings, found, inThePath)
		if err != nil {
			return "", nil, err
		}
		address = backupAddress(address).below(one.ID)
	}

	keys, err := newest.keysOf(ctx, one.ID)
	if err != nil {
		return "", nil, err
	}
	if keys == nil {
		fmt.Fprintln(warnings, unprovenArchive)
	}
	return address, keys, nil
}

// namesCluster reports whether an address ends with the id of the one cluster that was found there.
func namesCluster(address string, found []archive.Cluster) bool {
	_, id := backupAddress(address).split()
	return id == found[0].ID
}

// openAll returns the clusters at an address. If it is known which cluster must be there, openAll skips other clusters
// that the keys do not open. It returns the clusters together with an error in two cases: the expected cluster is
// missing, or the recovery key finds no copy that names a cluster.
func (a *archiveAccess) openAll(ctx context.Context, warnings io.Writer, address string) ([]openedArchive, error) {
	store, found, err := archive.FindAll(ctx, address)
	if err != nil {
		return nil, err
	}

	// wanted is the id of the cluster that must be there, or "" if that is unknown.
	isNamed := namesCluster(address, found)
	wanted, keysOf, err := a.expectedCluster(ctx, warnings, store, found, isNamed)
	if err != nil {
		return nil, err
	}
	if isNamed {
		wanted = found[0].ID
	}

	var all []openedArchive
	hasPlain := false
	for _, one := range found {
		keys, err := keysOf(ctx, one.ID)
		if err != nil {
			return nil, err
		}

		opened := openedArchive{Cluster: one, store: archive.Encrypted(store, keys)}
		if wanted != "" && wanted != one.ID {
			opens, err := opensCluster(ctx, warnings, opened.store, one.ID)
			if err == nil && !opens { // after an error the cluster is kept, and the caller meets that error when it reads
				continue
			}
		}
		all = append(all, opened)
		hasPlain = hasPlain || keys == nil
	}
	if a.recoveryKey != "" && hasPlain {
		fmt.Fprintln(warnings, unprovenArchive)
	}

	switch {
	case wanted == "" && a.recoveryKey != "":
		return all, fmt.Errorf("%s has no hourly copy that names a cluster, so `parterre setup --restore` would fail: run "+
			"`sudo parterre backup send` on a node's host. To check only a cluster's archive, give its id %s",
			address, inThePath)
	case wanted != "" && !slices.ContainsFunc(found, func(one archive.Cluster) bool { return one.ID == wanted }):
		return all, fmt.Errorf("%s has no archive of this installation's cluster %s", address, wanted)
	}
	return all, nil
}

// keysByCluster returns the keys of a cluster's archive, or nil for a plain archive.
type keysByCluster func(ctx context.Context, id string) (*disk.Keys, error)

// expectedCluster returns the id of the cluster that a store must have, or "" if that is unknown, and the function that
// finds each cluster's keys. The id comes from the newest hourly copy if the recovery key is given, and otherwise from
// the data directory of this host's node.
func (a *archiveAccess) expectedCluster(
	ctx context.Context, warnings io.Writer, store archive.Store, found []archive.Cluster, isNamed bool,
) (string, keysByCluster, error) {
	if a.recoveryKey != "" {
		newest, err := a.openNewestCopy(ctx, warnings, store, isNamed)
		if err != nil {
			return "", nil, err
		}
		if isNamed || newest.content == nil || newest.content.Cluster == "" {
			return "", newest.keysOf, nil
		}

		// A check of the backups should also show whether a restore would accept them.
		if _, err := newest.namedCluster(ctx, io.Discard, found, inThePath); err != nil {
			fmt.Fprintf(warnings, "warning: a restore would refuse this address: %v\n", err)
		}
		return newest.content.Cluster, newest.keysOf, nil
	}

	keys, err := a.keys()
	if err != nil {
		return "", nil, err
	}

	var own archive.Cluster
	if a.areOwnKeys {
		own, _ = cluster.ArchivedCluster(a.ownData, "" /* version */) // without a data directory, the id stays ""
	}
	return own.ID, func(context.Context, string) (*disk.Keys, error) { return keys, nil }, nil
}

// openNewestCopy reads each host's newest hourly copy, newest first, until one names a cluster. isNamed means that the
// address ends with a cluster's id. An unreadable copy is then no error, and the result has no content.
func (a *archiveAccess) openNewestCopy(
	ctx context.Context, warnings io.Writer, store archive.Store, isNamed bool,
) (*openedCopy, error) {
	text, err := typed.ReadFile(a.recoveryKey)
	if err != nil {
		return nil, node.FlagError(recoveryKeyFlag, "%w", err)
	}
	key, err := parseRecoveryKey(string(text))
	if err != nil {
		return nil, node.FlagError(recoveryKeyFlag, "%w", err)
	}
	given, err := a.keys()
	if err != nil {
		return nil, err
	}

	c := &openedCopy{serverCopy: serverCopy{place: offsite.Place{Store: store}}, key: key, givenKeys: given}
	owner, err := c.place.Owner(ctx, key.Recipient())
	if err != nil {
		return nil, err
	}
	if owner == offsite.AnotherInstallation {
		return nil, node.FlagError(recoveryKeyFlag,
			"this recovery key is not that of the backups: check the key and the address's path")
	}

	names, err := c.place.Names(ctx, time.Now())
	if err != nil {
		return nil, err
	}
	for _, name := range newestOfEach(names, 1) {
		content, err := c.place.Read(ctx, name, key, nil) // nil skips the shop's database
		if err != nil && isNamed {
			// An older copy is no substitute: it may be from before the encryption, and so admit a plain archive.
			fmt.Fprintf(warnings, "warning: going on without the copy %s, which cannot be read: %v\n", name, err)
			c.content = nil
			return c, nil
		}
		if err != nil {
			return nil, fmt.Errorf("the copy %s cannot be read: %w\nTry again. If it is damaged, give the cluster's id %s: "+
				"`parterre backup list` without keys shows the ids", name, err, inThePath)
		}

		c.name = name
		c.content = content
		if content.Cluster != "" {
			break
		}
	}
	return c, nil
}

// withKeyAdvice adds the remedy to an error about an archive's keys.
func withKeyAdvice(err error) error {
	switch {
	case errors.Is(err, archive.ErrEncrypted):
		return fmt.Errorf("%w\nPut the recovery key into a file, and add --%s FILE. For a cluster without a recovery key, "+
			"name its key file with --%s or --%s", err, recoveryKeyFlag, node.ArchiveKeySetting, node.EncryptionKeySetting)
	case errors.Is(err, archive.ErrNotEncrypted):
		return fmt.Errorf("%w\nAnybody with the address's credentials may have written it. If it is from before "+
			"you encrypted the archive, read it without keys: on a node's host, add --%s=", err, node.ArchiveKeySetting)
	}
	return err
}

// checkKeysFit returns archive.ErrEncrypted or archive.ErrNotEncrypted unless keys, which may be nil, open what each
// partition of a cluster has in a store. hasObjects is false if no partition has anything there.
func checkKeysFit(
	ctx context.Context, store archive.Store, about archive.Cluster, keys *disk.Keys,
) (hasObjects bool, _ error) {
	for n := range about.Partitions {
		has, err := archive.CheckKeys(ctx, archive.Encrypted(store, keys), about.ID, uint32(n))
		if err != nil {
			return has, err
		}
		hasObjects = hasObjects || has
	}
	return hasObjects, nil
}
