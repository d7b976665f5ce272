package sale

import (
	"bytes"
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// When the sender gives a mail up, the mail's step is "failed". This file finds the failed mails that are worth another
// try, so that they can be queued again. A failed mail that is not worth one is "closed".

// CloseMail notes that a failed mail is not worth another try: it is outdated, or has no mailbox.
func CloseMail(mail string) func(*sql.Tx) error {
	return store.Statement(`update mails set closed = 1 where mail = $1`, mail)
}

// CloseMailsWithoutAddress closes the failed mails of buyers who gave no address. Releases up to 0.4.0 closed no mail.
func (s *Sale) CloseMailsWithoutAddress(ctx context.Context) error {
	var mails []string
	for scan := range s.Store.Rows(ctx, `select m.mail, m.purchase, people.mail_hash
		from mails m left join people on people.purchase = m.purchase where m.step = 'failed' and m.closed = 0`) {
		var mail, purchase string
		var hash []byte
		if err := scan(&mail, &purchase, &hash); err != nil {
			return err
		}

		// For a buyer without an address, writePerson stores the hash of the purchase's ID.
		if hash == nil || bytes.Equal(hash, s.Store.HashMail(purchase)) {
			mails = append(mails, mail)
		}
	}

	return store.WriteEach(s.Store, mails, CloseMail)
}

// UnsentMails returns the mails about coming events or open debts that were given up although their addresses may be
// right. It leaves out short-lived links and reminders, and each mail that a later mail repeats.
func (s *Sale) UnsentMails(ctx context.Context, isComing func(event string) bool) (mails []string, _ error) {
	// The second column says whether the mail is about a refund that is still owed. The third is a text in which each
	// event of the purchase appears as a word: the quotes in the JSON of p.season are replaced with spaces for that.
	//
	// A later mail repeats a mail if it has the same template and news, or if both carry the tickets ($4 to $6).
	for scan := range s.Store.Rows(ctx, `select m.mail, m.template in ($7, $8) and p.owed > 0,
		p.event || ' ' || p.dates || replace(p.season, '"', ' ')
		from mails m cross join people cross join purchases p
		where m.step = 'failed' and m.closed = 0 and m.template not in ('orders', $1, $2, $3)
		and people.purchase = m.purchase and p.purchase = m.purchase
		and not exists (select 1 from refused_addresses r where r.mail_hash = people.mail_hash and r.for_good = 1)
		and not exists (select 1 from mails later where later.purchase = m.purchase and later.created > m.created
			and (later.template = m.template and later.news = m.news
				or m.template in ($4, $5, $6) and later.template in ($4, $5, $6)))
		order by m.created`,
		MailPay, MailReminder, MailDueDay, MailTickets, MailReceived, MailReplaced, MailOwed, MailAccount) {
		var mail, dates string
		var isOfDebt bool
		if err := scan(&mail, &isOfDebt, &dates); err != nil {
			return nil, err
		}

		if isOfDebt || slices.ContainsFunc(strings.Fields(dates), isComing) {
			mails = append(mails, mail)
		}
	}
	return mails, nil
}

// QueueAgain queues mails that were given up. A mail that is on its way or has arrived stays as it is.
func (s *Sale) QueueAgain(mails []string) error {
	return store.WriteEach(s.Store, mails, func(mail string) func(*sql.Tx) error {
		return store.Statement(`update mails set step = 'send', due = $2, tries = 0, waits_for = '', version = version + 1
			where mail = $1 and step = $3`, mail, jobs.Now(), jobs.Failed)
	})
}
