package notices

import (
	"context"
	"encoding/json"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// WaitersPerPage is how many people ReadWaiters returns at most.
const WaitersPerPage = 100

// Waiter is a person on an event's waiting list.
type Waiter struct {
	ID     string
	Mail   string // "" = a device has subscribed, or the filter does not ask for addresses
	Joined int64
	Wish
	IsConfirmed bool
	Position    int    // among the people who are confirmed and have no offer
	Step        string // of the purchase that is offered; "" = there is no offer
	Until       int64  // when the offer ends

	address []byte
}

// Filter chooses among the people on a waiting list.
type Filter struct {
	InLine    bool   // only the people who have a position
	ID, Mail  string // only this person; "" = any
	Page      int    // from 0
	Addresses bool
}

// ReadWaiters returns a page of an event's waiting list, in the order of joining. It leaves out the people who have
// bought, and reports whether another page follows.
func (n *Notify) ReadWaiters(ctx context.Context, event string, f Filter) (page []Waiter, hasMore bool, err error) {
	query := `select subscriber, address, created, confirmed = 1, number, step, pay_until, ` + wishColumns + `
		from (select s.*, coalesce(p.step, '') as step, coalesce(p.pay_until, 0) as pay_until,
				sum(case when s.offer = '' then s.confirmed else 0 end) over (order by s.created, s.subscriber) as number
			from subscribers s left join purchases p on p.purchase = s.offer and s.offer != ''
			where s.event = $1 and s.topic = 'seats' and coalesce(p.sold_at, 0) = 0 and not ` + hasBought + `) s
		where ($2 = 0 or confirmed = 1 and offer = '') and ($3 = '' or subscriber = $3) and ($4 = 0 or address_hash = $5)
		order by created, subscriber limit $6 offset $7`
	db := n.Post.Store
	rows := db.Rows(ctx, query, event, store.Bit(f.InLine), f.ID, store.Bit(f.Mail != ""), db.HashMail(f.Mail),
		WaitersPerPage+1, f.Page*WaitersPerPage)
	page, err = store.All(rows, func(w *Waiter) []any {
		return append([]any{&w.ID, &w.address, &w.Joined, &w.IsConfirmed, &w.Position, &w.Step, &w.Until}, w.fields()...)
	})
	if err != nil {
		return nil, false, err
	}

	hasMore = len(page) > WaitersPerPage
	page = page[:min(len(page), WaitersPerPage)]
	if !f.Addresses {
		return page, hasMore, nil
	}

	for i := range page {
		var to address
		if err := n.unseal(page[i].ID, page[i].address, &to); err != nil {
			return nil, false, err
		}
		page[i].Mail = to.Mail
	}
	return page, hasMore, nil
}

// unseal reads the address of a subscriber.
func (n *Notify) unseal(id string, sealed []byte, to *address) error {
	text, err := n.Post.Store.Unseal(sealed, "address", id)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), to)
}

// Remove takes a person off a waiting list. The places of an open offer go to the next people in line.
func (n *Notify) Remove(ctx context.Context, w *Waiter) error { return n.leave(ctx, w.ID) }
