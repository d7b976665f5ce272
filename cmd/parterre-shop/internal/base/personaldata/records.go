package personaldata

import (
	"context"
	"encoding/json"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// addRecords adds the customers' records that have an ID or an email, with their names and the orders that name them.
// It returns the email of the last record.
func (p *person) addRecords(ctx context.Context, db *store.Store, id string, mailHash []byte) (mail string, _ error) {
	records, err := db.UnsealAll(ctx, store.SealedAs("customers", "details"),
		`select customer, details from customers where customer = $1 or mail_hash = $2`, id, mailHash)
	if err != nil {
		return "", err
	}
	for _, r := range records {
		var details struct{ Name, Mail string }
		if err := json.Unmarshal([]byte(r.Text), &details); err != nil {
			return "", err
		}
		orders, err := db.Texts(ctx, `select purchase from people where customer = $1`, r.Row)
		if err != nil {
			return "", err
		}
		p.records = append(p.records, r.Row)
		p.names = append(p.names, details.Name)
		p.orders = append(p.orders, orders...)
		mail = details.Mail
	}
	return mail, nil
}
