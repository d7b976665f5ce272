package setup

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"filippo.io/age"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
)

// This file finds the clusters that have an archive at a backup address, and opens those archives with their keys. A
// "plain" archive is not encrypted, and its keys are nil.

// archiveListing has the clusters that were found at an address.
type archiveListing struct {
	address     string
	store       archive.Store
	clusters    []archive.Cluster // at least one
	idInAddress string            // the id of the only cluster, if the address ends with it; else ""
}

func listArchives(ctx context.Context, address string) (*archiveListing, error) {
	store, clusters, err := archive.FindAll(ctx, address)
	if err != nil {
		return nil, err
	}

	listing := &archiveListing{address: address, store: store, clusters: clusters}
	if _, id := backupAddress(address).split(); id == clusters[0].ID {
		listing.idInAddress = id
	}
	return listing, nil
}

// checkHas returns an error if the cluster with this id has no archive at the address.
func (l *archiveListing) checkHas(id string) error {
	if slices.ContainsFunc(l.clusters, func(c archive.Cluster) bool { return c.ID == id }) {
		return nil
	}
	return fmt.Errorf("%s has no archive of this installation's cluster %s", l.address, id)
}

// openedArchive is a cluster's archive, in a store that has its keys.
type openedArchive struct {
	archive.Cluster
	store   archive.Store
	isPlain bool
}

func openArchive(store archive.Store, c archive.Cluster, keys *disk.Keys) openedArchive {
	return openedArchive{Cluster: c, store: archive.Encrypted(store, keys), isPlain: keys == nil}
}

// keysByCluster returns the keys of a cluster's archive.
type keysByCluster func(ctx context.Context, id string) (*disk.Keys, error)

// open returns the archives of the clusters. If expectedID is not "", it skips other clusters that the keys do not
// open.
func (l *archiveListing) open(
	ctx context.Context, warnings io.Writer, expectedID string, keysOf keysByCluster,
) ([]openedArchive, error) {
	var archives []openedArchive
	for _, c := range l.clusters {
		keys, err := keysOf(ctx, c.ID)
		if err != nil {
			return nil, err
		}
		opened := openArchive(l.store, c, keys)

		if expectedID != "" && c.ID != expectedID {
			// After an error the cluster is kept, and the caller meets that error when it reads.
			if opens, err := opensCluster(ctx, warnings, opened.store, c.ID); err == nil && !opens {
				continue
			}
		}
		archives = append(archives, opened)
	}
	return archives, nil
}

// readNewestCopy reads each host's newest hourly copy, newest first, until one names a cluster. The result has no
// content if there is no copy, or if a copy is unreadable but the address names the cluster.
func (l *archiveListing) readNewestCopy(
	ctx context.Context, warnings io.Writer, recoveryKey *age.X25519Identity,
) (serverCopy, error) {
	newest := serverCopy{place: offsite.Place{Store: l.store}}
	names, err := newest.place.Names(ctx, time.Now())
	if err != nil {
		return serverCopy{}, err
	}

	for _, name := range newestOfEach(names, 1) {
		content, err := newest.place.Read(ctx, name, recoveryKey, nil) // nil skips the shop's database
		if err != nil && l.idInAddress != "" {
			// An older copy is no substitute: it may be from before the encryption, and so admit a plain archive.
			fmt.Fprintf(warnings, "warning: going on without the copy %s, which cannot be read: %v\n", name, err)
			newest.content = nil
			return newest, nil
		}
		if err != nil {
			return serverCopy{}, fmt.Errorf("the copy %s cannot be read: %w\nTry again. If it is damaged, give the "+
				"cluster's id %s: `parterre backup list` without keys shows the ids", name, err, inThePath)
		}

		newest.name = name
		newest.content = content
		if content.Cluster != "" {
			break
		}
	}
	return newest, nil
}

// clusterInDirectory returns the cluster of a node's data directory as an archive describes it, but without a version.
func clusterInDirectory(dataDir string) (archive.Cluster, error) {
	const noVersion = ""
	return cluster.ArchivedCluster(dataDir, noVersion)
}

// checkKeysFit returns archive.ErrEncrypted or archive.ErrNotEncrypted unless keys, which may be nil, open what each
// partition of a cluster has in a store. hasObjects is false if no partition has anything there.
func checkKeysFit(
	ctx context.Context, store archive.Store, archived archive.Cluster, keys *disk.Keys,
) (hasObjects bool, _ error) {
	for n := range archived.Partitions {
		has, err := archive.CheckKeys(ctx, archive.Encrypted(store, keys), archived.ID, uint32(n))
		if err != nil {
			return has, err
		}
		hasObjects = hasObjects || has
	}
	return hasObjects, nil
}
