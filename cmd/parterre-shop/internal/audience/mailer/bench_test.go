package mailer

import (
	"bytes"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/wneessen/go-mail/smtp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// scripted is a connection whose answers are fixed. It counts the writes.
type scripted struct {
	net.Conn
	answers io.Reader
	writes  int
}

func (s *scripted) Read(b []byte) (int, error) { return s.answers.Read(b) }
func (*scripted) SetDeadline(time.Time) error  { return nil }

func (s *scripted) Write(b []byte) (int, error) {
	s.writes++
	return len(b), nil
}

// sendTickets sends the texts of some mails with three tickets, and returns the number of writes.
func sendTickets(t testing.TB, mails int) int {
	t.Helper()
	conn := &scripted{answers: strings.NewReader("220 hello\r\n" + strings.Repeat("354 go\r\n250 ok\r\n", mails))}
	client, err := smtp.NewClient(conn, "mail.test")
	if err != nil {
		t.Fatal(err)
	}
	c := &session{Client: client, wire: &wire{Conn: conn}}
	p := &Post{From: "Shop <tickets@shop.test>", Tickets: &ticket.Maker{Shop: "Lake Theatre", URL: "https://shop.test"}}
	m := NewMail(i18n.In("en", time.UTC), "Your tickets for Così fan tutte")
	m.Facts("Così fan tutte", "Sun 14 March 2027, 19:30", "Doors open: 18:45")
	m.Button(m.Words.T("mail_link"), "Tickets", "https://shop.test/o/ABCDEFGH")
	for range 3 {
		m.Card(Card{Above: "Stalls", Title: "Row F", Below: "Adult", Alt: "Code", Picture: bytes.Repeat([]byte(aPNG), 90)})
	}
	m.Sum(Row{"3 × Adult", "CHF 258.00", false}, Row{"Paid online", "CHF 258.00", true})
	m.Note(m.Words.T("mail_attached"), "", "")
	m.Attach(File{"tickets.pdf", PDFType, make([]byte, 50<<10)}, File{"event.ics", "text/calendar", make([]byte, 500)})
	for range mails {
		msg, err := p.Write("ann@buyer.test", m)
		if err == nil {
			identify(msg, "m1")
			_, err = c.writeText(msg)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return conn.writes
}

// BenchmarkMail writes a mail whose pictures and files are ready, without the network.
func BenchmarkMail(b *testing.B) {
	b.ReportAllocs()
	b.ReportMetric(float64(sendTickets(b, b.N))/float64(b.N), "writes/op")
}
