package mailer

import (
	"errors"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// Tickets are sent first, however many letters are due.
func TestTicketsComeBeforeLetters(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	p, letters := &Post{Store: db}, &jobs.Queue{Table: "letter_mails", Key: "mail"}
	for _, step := range []struct{ statement, next string }{
		{`insert into purchases (purchase, step, created, event, request) values ('p1', 'done', 0, 'gala', '')`, ""},
		{`insert into letters values ('spring', 0, 'paula', 'allowing', '', 'Spring', 'Dear friends', 'en')`, ""},
		{`insert into letter_mails (mail, step, due, created, letter, mail_hash)
			values ('spring.p1', 'send', 1, 0, 'spring', 'a')`, "spring.p1"},
		{`insert into mails (mail, step, due, created, purchase, template)
			values ('p1.1', 'send', 2, 0, 'p1', 'tickets')`, ""},
		{`update mails set tries = 1`, "spring.p1"}, // an address that is wrong holds up nobody
		{`insert into notices (notice, step, due, created, event, template) values ('n', 'send', 2, 0, 'gala', 'date')`, ""},
		{`update notices set step = 'done', due = null`, "spring.p1"},
	} {
		_, failed := db.Exec(step.statement)
		if next, err := p.nextSlow(t.Context(), letters); errors.Join(failed, err) != nil || next != step.next {
			t.Errorf("after %s: %q, want %q; %v %v", step.statement, next, step.next, failed, err)
		}
	}
}
