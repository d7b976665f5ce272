package archive

import (
	"errors"
	"path"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestForeignFilesAreNeitherReadNorDeleted(t *testing.T) {
	play(t, Options{Interval: time.Hour, Keep: 24 * time.Hour}, func(s *stage) {
		var foreign []string
		for _, dir := range []string{"log", "snapshot"} {
			for _, name := range []string{".DS_Store", "Thumbs.db", "._00000000000000000001", "@eaDir/", "9 (1)"} {
				foreign = append(foreign, partitionDir(cluster, 0)+"/"+dir+"/"+name)
				if err := s.store.Put(s.t.Context(), foreign[len(foreign)-1], strings.NewReader("")); err != nil {
					t.Fatal(err)
				}
			}
		}
		for day := range 5 {
			s.log.sell(2)
			s.lead(day%2, uint64(day+2))
			time.Sleep(25 * time.Hour)
		}
		p := s.partition()
		spans := p.Spans()
		if len(spans) != 1 || spans[0].First == 0 || spans[0].Last != s.log.committed() || p.Check() != nil {
			t.Errorf("the archive has %+v of %d entries: %v", spans, s.log.committed(), p.Check())
		}
		slices.Sort(foreign)
		if !slices.Equal(p.Foreign(), foreign) {
			t.Errorf("foreign files are %q", p.Foreign())
		}
		if failures := s.metric(0, "failures_total") + s.metric(1, "failures_total"); failures > 0 {
			t.Errorf("%v failures", failures)
		}
	})
}

// A renamed copy of a cluster's directory is refused. Otherwise its address would lead to the original's objects.
func TestACopyOfAClustersDirectoryIsNoCluster(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"one.bak", "one"} {
		err := directory(dir).Put(t.Context(), path.Join(name, clusterFile), strings.NewReader(`{"cluster": "one"}`))
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := Find(t.Context(), "file://"+dir); errors.Is(err, errRenamed) != (name == "one.bak") {
			t.Errorf("with %s: %v", name, err)
		}
	}
	if _, _, err := Find(t.Context(), "file://"+dir+"/one.bak"); !errors.Is(err, errRenamed) {
		t.Errorf("the copy by its name: %v", err)
	}
}

func TestARenamedPartIsMissingButACopyIsHarmless(t *testing.T) {
	part := func(first, last uint64) *segment { return &segment{first: first, end: position{last: last}} }
	p := &Partition{snapshots: []snapshot{{index: 20}}, segments: []*segment{part(21, 30)}}
	for name, isMissing := range map[string]bool{
		part(31, 40).name() + " (1)":           true,
		"Copy of " + part(31, 40).name():       true,
		(&snapshot{index: 40}).name() + ".bak": true,
		"._" + part(31, 40).name():             false,
		part(21, 30).name() + " (1)":           false,
		(&snapshot{index: 20}).name() + " (1)": false,
		part(11, 20).name() + " (1)":           false, // the original was deleted for its age
		(&snapshot{index: 10}).name() + " (1)": false,
		".DS_Store":                            false,
	} {
		p.foreign = []string{"log/" + name}
		if err := p.CheckNames(); errors.Is(err, ErrDamaged) != isMissing {
			t.Errorf("%s: %v", name, err)
		}
	}
}
