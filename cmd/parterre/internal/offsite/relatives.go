package offsite

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/raftlog/archive"
)

// This file finds the clusters at a backup address that could sell the same seats, and tells whether they still run.

// maxDescriptionBytes bounds a cluster's description.
const maxDescriptionBytes = 1 << 20

// clusterID matches a cluster's id.
var clusterID = regexp.MustCompile(`^[0-9a-f]{32}$`)

// Announce makes a new cluster known to Relatives before it has an archive.
func (p Place) Announce(ctx context.Context, c archive.Cluster) error {
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return p.Put(ctx, announcedPrefix+c.ID, bytes.NewReader(text))
}

// Withdraw undoes Announce.
func (p Place) Withdraw(ctx context.Context, id string) error {
	return p.Delete(ctx, announcedPrefix+id)
}

// Relatives returns the archived or announced clusters that have data in common with a cluster: that cluster itself,
// its ancestors, and all that were made from any of these.
func (p Place) Relatives(ctx context.Context, c archive.Cluster) ([]archive.Cluster, error) {
	descriptions, err := p.findDescriptions(ctx)
	if err != nil {
		return nil, err
	}

	lineage := append(c.Ancestors(), c.ID)
	isInLineage := func(id string) bool { return slices.Contains(lineage, id) }

	var relatives []archive.Cluster
	for _, id := range slices.Sorted(maps.Keys(descriptions)) {
		other, err := p.readDescription(ctx, id, descriptions[id])
		if err != nil {
			return nil, err
		}
		if isInLineage(other.ID) || slices.ContainsFunc(other.Ancestors(), isInLineage) {
			other.Partitions = c.Partitions // that number never changes, and anybody may have written the description
			relatives = append(relatives, other)
		}
	}
	return relatives, nil
}

// findDescriptions returns the name of the object that describes each cluster, by the cluster's id.
func (p Place) findDescriptions(ctx context.Context) (map[string]string, error) {
	folders, err := p.List(ctx, "", "")
	if err != nil {
		return nil, err
	}
	marks, err := p.List(ctx, folder, "")
	if err != nil {
		return nil, err
	}

	descriptions := map[string]string{}
	for _, name := range folders {
		if id, isFolder := strings.CutSuffix(name, "/"); isFolder && clusterID.MatchString(id) {
			descriptions[id] = name + "cluster.json"
		}
	}
	for _, name := range marks {
		if id, isAnnounced := strings.CutPrefix(folder+"/"+name, announcedPrefix); isAnnounced && clusterID.MatchString(id) {
			descriptions[id] = announcedPrefix + id
		}
	}
	return descriptions, nil
}

// readDescription returns a cluster's description. If that is missing or damaged, the result has only the id.
func (p Place) readDescription(ctx context.Context, id, name string) (archive.Cluster, error) {
	onlyID := archive.Cluster{ID: id}
	object, err := p.Get(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return onlyID, nil
	}
	if err != nil {
		return onlyID, err
	}
	defer object.Close()

	text, err := io.ReadAll(io.LimitReader(object, maxDescriptionBytes))
	if err != nil {
		return onlyID, err
	}
	var described archive.Cluster
	if json.Unmarshal(text, &described) != nil || described.ID != id {
		return onlyID, nil
	}
	return described, nil
}

// MayHaveLogAfter reports false if a partition has archived no entry after an index. It needs one request, however long
// the log is.
func (p Place) MayHaveLogAfter(ctx context.Context, cluster string, partition int, index uint64) (bool, error) {
	// A segment's name begins with its last index.
	names, err := p.List(ctx, fmt.Sprintf("%s/%d/log", cluster, partition), fmt.Sprintf("%020d", index+1))
	if err != nil {
		return false, err
	}
	return len(names) > 0, nil
}
