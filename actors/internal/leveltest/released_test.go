package leveltest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/internal/testlimits"
)

var (
	full   = flag.Bool("full", false, "decide all seeds to their end, and not the beginning of a few")
	record = flag.String("record", "", "write the digests under this release's name; see make release-fixtures")
	trace  = flag.Bool("trace", false, "print all commands, results, changes and hashes; choose one seed with -run")
)

// size is a number of logs, and the checkpoints of each.
type size struct{ seeds, checkpoints int }

var quickSize, fullSize = size{16, 2}, size{48, 40}

func wantedSize() size {
	if *full {
		return fullSize
	}
	return quickSize
}

func TestMain(m *testing.M) {
	testlimits.DeletedNames.Store(3) // so that logs reach this limit
	os.Exit(m.Run())
}

// checkpoint has the digests of a log up to an entry.
type checkpoint struct {
	seed, entry uint64
	level       uint8
	digests     [len(streamNames)]uint32
}

func (c checkpoint) String() string {
	return fmt.Sprintf("%d %d %d %s", c.seed, c.entry, c.level, strings.Trim(fmt.Sprintf("%08x", c.digests), "[]"))
}

// readCheckpoints returns a release's checkpoints by seed, and its newest feature level.
func readCheckpoints(t *testing.T, file string) (bySeed map[uint64][]checkpoint, top uint8) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	bySeed = map[uint64][]checkpoint{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		var c checkpoint
		d := &c.digests
		_, err := fmt.Sscanf(line, "%d %d %d %x %x %x %x %x", &c.seed, &c.entry, &c.level, &d[0], &d[1], &d[2], &d[3], &d[4])
		if err != nil {
			t.Fatalf("%s: %q: %v", file, line, err)
		}
		bySeed[c.seed], top = append(bySeed[c.seed], c), max(top, c.level)
	}
	return bySeed, top
}

// eachLog runs a test on the log of each seed, and returns the counts of all logs. With -v it prints them.
func eachLog(t *testing.T, seeds int, courseOf func(seed uint64) course, test func(t *testing.T, l *log)) tally {
	var mu sync.Mutex
	counts := tally{}
	t.Run("seed", func(t *testing.T) {
		for seed := range uint64(seeds) {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				l := newLog(t, seed, courseOf(seed))
				l.tracing = *trace
				test(t, l)

				mu.Lock()
				defer mu.Unlock()
				counts.merge(l.counts)
			})
		}
	})

	if testing.Verbose() {
		t.Logf("\n%s", counts)
	}
	return counts
}

// At the feature levels of a release, today's code gives the same hashes, results, changes and snapshots as that
// release.
func TestReleasedLevelsDecideAsTheirReleaseDid(t *testing.T) {
	files, err := filepath.Glob("testdata/released/*/digests.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no release has recorded its digests", err)
	}

	wanted := wantedSize()
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			recorded, top := readCheckpoints(t, file)
			courses := func(seed uint64) course { return courseOf(seed, top) }
			eachLog(t, wanted.seeds, courses, func(t *testing.T, l *log) {
				if len(recorded[l.seed]) < wanted.checkpoints {
					t.Fatalf("%s has only %d checkpoints of this seed", file, len(recorded[l.seed]))
				}
				for _, want := range recorded[l.seed][:wanted.checkpoints] {
					compareCheckpoints(t, l.nextCheckpoint(), want)
				}
			})
		})
	}
}

func compareCheckpoints(t *testing.T, got, want checkpoint) {
	if got == want {
		return
	}

	var differing []string
	for i, name := range streamNames {
		if got.digests[i] != want.digests[i] {
			differing = append(differing, name)
		}
	}
	t.Fatalf("between the entries %d and %d, at level %d or below, these differ from the release: %s.\n"+
		"To find the entry, compare the output of -trace with that of an earlier commit.",
		want.entry-checkpointEntries+1, want.entry, want.level, strings.Join(differing, ", "))
}

// TestRecordReleaseDigests writes the checkpoints of all seeds, up to the newest feature level.
func TestRecordReleaseDigests(t *testing.T) {
	if *record == "" {
		t.Skip("this test checks nothing: it writes a fixture for a release, see make release-fixtures")
	}
	file := filepath.Join("testdata/released", *record, "digests.txt")
	if _, err := os.Stat(file); err == nil {
		t.Fatalf("%s exists, and fixtures are never changed: record under a new release's name", file)
	}

	lines := make([]string, fullSize.seeds)
	courses := func(seed uint64) course { return courseOf(seed, feature.Newest) }
	eachLog(t, fullSize.seeds, courses, func(_ *testing.T, l *log) {
		for range fullSize.checkpoints {
			lines[l.seed] += l.nextCheckpoint().String() + "\n"
		}
	})
	if t.Failed() {
		return
	}

	heading := "# seed, entry, level, and the digests of " + strings.Join(streamNames[:], ", ") + "\n"
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(heading+strings.Join(lines, "")), 0o600); err != nil {
		t.Fatal(err)
	}
}
