package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// This file stores the addresses of the former cluster's voters in the directory of a restored or recovered cluster.
// successors.go looks for other successors there.

const (
	// formerPeersFile is separate from node.json, so that older versions ignore it.
	formerPeersFile   = "former-peers.json"
	formerPeersFormat = 1
)

type formerPeers struct {
	Format int      `json:"format"`
	Peers  []string `json:"peers"`
}

func writeFormerPeers(dir string, peers []string) error {
	return replaceFile(dir, formerPeersFile, formerPeers{Format: formerPeersFormat, Peers: peers})
}

// readFormerPeers returns the stored addresses. A directory that release 1.0.0 has written has none.
func readFormerPeers(dir string) ([]string, error) {
	path := filepath.Join(dir, formerPeersFile)
	unreadable := func(err error) error {
		return &StartError{
			Problem: path + " cannot be read", Err: err,
			Remedy: "Make sure that no other machine runs a cluster from the same former cluster, and delete the file",
		}
	}

	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, unreadable(err)
	}

	var stored formerPeers
	if err := json.Unmarshal(b, &stored); err != nil {
		return nil, unreadable(err)
	}
	if stored.Format != formerPeersFormat {
		return nil, unreadable(fmt.Errorf("it has format %d, and this version reads %d", stored.Format, formerPeersFormat))
	}
	return stored.Peers, nil
}
