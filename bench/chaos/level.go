package chaos

import (
	"context"
	"math"
	"time"

	"github.com/parterre/parterre/actors/feature"
)

// levelDelay is how long the nodes may take to write their logs at a feature level that they all report.
const levelDelay = 3 * time.Second

// levelWatch follows the cluster's feature level for one worker.
type levelWatch struct {
	// level is the lowest feature level that can decide the next call; 0 = unknown.
	level int
	// reported is the lowest level that the nodes report, and since is when they first did.
	reported int
	since    time.Time
}

// observeLevel asks every node of a cluster of two versions for its feature level. A cluster of one version must obey
// the whole rule for payments, whatever its level.
func (w *levelWatch) observeLevel(ctx context.Context, l *load, worker string) {
	if l.o.OldBinary == "" {
		w.level = int(feature.Newest)
	}
	if w.level >= int(feature.Newest) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	api, lowest := l.client(0), math.MaxInt
	defer api.Close()
	for i := range l.endpoints {
		status, err := api.At(i).Cluster(ctx)
		if err != nil {
			return
		}
		lowest = min(lowest, status.FeatureLevel)
	}
	switch {
	case lowest <= w.level:
	case lowest < int(feature.FinalRefusals):
		w.level = lowest
	case lowest != w.reported:
		w.reported, w.since = lowest, time.Now()
	case time.Since(w.since) > levelDelay:
		w.level = lowest
		l.o.say("  the payments of %s are decided at feature level %d", worker, lowest)
	}
}
