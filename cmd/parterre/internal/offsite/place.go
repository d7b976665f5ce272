package offsite

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"filippo.io/age"

	"github.com/parterre/parterre/raftlog/archive"
)

// This file reads and writes the "marks" at a backup address: small objects that say whose backups it has, and which
// clusters a restore has replaced. In this file, key is the public half of the recovery key.

// WholeCluster stands in place of a node's name, for a mark that concerns all hosts of a cluster.
const WholeCluster = ""

const (
	folder           = "server"
	installationName = folder + "/installation"
	replacedPrefix   = folder + "/replaced-"
	announcedPrefix  = folder + "/announced-"
	unfinishedPrefix = folder + "/unfinished-"

	// maxSmallBytes bounds the small objects.
	maxSmallBytes = 1 << 10
)

// Place is the store at a backup address.
type Place struct{ archive.Store }

// Try writes, reads, lists and deletes an object.
func (p Place) Try(ctx context.Context) error {
	name := "trial-" + rand.Text()
	if err := p.Put(ctx, name, strings.NewReader(name)); err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	if err := p.tryReading(ctx, name); err != nil {
		return errors.Join(fmt.Errorf("reading: %w", err), p.Delete(ctx, name))
	}
	if err := p.Delete(ctx, name); err != nil {
		return fmt.Errorf("deleting: %w", err)
	}
	return nil
}

// tryReading reads the object of Try, whose text is its name, and lists the store.
func (p Place) tryReading(ctx context.Context, name string) error {
	text, err := p.readSmall(ctx, name)
	if err != nil {
		return err
	}
	if text != name {
		return errors.New("the object has changed")
	}

	_, err = p.List(ctx, "", "")
	return err
}

// readSmall returns a small object's text, or "" if the object does not exist.
func (p Place) readSmall(ctx context.Context, name string) (string, error) {
	object, err := p.Get(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer object.Close()
	text, err := io.ReadAll(io.LimitReader(object, maxSmallBytes))
	return string(text), err
}

// Owner says whose backups a place has.
type Owner int

// The owners of a place.
const (
	Nobody Owner = iota
	ThisInstallation
	AnotherInstallation
)

// Owner tells installations apart by their recovery keys, since all one-server shops have the same cluster id. key is
// nil for a server that has none yet.
func (p Place) Owner(ctx context.Context, key *age.X25519Recipient) (Owner, error) {
	mark, err := p.readSmall(ctx, installationName)
	if err != nil {
		return Nobody, err
	}

	switch {
	case mark == "":
		return Nobody, nil
	case key != nil && mark == installationMark(key):
		return ThisInstallation, nil
	}
	return AnotherInstallation, nil
}

// Claim marks the place as that of the installation with a recovery key.
func (p Place) Claim(ctx context.Context, key *age.X25519Recipient) error {
	return p.Put(ctx, installationName, strings.NewReader(installationMark(key)))
}

func installationMark(key *age.X25519Recipient) string {
	return fmt.Sprintf("1 %x\n", sha256.Sum256([]byte("parterre installation "+key.String())))
}

// HasArchive reports whether any cluster has archived its log at the place.
func (p Place) HasArchive(ctx context.Context) (bool, error) {
	names, err := p.List(ctx, "", "")
	if err != nil {
		return false, err
	}

	for _, name := range names {
		if !strings.HasSuffix(name, "/") {
			continue
		}
		text, err := p.readSmall(ctx, name+"cluster.json")
		if err != nil {
			return false, err
		}
		if text != "" {
			return true, nil
		}
	}
	return false, nil
}

// MarkReplaced records that a restore has replaced one host of a cluster, or the WholeCluster.
func (p Place) MarkReplaced(ctx context.Context, key *age.X25519Recipient, cluster, node string) error {
	name, proof := replacedMark(key, cluster, node)
	return p.Put(ctx, name, strings.NewReader(proof))
}

// IsReplaced reports whether a restore has replaced a cluster, or the host of its node. node may be WholeCluster.
func (p Place) IsReplaced(ctx context.Context, key *age.X25519Recipient, cluster, node string) (bool, error) {
	name, proof := replacedMark(key, cluster, node)
	// Partial result: a mark that has arrived whole counts, even if the read fails afterwards.
	text, err := p.readSmall(ctx, name)
	isMarked := text == proof
	if err != nil {
		return isMarked, err
	}

	if isMarked || node == WholeCluster {
		return isMarked, nil
	}
	return p.IsReplaced(ctx, key, cluster, WholeCluster)
}

// replacedMark returns the name and text of the mark of MarkReplaced.
func replacedMark(key *age.X25519Recipient, cluster, node string) (name, proof string) {
	name = replacedPrefix + cluster
	if node != WholeCluster {
		name += "-" + node
	}
	return name, proofOf(key, name)
}

// proofOf returns the text of a mark. A mark can stop servers, so the store's owner, who lacks the key, must not be
// able to make it.
func proofOf(key *age.X25519Recipient, name string) string {
	mac := hmac.New(sha256.New, []byte(key.String()))
	mac.Write([]byte(name))
	return fmt.Sprintf("1 %x\n", mac.Sum(nil))
}

// MarkUnfinished records that the restore which has made a cluster may still be given up.
func (p Place) MarkUnfinished(ctx context.Context, key *age.X25519Recipient, cluster string) error {
	name := unfinishedPrefix + cluster
	return p.Put(ctx, name, strings.NewReader(proofOf(key, name)))
}

// IsUnfinished reports whether a cluster has the mark of MarkUnfinished.
func (p Place) IsUnfinished(ctx context.Context, key *age.X25519Recipient, cluster string) (bool, error) {
	name := unfinishedPrefix + cluster
	text, err := p.readSmall(ctx, name)
	if err != nil {
		return false, err
	}
	return text == proofOf(key, name), nil
}

// MarkSuccessor records that a restored cluster has replaced all its ancestors.
func (p Place) MarkSuccessor(ctx context.Context, key *age.X25519Recipient, c archive.Cluster) error {
	if err := p.Delete(ctx, unfinishedPrefix+c.ID); err != nil { // first, so that some cluster can always be restored
		return err
	}
	for _, id := range slices.Backward(c.Ancestors()) {
		if err := p.MarkReplaced(ctx, key, id, WholeCluster); err != nil {
			return err
		}
	}
	return nil
}

// ErrIncomplete says that a partition has archived nothing that could be restored.
var ErrIncomplete = errors.New("the archive has no state of the cluster yet")

// Ends returns the index of each partition's last archived entry.
func (p Place) Ends(ctx context.Context, c archive.Cluster) (ends []uint64, _ error) {
	for n := range c.Partitions {
		partition, err := archive.ReadPartition(ctx, p, c.ID, uint32(n))
		if err != nil {
			return nil, err
		}
		last, at := partition.End()
		if len(partition.Spans()) == 0 || at.IsZero() {
			return nil, ErrIncomplete
		}
		ends = append(ends, last)
	}
	return ends, nil
}
