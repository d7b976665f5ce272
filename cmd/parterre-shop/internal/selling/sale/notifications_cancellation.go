package sale

import (
	"crypto/sha256"
	"database/sql"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
)

// This file sees to it that a buyer learns of an event's cancellation from only one mail. Two mails compete for
// that: the announcement of package notices, and the mail that settling sends when the tickets have ended. Both try to
// take the same name (cancellationMail), and the first one wins.

// notifyOfCancellation queues the mail about tickets that the cancellation of an event has ended. If the buyer knows of
// the cancellation already, the mail is only about the money, and has the name refundName.
func (p *Purchase) notifyOfCancellation(tx *sql.Tx, event, refundName string, news *News) error {
	name := cancellationMail(p.ID, event)
	isFirst, err := addNews(tx, name, p.ID, MailCalledOff, news)
	if err != nil {
		return err
	}
	if isFirst {
		return nil
	}

	var firstTemplate string
	if err := tx.QueryRow(`select template from mails where mail = $1`, name).Scan(&firstTemplate); err != nil {
		return err
	}
	isRefundAnnounced := firstTemplate == mailCancellationWithRefund
	if news.Refunded <= 0 || isRefundAnnounced {
		return nil
	}
	_, err = addNews(tx, refundName, p.ID, MailRefund, news)
	return err
}

// cancelledEvent returns the event whose cancellation has ended all tickets of the news; "" = they had another reason.
// Add-ons, such as parking, are of other events, and so are left out unless only add-ons have ended.
func (n *News) cancelledEvent(tx *sql.Tx, p *Purchase) (event string, err error) {
	ended := slices.DeleteFunc(slices.Clone(n.Ended), func(e EndedTicket) bool {
		l := p.FirstLineFor(e.Event)
		return l != nil && (l.IsExtra || l.IsBeside) // an add-on, or an event that only accompanies others
	})
	if len(ended) == 0 {
		ended = n.Ended
	}

	isOther := func(e EndedTicket) bool { return e.Why != WhyCancelled || e.Event != ended[0].Event }
	if len(ended) == 0 || slices.ContainsFunc(ended, isOther) {
		return "", nil
	}

	isCancelled, err := isCalledOff(tx, ended[0].Event)
	if err != nil {
		return "", err
	}
	if !isCancelled {
		return "", nil
	}
	return ended[0].Event, nil
}

// cancellationMail returns the name of the mail that tells a buyer that an event is cancelled.
func cancellationMail(purchase, event string) string {
	hash := sha256.Sum256([]byte(event)) // a key has characters that a Message-ID must not have
	return fmt.Sprintf("%s.off.%x", purchase, hash[:6])
}

// AnnounceCancellation notes that another mail tells a buyer of a cancelled event, and whether it says that the money
// is on its way. It reports false if a mail about the purchase has told that since a time in milliseconds.
func (s *Sale) AnnounceCancellation(purchase, event string, withRefund bool, since int64) (isFirst bool, err error) {
	template := mailCancellation
	if withRefund {
		template = mailCancellationWithRefund
	}

	// The row is finished from the start, so nothing is sent for it. It only takes the name: see notifyOfCancellation.
	return s.Store.ChangeTx(`insert into mails (mail, step, created, purchase, template)
		values ($1, $2, $3, $4, $5) on conflict (mail) do update set template = excluded.template
		where mails.due is null and (mails.template != $6 or mails.created < $7)`,
		cancellationMail(purchase, event), jobs.Done, jobs.Now(), purchase, template, MailCalledOff, since)
}
