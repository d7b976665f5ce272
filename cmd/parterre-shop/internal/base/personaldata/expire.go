package personaldata

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// portion is how many rows are changed in one transaction: buyers wait for it.
const portion = 1000

// Expire removes the data whose lifetime is over at a time.
func Expire(ctx context.Context, db *store.Store, now time.Time) (err error) {
	for i := range removable {
		if d := &removable[i]; d.expired != never {
			err = errors.Join(err, d.expire(ctx, db, now.Add(-d.lasts).UnixMilli()))
		}
	}
	return errors.Join(err, expireErasures(db.Keys, now.Add(-erasureFile)))
}

// expire removes the expired data of one entry. It looks for the rows outside of the transactions.
func (d *data) expire(ctx context.Context, db *store.Store, before int64) error {
	next := fmt.Sprintf(`select %[2]s from (select %[2]s from %[1]s own where %[2]s > $1 and %[3]s
		order by %[2]s limit %[4]d) portion order by 1 desc limit 1`, d.table, d.key, d.expired, portion)
	remove := fmt.Sprintf(`%[1]s where %[2]s > $1 and %[2]s <= $3 and %[3]s`, d.remove, d.key, d.expired)
	for done, last := any(""), any(nil); ; done = last {
		if err := db.QueryRowContext(ctx, next, done, before).Scan(&last); err != nil {
			return store.Optional(err)
		}
		if err := db.Background(ctx, store.Statement(remove, done, before, last)); err != nil {
			return err
		}
	}
}

// ExpireAnswers deletes the answers and the imported barcodes of the events that isOver names.
func ExpireAnswers(ctx context.Context, db *store.Store, isOver func(event string) (bool, error)) error {
	events, err := db.Texts(ctx, `select event from answers union select event from brought_codes`)
	if err != nil {
		return err
	}

	var failed error
	for _, event := range events {
		// Partial result: a deleted event is over, and comes with the error that the cluster does not know it.
		is, err := isOver(event)
		if is {
			err = db.Background(ctx, store.InOrder(
				store.Statement(`delete from answers where event = $1`, event),
				store.Statement(`delete from brought_codes where event = $1`, event)))
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
