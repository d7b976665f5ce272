package sale

import (
	"crypto/rand"
	"database/sql"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file removes details that an import from another ticket system has given to a buyer. If the mail address goes,
// the purchase's links must end, so a new edition begins. Correcting the address begins a new edition, too. The prefix
// removedMail in the edition's name tells the two cases apart.

// BuyerDetails selects details of a buyer. Record is the link to the buyer's customer record.
type BuyerDetails struct{ Name, Mail, Record bool }

// removedMail begins the name of an edition that has begun because an imported email was removed.
const removedMail = "removed-"

// IsCorrected reports whether somebody has corrected the address of an imported order, which no import may then change.
func (p *Purchase) IsCorrected() bool {
	return p.Edition != "" && !strings.HasPrefix(p.Edition, removedMail)
}

// endLinks ends the links of a purchase by beginning a new edition, in which the tickets keep their codes. Settling
// then writes that edition into the record.
func (p *Purchase) endLinks(tx *sql.Tx) error {
	isSame, err := store.Changed(tx.Exec(`update purchases set edition = $3 where purchase = $1 and edition = $2`,
		p.ID, p.Edition, removedMail+rand.Text()))
	if err != nil {
		return err
	}
	if !isSame {
		return ErrBusy
	}

	return SettleAgain(tx, p.ID)
}

// RemoveFromBuyer returns the write that removes details from the buyer of an imported order. Its links end with its
// email, but its codes stay valid. The write returns ErrBusy if the buyer has changed since the purchase was read.
func (s *Sale) RemoveFromBuyer(p *Purchase, gone BuyerDetails) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		who, err := s.BuyerOf(p)
		if err != nil {
			return err
		}
		if who == (Person{}) {
			return nil
		}

		if gone.Name {
			who.Name = ""
		}
		if gone.Mail {
			who.Mail = ""
			if err := p.endLinks(tx); err != nil {
				return err
			}
		}
		if gone.Record {
			who.Customer = ""
		}

		// writePerson never clears the link to the customer record. So this statement always clears it, and writePerson
		// sets it again from who.Customer. The statement also finds out whether the buyer is still the one that p has.
		isSame, err := store.Changed(tx.Exec(`update people set customer = null
			where purchase = $1 and name = $2 and mail = $3`, p.ID, p.sealed.name, p.sealed.mail))
		if err != nil {
			return err
		}
		if !isSame {
			return ErrBusy
		}
		return s.writePerson(tx, p.ID, who)
	}
}
