package sale

import (
	"cmp"
	"database/sql"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// BuyerDetails names some details of a buyer.
type BuyerDetails struct{ Name, Mail, Record bool }

// RemoveFromBuyer returns the write that removes details from the buyer of an imported order. It ends no link and no
// code. The write returns ErrBusy if the buyer has changed since the purchase was read.
func (s *Sale) RemoveFromBuyer(p *Purchase, gone BuyerDetails) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		who, err := s.BuyerOf(p)
		if err != nil || who == (Person{}) {
			return err
		}
		if gone.Name {
			who.Name = ""
		}
		if gone.Mail {
			who.Mail = ""
		}
		if gone.Record {
			who.Customer = ""
		}
		isSame, err := store.Changed(tx.Exec(`update people set customer = null
			where purchase = $1 and name = $2 and mail = $3`, p.ID, p.sealed.name, p.sealed.mail))
		if !isSame {
			return cmp.Or(err, ErrBusy)
		}
		return s.writePerson(tx, p.ID, who)
	}
}
