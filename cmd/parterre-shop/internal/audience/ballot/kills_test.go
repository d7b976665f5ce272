//go:build peers

package ballot

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/waitroom/beacon"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/httpapi/client"
)

// crash ends a shop at its n-th call to cluster, beacon or mail server: before the call, or before its answer arrives.
type crash struct {
	n          atomic.Int64
	isAnswered bool
	at         string
}

type crashKey struct{}

// crashing is a network that obeys the crash in a request's context.
type crashing struct{}

func init() { http.DefaultClient.Transport = crashing{} } // package jsonapi uses it

func (crashing) RoundTrip(r *http.Request) (*http.Response, error) {
	c, _ := r.Context().Value(crashKey{}).(*crash)
	if c != nil && c.n.Add(-1) == 0 {
		c.at = r.Method + " " + r.URL.Path
		if c.isAnswered {
			_ = got(http.DefaultTransport.RoundTrip(r)).Body.Close()
		}
		runtime.Goexit()
	}
	return http.DefaultTransport.RoundTrip(r)
}

// mortal is a connection to the mail server.
type mortal struct {
	net.Conn
	*crash
}

func (m mortal) Write(b []byte) (int, error) {
	if bytes.HasSuffix(b, []byte("\r\n.\r\n")) && m.n.Add(-1) == 0 {
		m.at = "mail"
		if m.isAnswered {
			got(m.Conn.Write(b))
			got(m.Read(make([]byte, 1)))
		}
		_ = m.Close()
		runtime.Goexit()
	}
	return m.Conn.Write(b)
}

// survive does something at a shop that may crash, and then once more if it did.
func (w *world) survive(c *crash, do func(context.Context, *Ballots) error) {
	for isDone := false; !isDone; {
		s := w.shop(http.DefaultClient)
		s.Post.Server.Connect = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
			return mortal{conn, c}, err
		}
		var running sync.WaitGroup
		var err error
		running.Go(func() { err = do(context.WithValue(w.ctx, crashKey{}, c), s); w.deliver(s); isDone = true })
		running.Wait()
		s.Post.Server.CloseIdle()
		w.ok(errors.Join(err, w.db.ExecTx(`update entry_mails set due = 0 where due is not null`)))
	}
}

func TestABallotKilledAtEveryCall(t *testing.T) {
	w := newWorld(t)
	calls := ""
	later := usual
	later.Draws = draws.Add(time.Minute)
	look := func(ctx context.Context, s *Ballots) error { return s.Look(ctx, w.name) }

	for run := 2; !t.Failed(); run++ {
		c := &crash{isAnswered: run%2 == 1}
		c.n.Store(int64(run / 2))
		w.open(fmt.Sprint("run-", run))
		w.enter(1, "buyer.example")
		w.ok(w.Confirm(w.ctx, w.ask(w.request("b@buyer.example"))))
		w.clock.Store(usual.Closes.UnixMilli())

		w.survive(c, look)
		w.survive(c, func(ctx context.Context, s *Ballots) error { return s.Save(ctx, w.event(w.name+"-fri"), later, nil) })
		got(w.core.PatchEvent(w.ctx, w.name+"-sat", client.Settings{State: "cancelled"}))
		w.clock.Store(later.Draws.UnixMilli())
		w.survive(c, look)

		w.is(c.at, w.record(), &beacon.Record{
			Ballot: w.name, Count: 2, Round: 1020, EarlierRounds: []uint64{1000}, Signature: w.fake.Sign(1020),
		})
		_, at, err := w.readMarks(w.ctx, w.ballot().allDates())
		w.ok(err)
		w.is(c.at, slices.Collect(maps.Values(at)), "[[{2 1020}] [{2 1020}]]")

		mails := map[string]bool{}
		for _, m := range w.box.Mails()[w.seen:] {
			mails[m.ID] = true
			w.seen++
		}
		w.is(c.at+": different mails", len(mails), 3)

		calls += c.at
		if c.at == "" {
			t.Log(run-2, "kills")
			break
		}
	}

	for _, call := range []string{"PUT", "DELETE", "mail", beacon.QuicknetHash} {
		w.is("killed at "+call, strings.Contains(calls, call), true)
	}
}

// confirmAll confirms all entries in some order, eight at a time.
func confirmAll(ctx context.Context, s *Ballots, order string, done func(error)) {
	ids := got(s.Post.Store.Texts(ctx, `select entry from entries order by `+order))
	var working sync.WaitGroup
	for some := range slices.Chunk(ids, len(ids)/8) {
		working.Go(func() {
			for _, id := range some {
				done(s.Confirm(ctx, got(s.ByID(ctx, id))))
			}
		})
	}
	working.Wait()
}

func TestNumbersHaveNoGapWhenOneOfTwoShopsIsKilled(t *testing.T) {
	const variable = "BALLOT_SECOND_SHOP"
	if secret, database, isSecond := strings.Cut(os.Getenv(variable), " "); isSecond {
		s := &Ballots{Post: &mailer.Post{Store: openStore(t, database, secret)}}
		s.Now = func() time.Time { return usual.Opens }
		for { // until it is killed, or its output is closed
			confirmAll(t.Context(), s, "mailbox", func(err error) { fmt.Print(got(".", err)) })
		}
	}
	w := newWorld(t)
	for i := range 1000 {
		w.ok(w.Enter(w.ctx, w.ballot(), w.request(fmt.Sprint(i, "@buyer.example"))))
	}
	second := exec.CommandContext(w.ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
	second.Env, second.Stderr = append(os.Environ(), variable+"="+w.secret+" "+w.database), os.Stderr
	confirmed := got(second.StdoutPipe())
	w.ok(second.Start())
	got(io.CopyN(io.Discard, confirmed, 1))
	var first sync.WaitGroup
	first.Go(func() { confirmAll(w.ctx, w.Ballots, "entry", func(err error) { w.is("confirming", err, nil) }) })
	got(io.CopyN(io.Discard, confirmed, 200))
	w.is("the second shop", errors.Join(second.Process.Kill(), second.Wait()), "signal: killed")
	first.Wait()
	w.is("numbers", w.count(`(select distinct number from entries where number between 1 and 1000) n`), 1000)
	w.is("count", w.ballot().Count, 1000)
}

func TestTheClosingCountsEveryConfirmationThatSucceeded(t *testing.T) {
	w := newWorld(t)
	for i := range 200 {
		w.ask(w.request(fmt.Sprint(i, "@buyer.example")))
	}
	behind := w.shop(nil)
	behind.Now = func() time.Time { return usual.Opens }
	var confirmed atomic.Int64
	confirmAll(w.ctx, behind, "entry", func(err error) {
		if err != nil {
			w.is("confirming", err, ErrNotOpen)
		} else if confirmed.Add(1) == 20 {
			w.at(usual.Closes)
		}
	})
	w.is("count", w.record().Count, confirmed.Load())
	w.is("numbers", w.count("entries where number > 0"), confirmed.Load())
}
