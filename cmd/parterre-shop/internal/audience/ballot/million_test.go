//go:build unix

package ballot

import (
	"context"
	"crypto/rand"
	"database/sql"
	"flag"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

var manyEntries = flag.Int("drawn-entries", 300, "entries of TestALargeBallot")

// fill writes confirmed entries. Each twentieth has a tout's domain.
func (w *world) fill(count int) {
	const atOnce = 5000
	for from := 1; from <= count; from += atOnce {
		w.ok(w.db.Tx(func(tx *sql.Tx) (err error) {
			for n := from; n < from+atOnce && n <= count && err == nil; n++ {
				id, address := rand.Text(), fmt.Sprint(n, "@gmail.com")
				if n%20 == 0 {
					address = fmt.Sprint(n, "@farm.example")
				}
				_, err = tx.Exec(`insert into entries (entry, ballot, number, state, dates, quantity, category, language,
					created, mailed, name, address, mail_hash, mailbox, domain, name_hash, origin)
					values ($1, $2, $3, 'in', $4, 2, '1', 'en', 0, 0, $5, $6, $7, $8, $9, $8, $8)`,
					id, w.name, n, " "+friday+" ", w.db.Seal(address, "name", id), w.db.Seal(address, "address", id),
					w.db.HashMail(address), w.hash(address), w.hash(rareDomain(address)))
			}
			return err
		}))
	}
	w.ok(w.db.ExecTx(`update ballots set count = $1`, count))
}

// measure logs how long something takes, and the slowest of the small writes that are made meanwhile.
func (w *world) measure(what string, do func()) {
	ctx, stop := context.WithCancel(w.ctx)
	var writing sync.WaitGroup
	var slowest time.Duration
	writing.Go(func() {
		for err := error(nil); err == nil; err = jobs.Sleep(ctx, 10*time.Millisecond) {
			began := time.Now()
			w.is("a write", w.db.ExecTx(`update shop set backed_up = backed_up + 1`), nil)
			slowest = max(slowest, time.Since(began))
		}
	})
	began := time.Now()
	do()
	stop()
	writing.Wait()
	var usage syscall.Rusage
	w.ok(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	w.t.Logf("%-16s %6.2f s; slowest other write %4d ms; peak memory so far %d MiB (if Linux)",
		what, time.Since(began).Seconds(), slowest.Milliseconds(), usage.Maxrss>>10)
}

func TestALargeBallot(t *testing.T) {
	w, count := newWorld(t), *manyEntries
	w.fill(count)
	var groups []Group
	w.measure("closing", func() { w.at(usual.Closes) })
	w.measure("figures", func() { w.is("entries", got(w.Figures(w.ctx, w.ballot())).Entries[In], count) })
	w.measure("groups", func() { groups = got(w.Groups(w.ctx, w.ballot())) })
	w.measure("counting as one", func() { w.ok(w.CountAsOne(w.ctx, w.ballot(), groups[0].ID, "planner")) })
	w.measure("draw, all ranks", func() {
		w.at(draws)
		ranks, isTaken := got(w.Ranks(w.ballot())), make([]bool, count)
		for scan := range w.db.Rows(w.ctx, `select number from entries where ballot = $1 and number > 0`, w.name) {
			var number uint64
			w.ok(scan(&number))
			isTaken[ranks.Of(number)-1] = true
		}
		w.is("a rank without an entry", slices.Index(isTaken, false), -1)
		w.is("set aside", len(w.record().SetAside), count/20-1)
	})
}

func TestAGroupThatCountsAsOneStaysListedAmongMany(t *testing.T) {
	w := newWorld(t)
	w.fill((maxGroups + 2) * minGroup)
	w.ok(w.db.ExecTx(`update entries set domain = cast(number % $1 as text)`, maxGroups+2))
	w.at(usual.Closes)
	first := got(w.Groups(w.ctx, w.ballot()))[0].ID
	w.ok(w.CountAsOne(w.ctx, w.ballot(), first, "planner"))
	groups := got(w.Groups(w.ctx, w.ballot()))
	w.is("groups", len(groups), maxGroups+1)
	w.is("it can be restored", slices.ContainsFunc(groups, func(g Group) bool { return g.ID == first }), true)
}
