package mailer

import (
	"context"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// pipes is a listener without a network, so that tests can use the clock of package synctest.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if conn, isOpen := <-p; isOpen {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (pipes) Close() error   { return nil }
func (pipes) Addr() net.Addr { return &net.TCPAddr{} }

// piped returns a Post without a database, which sends to a mailbox through pipes.
func piped(t *testing.T, box *fakesmtp.Mailbox) *Post {
	t.Helper()
	server, err := Dial("smtp://mail.test")
	if err != nil {
		t.Fatal(err)
	}
	l := make(pipes)
	go func() { _ = box.Serve(l) }()
	t.Cleanup(func() {
		close(l)
		time.Sleep(time.Hour) // the mailbox may still be scanning
	})
	server.Connect = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		l <- far
		return near, nil
	}
	return &Post{From: "tickets@shop.test", Server: server, Log: slog.New(slog.DiscardHandler)}
}

func (p *Post) hello(address string) (*mail.Msg, error) {
	m, err := p.Begin(address)
	if err == nil {
		m.SetBodyString(mail.TypeTextPlain, "Hello")
	}
	return m, err
}

// oneMail returns a queue with one mail that is due.
func oneMail(t *testing.T, box *fakesmtp.Mailbox, database string) *jobs.Queue {
	t.Helper()
	const to = "anna@buyer.test"
	p := piped(t, box)
	p.Store = storetest.Open(t, database)
	_, err := p.Store.Exec(`insert into notices (notice, step, due, created, event, template)
		values ('n', 'send', 1, 0, 'gala', 'date')`)
	if err != nil {
		t.Fatal(err)
	}
	q := &jobs.Queue{Store: p.Store, Table: "notices", Key: "notice", Log: p.Log}
	q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
		return p.Deliver(ctx, task, task.ID, to, func(context.Context) (*mail.Msg, error) { return p.hello(to) })
	}
	return q
}

func stepOf(t *testing.T, q *jobs.Queue) (step string) {
	t.Helper()
	if err := q.Store.QueryRow(`select step from notices`).Scan(&step); err != nil {
		t.Fatal(err)
	}
	return step
}

func TestASlowServerGetsAMailOnce(t *testing.T) {
	database := storetest.Database(t)
	synctest.Test(t, func(t *testing.T) {
		box := &fakesmtp.Mailbox{Delay: 20 * time.Second, Scan: 2 * answerLimit}
		q := oneMail(t, box, database)
		var shops sync.WaitGroup
		for range 20 { // other shops find the row, too
			shops.Go(func() { q.Run(t.Context(), "n") })
			time.Sleep(13 * time.Second)
		}
		shops.Wait()
		if step := stepOf(t, q); len(box.Mails()) != 1 || step != jobs.Done {
			t.Errorf("the server has %d copies, and the mail is at the step %q", len(box.Mails()), step)
		}
	})
}

func TestAMailThatIsSlowToWriteIsSentOnce(t *testing.T) {
	for takes, want := range map[time.Duration]int{writeLimit / 2: 1, 2 * writeLimit: 0} {
		database := storetest.Database(t)
		synctest.Test(t, func(t *testing.T) {
			box := &fakesmtp.Mailbox{}
			q, p := oneMail(t, box, database), piped(t, box)
			p.Store = q.Store
			q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
				return p.Deliver(ctx, task, task.ID, "anna@buyer.test", func(ctx context.Context) (*mail.Msg, error) {
					select {
					case <-time.After(takes):
						return p.hello("anna@buyer.test")
					case <-ctx.Done():
						return nil, ctx.Err()
					}
				})
			}
			var shops sync.WaitGroup
			for range 4 { // other shops find the row, too
				shops.Go(func() { q.Run(t.Context(), "n") })
				time.Sleep(17 * time.Second)
			}
			shops.Wait()
			if got := len(box.Mails()); got != want || p.Server.Trouble() != nil {
				t.Errorf("writing takes %v: %d copies, want %d; trouble: %v", takes, got, want, p.Server.Trouble())
			}
		})
	}
}

func TestASlowServerDoesNotKeepTheShopFromStopping(t *testing.T) {
	for scan, want := range map[time.Duration]string{15 * time.Second: jobs.Done, textLimit / 2: "send"} {
		database := storetest.Database(t)
		synctest.Test(t, func(t *testing.T) {
			q := oneMail(t, &fakesmtp.Mailbox{Scan: scan}, database)
			ctx, stop := context.WithTimeout(t.Context(), 700*time.Millisecond) // between two sweeps
			defer stop()
			q.Sweep(ctx)
			if stepOf(t, q) != want {
				t.Errorf("with a scan of %v the mail is at the step %q, want %q", scan, stepOf(t, q), want)
			}
		})
	}
}

// Each mail that began after the stop would hold the shop up again, until it is killed in the middle of one.
func TestAShopThatStopsBeginsNoMoreMails(t *testing.T) {
	database := storetest.Database(t)
	synctest.Test(t, func(t *testing.T) {
		box := &fakesmtp.Mailbox{Scan: 15 * time.Second}
		q := oneMail(t, box, database)
		const workers = 16
		for i := range 2 * workers {
			_, err := q.Store.Exec(`insert into notices (notice, step, due, created, event, template)
				values ($1, 'send', 2, 0, 'gala', 'date')`, strconv.Itoa(i))
			if err != nil {
				t.Fatal(err)
			}
		}
		ctx, stop := context.WithTimeout(t.Context(), 700*time.Millisecond)
		defer stop()
		began := time.Now()
		q.Sweep(ctx)
		if len(box.Mails()) != workers {
			t.Errorf("%d mails began, and the stop took %v", len(box.Mails()), time.Since(began))
		}
	})
}

func TestASilentServerIsLeftAfterItsTimeLimit(t *testing.T) {
	for trouble, limit := range map[fakesmtp.Trouble]time.Duration{
		fakesmtp.Silent: answerLimit, fakesmtp.SilentAfterText: textLimit,
	} {
		synctest.Test(t, func(t *testing.T) {
			box, began := &fakesmtp.Mailbox{}, time.Now()
			box.Set(trouble)
			p := piped(t, box)
			m, _ := p.hello("anna@buyer.test")
			err := p.Server.send(t.Context(), m)
			if err == nil || err.Error() != "the mail server did not answer in time" || time.Since(began) != limit {
				t.Errorf("after %v: %v", time.Since(began), err)
			}
		})
	}
}
