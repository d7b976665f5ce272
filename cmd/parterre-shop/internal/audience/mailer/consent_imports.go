package mailer

import (
	"context"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// ImportConsent returns the write that stores a yes from a file, unless the address has answered before. The no
// of an import that was taken back moves before the yes, and counts again if the yes is taken back, too.
func ImportConsent(importName string, mailHash []byte, atMillis int64) func(*sql.Tx) error {
	return store.Statement(`insert into consents (mail_hash, given, given_by) values ($1, $2, $3)
		on conflict (mail_hash) do update set given = excluded.given, given_by = excluded.given_by,
			ended = case when consents.ended < excluded.given then consents.ended else excluded.given - 1 end
		where consents.given = 0 and consents.ended = 0 or consents.ended_by = '' and consents.ended > consents.given`,
		mailHash, inThePast(atMillis), importName)
}

// ImportRefusal returns the write that stores a no from a file. It wins over a yes, unless the address has subscribed
// again here: after the time of the no, or after an earlier no. If two imports end a yes that was given here, the no
// belongs to neither, and stays when they are taken back.
func ImportRefusal(importName string, mailHash []byte, atMillis int64) func(*sql.Tx) error {
	keepRepeated := store.Statement(`update consents set ended_by = null
		where mail_hash = $1 and ended_by not in ('', $2) and given > 0 and given_by is null`, mailHash, importName)
	refuse := store.Statement(`insert into consents (mail_hash, ended, ended_by) values ($1, $2, $3)
		on conflict (mail_hash) do update set ended_by = excluded.ended_by,
			ended = case when excluded.ended > consents.given then excluded.ended else consents.given + 1 end
		where consents.ended = 0 and (consents.given < excluded.ended or consents.given_by is not null)
			or consents.ended_by = '' and (consents.given < consents.ended or consents.given_by is not null)`,
		mailHash, inThePast(atMillis), importName)
	return store.InOrder(keepRepeated, refuse)
}

// inThePast bounds the time of an imported answer, so that each answer that is given here from now on is later.
func inThePast(atMillis int64) int64 { return max(2, min(atMillis, jobs.Now()-2)) }

// TakeConsentsBack removes each yes that an import has brought, and restores each yes that was given in this shop and
// that the import has ended. Every other no stays in force, since the file may have been wrong only in other columns.
// But a later file's yes may replace it.
func TakeConsentsBack(ctx context.Context, db *store.Store, importName string) error {
	for _, statement := range []string{
		`update consents set given = 0, given_by = null
			where given_by = $1 and mail_hash in (select mail_hash from consents where given_by = $1 limit $2)`,
		`update consents set ended = 0, ended_by = null
			where ended_by = $1 and mail_hash in (select mail_hash from consents
				where ended_by = $1 and given > 0 and given < ended and given_by is null limit $2)`,
		`update consents set ended_by = ''
			where ended_by = $1 and mail_hash in (select mail_hash from consents where ended_by = $1 limit $2)`,
	} {
		for hasMore := true; hasMore; {
			err := db.Background(ctx, func(tx *sql.Tx) (err error) {
				hasMore, err = store.Changed(tx.Exec(statement, importName, store.Portion))
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}
