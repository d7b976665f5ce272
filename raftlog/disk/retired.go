package disk

import (
	"errors"
	"io"
	"path/filepath"

	"filippo.io/age"
	"github.com/hashicorp/raft"
)

// HasState reports whether an unencrypted directory holds a group's log, votes or snapshots. A directory that does not
// exist, is empty or was only opened holds none. HasState locks the directory meanwhile, and verifies nothing.
//
// Deprecated: call raftlog.Bootstrap, which returns raftlog.ErrHasState.
func HasState(dir string) (has bool, err error) {
	kind, err := readKind(dir)
	if err != nil {
		return false, err
	}
	if kind == "" {
		return false, nil
	}
	o, err := Options{Dir: dir, Kind: kind}.withDefaults()
	if err != nil {
		return false, err
	}
	m, err := newMetrics(nil, 0)
	if err != nil {
		return false, err
	}
	s := &Stores{}
	defer func() { err = errors.Join(err, s.Close()) }()
	if err := s.openFiles(o, m); err != nil {
		return false, err
	}

	names, err := snapshotNames(filepath.Join(dir, snapshotsDir))
	if err != nil {
		return false, err
	}
	if len(names) > 0 {
		return true, nil
	}
	return raft.HasExistingState(s.backend.log, s.backend.stable, s.backend.snapshots)
}

// Encrypt returns a reader that encrypts content.
//
// Deprecated: call EncryptObject, which binds the content to its name.
func (k *Keys) Encrypt(content io.Reader) (io.Reader, error) {
	return age.EncryptReader(content, k.newest)
}

// Decrypt reverses Encrypt. Reading may fail at any point, but the bytes before the error are authentic.
//
// Deprecated: call DecryptObject, which also refuses an object that was moved.
func (k *Keys) Decrypt(sealed io.ReadCloser) (io.ReadCloser, error) {
	content, err := age.Decrypt(sealed, k.identities...)
	if err != nil {
		return nil, errors.Join(err, sealed.Close())
	}
	return &decrypted{content, sealed}, nil
}
