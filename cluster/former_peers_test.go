package cluster

import (
	"path/filepath"
	"slices"
	"testing"
)

func TestTheFormerPeersOfVersion1AreRead(t *testing.T) {
	peers, err := readFormerPeers(filepath.Join("testdata", "v1"))
	if err != nil || !slices.Equal(peers, []string{"127.0.0.1:1", "127.0.0.1:2"}) {
		t.Errorf("got %v, %v", peers, err)
	}

	if peers, err := readFormerPeers(t.TempDir()); err != nil || peers != nil {
		t.Errorf("without the file: got %v, %v", peers, err)
	}
}
