package staff

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// customerPage is what the shop knows about the owner of a mail address.
type customerPage struct {
	Buyer   sale.Person
	Paid    []string // less what was given back, by currency
	Orders  []*ticket.Order
	Others  int64 // that cannot be shown
	Letters *post.Consent
	Member  *membership.Member // nil = never a member
}

// buyer reads who bought the order that the path names.
func (v *Visit) buyer() (who sale.Person, err error) {
	o, err := v.readOrder()
	if err != nil {
		return who, err
	}
	who, err = v.Sale.Buyer(v.R.Context(), o.ID)
	if err == nil && who.Mail == "" {
		err = &refusal{http.StatusNotFound, "Other orders are found by the mail address, and this buyer has none here."}
	}
	return who, err
}

func (v *Visit) showCustomer(who sale.Person) error {
	p, hash := &customerPage{Buyer: who}, v.Sale.MailHash(who.Mail)
	ids, err := v.Sale.Search(v.R.Context(), who.Mail)
	if err != nil {
		return err
	}
	if p.Orders, p.Others, err = v.orders(ids); err != nil {
		return err
	}
	p.Paid = v.sumsOf(p.Orders)
	if p.Letters, err = v.Letters.Post.Consent(v.R.Context(), hash); err != nil {
		return err
	}
	if p.Member, err = v.Members.Find(v.R.Context(), hash); err != nil {
		return err
	}
	return v.showAs("customer", cmp.Or(who.Name, v.T("A buyer")), p)
}

// sumsOf returns the amounts paid for orders, less refunds, in each currency.
func (v *Visit) sumsOf(orders []*ticket.Order) (sums []string) {
	paid := map[string]int64{}
	for _, o := range orders {
		if o.Taken() > 0 {
			paid[o.Currency] += o.Taken() - o.GivenBack() - o.ChargedBack
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(paid)) {
		sums = append(sums, v.Money(paid[currency], currency))
	}
	return sums
}

// endLetters opts a buyer out of letters, at the buyer's request to staff.
func (v *Visit) endLetters(who sale.Person) error {
	if !v.isSure() {
		return v.ask(v.T("No more letters to %s?", who.Mail), v.T("Yes, no more letters"),
			v.T("Only the buyer can allow letters again. Mails with tickets are still sent."))
	}
	if err := v.Letters.Post.AllowLetters(v.Sale.MailHash(who.Mail), false); err != nil {
		return err
	}
	return v.Done(v.R.URL.Path, "This address gets no more letters.")
}
