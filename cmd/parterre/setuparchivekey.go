package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/raftlog/archive"
)

// retirePlainArchive is what remains to do once a cluster has left a plain archive behind.
const retirePlainArchive = `delete it, and replace the signing keys that it has, as "Encrypt an existing archive" on ` +
	`the manual's page "Encrypt the data" says`

// willEncrypt reports whether the node encrypts its archive at the address of --backup. It does, unless its cluster has
// a plain archive there, which the other nodes may still continue.
func (s *settingUp) willEncrypt(ctx context.Context) (bool, error) {
	if !s.backup.isSet() {
		return false, nil
	}

	stays := s.backup.isSameAs(backupAddress(s.node["archive"]))
	if !cluster.HasData(s.node.Data()) || stays && encryptsArchive(s.node) {
		return true, nil
	}

	own, err := cluster.ArchivedCluster(s.node.Data(), "")
	if err != nil {
		return false, err
	}
	place, err := s.backup.open()
	if err != nil {
		return false, err
	}

	isPlain, err := archive.CheckKeys(ctx, place.Store, own.ID, 0)
	switch {
	case errors.Is(err, archive.ErrEncrypted):
		return true, nil
	case err != nil:
		return false, s.backup.failure(err)
	case isPlain && encryptsArchive(s.node):
		return false, fmt.Errorf("%s has an archive of this cluster that is not encrypted, and this node encrypts: "+
			"name another path, or delete the folder %s there", s.backup, own.ID)
	}
	return !isPlain && !stays, nil
}

// checkEncryption returns an error if the node must not begin to encrypt its archive at the address of --backup.
func (s *settingUp) checkEncryption(ctx context.Context) error {
	encrypts, err := s.willEncrypt(ctx)
	if err != nil || !encrypts || encryptsArchive(s.node) {
		return err
	}

	seen, err := s.api.Cluster(ctx)
	if err != nil || seen.FeatureLevel >= int(feature.Newest) { // a node that does not answer knows no versions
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

// useArchiveKey gives the node the installation's key for its archive, unless the operator has chosen keys. It makes
// other changes of the settings in the same step, so that no start finds a new address without the key.
func (s *settingUp) useArchiveKey(changes server.Settings) error {
	if hasOwnArchiveKey(s.node) {
		return s.set(changes)
	}

	recovery, err := readRecipient()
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
	if err := s.writeForNode(server.ArchiveKey, key); err != nil {
		return err
	}

	changes[archiveKeySetting] = server.ArchiveKey
	return s.set(changes)
}

// checkKeyIsCopied returns an error unless a copy that was sent and read back has the keys of the node's archive. It
// returns a line that says what this host could check, or "" for a plain archive.
func (s *settingUp) checkKeyIsCopied(ctx context.Context, sent *serverCopy) (string, error) {
	if !encryptsArchive(s.node) {
		return "", nil
	}
	if _, err := sent.copiedKeys(); err != nil {
		return "", err
	}

	key, err := readRecoveryKey()
	if err != nil {
		return "", err
	}
	if key == nil {
		return "This node encrypts its archive. The copy has that key, and was read back unchanged. It was not opened: " +
			"this host has no recovery key.\n", nil
	}

	stored, err := sent.place.Read(ctx, sent.name, key, nil)
	if err != nil {
		return "", err
	}
	for _, name := range copiedKeyFiles {
		if !bytes.Equal(stored.Content(name), sent.content.Content(name)) {
			return "", fmt.Errorf("its file %s has changed", name)
		}
	}
	return "This node encrypts its archive. The copy was read back and opened with the recovery key: it has the " +
		"archive's key.\n", nil
}
