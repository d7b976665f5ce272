package buying

import (
	"database/sql"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestStaffSendWhatAnEarlierReleaseDropped(t *testing.T) {
	m := e2e.OpenTeam(t)
	in, sales := m.NewInbox(t), salestub.Complete(&sale.Sale{Store: m.DB})
	purchases := map[string]string{}
	buy := func(name string) {
		e2e.NewBuyer(t).Buy(m.Street, name, "1")
		ids, err := m.DB.Texts(t.Context(), `select purchase from people where mail_hash = $1`, m.DB.HashMail(name+"@buyer.test"))
		e2e.Succeeds(t, err)
		purchases[name] = ids[0]
	}
	buy("unknown")
	getsNone(t, in, "unknown")
	m.Box.Refuse(new(fakesmtp.Refusals["Microsoft 365, daily limit"]))
	for _, name := range []string{"anna", "ben", "till"} {
		buy(name)
	}
	poll.For(t, "the mails wait", func() bool { return m.Count(`mails`) == 4 && m.Count(`mails where tries > 0`) > 0 })
	m.Olga.Tab(m.Street, "/staff/").Says("No emails go out at the moment", "SubmissionQuotaExceeded")

	poll.For(t, "all mails are as 0.4.0 left them", func() bool {
		e2e.Succeeds(t, m.DB.Tx(store.Statement(`update mails set step = 'failed', due = null, closed = 0,
			created = created - 1 where busy = 0`)))
		return m.Count(`mails where due is not null`) == 0
	})
	e2e.Succeeds(t, m.DB.Tx(store.Statement(`update people set mail_hash = $2 where purchase = $1`,
		purchases["till"], m.DB.HashMail(purchases["till"]))))
	e2e.Succeeds(t, sales.CloseMailsWithoutAddress(t.Context()))
	m.Box.Refuse(nil)
	e2e.Succeeds(t, m.DB.Tx(func(tx *sql.Tx) error { return sale.AddMail(tx, "again", purchases["ben"], sale.MailTickets) }))
	gets(t, in, "ben", "Your tickets for")

	m.Olga.Tab(m.Street, "/staff/").Says("Emails that were not sent: 1.", "An email with tickets came back.")
	first, second := m.Olga.Tab(m.Street, "/staff/unsent"), m.Olga.Tab(m.Street, "/staff/unsent")
	first.Press("Send these emails")
	gets(t, in, "anna", "Your tickets for")
	second.Press("Send these emails")
	for name := range purchases {
		getsNone(t, in, name)
	}
	m.Olga.Tab(m.Street, "/staff/").Lacks("that were not sent").Lacks("No emails go out")
}

func TestStaffSendDroppedNewsAndSeeUntoldWinners(t *testing.T) {
	m := e2e.OpenTeam(t)
	in, now := m.NewInbox(t), jobs.Now()
	exec := func(query string, args ...any) { e2e.Succeeds(t, m.DB.Tx(store.Statement(query, args...))) }
	for _, name := range []string{"anna", "erased"} {
		e2e.NewBuyer(t).Buy(m.Street, name, "1")
		gets(t, in, name, "Your tickets for")
	}
	events, err := m.DB.Texts(t.Context(), `select event from purchases`)
	e2e.Succeeds(t, err)
	for i, template := range []string{"cancelled", "resumed"} {
		exec(`insert into notices (notice, step, created, event, template, purchase)
			select purchase || cast($1 as text), 'failed', cast($2 as bigint), event, $1, purchase from purchases`,
			template, now+int64(i))
	}
	exec(`delete from people where mail_hash = $1`, m.DB.HashMail("erased@buyer.test"))
	const winner, guest, member = "winner@buyer.test", "guest@buyer.test", "member@buyer.test"
	exec(`insert into notices (notice, step, created, event, template, purchase)
		values ('won.offer', 'failed', $1, $2, 'offer', 'won')`, now, events[0])
	exec(`insert into entries (entry, ballot, number, state, dates, quantity, category, language, created, mailed, offer,
		name, address, mail_hash, mailbox, domain, name_hash, origin)
		values ('e', 'b', 1, 'offered', '', 1, '', 'en', $1, $1, 'won', $2, $2, $3, '', '', '', '')`,
		now, m.DB.Seal(winner, "address", "e"), m.DB.HashMail(winner))
	exec(`insert into room_invitations (guest, step, created, event, language, mail, mail_hash)
		values ('g', 'failed', $1, $2, 'en', $3, $4)`, now, events[0], m.DB.Seal(guest, "guest", "g"), m.DB.HashMail(guest))
	e2e.Succeeds(t, m.DB.Tx(store.InOrder(func(tx *sql.Tx) error {
		return codes.PutMember(tx, &codes.Membership{
			ID: "m", Language: "en", Sealed: m.DB.Seal(member, "member", "m"), Hash: m.DB.HashMail(member),
			Since: time.Now(), Until: time.Now().Add(time.Hour),
		})
	}, store.Statement(`update codes set step = 'failed', due = null`))))

	m.Olga.Tab(m.Street, "/staff/").Says("Emails that were not sent: 3.", "without an email: 1.")
	first, second := m.Olga.Tab(m.Street, "/staff/unsent"), m.Olga.Tab(m.Street, "/staff/unsent")
	first.Says(winner)
	first.Press("Send these emails")
	gets(t, in, "anna", "!is cancelled")
	gets(t, in, "member")
	poll.For(t, "the invitation without a room ends", func() bool { return m.Count(`room_invitations where closed = 1`) == 1 })
	second.Press("Send these emails")
	for _, name := range []string{"anna", "erased", "member", "guest"} {
		getsNone(t, in, name)
	}
	m.Olga.Tab(m.Street, "/staff/").Lacks("that were not sent")
}

func TestADroppedCancellationOfAResumedEventTellsOnlyOfEndedTickets(t *testing.T) {
	m := e2e.OpenTeam(t)
	in, now := m.NewInbox(t), jobs.Now()
	buy := func(name string) *e2e.Buyer {
		b := e2e.NewBuyer(t).Buy(m.Street, name, "1")
		gets(t, in, name, "Your tickets for")
		return b
	}
	note := func(name, template, step string, created int64) {
		e2e.Succeeds(t, m.DB.ExecTx(`insert into notices (notice, step, created, event, template, purchase)
			select purchase || cast($1 as text), cast($2 as text), cast($3 as bigint), event, $1, purchase
			from purchases join people using (purchase) where mail_hash = $4`,
			template, step, created, m.DB.HashMail(name+"@buyer.test")))
	}
	buy("told")
	buy("holder")
	refunded := buy("refunded")
	refunded.GiveBack(refunded.Tickets()...)
	gets(t, in, "refunded")
	poll.For(t, "the event is watched", func() bool { return m.Count(`watched_events join purchases using (event)`) > 0 })
	for _, name := range []string{"told", "holder", "refunded"} {
		note(name, "cancelled", jobs.Failed, now)
	}
	note("told", "resumed", jobs.Done, now+1)

	m.Olga.Tab(m.Street, "/staff/").Says("Emails that were not sent: 2.")
	m.Olga.Tab(m.Street, "/staff/unsent").Press("Send these emails")
	gets(t, in, "refunded", "no longer valid", "going ahead after all", "!has been cancelled")
	getsNone(t, in, "holder")
	getsNone(t, in, "told")
}
