package orders

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// customerPage is what the shop knows about the owner of a mail address.
type customerPage struct {
	Buyer       sale.Person
	Paid        []string // less what was given back, by currency
	Orders      []foundOrder
	Others      int64 // that cannot be shown
	Letters     *mailer.Consent
	Member      *membership.Member // nil = never a member
	MailTrouble string
}

// readBuyer reads who bought the order that the path names.
func readBuyer(v *desk.Visit) (who sale.Person, err error) {
	o, err := readOrder(v)
	if err != nil {
		return who, err
	}
	who, err = v.Sale.Buyer(v.R.Context(), o.ID)
	if err == nil && who.Mail == "" {
		err = desk.Refuse(http.StatusNotFound,
			"Other orders are found by the email address, and this customer has none here.")
	}
	return who, err
}

func showCustomer(v *desk.Visit, who sale.Person) error {
	p, hash := &customerPage{Buyer: who}, v.Sale.MailHash(who.Mail)
	ids, err := ordersearch.Search(v.R.Context(), v.Sale, who.Mail, v.Catalog.Events...)
	if err != nil {
		return err
	}
	if p.Orders, p.Others, err = visibleOrders(v, ids); err != nil {
		return err
	}
	p.Paid = sumsOf(v, p.Orders)
	if p.Letters, err = v.Letters.Post.Consent(v.R.Context(), hash); err != nil {
		return err
	}
	if p.Member, err = v.Members.Find(v.R.Context(), hash); err != nil {
		return err
	}
	if p.MailTrouble, err = mailTrouble(v, who.Mail); err != nil {
		return err
	}
	return v.ShowTitled("customer", cmp.Or(who.Name, v.T("A customer")), p)
}

// sumsOf returns the amounts paid for orders, less refunds, in each currency.
func sumsOf(v *desk.Visit, orders []foundOrder) (sums []string) {
	paid := map[string]int64{}
	for _, o := range orders {
		if o.Taken() > 0 {
			paid[o.Currency] += o.HandedIn() - o.HandedBack() - o.ChargedBack
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(paid)) {
		sums = append(sums, v.Money(paid[currency], currency))
	}
	return sums
}

// endLetters opts a buyer out of letters, at the buyer's request to staff.
func endLetters(v *desk.Visit, who sale.Person) error {
	if !v.IsSure() {
		return v.Ask(v.T("Unsubscribe %s?", who.Mail), v.T("Yes, unsubscribe"),
			v.T("Only the customer can subscribe again. Emails with tickets are still sent."))
	}
	if err := v.Letters.Post.AllowLetters(v.Sale.MailHash(who.Mail), false); err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, "This address gets no more newsletters.")
}
