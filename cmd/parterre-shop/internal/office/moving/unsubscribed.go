package moving

import (
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
)

// unsubscribed collects each no to newsletters in a file. A no is an item of its own, so it counts whatever becomes of
// its row.
type unsubscribed struct {
	items []*item
	mails map[string]bool  // in small letters
	times map[string]int64 // by the keys of the customers
}

// add notes a customer who has said no.
func (u *unsubscribed) add(c customers.Entry) {
	address := strings.ToLower(c.Mail)
	if c.Refused == 0 || u.times[c.Key()] != 0 && u.mails[address] {
		return
	}
	u.times[c.Key()], u.mails[address] = c.Refused, true
	u.items = append(u.items, &item{State: LeftOut, Refusal: new(c)})
}

// addAsWritten notes a no with the placeholders that its row has lost. It does not spread to other rows with that number.
func (u *unsubscribed) addAsWritten(c customers.Entry) {
	if c.Refused != 0 {
		u.items = append(u.items, &item{State: LeftOut, Refusal: &c})
	}
}

// addMailsOf adds the emails that other rows have for the customers who have said no. A row with an error may
// have another customer's number.
func (u *unsubscribed) addMailsOf(items []*item) {
	for _, it := range items {
		if c := it.Customer; c != nil && c.Mail != "" && it.State != Failed {
			u.add(customers.Entry{Details: c.Details, Refused: max(c.Refused, u.times[c.Key()])})
		}
	}
}
