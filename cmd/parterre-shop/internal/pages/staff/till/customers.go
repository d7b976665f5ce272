package till

import (
	"cmp"
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// chosenCustomer is whom a cart is for. The state's field customer names a record, or else one of the buyer's orders.
type chosenCustomer struct {
	*customers.Record        // without an ID, it has only an order's name and email
	Purchase          string // "" = the record was named
}

// readChosen returns the customer with such an ID, or nil if there is none that the user may see.
func readChosen(v *frame.Visit, id string) (*chosenCustomer, error) {
	if id == "" {
		return nil, nil
	}

	c, err := v.RecordOf(sale.Person{Customer: id})
	if err != nil {
		return nil, err
	}
	if c != nil {
		return &chosenCustomer{Record: c}, nil
	}

	// The ID may also be that of an order, whose buyer is then the customer.
	p, err := findCart(v, id)
	if errors.Is(err, frame.ErrNoOrder) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if p.Step == "" {
		return nil, nil
	}

	who, err := v.Sale.BuyerOf(p)
	if err != nil {
		return nil, err
	}
	if c, err = v.RecordOf(who); err != nil {
		return nil, err
	}
	unstored := &customers.Record{Details: customers.Details{Name: who.Name, Mail: who.Mail}}
	return &chosenCustomer{cmp.Or(c, unstored), id}, nil
}

// readChosen puts the chosen customer on the cart and into the dialog.
func (s *screen) readChosen(v *frame.Visit) (err error) {
	s.Chosen, err = readChosen(v, s.State.Get("customer"))
	if err != nil {
		return err
	}
	if s.Chosen == nil {
		return nil
	}
	s.Ask.Person = s.Chosen.Person()
	s.Renewals, err = readRenewals(v, s.Chosen, s.Cart.Purchase)
	return err
}

// recordID returns the record that the sale is to name: the chosen one, or else that of the cart or of the
// exchanged order.
func (v *visit) recordID() (string, error) {
	c, err := readChosen(v.Visit, v.Field("customer"))
	switch {
	case err != nil:
		return "", err
	case c != nil && c.ID != "":
		return c.ID, nil
	case c != nil || v.cart.Request.Instead == "":
		return v.keptRecordID()
	}

	earlier, err := v.Sale.Buyer(v.R.Context(), v.cart.Request.Instead)
	if err != nil {
		return "", err
	}
	return earlier.Customer, nil
}

// keptRecordID returns the record that the cart names already, unless staff have typed another person's name.
func (v *visit) keptRecordID() (string, error) {
	before, err := v.Sale.BuyerOf(v.cart)
	if err != nil {
		return "", err
	}
	if before.Name != "" && !customers.IsSameName(before.Name, v.Field("name")) {
		return sale.NoRecord, nil
	}
	return before.Customer, nil
}

// customerSearch is a text with the customers that it finds. Its screen answers the form, so no address has the text.
type customerSearch struct {
	Text string
	customers.Found
}

// findCustomers finds nobody for a user who may not see customers.
func (v *visit) findCustomers(text string) (s *customerSearch, err error) {
	s = &customerSearch{Text: text}
	if v.SeesCustomers() {
		s.Found, err = v.Customers.Search(v.R.Context(), text)
	}
	return s, err
}

// refuseCustomerNumber refuses a code that is also a customer's number, so that nobody pays with a stranger's gift card.
func (v *visit) refuseCustomerNumber(code string) error {
	if !v.SeesCustomers() || strings.HasPrefix(code, "#") {
		return nil
	}

	c, err := v.Customers.WithNumber(v.R.Context(), code)
	if err != nil {
		return err
	}
	if c == nil {
		return nil
	}
	return frame.Invalid(
		"“%s” is both a code and a customer number. For the code, type # before it. For the customer, type the name.", code)
}

// seek carries out the dialog's search.
func (v *visit) seek() error {
	found, err := v.findCustomers(v.Field("seek"))
	if err != nil {
		return err
	}
	return show(v.Visit, &screen{Search: found})
}

// LinkFor returns the address of this screen with a customer chosen. An open dialog stays open.
func (s *screen) LinkFor(hit customers.Hit) string {
	return s.Link("customer", cmp.Or(hit.ID, hit.Purchase), "ask", s.Ask.For)
}
