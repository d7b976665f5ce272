package setup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/osuser"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file makes `setup --backup` encrypt the node's archive. It decides whether the node can encrypt, gives it the
// archive's key, and checks that the hourly copy has that key. The key is derived from the public half of the recovery
// key, unless the operator has chosen a key file. A "plain" archive is not encrypted, and cannot be continued with
// encryption. s.backup is the address of --backup, and s.node has the node's present settings.

// retirePlainArchive is the advice for a plain archive that the cluster no longer writes to.
const retirePlainArchive = `delete it, and replace the signing keys that it has, as "Encrypt an existing archive" on ` +
	`the manual's page "Encrypt the data" says`

// willEncrypt reports whether the node encrypts its archive at the address of --backup. It does, unless its cluster has
// a plain archive there, which the other nodes may still continue.
func (s *settingUp) willEncrypt(ctx context.Context) (bool, error) {
	if !s.backup.isSet() {
		return false, nil
	}

	// A node without data has no archive to continue, and a node that encrypts already goes on doing so.
	if !cluster.HasData(s.node.Data()) || s.node.EncryptsArchive() {
		return true, nil
	}

	own, err := cluster.ArchivedCluster(s.node.Data(), "") // "": the program's version is not needed here
	if err != nil {
		return false, err
	}
	place, err := s.backup.open()
	if err != nil {
		return false, err
	}

	// The check is made without keys, so it finds objects only if they are not encrypted.
	isPlain, err := checkKeysFit(ctx, place.Store, own, nil)
	switch {
	case errors.Is(err, archive.ErrEncrypted):
		return true, nil
	case err != nil:
		return false, s.backup.failure(err)
	}

	// An address that the node uses already counts as plain, even if it has no objects yet.
	return !isPlain && !s.backup.isSameAs(backupAddress(s.node["archive"])), nil
}

// checkEncryption returns an error if the node must not encrypt its archive at the address of --backup.
func (s *settingUp) checkEncryption(ctx context.Context) error {
	encrypts, err := s.willEncrypt(ctx)
	if err != nil {
		return err
	}
	if !encrypts {
		return nil
	}

	if err := s.checkCanContinueArchive(ctx); err != nil {
		return err
	}
	if s.node.EncryptsArchive() {
		return nil
	}

	// This node would be the first to encrypt. Any node may lead later, and must then continue that archive.
	seen, err := s.api.Cluster(ctx)
	if err != nil { // if the node does not answer, the others' versions cannot be checked
		return nil
	}
	// From this feature level on, all members can continue an encrypted archive. Below it, only those that run this
	// node's version are known to.
	if seen.FeatureLevel >= int(feature.ArchiveKeys) {
		return nil
	}
	for _, n := range seen.Nodes {
		if n.Node != s.node["node"] && n.Version != cli.Version() {
			return fmt.Errorf("the archive at a new address is encrypted, and %s runs another version, which may be unable "+
				"to continue it: finish the upgrade first", n.Node)
		}
	}
	return nil
}

// checkCanContinueArchive returns an error unless the keys that the node will have open its cluster's archive at the
// address of --backup.
func (s *settingUp) checkCanContinueArchive(ctx context.Context) error {
	if !cluster.HasData(s.node.Data()) {
		return nil
	}

	own, err := cluster.ArchivedCluster(s.node.Data(), "") // "": the program's version is not needed here
	if err != nil {
		return err
	}
	keys, err := s.plannedKeys()
	if err != nil {
		return err
	}
	place, err := s.backup.open()
	if err != nil {
		return err
	}

	_, err = checkKeysFit(ctx, place.Store, own, keys)
	switch {
	case errors.Is(err, archive.ErrNotEncrypted):
		return fmt.Errorf("%s has an archive of this cluster that is not encrypted, and this node encrypts. An archive "+
			"cannot be encrypted in place: name another path", s.backup)
	case errors.Is(err, archive.ErrEncrypted) && hasOwnArchiveKey(s.node):
		return fmt.Errorf("%s has an archive of this cluster that this node's keys do not open: name another path, or "+
			"add that archive's key to the node's key file", s.backup)
	case errors.Is(err, archive.ErrEncrypted):
		return fmt.Errorf("%s has an archive of this cluster that the key from this setup would not open: name another "+
			"path, put back the %s from which that archive's key was made, or name its key file in the setting %s",
			s.backup, server.RecoveryRecipient, node.ArchiveKeySetting)
	}
	return s.backup.failure(err)
}

// plannedKeys returns the keys that the node has after useArchiveKey. It changes no file.
func (s *settingUp) plannedKeys() (*disk.Keys, error) {
	if hasOwnArchiveKey(s.node) {
		const noSettingsFile = "" // so the keys do not include the recovery key
		return node.LoadArchiveKeys(s.node[node.ArchiveKeySetting], s.node[node.EncryptionKeySetting], noSettingsFile)
	}

	recovery, err := readPublicKey()
	if err != nil {
		return nil, err
	}
	if recovery == nil {
		// The setup will make a new recovery key, which opens no existing archive. A throwaway key stands for it.
		fresh, err := age.GenerateX25519Identity()
		if err != nil {
			return nil, err
		}
		recovery = fresh.Recipient()
	}

	text, err := deriveArchiveKey(recovery)
	if err != nil {
		return nil, err
	}
	derived, err := disk.ParseKeys([]byte(text))
	if err != nil {
		return nil, err
	}

	ofData, err := node.LoadEncryptionKeys(s.node[node.EncryptionKeySetting])
	if err != nil {
		return nil, err
	}
	return disk.JoinKeys([]*disk.Keys{derived, ofData}), nil
}

// useArchiveKey gives the node the installation's key for its archive, unless the operator has chosen keys. It makes
// other changes of the settings in the same step, so that no start finds a new address without the key.
func (s *settingUp) useArchiveKey(changes server.Settings) error {
	if hasOwnArchiveKey(s.node) {
		return s.set(changes)
	}

	recovery, err := readPublicKey()
	if err != nil {
		return err
	}
	if recovery == nil {
		return errors.New("put the recovery key back into " + server.RecoveryKey)
	}

	key, err := deriveArchiveKey(recovery)
	if err != nil {
		return err
	}
	if err := s.keepFormerKey(key); err != nil {
		return err
	}
	if err := s.writeForNode(server.ArchiveKey, key); err != nil {
		return err
	}

	changes[node.ArchiveKeySetting] = server.ArchiveKey
	return s.set(changes)
}

// keepFormerKey copies the archive's key file before another key replaces it. If the former recovery key is lost, only
// that file opens the former archive.
func (s *settingUp) keepFormerKey(next string) error {
	former, err := os.ReadFile(server.ArchiveKey)
	if errors.Is(err, fs.ErrNotExist) || string(former) == next {
		return nil
	}
	if err != nil {
		return err
	}

	kept := server.ArchiveKey + ".until-" + time.Now().UTC().Format("2006-01-02T150405Z")
	root := osuser.User{} // the zero value has the user and group 0
	if err := server.Write(kept, string(former), root, 0o600); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "The archive gets a new key. The former key is kept in %s: with --%s, it opens the former "+
		"archive. Delete it with that archive.\n", kept, node.ArchiveKeySetting)
	return nil
}

// checkKeyIsCopied returns an error unless the keys in a copy that was sent and read back open the node's archive. It
// returns a line that says what this host could check, or "" for a plain archive.
func (s *settingUp) checkKeyIsCopied(ctx context.Context, sent *serverCopy) (string, error) {
	if !s.node.EncryptsArchive() {
		return "", nil
	}

	key, err := readRecoveryKey()
	if err != nil {
		return "", err
	}

	// A host that has the recovery key decrypts what has arrived. Other hosts can only check the content that they
	// sent.
	stored := *sent
	checked := "was read back unchanged. It was not opened: this host has no recovery key"
	if key != nil {
		stored.content, err = sent.place.Read(ctx, sent.name, key, nil) // nil: the shop's database is not kept
		if err != nil {
			return "", err
		}
		checked = "was read back and opened with the recovery key"
	}

	keys, err := stored.copiedKeys()
	if err != nil {
		return "", err
	}
	// The error is ignored, since a node that waits to be added belongs to no cluster yet. own then has no partitions,
	// and no archive is found.
	own, _ := cluster.ArchivedCluster(s.node.Data(), "")
	hasObjects, err := checkKeysFit(ctx, sent.place.Store, own, disk.JoinKeys(keys))
	if err != nil {
		return "", fmt.Errorf("%w\nGive the node the keys with which that archive was begun, or name another path with "+
			"--backup", err)
	}

	tried := "Its key opens the archive."
	if !hasObjects {
		tried = "It has the node's key, but there is no archive yet on which to try that key."
	}
	return fmt.Sprintf("This node encrypts its archive. The copy %s. %s\n", checked, tried), nil
}
