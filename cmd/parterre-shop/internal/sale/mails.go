package sale

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

// MailQueue returns the queue of the table mails, for the sender to complete.
func MailQueue(s *store.Store) *work.Queue { return &work.Queue{Store: s, Table: "mails", Key: "mail"} }

// Claimed is the template of the rows in mails that are no mails. Each says which of several mails tells a fact.
const Claimed = "claimed"

// Claim stores a value for a fact, such as the mail that tells it. It reports false if the fact has got another value
// since a time.
func Claim(s *store.Store, fact, value, purchase string, since int64) (isFirst bool, err error) {
	return s.ChangeTx(`insert into mails (mail, step, created, purchase, template, news) values ($1, $2, $3, $4, $5, $6)
		on conflict (mail) do update set news = excluded.news, created = excluded.created
		where mails.news = excluded.news or mails.created < $7`,
		fact, work.Done, work.Now(), purchase, Claimed, value, since)
}
