package sale

import (
	"context"
	"database/sql"
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// The checkout moves a purchase from the step Cart to the step Open, in which the payment is asked for. A "code" is a
// promo code. A reservation is a cart that staff keep until a deadline; it is not paid in this way.

// Checkout records the buyer of a cart, and asks for the payment. The buyer's details can be corrected until the cart
// is paid. If the buyer has used the cart's code too often, it stays a cart and gets other prices. It also stays a
// cart, with ErrTooSmall, if the provider would refuse its sum, and with ErrReserved if it is a reservation.
func (s *Sale) Checkout(ctx context.Context, id string, who Person) error {
	return s.checkOut(ctx, id, who, nil)
}

// checkOut does the work of Checkout. If invoice has a billing address, the cart is paid by bank transfer; nil = it is
// paid through the provider.
func (s *Sale) checkOut(ctx context.Context, id string, who Person, invoice *remittance.Address) error {
	return s.change(ctx, id, func(tx *sql.Tx) error {
		// All of this is one transaction. After an error the purchase is still a cart, and its gift card is not
		// charged.
		var hasCode, isReserved bool
		var giftCard, currency string
		var left int64 // what is left to pay before the gift card is charged
		err := tx.QueryRow(moveOnSQL+` returning code_uses > 0, reserved_until > 0, gift_card, currency, `+leftToPay,
			id, Cart, Open, jobs.Now()).Scan(&hasCode, &isReserved, &giftCard, &currency, &left)
		if errors.Is(err, sql.ErrNoRows) { // it is no cart any more, as when the form is sent again
			return s.correctPerson(tx, id, who)
		}
		if err != nil {
			return err
		}
		if isReserved { // an unpaid or failed payment would end it before its deadline
			return ErrReserved
		}

		if err := s.writePerson(tx, id, who); err != nil {
			return err
		}

		// A code's limit for each buyer can be checked only now that the buyer is known.
		if hasCode {
			isLimited, err := limitBuyer(tx, id)
			if err != nil {
				return err
			}
			if isLimited { // the cart is priced again, and the buyer must see that before paying
				return nil
			}
		}

		if err := chargeGiftCard(tx, id, giftCard, s.MinPayment(currency)); err != nil {
			return err
		}
		if invoice != nil {
			return s.payByBank(tx, id, invoice)
		}
		return s.checkMinPayment(tx, id, left, currency)
	})
}

// LeaveCart gives the places of a cart back. A reservation stays.
func (s *Sale) LeaveCart(ctx context.Context, id string) error {
	return s.change(ctx, id, store.Statement(moveOnSQL+` and reserved_until = 0`, id, Cart, Undo, jobs.Now()))
}
