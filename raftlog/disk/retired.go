package disk

import (
	"errors"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// HasState reports whether an unencrypted directory holds a group's log, votes or snapshots. A directory that does not
// exist, is empty or was only opened holds none. HasState locks the directory meanwhile, and verifies nothing.
//
// Deprecated: call raftlog.Bootstrap, which returns raftlog.ErrHasState.
func HasState(dir string) (has bool, err error) {
	kind, err := readKind(dir)
	if kind == "" || err != nil {
		return false, err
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
	if names, err := snapshotNames(filepath.Join(dir, snapshotsDir)); len(names) > 0 || err != nil {
		return err == nil, err
	}
	return raft.HasExistingState(s.backend.log, s.backend.stable, s.backend.snapshots)
}
