package report

import (
	"cmp"
	"errors"
	"os"
)

// Deprecated: use Batch.
const RoadBatch = Batch

// Deprecated: use Pipelined.
const RoadPipeline = Pipelined

// Deprecated: use Single.
const RoadSingle = Single

// Deprecated: use Stream.
const RoadStream = Stream

// Save writes the run to a file.
//
// Deprecated: use Encode or Write.
func Save(path string, r *Run) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(Encode(f, r), f.Close())
}

// transport returns Transport, or else Road.
func (e *Entry) transport() string { return cmp.Or(e.Transport, e.Road) }

// completeRoads gives each entry the same Transport and Road.
func (r *Run) completeRoads() {
	for _, c := range r.Comparisons {
		for _, w := range c.Works {
			for i, e := range w.Entries {
				w.Entries[i].Transport, w.Entries[i].Road = e.transport(), e.transport()
			}
		}
	}
}
