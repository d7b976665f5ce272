package membership

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// Pasting the whole list again, with a new member in it, does not send a mail to every member.
func TestMembersGetAMailOnlyForANewPeriod(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	l, now := &List{Post: &mailer.Post{Store: db}}, time.Now()
	for name, c := range map[string]struct {
		since, until time.Time
		isNews       int
	}{
		"the same from now on": {now.Add(-time.Minute), now.Add(time.Hour), 0},
		"a later beginning":    {now.Add(time.Minute), now.Add(time.Hour), 1},
		"another end":          {now.Add(-time.Hour), now.Add(2 * time.Hour), 1},
	} {
		if err := l.Put([]string{"mia@buyer.test"}, now.Add(-time.Hour), now.Add(time.Hour), "en"); err != nil {
			t.Fatal(err)
		}
		if _, err := db.Exec(`update codes set step = 'done', due = null`); err != nil {
			t.Fatal(err)
		}
		if err := l.Put([]string{"mia@buyer.test"}, c.since, c.until, "en"); err != nil {
			t.Fatal(err)
		}
		var isNews int
		if err := db.QueryRow(`select count(due) from members`).Scan(&isNews); err != nil || isNews != c.isNews {
			t.Errorf("%s: %d mails, %v", name, isNews, err)
		}
	}
}
