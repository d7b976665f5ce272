package setup

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
)

// life is a cluster's part in the history of an address. Its times are minutes after that history has begun.
type life struct {
	lineage    string // its letter, and then those of its ancestors
	minutes    []int  // the log time of its oldest state, and then of its own entries
	isReplaced bool
}

const undated = -1

// minute returns a time of a history. The copy is sent after all of them.
func minute(n int) time.Time { return copySentAt.Add(time.Duration(n-100) * time.Minute) }

// addLife adds a cluster. It has a second partition if second has minutes, where undated stands for no log time.
func (p *backupPlace) addLife(l life, second []int) {
	ctx := p.t.Context()
	var ids []string
	for _, letter := range l.lineage {
		ids = append(ids, idOf(string(letter)))
	}

	c := archive.Cluster{ID: ids[0], Partitions: 1}
	if second != nil {
		c.Partitions = 2
	}
	if len(ids) > 1 {
		c.Origin, _ = json.Marshal(map[string]any{"cluster": ids[1], "earlier": ids[2:]})
	}
	mustSucceed(p.t, archive.PutCluster(ctx, p, c))

	for partition, minutes := range [][]int{l.minutes, second} {
		for i, n := range minutes {
			millis := minute(n).UnixMilli()
			if n == undated {
				millis = 0
			}
			name := fmt.Sprintf("%s/%d/snapshot/%020d-1-%013d", c.ID, partition, 9+i, millis)
			mustSucceed(p.t, archive.Encrypted(p, p.own).Put(ctx, name, strings.NewReader("state")))
		}
	}
	if l.isReplaced {
		mustSucceed(p.t, p.MarkReplaced(ctx, p.recovery.Recipient(), c.ID, offsite.WholeCluster))
	}
}

// listCommands returns the commands in a report, each as a cluster's letter and the minute of --at, such as "b@20".
func listCommands(t *testing.T, report string) []string {
	var commands []string
	for _, match := range regexp.MustCompile(`restore --from \S+(\w) --at (\S+)`).FindAllStringSubmatch(report, -1) {
		at, err := time.Parse(time.RFC3339, match[2])
		mustSucceed(t, err)
		commands = append(commands, fmt.Sprintf("%s@%.0f", match[1], at.Sub(minute(0)).Minutes()))
	}
	slices.Sort(commands)
	return commands
}

// In each history, a host of the cluster a has sent the newest copy.
var histories = map[string]struct {
	lives            []life
	second           map[string][]int // the minutes of partition 1, by lineage
	asks, ranAtOnce  bool
	wantListCommands string
}{
	"a chain of restores": {lives: []life{
		{"c", []int{0, 1, 10}, true}, {"bc", []int{10, 20, 30}, true}, {"abc", []int{30, 40, 50}, false},
	}},
	"a chain of recoveries that have left no marks": {lives: []life{
		{"c", []int{0, 1, 10}, false}, {"bc", []int{10, 20, 30}, false}, {"abc", []int{30, 40, 50}, false},
	}},
	"the former hosts came back after a recovery": {
		asks: true, ranAtOnce: true, wantListCommands: "b@10",
		lives: []life{{"a", []int{0, 1, 10, 50}, false}, {"ba", []int{10, 20, 30}, false}},
	},
	"the former hosts sold for a while beside the recovered cluster": {
		asks: true, ranAtOnce: true, wantListCommands: "b@10",
		lives: []life{{"b", []int{0, 1, 10, 30}, false}, {"ab", []int{10, 20, 50}, false}},
	},
	"a replaced cluster went on selling": {
		ranAtOnce: true, wantListCommands: "b@10",
		lives: []life{{"b", []int{0, 1, 10, 60}, true}, {"ab", []int{10, 20, 50}, false}},
	},
	"a replaced cluster sold before its successor's first sale": {
		wantListCommands: "b@10",
		lives:            []life{{"b", []int{0, 1, 10, 15}, true}, {"ab", []int{10, 20, 50}, false}},
	},
	"a replaced cluster went on selling, two restores ago": {
		ranAtOnce: true, wantListCommands: "c@10",
		lives: []life{{"c", []int{0, 1, 10, 25}, true}, {"bc", []int{10, 20, 30}, true}, {"abc", []int{30, 40}, false}},
	},
	"two clusters from one ancestor sold side by side": {
		asks: true, ranAtOnce: true, wantListCommands: "b@10",
		lives: []life{{"c", []int{0, 1, 10}, true}, {"bc", []int{10, 20, 30}, false}, {"ac", []int{10, 25, 50}, false}},
	},
	"the cluster went back, and has sold nothing since": {
		wantListCommands: "b@5",
		lives:            []life{{"b", []int{0, 1, 10}, true}, {"ab", []int{5}, false}},
	},
	"another cluster went back, and has sold nothing since": {
		asks: true, wantListCommands: "b@5",
		lives: []life{{"a", []int{0, 1, 10}, false}, {"ba", []int{5}, false}},
	},
	"another cluster went back to before an earlier restore, and has sold nothing since": {
		asks: true, wantListCommands: "b@5",
		lives: []life{{"c", []int{0, 1, 10}, true}, {"ac", []int{10, 20, 30}, false}, {"bc", []int{5}, false}},
	},
	"the cluster went back to before an earlier restore": {
		wantListCommands: "b@10 c@5",
		lives: []life{
			{"c", []int{0, 1, 10}, true}, {"bc", []int{10, 20, 30}, false}, {"ac", []int{5, 40, 50}, false},
		},
	},
	"the former hosts sold and died before the recovered cluster could archive": {
		asks: true, wantListCommands: "b@10",
		lives: []life{{"b", []int{0, 1, 10, 15}, false}, {"ab", []int{10, 20, 50}, false}},
	},
	"a recovery of two partitions that end at different times": {
		lives:  []life{{"b", []int{0, 1, 10}, false}, {"ab", []int{10, 20}, false}},
		second: map[string][]int{"b": {0, 5}, "ab": {5, 20}},
	},
	"one partition went back": {
		wantListCommands: "b@5",
		lives:            []life{{"b", []int{0, 1, 10}, true}, {"ab", []int{10, 20}, false}},
		second:           map[string][]int{"b": {0, 5, 9}, "ab": {5, 20}},
	},
	"one partition had lagged, and the former hosts went on": {
		asks: true, wantListCommands: "b@5",
		lives:  []life{{"b", []int{0, 1, 10, 15}, false}, {"ab", []int{10, 20}, false}},
		second: map[string][]int{"b": {0, 5, 9}, "ab": {5, 20}},
	},
	"one partition went back to before the other's oldest state": {
		wantListCommands: "b@7",
		lives:            []life{{"b", []int{7, 10}, true}, {"ab", []int{10, 20}, false}},
		second:           map[string][]int{"b": {0, 5, 9}, "ab": {5, 20}},
	},
	"one partition went back to before its first dated entry": {
		wantListCommands: "b@2",
		lives:            []life{{"b", []int{2, 10}, true}, {"ab", []int{10, 20}, false}},
		second:           map[string][]int{"b": {undated, 9}, "ab": {undated, 20}},
	},
	"an earlier cluster that is no relative": {lives: []life{{"b", []int{0, 1, 10}, false}, {"a", []int{20, 30}, false}}},
}

func TestARestoreAsksOrNamesTheOrdersThatItLeavesOut(t *testing.T) {
	for name, h := range histories {
		t.Run(name, func(t *testing.T) {
			p := newBackupPlace(t)
			for _, l := range h.lives {
				p.addLife(l, h.second[l.lineage])
			}
			p.sendCopy(map[string]string{node.ArchiveKeySetting: "/etc/parterre/archive.key"})

			for _, flag := range []string{"", idOf("a")} {
				var out strings.Builder
				r := p.restoreRun(&out, flag)
				mustSucceed(t, r.chooseCopy(t.Context()))
				chosen, err := r.chooseCluster(t.Context())
				if h.asks && flag == "" {
					if err == nil || !strings.Contains(err.Error(), "--cluster ID") {
						t.Errorf("it takes %q without a question: %v", chosen.ID, err)
					}
					continue
				}

				mustSucceed(t, err)
				if got := strings.Join(listCommands(t, out.String()), " "); got != h.wantListCommands {
					t.Errorf("with --cluster %q, want the commands %q:\n%s", flag, h.wantListCommands, &out)
				}
			}

			var warnings strings.Builder
			std := cli.Streams{Out: io.Discard, Err: &warnings}
			code := cli.Run(t.Context(), newBackup(std), []string{"list", "--archive", p.address}, std)
			if code != cli.ExitOK || strings.Contains(warnings.String(), "ran at the same time") != h.ranAtOnce {
				t.Errorf("backup list exits with %d, and warns:\n%s", code, &warnings)
			}
		})
	}
}

// restoreRun returns a run of `setup --restore` that has opened the place.
func (p *backupPlace) restoreRun(out io.Writer, clusterID string) *restoreRun {
	r := &restoreRun{setupRun: &setupRun{}}
	r.out = out
	r.restoreFrom = backupAddress(p.address)
	r.clusterID = clusterID
	r.copy.place = p.Place
	r.copy.key = p.recovery
	return r
}

func TestARestorePrefersTheCopyOfTheClusterThatTheOperatorNames(t *testing.T) {
	p := newBackupPlace(t)
	p.sendCopy(nil)
	older := offsite.Name{Node: "n3", At: minute(0)}
	content := &offsite.Copy{About: offsite.About{Cluster: idOf("b")}}
	mustSucceed(t, p.Send(t.Context(), older, p.recovery.Recipient(), content, ""))

	for flag, want := range map[string]string{"": "n1", idOf("b"): "n3", idOf("c"): "n1"} {
		r := p.restoreRun(io.Discard, flag)
		mustSucceed(t, r.chooseCopy(t.Context()))
		if r.copy.name.Node != want {
			t.Errorf("with --cluster %q it takes the copy %s", flag, r.copy.name)
		}
	}
}

func TestARestoreFindsTheNamedClustersCopyBehindThoseOfANamesake(t *testing.T) {
	p := newBackupPlace(t)
	p.sendCopy(nil)
	send := func(n int, letter string) offsite.Name {
		name := offsite.Name{Node: "n1", At: minute(n)}
		content := &offsite.Copy{About: offsite.About{Cluster: idOf(letter)}}
		mustSucceed(t, p.Send(t.Context(), name, p.recovery.Recipient(), content, ""))
		return name
	}
	mustSucceed(t, p.Put(t.Context(), send(90, "a").String(), strings.NewReader("damaged")))
	ofB := send(80, "b")
	for n := range maxOlderCopies {
		send(70-n, "b")
	}
	send(0, "c") // too far back

	for letter, want := range map[string]time.Time{"a": copySentAt, "b": ofB.At, "c": copySentAt} {
		var out strings.Builder
		r := p.restoreRun(&out, idOf(letter))
		mustSucceed(t, r.chooseCopy(t.Context()))
		if !r.copy.name.At.Equal(want) || strings.Contains(out.String(), "Skipping") != (letter != "a") {
			t.Errorf("for the cluster %s it takes the copy %s:\n%s", letter, r.copy.name, &out)
		}
	}
}

func TestListingAFormerClustersOrdersDoesNotNameItsSuccessor(t *testing.T) {
	p := newBackupPlace(t)
	p.addLife(life{lineage: "a", minutes: []int{0, 10, 15}}, nil)
	p.addLife(life{lineage: "ba", minutes: []int{10, 20}}, nil)

	for dir, want := range map[string]string{"": "", "new": "b@10"} {
		c := &restoreConfig{}
		c.dir = dir
		c.chosen.address = backupAddress(p.address).forCluster(idOf("a"))

		var out strings.Builder
		c.reportOtherClusters(t.Context(), &out, idOf("a"))
		if got := strings.Join(listCommands(t, out.String()), " "); got != want {
			t.Errorf("with --data %q:\n%s", dir, &out)
		}
	}
}

func TestAnotherClustersDamageOnlyWarns(t *testing.T) {
	p := newBackupPlace(t)
	p.add("a", p.own, 5)
	p.sendCopy(nil)
	mustSucceed(t, p.Put(t.Context(), idOf("b")+"/cluster.json", strings.NewReader("{")))

	var out strings.Builder
	r := p.restoreRun(&out, idOf("a"))
	mustSucceed(t, r.chooseCopy(t.Context()))
	if _, err := r.chooseCluster(t.Context()); err != nil || !strings.Contains(out.String(), "cannot be listed") {
		t.Errorf("got %v:\n%s", err, &out)
	}
}

func TestTheCommandForLeftOutOrdersSurvivesAShell(t *testing.T) {
	access := archiveAccess{recoveryKeyFile: "Ann's key"}
	report := leftOutReport{address: "s3://b/p?endpoint=h:1&region=r", keyFlags: access.keyFlags()}
	got := report.listCommand(leftOut{Cluster: archive.Cluster{ID: "a"}, after: copySentAt})
	const want = `parterre restore --from 's3://b/p/a?endpoint=h:1&region=r' --at 2026-03-01T19:00:00.000Z ` +
		`--recovery-key-file 'Ann'\''s key'`
	if got != want {
		t.Errorf("got %s", got)
	}
}
