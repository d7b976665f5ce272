package mailer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
)

// sendTo sends a mail with a file, as Deliver does.
func (p *Post) sendTo(ctx context.Context, name string) error {
	m, err := p.hello(name + "@buyer.test")
	if err != nil {
		return err
	}
	m.AttachReadSeeker("name.txt", strings.NewReader(name))
	return p.Server.send(ctx, m)
}

func (p *Post) sendAll(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := p.sendTo(t.Context(), name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// has checks the files of a mailbox's mails, and the number of its connections.
func has(t *testing.T, box *fakesmtp.Mailbox, files string, connections int) {
	t.Helper()
	var got []string
	for _, m := range box.Mails() {
		got = append(got, string(m.Files[0].Content))
	}
	if strings.Join(got, " ") != files || box.Greetings() != connections {
		t.Errorf("%q came on %d connections, want %q on %d", got, box.Greetings(), files, connections)
	}
}

func TestMailsOfARushShareAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box := &fakesmtp.Mailbox{}
		p := piped(t, box)
		p.sendAll(t, "a", "b", "c")
		has(t, box, "a b c", 1)
		time.Sleep(idleLimit + quitLimit)
		synctest.Wait()
		if box.Open() != 0 || len(p.Server.idle.sessions) != 0 {
			t.Error("an idle connection stays")
		}
		p.sendAll(t, "d")
		has(t, box, "a b c d", 2)
		p.Server.CloseIdle()
		synctest.Wait()
		if box.Open() != 0 {
			t.Error("a connection stays after the end")
		}
	})
}

func TestWorkersDoNotShareASessionAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const workers, each = 4, 5
		box := &fakesmtp.Mailbox{Scan: time.Second}
		p := piped(t, box)
		var working sync.WaitGroup
		for worker := range workers {
			working.Go(func() {
				for i := range each {
					p.sendAll(t, fmt.Sprint("m", worker*each+i))
				}
			})
		}
		working.Wait()
		seen := map[string]bool{}
		for _, m := range box.Mails() {
			seen[m.To] = true
		}
		if len(box.Mails()) != workers*each || len(seen) != workers*each || box.Greetings() > workers {
			t.Errorf("%d mails to %d addresses on %d connections", len(box.Mails()), len(seen), box.Greetings())
		}
	})
}

func TestALimitOfMailsForAConnectionCostsNoMail(t *testing.T) {
	for _, command := range []string{"MAIL", "RCPT", "DATA"} {
		for _, code := range []int{421, 451, 554} {
			t.Run(fmt.Sprint(command, code), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					box := &fakesmtp.Mailbox{Limit: fakesmtp.Limit{Mails: 2, Command: command, Code: code}}
					piped(t, box).sendAll(t, "a", "b", "c", "d", "e")
					has(t, box, "a b c d e", 3)
				})
			})
		}
	}
}

func TestAFailedMailDoesNotSpoilTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box := &fakesmtp.Mailbox{}
		p := piped(t, box)
		p.sendAll(t, "a")
		if err := p.sendTo(t.Context(), "unknown"); err == nil || !strings.HasPrefix(err.Error(), "550 5.1.1") {
			t.Error(err)
		}
		has(t, box, "a", 1) // it was not tried again
		p.sendAll(t, "b")
		has(t, box, "a b", 2)
	})
}

// breaking is a connection that breaks before the write that begins with a text, or after the write that ends a mail.
type breaking struct {
	net.Conn
	at *string
}

const lastDot = "\r\n.\r\n"

func (b breaking) Write(p []byte) (int, error) {
	if *b.at != "" && bytes.HasPrefix(p, []byte(*b.at)) {
		*b.at = ""
		_ = b.Close()
	}
	n, err := b.Conn.Write(p)
	if *b.at == lastDot && bytes.HasSuffix(p, []byte(lastDot)) {
		*b.at = ""
		_ = b.Close()
	}
	return n, err
}

func TestAUsedConnectionThatBreaksLosesAndDoublesNoMail(t *testing.T) {
	for point, connections := range map[string]int{"MAIL": 2, "RCPT": 2, "DATA": 2, lastDot: 1} {
		synctest.Test(t, func(t *testing.T) {
			box, at := &fakesmtp.Mailbox{}, ""
			p := piped(t, box)
			connect := p.Server.Connect
			p.Server.Connect = func(ctx context.Context, network, address string) (net.Conn, error) {
				conn, err := connect(ctx, network, address)
				return breaking{conn, &at}, err
			}
			p.sendAll(t, "a")
			at = point
			if err := p.sendTo(t.Context(), "b"); (err != nil) != (point == lastDot) {
				t.Errorf("at %q: %v", point, err)
			}
			synctest.Wait()
			has(t, box, "a b", connections)
			p.Server.CloseIdle()
		})
	}
}

// ending is a connection that calls a function when the shop says goodbye.
type ending struct {
	net.Conn
	atQuit func()
}

func (e ending) Write(p []byte) (int, error) {
	if bytes.HasPrefix(p, []byte("QUIT")) {
		e.atQuit()
	}
	return e.Conn.Write(p)
}

func TestALimitOfMailsRefusesNoMailWhileTheShopStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := piped(t, &fakesmtp.Mailbox{Limit: fakesmtp.Limit{Mails: 1, Command: "DATA", Code: 554}})
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		connect := p.Server.Connect
		p.Server.Connect = func(ctx context.Context, network, address string) (net.Conn, error) {
			if err := ctx.Err(); err != nil { // as a net.Dialer does
				return nil, err
			}
			conn, err := connect(ctx, network, address)
			return ending{conn, stop}, err
		}
		p.sendAll(t, "a")
		if f, failed := errors.AsType[*Failure](p.sendTo(ctx, "b")); !failed || f.Kind == Refused {
			t.Errorf("the mail is not kept for later: %v", f)
		}
	})
}
