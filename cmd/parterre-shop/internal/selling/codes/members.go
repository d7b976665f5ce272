package codes

import (
	"database/sql"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Membership is the row of a member's code. Package membership has the rules.
type Membership struct {
	ID, Language string
	Sealed, Hash []byte // of the mail address
	Since, Until time.Time
}

// sendLink is the step of a member whose link is to be sent.
const sendLink = "write"

// MemberQueue returns the queue of the members whose links are to be sent, for the caller to complete.
func MemberQueue(s *store.Store) *jobs.Queue {
	return &jobs.Queue{Store: s, Table: "codes", Key: "code"}
}

// PutMember writes a membership, and queues its link. It leaves an existing row alone unless the end differs, or the
// beginning differs and the old or the new beginning is in the future.
func PutMember(tx *sql.Tx, m *Membership) error {
	_, err := tx.Exec(`insert into codes
		(code, step, due, created, mail, mail_hash, language, since, until, kind, name, types, allotments)
		values ($1, $2, $3, $3, $4, $5, $6, $7, $8, 'member', 'Members', '["member"]', '["members"]')
		on conflict (code) do update
		set step = excluded.step, due = excluded.due, created = excluded.created, busy = 0, tries = 0,
			version = codes.version + 1, language = excluded.language, since = excluded.since, until = excluded.until
		where codes.until != excluded.until
			or codes.since != excluded.since and (codes.since > $3 or excluded.since > $3)`,
		m.ID, sendLink, jobs.Now(), m.Sealed, m.Hash, m.Language, m.Since.UnixMilli(), m.Until.UnixMilli())
	return err
}

// EndMember ends a membership now.
func EndMember(tx *sql.Tx, id string) error {
	_, err := tx.Exec(`update codes set until = $2 where code = $1 and until > $2`, id, jobs.Now())
	return err
}

// QueueLink queues the link of a member again, unless that was done within a pause.
func QueueLink(s *store.Store, id string, pause time.Duration) error {
	now := jobs.Now()
	return s.ExecTx(`update codes set step = $2, due = $3, created = $3, tries = 0, version = version + 1
		where code = $1 and kind = 'member' and busy = 0 and until > $3 and created < $4`,
		id, sendLink, now, now-pause.Milliseconds())
}
