package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"
	"github.com/spf13/pflag"

	"github.com/parterre/parterre/actors/typed"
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
	archiveKeyFile, encryptionKeyFile, recoveryKeyFile string

	usesNodeKeys bool   // the keys are those of this host's node
	nodeDataDir  string // that node's data directory, if usesNodeKeys is set
}

func (a *archiveAccess) registerRecoveryKey(f *pflag.FlagSet) {
	f.StringVar(&a.recoveryKeyFile, recoveryKeyFlag, "",
		"file with the recovery key that 'parterre setup' has printed, which opens the archive on any machine")
}

// settingsOfNodeAt returns the settings of this host's node if the address is that node's, or else nil.
func settingsOfNodeAt(address string) server.Settings {
	settings, _ := server.ReadSettings(server.NodeSettings) // most machines have no such file
	nodeAddress := backupAddress(settings["archive"])
	parent, _ := backupAddress(address).split() // the address may end with a cluster's id

	isSame := nodeAddress.isSet() && (nodeAddress.isSameAs(parent) || nodeAddress.isSameAs(backupAddress(address)))
	if !isSame {
		return nil
	}
	return settings
}

// settingsWithKeysFor returns the settings of this host's node if its keys are meant for an address, or else nil. That
// holds for the node's own address, and for its encrypted nightly backups.
func settingsWithKeysFor(address string) server.Settings {
	if !isEncryptedBelow(server.Backups+"/node", backupAddress(address)) {
		return settingsOfNodeAt(address)
	}
	settings, _ := server.ReadSettings(server.NodeSettings) // without that file, the command asks for a key
	return settings
}

// isEncryptedBelow reports whether an address is in a local directory, and has an encrypted backup. Backups from before
// the node had a key are plain, and keys would not open them.
func isEncryptedBelow(dir string, address backupAddress) bool {
	if address.directory() == "" || !isWithin(address.directory(), dir) {
		return false
	}

	ctx := context.Background()
	store, one, err := archive.Find(ctx, string(address))
	if err != nil { // the command meets that error again
		return false
	}
	_, err = archive.CheckKeys(ctx, store, one.ID, 0)
	return errors.Is(err, archive.ErrEncrypted)
}

// defaultToNodeKeys takes the keys of this host's node if they are meant for the address. A flag wins, even if it is
// empty.
func (a *archiveAccess) defaultToNodeKeys(f *pflag.FlagSet, address string) {
	if a.recoveryKeyFile != "" { // that key must work when the node's files are lost
		return
	}

	settings := settingsWithKeysFor(address)
	if !f.Changed(node.ArchiveKeySetting) {
		a.archiveKeyFile = cmp.Or(a.archiveKeyFile, settings[node.ArchiveKeySetting])
	}
	if !f.Changed(node.EncryptionKeySetting) {
		a.encryptionKeyFile = cmp.Or(a.encryptionKeyFile, settings[node.EncryptionKeySetting])
	}
	// A nightly backup may be of a former cluster, so only the node's own address must have the node's cluster.
	if settingsOfNodeAt(address).EncryptsArchive() {
		a.usesNodeKeys = true
		a.nodeDataDir = settings.Data()
	}
}

// loadKeyFiles returns the keys that the flags name, without the recovery key.
func (a *archiveAccess) loadKeyFiles() (*disk.Keys, error) {
	settingsFile := ""
	if a.usesNodeKeys {
		settingsFile = server.NodeSettings
	}
	return node.LoadArchiveKeys(a.archiveKeyFile, a.encryptionKeyFile, settingsFile)
}

// chosenArchive is the archive of the one cluster that an address stands for.
type chosenArchive struct {
	address string
	keys    *disk.Keys
	among   []archive.Cluster // all clusters at the address, if the choice has listed them; else nil
}

// openOne returns the one cluster that an address stands for. With the recovery key, that is the cluster which the
// newest copy names, unless the address names a cluster.
func (a *archiveAccess) openOne(ctx context.Context, warnings io.Writer, address string) (chosenArchive, error) {
	if a.recoveryKeyFile == "" {
		keys, err := a.loadKeyFiles()
		return chosenArchive{address: address, keys: keys}, err
	}

	listing, err := listArchives(ctx, address)
	if err != nil {
		return chosenArchive{}, err
	}
	newestCopy, err := a.openNewestCopy(ctx, warnings, listing)
	if err != nil {
		return chosenArchive{}, err
	}

	chosen := chosenArchive{address: address}
	id := listing.idInAddress
	if id == "" {
		named, err := newestCopy.namedCluster(ctx, warnings, listing.clusters, inThePath)
		if err != nil {
			return chosenArchive{}, err
		}
		id = named.ID
		chosen = chosenArchive{address: backupAddress(address).forCluster(id), among: listing.clusters}
	}

	if chosen.keys, err = newestCopy.keysOf(ctx, id); err != nil {
		return chosenArchive{}, err
	}
	if chosen.keys == nil {
		fmt.Fprintln(warnings, plainArchiveWarning)
	}
	return chosen, nil
}

// keyFlags returns the arguments that give another command the same keys.
func (a *archiveAccess) keyFlags() (args []string) {
	add := func(flag, file string) {
		if file != "" {
			args = append(args, "--"+flag, file)
		}
	}
	add(recoveryKeyFlag, a.recoveryKeyFile)
	add(node.ArchiveKeySetting, a.archiveKeyFile)
	add(node.EncryptionKeySetting, a.encryptionKeyFile)
	return args
}

// openAll returns the archives at an address. It returns them together with an error in two cases: the expected cluster
// is missing, or the recovery key finds no copy that names a cluster.
func (a *archiveAccess) openAll(ctx context.Context, warnings io.Writer, address string) ([]openedArchive, error) {
	listing, err := listArchives(ctx, address)
	if err != nil {
		return nil, err
	}
	warnOfClustersAtOnce(warnings, listing.clusters)

	if a.recoveryKeyFile == "" {
		return a.openAllWithKeyFiles(ctx, warnings, listing)
	}
	return a.openAllWithRecoveryKey(ctx, warnings, listing)
}

// openAllWithKeyFiles expects the cluster that the address names, or else the cluster of the node whose keys are used.
func (a *archiveAccess) openAllWithKeyFiles(
	ctx context.Context, warnings io.Writer, listing *archiveListing,
) ([]openedArchive, error) {
	keys, err := a.loadKeyFiles()
	if err != nil {
		return nil, err
	}

	expectedID := listing.idInAddress
	if expectedID == "" && a.usesNodeKeys {
		own, _ := clusterInDirectory(a.nodeDataDir) // without a data directory, the id stays ""
		expectedID = own.ID
	}

	sameKeysForAll := func(context.Context, string) (*disk.Keys, error) { return keys, nil }
	archives, err := listing.open(ctx, warnings, expectedID, sameKeysForAll)
	if err != nil {
		return nil, err
	}
	if expectedID == "" {
		return archives, nil
	}
	return archives, listing.checkHas(expectedID)
}

// openAllWithRecoveryKey expects the cluster that the address names, or else the cluster of the newest hourly copy.
func (a *archiveAccess) openAllWithRecoveryKey(
	ctx context.Context, warnings io.Writer, listing *archiveListing,
) ([]openedArchive, error) {
	newestCopy, err := a.openNewestCopy(ctx, warnings, listing)
	if err != nil {
		return nil, err
	}

	expectedID := listing.idInAddress
	copyNamesCluster := newestCopy.content != nil && newestCopy.content.Cluster != ""
	if expectedID == "" && copyNamesCluster {
		expectedID = newestCopy.content.Cluster
		// A check of the backups should also show whether a restore would accept them.
		if _, err := newestCopy.namedCluster(ctx, io.Discard, listing.clusters, inThePath); err != nil {
			fmt.Fprintf(warnings, "warning: a restore would refuse this address: %v\n", err)
		}
	}

	archives, err := listing.open(ctx, warnings, expectedID, newestCopy.keysOf)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(archives, func(opened openedArchive) bool { return opened.isPlain }) {
		fmt.Fprintln(warnings, plainArchiveWarning)
	}

	if expectedID == "" {
		return archives, fmt.Errorf("%s has no hourly copy that names a cluster, so `parterre setup --restore` would "+
			"fail: run `sudo parterre backup send` on a node's host. To check only a cluster's archive, give its id %s",
			listing.address, inThePath)
	}
	return archives, listing.checkHas(expectedID)
}

// openNewestCopy opens the newest hourly copy that names a cluster, with the recovery key.
func (a *archiveAccess) openNewestCopy(
	ctx context.Context, warnings io.Writer, listing *archiveListing,
) (*openedCopy, error) {
	recoveryKey, err := a.loadRecoveryKey()
	if err != nil {
		return nil, node.FlagError(recoveryKeyFlag, "%w", err)
	}
	givenKeys, err := a.loadKeyFiles()
	if err != nil {
		return nil, err
	}

	place := offsite.Place{Store: listing.store}
	owner, err := place.Owner(ctx, recoveryKey.Recipient())
	if err != nil {
		return nil, err
	}
	if owner == offsite.AnotherInstallation {
		return nil, node.FlagError(recoveryKeyFlag,
			"this recovery key is not that of the backups: check the key and the address's path")
	}

	newest, err := listing.readNewestCopy(ctx, warnings, recoveryKey)
	if err != nil {
		return nil, err
	}
	return &openedCopy{serverCopy: newest, key: recoveryKey, givenKeys: givenKeys}, nil
}

func (a *archiveAccess) loadRecoveryKey() (*age.X25519Identity, error) {
	text, err := typed.ReadFile(a.recoveryKeyFile)
	if err != nil {
		return nil, err
	}
	return parseRecoveryKey(string(text))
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
