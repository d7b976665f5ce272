package raftlog

import (
	"errors"
	"os"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/disk"
)

// Two nodes sell a seat, and then the second restarts from an older copy of its files. The second and the third node
// form a majority that does not know of the sale. The first node must keep the sale, whether or not it was restarted.
func TestAReplicaNeverDropsWhatWasDecided(t *testing.T) {
	for name, restarted := range map[string]bool{"it ran on": false, "it was started again": true} {
		t.Run(name, func(t *testing.T) {
			onBothStores(t, func(t *testing.T, store string) {
				s := newStage(t, store, nil)
				s.openEvent("opening", 100, 480)
				var witness, forgetful, absent int
				var older string
				n := uint64(0)
				for decidedIn, known := uint64(1), uint64(0); decidedIn != known; {
					// Sell in a term that all three know. The next leader then has a different term, and Raft sees that the logs
					// differ.
					s.agree()
					witness = s.leader()
					known = s.nodes[witness].group.Leadership().Term
					forgetful, absent = (witness+1)%3, (witness+2)%3
					s.stop(forgetful)
					older = t.TempDir()
					if err := os.CopyFS(older, os.DirFS(s.nodes[forgetful].dir)); err != nil {
						t.Fatal(err)
					}
					s.mustRestart(forgetful)
					s.agree() // else the leader would be without a majority for a moment, and step down
					s.stop(absent)
					n++
					if a := s.ask(hold("opening", n, int(n))); a.Code != seatmap.CodeOK {
						t.Fatalf("%+v", a)
					}
					s.rest(s.leader()) // the entry was followed by its flush
					decidedIn = s.nodes[witness].group.Leadership().Term
					if decidedIn != known {
						s.mustRestart(absent)
					}
				}
				before := s.nodes[witness].group.Status().Last

				s.stop(forgetful)
				if restarted {
					s.stop(witness)
				} else {
					s.network.isolate(byte(witness))
				}
				s.nodes[forgetful].dir = older
				s.mustRestart(forgetful)
				s.mustRestart(absent)
				poll.For(t, "the seat is sold again", func() bool {
					b, err := s.try(s.leader(witness), hold("opening", n+1, int(n)))
					return err == nil && b.Results[0].Answer.Code == seatmap.CodeOK
				})

				s.network.heal()
				if restarted {
					s.mustRestart(witness)
				}
				w := s.nodes[witness]
				poll.For(t, "the witness halts", func() bool { return w.group.Status().Halted != "" })
				if err := w.machine.Halted(); !errors.Is(err, ErrDecidedDropped) {
					t.Errorf("halted by %v", err)
				}
				// The others have lost a majority, and must notice: a leader could commit nothing.
				s.stop(absent)
				poll.For(t, "nobody leads", func() bool { return !s.nodes[forgetful].group.Leadership().Self })
				s.stop(witness)
				files, err := disk.Open(disk.Options{Dir: w.dir, Kind: store})
				if err != nil {
					t.Fatal(err)
				}
				defer files.Close()
				if last, err := files.Log.LastIndex(); err != nil || last < before {
					t.Errorf("its log ends at %d, and ended at %d: %v", last, before, err)
				}
			})
		})
	}
}
