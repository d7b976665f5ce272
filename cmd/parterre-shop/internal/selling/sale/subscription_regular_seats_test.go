package sale_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// Release 0.4.0 gave a restored line the places that its first order had at that time.
func TestASubscriptionThatAnEarlierReleaseRestoredRenewsItsSoldSeats(t *testing.T) {
	f, first := saletest.NewFair(t), shoptest.Season[0]
	for i, change := range []func(c *saletest.Counter, seat string){
		func(c *saletest.Counter, seat string) { refundSeat(c, seat, first) },
		func(c *saletest.Counter, seat string) { c.Reseats(first, seat+">A-1-1") },
		func(c *saletest.Counter, _ string) { f.Corrects(t, c.ID, "right@buyer.test") },
	} {
		seats := []string{fmt.Sprint("A-2-", i+1), fmt.Sprint("A-3-", i+1)}
		c := f.Subscribes(fmt.Sprint("p", i), seats...)
		change(c, seats[0])
		f.Rest()
		lines := c.Now().Lines
		o, err := c.Core.Order(t.Context(), first, lines[0].Hold)
		must(t, err)
		lines[0].Places, lines[0].Moved = o.Places, nil
		text, err := json.Marshal(lines)
		must(t, err, f.DB.Tx(func(tx *sql.Tx) error {
			return c.History().Add(tx, c.ID, &orderhistory.Action{What: "Restored in a recovery"})
		}))
		c.Exec(`lines = $2`, string(text))
		c.Renews(seats...)
	}
}
