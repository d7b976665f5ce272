package mailer

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

func TestOnlyTheLastDotEndsAText(t *testing.T) {
	for text, want := range map[string]string{
		"":                  "",
		".":                 "..\r\n",
		"a.\r\n\r\n.b\r\n":  "a.\r\n\r\n..b\r\n",
		"a\r\n.\r\n..\r\nb": "a\r\n..\r\n...\r\nb\r\n",
		"\na\n.\nb\n":       "\r\na\r\n..\r\nb\r\n",
		"a\r.\rb\r":         "a . b\r\n",
		"\r.\r\r\n":         " . \r\n",
	} {
		var data bytes.Buffer
		frameData(&data, []byte(text))
		if data.String() != want+".\r\n" {
			t.Errorf("%q is sent as %q", text, &data)
		}
	}
}

func TestDotsAndLongLinesArriveAsTheyWereWritten(t *testing.T) {
	for _, start := range []string{"smtp://", "smtps://"} {
		box := &fakesmtp.Mailbox{}
		o := newOffice(t, box, start)
		o.Tickets = &ticket.Maker{}
		long, file := strings.Repeat(".", 5000), bytes.Repeat([]byte("\r\n.\r\n"), maxWriteBytes/2)
		m := NewMail(i18n.In("en", time.UTC), "Dots")
		m.Say("a\n.\n..b\r.\rc", long, "The end")
		m.Attach(File{"a.pdf", PDFType, file})
		msg, err := o.Write("ann@buyer.test", m)
		if err == nil {
			err = o.Send(t.Context(), "m1", msg)
		}
		if err != nil {
			t.Fatal(err)
		}
		got := box.Mails()[0]
		if !strings.Contains(got.Text, "a\n.\n..b\n.\nc\n\n"+long+"\n\nThe end") || !bytes.Equal(got.Files[0].Content, file) {
			t.Errorf("%s: the file or the text has changed: %.100q", start, got.Text)
		}
	}
}

func TestHalfAMailIsNeverSent(t *testing.T) {
	box := &fakesmtp.Mailbox{}
	o := newOffice(t, box, "smtp://")
	m, err := o.Begin("ann@buyer.test")
	if err != nil {
		t.Fatal(err)
	}
	m.SetBodyWriter(mail.TypeTextPlain, func(io.Writer) (int64, error) { return 0, io.ErrUnexpectedEOF })
	failure, failed := errors.AsType[*Failure](o.Send(t.Context(), "m1", m))
	if !failed || failure.mayBeStored || len(box.Mails()) > 0 {
		t.Errorf("%d mails have arrived, and the failure is %+v", len(box.Mails()), failure)
	}
}

func TestAUsualMailTakesOneWriteAfterItsCommand(t *testing.T) {
	if writes := sendTickets(t, 1); writes != 2 {
		t.Errorf("%d writes", writes)
	}
}

func TestABufferKeepsNothingOfItsMail(t *testing.T) {
	text := []byte("To: ann@buyer.test")
	wipe(bytes.NewBuffer(text))
	if !bytes.Equal(text, make([]byte, len(text))) {
		t.Errorf("the buffer has %q", text)
	}
}
